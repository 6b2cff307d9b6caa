# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When a robot has fallen, the team itself asks for somebody who stands by."""

from __future__ import annotations

from dataclasses import replace

import msgspec

from muster.core.coordinator.requests.rescue import AGAIN_S, STAND_BY
from muster.core.ledger.task import Task
from muster.core.types import Pose2D, RobotReport, TaskState

from .team import Team, team_at_work

FALLEN = RobotReport(pose=Pose2D(8.0, 0.0), is_fit=False, unfit_reason='fallen', has_fallen=True)


def rescues(team: Team) -> list[Task]:
    tasks = team[team.leader].machine.ledger.tasks.values()
    return [task for task in tasks if task.spec.kind == STAND_BY]


def fell(team: Team) -> str:
    """Somebody who does not lead lies on the floor for some seconds."""
    fallen = team.others(team.leader)[0]
    team[fallen].report = FALLEN
    team.run(3.0)
    return fallen


def test_another_robot_is_sent_to_whoever_has_fallen() -> None:
    team = team_at_work(3)
    fallen = fell(team)
    (task,) = rescues(team)
    assert task.robot in team.others(fallen)
    assert task.spec.stops[0].pose == FALLEN.pose
    assert msgspec.json.decode(task.spec.parameters) == {'robot': fallen}


def test_a_new_leader_asks_for_nobody_else() -> None:
    team = team_at_work(3)
    fell(team)
    team.kill(team.leader)
    team.run(5.0)
    assert len(rescues(team)) == 1


def test_somebody_else_comes_after_a_while_if_it_still_lies_there() -> None:
    team = team_at_work(3)
    fell(team)
    (task,) = rescues(team)
    team.end(task.robot, task.id, task.attempt)
    team.run(AGAIN_S - 2.0)
    assert len(rescues(team)) == 1
    team.run(4.0)
    assert len(rescues(team)) == 2


def test_nobody_is_bothered_with_a_robot_that_is_up_again() -> None:
    team = team_at_work(3)
    for name in team.robots:
        team[name].report = RobotReport(is_fit=False, unfit_reason='battery below 3 %')
    fell(team)
    assert [task.state for task in rescues(team)] == [TaskState.PENDING]
    for name in team.robots:
        team[name].report = RobotReport(is_fit=False, unfit_reason='battery below 3 %')
    team.run(1.0)
    assert [task.state for task in rescues(team)] == [TaskState.CANCELLED]


def test_a_squad_among_others_makes_up_no_tasks() -> None:
    """The leader of the team asks for company: tasks are numbered by it."""
    team = Team(3)
    for name, robot in team.robots.items():
        robot.config = replace(robot.config, levels=1)
        team.boot(name)
    team.run(5.0)
    fell(team)
    assert not rescues(team)


def test_who_stumbles_needs_nobody() -> None:
    team = team_at_work(3)
    name = team.others(team.leader)[0]
    team[name].report = FALLEN
    team.run(0.6)
    team[name].report = RobotReport(pose=FALLEN.pose)
    team.run(3.0)
    assert not rescues(team)
