# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The traffic controller's answers before a deep dead end."""

from muster.core.floor.admission import Admission
from muster.core.floor.messages import FloorRequest, Intent, Strip
from muster.core.floor.walker import Walker
from muster.core.floor.work import Work
from muster.core.queues import MOST_OVERTAKEN, Urgency

from .floors import Site, dead_end


def test_urgent_work_that_never_asks_does_not_keep_a_task_from_a_dead_end(tmp_path):
    site = Site(tmp_path, dead_end(22), [(1, 1.8)])
    graph = site.run.robots['r0'].config.floor
    end = graph.point(site.world.pose_of('end'))
    request = FloorRequest(Strip.of('', [3 + 1.5j]), stay_s=60.0)
    patient = Walker(
        'patient', request, 0.0, line=request.held.line, intent=Intent(1, 10, Strip.of('', [end]))
    )
    urgent = Walker(
        'urgent', request, 0.0, line=request.held.line, goals=[end], urgency=Urgency(255)
    )
    admission, may_begin = Admission(graph, Work()), []
    for now in range(MOST_OVERTAKEN + 1):
        urgent.trip.since = now
        admission.update([patient, urgent], now)
        may_begin.append(admission.turns['patient'].in_s == 0)
    assert may_begin == [False] * MOST_OVERTAKEN + [True]
