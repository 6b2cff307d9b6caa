# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A round with `any_order` is walked in the shortest order, and keeps its meaning."""

import itertools
import math

import numpy as np
import pytest
from tests.virtual_hall import write_hall

from muster.cli.main import cli
from muster.client import RefusedError
from muster.core.rounds import in_order, round_flaws
from muster.core.site.shortest_round import shortest_round
from muster.core.types import Step, StepCondition, Stop, TaskSpec, TaskState
from muster.testing import VirtualTeam

NAMES = ['p3', 'p0', 'p4', 'p1', 'p2']
ROW = {
    'places': {f'p{n}': {'x': 2 * n - 4, 'y': 0} for n in range(5)},
    'lanes': [[f'p{n}', f'p{n + 1}'] for n in range(4)],
}


def solve(costs):
    search = shortest_round(np.asarray(costs, dtype=float))
    while True:
        try:
            next(search)
        except StopIteration as done:
            return done.value


def length(costs, order):
    return sum(costs[a][b] for a, b in itertools.pairwise((0, *order)))


@pytest.mark.parametrize('count', range(1, 8))
@pytest.mark.parametrize('is_one_way', [False, True])
def test_a_small_round_is_as_short_as_the_best_of_all_orders(count, is_one_way):
    rng = np.random.default_rng(count)
    points = rng.random(count + 1) + 1j * rng.random(count + 1)
    costs = abs(points - points[:, None]) + is_one_way * rng.random((count + 1, count + 1))
    orders, order = itertools.permutations(range(1, count + 1)), solve(costs)
    assert sorted(order) == list(range(1, count + 1))
    assert length(costs, order) == pytest.approx(min(length(costs.tolist(), x) for x in orders))


def test_a_stop_that_cannot_be_left_comes_last():
    costs = np.ones((5, 5))
    costs[1] = math.inf
    assert solve(costs)[-1] == 1


@pytest.mark.parametrize(('squads', 'robot', 'first'), [('a', 'r1', 'p0'), ('aaabb', 'r5', 'p4')])
@pytest.mark.parametrize('is_mission', [False, True])
def test_a_robot_walks_a_round_from_its_own_end(tmp_path, squads, robot, first, is_mission):
    with VirtualTeam(write_hall(tmp_path, squads, ROW)) as team:
        team.run(3)
        given = {'any_order': True, 'robot': robot}
        if is_mission:
            steps = [{'kind': 'go_to', 'stops': [name]} for name in NAMES]
            order = team.client.submit_mission(steps, **given)
        else:
            order = team.client.submit('go_to', NAMES, **given)
        task = order.wait(60)
        stops = [x for step in task.spec.steps for x in step.stops] or task.spec.stops
        assert (task.state, task.failures) == (TaskState.DONE, 0)
        assert [one.place for one in stops] == sorted(NAMES, reverse=first == 'p4')


def test_a_schedule_keeps_the_wish_and_each_of_its_tasks_gets_an_order(tmp_path):
    with VirtualTeam(write_hall(tmp_path, 'a', ROW)) as team:
        words = ['schedule', 'add', 'r', 'go_to', *NAMES, '--any-order', '--after-success', '2']
        cli.main(words, obj=team.transport(), standalone_mode=False)
        team.run(45)
        there, back, *_ = ([x.place for x in one.spec.stops] for one in team.client.tasks())
        assert there == back[::-1] == sorted(NAMES)


def at(place, kind='inspect', **rules):
    return Step(kind=kind, stops=(Stop(place),), **rules)


def test_steps_that_belong_together_stay_together():
    seen = (StepCondition(step='look', status='done'),)
    front = (Step(kind='confirm'),)
    visits = [
        (at('a', name='look'), at('b', when=seen), Step(kind='confirm')),
        (at('c', 'pick'), at('d'), at('e', 'drop')),
        (at('f'),),
    ]
    spec = TaskSpec(kind='mission', steps=sum(visits, front), any_order=True)
    assert not list(round_flaws(spec))
    assert in_order(spec, (2, 1, 0)).steps == sum(visits[::-1], front)


@pytest.mark.parametrize(
    'steps',
    [
        (
            at('a', name='look'),
            at('b'),
            at('c', when=(StepCondition(step='look', status='done'),)),
        ),
        (at('a'), at('b', when=(StepCondition(step='1', status='done'),))),
        (at('a', name='look'), at('b'), at('c', inputs={'x': 'look.found'})),
        (at('a'), at('b', restart_from=1)),
        (at('a'), at('b', 'pick')),
        (at('a', status='done'), at('b')),
    ],
)
def test_a_mission_that_another_order_would_change_is_no_round(steps):
    assert list(round_flaws(TaskSpec(kind='mission', steps=steps, any_order=True)))


def test_the_team_refuses_to_reorder_a_pick(tmp_path):
    with VirtualTeam(write_hall(tmp_path, 'a')) as team, pytest.raises(RefusedError, match='any_'):
        team.client.submit('pick', ['a'], any_order=True)
