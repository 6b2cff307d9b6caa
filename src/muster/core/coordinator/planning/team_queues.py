# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Summarises the queues of all squads, so that bids count more than their own squad's ledger.

The team's leader sends the summary with its grants of floor. It changes costs only.
"""

from __future__ import annotations

import heapq
from collections.abc import Iterator
from operator import attrgetter

from muster.core.allocation.mission_profile import skill_of
from muster.core.allocation.outline import UNKNOWN_SKILL, planned_s
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import ZONE
from muster.core.queues import Stay, TeamQueues, Urgency, ZoneRequest
from muster.core.types import TaskState

MOST_LISTED = 12
"""Stays, and requests for zones. A grant must not grow with the team."""
SHORTEST_S = 10.0
"""[s] of work below which a place is free again before a robot gets there."""


def team_queues(config: CoordinatorConfig, ledger: Ledger, at: float) -> TeamQueues:
    """The longest stays, and the zones that have a queue, by the ledger of the whole team."""
    requests = [one for one in ledger.reservations.values() if one.kind == ZONE]
    awaited = {one.names[0] for one in requests if one.is_waiting}
    zones = tuple(
        ZoneRequest(one.robot, one.names[0], Urgency(one.priority, one.deadline_s), one.is_granted)
        for one in requests
        if one.names[0] in awaited
    )
    stays = heapq.nlargest(MOST_LISTED, _stays(config, ledger, at), key=attrgetter('left_s'))
    return TeamQueues(tuple(stays), zones[:MOST_LISTED])


def _stays(config: CoordinatorConfig, ledger: Ledger, at: float) -> Iterator[Stay]:
    """The ledger shows only when a robot set out. The first at each place counts as working."""
    running = (task for task in ledger.held_tasks() if task.state is TaskState.EXECUTING)
    in_use = set()
    for task in sorted(running, key=attrgetter('started_at')):
        spec = task.spec
        if len(spec.stops) == 1 and spec.robots_needed == 1:
            left_s = planned_s(spec, skill_of(spec, config.skills) or UNKNOWN_SKILL, 0.0)
            left_s -= 0.0 if spec.stops in in_use else at - task.started_at
            in_use.add(spec.stops)
            if left_s >= SHORTEST_S and (pose := config.roadmap.pose_of(spec.stops[0])):
                place = pose.x, pose.y, pose.level
                yield Stay(task.id, place, round(min(left_s, 1e9)), Urgency.of(spec))
