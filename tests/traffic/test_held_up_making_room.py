# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that a person keeps from making room reports one stall, however often it is asked."""

import pytest
from msgspec.structs import replace

from muster.core.coordinator.base.running import Errand, walk
from muster.core.floor.messages import FloorGrant
from muster.core.types import Instant, Pose2D
from muster.core.waits import Wait, WaitKind

from .floors import Site, hall


@pytest.mark.parametrize('is_awaited', [True, False])
def test_a_stall_outlasts_its_errand_for_as_long_as_a_teammate_waits(tmp_path, is_awaited):
    site = Site(tmp_path, hall(2, 1), [(0, 0)])
    robot = site.run.robots['r0']
    performer, start = robot.coordinator._performer, robot.now()
    waiting, grant = performer.waiting, FloorGrant(1, 0.0, 0, is_followed=is_awaited)
    for second in range(20):
        now, is_asked = Instant(start.steady + second, start.node + second), second % 4 < 2
        errand = walk('make_way@r0', second // 4, Pose2D(2.0, 0.0), 'r0', Errand.MAKE_ROOM)
        performer.state.running = errand if is_asked else None
        waiting.body = replace(waiting.body, wait=Wait(WaitKind.PERSON) if is_asked else None)
        waiting.heed(grant, now)
        waiting.tick(None, now)
    stall = waiting.stall(True, now.work)
    assert (stall and (stall.kind, stall.seconds)) == (
        (WaitKind.PERSON, 19) if is_awaited else None
    )
