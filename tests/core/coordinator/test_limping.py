# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot in LIMP finishes its task and returns the rest, also if it loses no capability."""

from __future__ import annotations

from muster.core.types import RobotReport, Stop, TaskState

from .team import team_at_work, with_task


def test_a_limping_robot_finishes_its_task_and_takes_no_other() -> None:
    team = team_at_work(with_arms=('r1',))
    carry = {'kind': 'carry', 'stops': (Stop(place='dock'), Stop(place='shelf'))}
    first, robot = with_task(team, **carry)
    team.submit('q2', **carry)
    team.run(0.5)
    assert team.task('task_0002').robot == robot

    team[robot].report = RobotReport(is_limping=True)
    team.run(3.0)
    assert team.task('task_0002').state is TaskState.PENDING
    assert not team[robot].stopped
    assert team.leader != robot
    team.end(robot, first, 1)
    team.run(3.0)
    assert team.task(first).state is TaskState.DONE
    assert team[robot].started == [(first, 1)]

    team[robot].report = RobotReport()
    team.run_until(lambda: len(team[robot].started) == 2)
