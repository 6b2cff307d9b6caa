# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A person who stands before one exit of a zone does not keep a robot in it."""

import itertools

import yaml

from muster.core.types import TaskState
from muster.testing import VirtualTeam

from .floors import shelves

Y = 1.8


def robot_in_zone(folder):
    lanes = [list(ends) for ends in itertools.pairwise(['w0', 'a0', 'b0', 'c0', 'd0', 'e0'])]
    world = shelves(rows=1, boxes=[], zones={'z': {'lanes': lanes, 'width': 1.2}})
    team = {
        'team': 't',
        'world': 'w.yaml',
        'robots': [{'name': 'r0', 'start': [12, Y, 0]}],
        'skills': {'go_to': {}},
        'people': {'separation_m': 0.8, 'speed': 1.2},
    }
    (folder / 'w.yaml').write_text(yaml.safe_dump(world))
    (folder / 't.yaml').write_text(yaml.safe_dump(team))
    return VirtualTeam(folder / 't.yaml')


def test_an_idle_robot_leaves_by_the_exit_that_is_free(tmp_path):
    with robot_in_zone(tmp_path) as team:
        team.place_person('ann', (14.6, Y + 0.9))
        team.run_until(lambda: team.pose('r0').x < 3.5, 60)


def test_a_robot_that_is_outside_takes_work_without_reaching_its_refuge(tmp_path):
    with robot_in_zone(tmp_path) as team:
        team.place_person('ann', (16.7, Y))
        team.run(5)
        assert team.client.submit('go_to', ['d0']).wait(60).state is TaskState.DONE
