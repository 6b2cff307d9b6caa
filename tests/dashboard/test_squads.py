# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the leaders of a team and of its squads tell makes one picture."""

from __future__ import annotations

from typing import Any

import msgspec

from muster.client.squads import squads_in, with_crews, with_robots
from muster.core.coordinator.base.views import RobotSummary, TeamView
from muster.core.ledger.task import Task
from muster.core.types import TaskSpec, TaskState


def row(robot: str, squad: str, **fields: Any) -> RobotSummary:
    usual = {
        'is_alive': True,
        'is_fit': True,
        'unfit_reason': '',
        'battery': 0.8,
        'silent_s': 0.1,
        'task_id': '',
        'queued': 0,
    }
    return RobotSummary(robot=robot, squad=squad, **(usual | fields))


def told(leader: str, *rows: RobotSummary) -> TeamView:
    counts = dict.fromkeys((f'tasks_{state.name.lower()}' for state in TaskState), 0)
    return TeamView(
        team='t', leader=leader, term=1, commit_index=9, has_quorum=True, robots=rows, **counts
    )


ALPHA = told('a1', row('a1', 'alpha'), row('a2', 'alpha'))
BETA = told('b1', row('b1', 'beta'))


def test_robots_take_the_place_of_their_squad() -> None:
    team = told('b1', row('', 'alpha'), row('', 'beta', is_alive=False, silent_s=9.0))
    assert squads_in(team) == ('alpha', 'beta')
    shown = with_robots(team, {'alpha': ALPHA, 'beta': BETA}).robots
    assert [one.robot for one in shown] == ['a1', 'a2', 'b1']
    assert (shown[0].is_alive, shown[2].is_alive, shown[2].silent_s) == (True, False, 9.0)


def test_squads_of_groups_of_squads_are_found_too() -> None:
    platoon = told('a1', row('', 'alpha'))
    shown = with_robots(told('b1', row('', 'west')), {'west': platoon, 'alpha': ALPHA})
    assert [one.robot for one in shown.robots] == ['a1', 'a2']


def test_a_task_shows_the_robot_that_its_squad_has_given_it_to() -> None:
    task = Task(
        id='task_0001',
        request_id='q1',
        spec=TaskSpec(kind='go_to'),
        state=TaskState.AWARDED,
        attempt=2,
        robot='alpha',
        crew=('alpha',),
        award_reason='nearest squad',
    )
    there = msgspec.structs.replace(
        task, attempt=2001, robot='a2', crew=('a2',), award_reason='free'
    )
    (shown,) = with_crews([task], {'alpha': {'task_0001': there}})
    assert (shown.robot, shown.attempt, shown.award_reason) == ('a2', 2001, 'free (nearest squad)')
    earlier = msgspec.structs.replace(there, attempt=1)
    assert with_crews([task], {'alpha': {'task_0001': earlier}}) == (task,)
