# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot is there when its task may begin."""

from __future__ import annotations

from dataclasses import replace

import pytest

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.site.zones import Narrows, Zones
from muster.core.types import Cancel, Outcome, Pose2D, RobotReport, SetPause, Stop, TaskState
from muster.core.types import Pause as Duty

from .team import LANES, PLACES, WALL_S, Team, team_at_work

AHEAD = ('go_ahead@1', 1)
WAY_S = 20.0
"""From where the robots stand to the shelf."""


def ahead(**spec: object) -> tuple[Team, str, float]:
    """A robot on its way to a task that may not begin yet; its id, and when it may."""
    team = team_at_work(1)
    start = team.now + 2 * WAY_S
    team.submit('q1', earliest_start_s=WALL_S + start, **spec)
    team.run(5.0)
    assert team['r1'].started == [], 'it goes as late as it can'
    team.run_until(lambda: team['r1'].started == [AHEAD])
    assert WAY_S < start - team.now < 1.6 * WAY_S
    return team, team.reply('q1').task_id, start


def arrive(team: Team, number: int = 1) -> None:
    team['r1'].report = RobotReport(pose=PLACES['shelf'])
    team.run(0.2)
    team.end('r1', 'go_ahead@1', number)


def test_it_waits_there_and_begins_in_time() -> None:
    team, task_id, start = ahead()
    arrive(team)
    team.run_until(lambda: team['r1'].started[1:] == [(task_id, 1)], within_s=2 * WAY_S)
    assert 0.0 <= team.now - start < 0.2


def test_so_a_deadline_soon_after_the_start_can_be_met() -> None:
    team, task_id, _ = ahead(deadline_s=WALL_S + 60.0)
    assert team.task(task_id).state is TaskState.AWARDED


def test_what_can_begin_at_once_comes_first() -> None:
    team, task_id, start = ahead()
    team.submit('q2', stops=(Stop(place='dock'),))
    team.run(0.5)
    assert team['r1'].stopped == [AHEAD]
    team.end('r1', *AHEAD, Outcome.STOPPED)
    team.run(0.2)
    other = team.reply('q2').task_id
    assert team['r1'].started[1:] == [(other, 1)]
    team.end('r1', other, 1)
    team.run(0.2)
    assert team['r1'].started[2:] == [('go_ahead@1', 2)]
    arrive(team, 2)
    team.run_until(lambda: team['r1'].started[3:] == [(task_id, 1)], within_s=2 * WAY_S)
    assert team.now - start < 0.2


@pytest.mark.parametrize('request_', [Cancel('c1', 'task_0001'), SetPause('c1', Duty.HOLDING)])
def test_it_does_not_go_on_for_nothing(request_: Cancel | SetPause) -> None:
    team, task_id, _ = ahead()
    assert task_id == 'task_0001'
    team.ask(request_)
    team.run(0.5)
    assert team['r1'].stopped == [AHEAD]
    team.end('r1', *AHEAD, Outcome.STOPPED)
    team.run(5.0)
    assert team['r1'].started == [AHEAD]


def test_a_way_that_fails_is_tried_again_after_a_while() -> None:
    team, _, _ = ahead()
    team.end('r1', *AHEAD, Outcome.ROBOT_FAILED)
    team.run(0.5)
    assert team['r1'].started == [AHEAD]
    team.run_until(lambda: team['r1'].started[1:] == [('go_ahead@1', 2)], within_s=2.0)


def test_nobody_waits_where_others_must_pass() -> None:
    config: CoordinatorConfig = team_at_work(1)['r1'].config
    zones = Zones(PLACES, LANES, {'aisle': Narrows((('shelf', 'bench'),))})
    narrow = replace(config, zones=zones, docks=('dock',))
    free = [name for name, pose in PLACES.items() if narrow.can_wait_at(pose)]
    assert config.can_wait_at(PLACES['shelf'])
    assert config.can_wait_at(Pose2D(1.0, 0.0))
    assert not narrow.can_wait_at(Pose2D(0.5, 0.0)), 'that is at the dock'
    assert not narrow.can_wait_at(Pose2D(15.0, 0.0)), 'that is in the aisle'
    assert 'dock' not in free
