# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two robots that find themselves in one zone both get out, whichever of them is given it."""

import itertools

import pytest
import yaml

from muster.core.types import TaskState
from muster.testing import VirtualTeam

from .floors import shelves

Y = 1.8


def team_with_robots_at(folder, *xs):
    lanes = [list(ends) for ends in itertools.pairwise(['w0', 'a0', 'b0', 'c0', 'd0', 'e0'])]
    world = shelves(rows=1, zones={'z': {'lanes': lanes, 'width': 1.2}})
    robots = [{'name': f'r{n}', 'start': [x, Y, 0]} for n, x in enumerate(xs)]
    team = {'team': 't', 'world': 'w.yaml', 'robots': robots, 'skills': {'go_to': {}}}
    (folder / 'w.yaml').write_text(yaml.safe_dump(world))
    (folder / 't.yaml').write_text(yaml.safe_dump(team))
    return VirtualTeam(folder / 't.yaml')


@pytest.mark.parametrize('xs', [(6, 7.5), (7.5, 6), (10.5, 12), (12, 10.5)])
def test_idle_robots_leave_although_one_stands_before_the_nearest_exit(tmp_path, xs):
    with team_with_robots_at(tmp_path, *xs) as team:
        team.run_until(lambda: not any(5 < team.pose(x).x < 13 for x in ('r0', 'r1')), 60)


@pytest.mark.parametrize('x', [9, 12])
def test_a_robot_at_work_turns_back_from_one_that_is_put_into_its_zone(tmp_path, x):
    with team_with_robots_at(tmp_path, 1, 17) as team:
        task = team.client.submit('go_to', ['dock_e0'], robot='r0')
        team.run_until(lambda: team.pose('r0').x > 5.5, 30)
        team.move('r1', (x, Y))
        team.run(2)
        team.client.confirm_pose('r1')
        assert task.wait(timeout=240).state is TaskState.DONE


@pytest.mark.parametrize('seconds', [0.5, 0.7])
def test_a_doubt_that_ends_between_two_looks_of_the_checkers_is_no_false_alert(tmp_path, seconds):
    with team_with_robots_at(tmp_path, 1, 17) as team:
        task = team.client.submit('go_to', ['dock_e0'], robot='r0')
        team.run_until(lambda: team.pose('r0').x > 5.5, 30)
        team.move('r1', (9, Y))
        team.run(seconds)
        team.client.confirm_pose('r1')
        assert task.wait(timeout=240).state is TaskState.DONE
