# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From which side a robot takes a load, judged by where the bodies truly stand."""

import pytest
from tests.virtual_plant import Work, write_plant

from muster.testing import VirtualTeam


def two_robots(folder, first, second, sight_m):
    """The tote lies at (4, 0)."""
    robots = [{'name': 'r1', 'start': first}, {'name': 'r2', 'start': second}]
    file, handling = write_plant(folder, robots=robots), {'sight_m': sight_m}
    skills, loads = {'work': Work}, {'tote': 's1'}
    return VirtualTeam(file, skills=skills, loads=loads, handling=handling, start=1.8e9)


def test_a_robot_takes_the_near_side_that_a_teammate_has_left_meanwhile(tmp_path):
    with two_robots(tmp_path, [0, 0, 0], [3.3, 0, 1.57], sight_m=4) as team:
        team.run(2)
        team.client.submit('pick', ['s1'], robot='r1')
        team.run_until(lambda: team.pose('r1').x > 0.1)
        team.client.submit('go_to', ['n1'], robot='r2')
        team.run_until(lambda: team.locate_load('tote').carrier)
        assert team.pose('r1').x < 3.7


def test_a_robot_that_looks_for_a_load_drives_nobody_from_its_far_side(tmp_path):
    with two_robots(tmp_path, [1.5, 0, 0], [4.9, 0, 3.14], sight_m=1) as team:
        team.run(2)
        team.client.submit('pick', ['s1'], robot='r1')
        team.run_until(lambda: team.locate_load('tote').carrier)
        assert (team.pose('r2').x, team.pose('r2').y) == pytest.approx((4.9, 0), abs=0.05)
