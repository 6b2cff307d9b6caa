# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where robots wait at the busy source of a standing order, judged by where they truly stand."""

import pytest
from tests.virtual_hall import write_hall
from tests.virtual_plant import step

from muster.core.floor.geometry import to_segment
from muster.testing import VirtualTeam

SOURCE, RACK = -4 + 0j, 1 - 4j
WORLD = {  # The floor is open south of the lane, so loads take the diagonal.
    'bounds': [-5, -5, 3, 0.8],
    'places': {
        'conveyor': {'x': SOURCE.real, 'y': SOURCE.imag, 'yaw': 3.14, 'kind': 'station'},
        'corner': {'x': RACK.real, 'y': SOURCE.imag},
        'rack': {'x': RACK.real, 'y': RACK.imag, 'yaw': -1.57},
    },
    'lanes': [['conveyor', 'corner'], ['corner', 'rack']],
}


@pytest.fixture
def team(tmp_path, goal):
    """Three robots that expect many totes, and have had the time to queue."""
    steps = [step('pick', 'conveyor'), step('drop', goal)]
    file = write_hall(
        tmp_path,
        world=WORLD,
        robots=[{'name': f'r{n + 1}', 'start': [-3.5 + 1.5 * n, -3, 1.57]} for n in range(3)],
        skills={'go_to': {}, 'pick': {}, 'drop': {}},
        stations={'conveyor': {'reported': True}},
        coordination={'timing': 'wifi', 'idle': 'forecast'},
    )
    with VirtualTeam(file, loads={'tote': 'conveyor'}, start=1.8e9) as team:
        team.client.set_schedule('totes', {'steps': steps}, whenever='conveyor')
        for _ in range(20):  # Cancelled orders count as demand, and take no time.
            team.client.cancel(team.client.submit_mission(steps).id)
        team.run(15)
        yield team


def points(team):
    return {name: complex(team.pose(name).x, team.pose(name).y) for name in team.simulation.robots}


def deliver(team):
    team.client.report_station('conveyor', 'ready', loads=['tote'])
    team.run_until(lambda: team.locate_load('tote').carrier)
    carrier = team.locate_load('tote').carrier
    team.run_until(lambda: not team.locate_load('tote').carrier)
    return carrier


@pytest.mark.parametrize('goal', ['corner'])
def test_a_queue_moves_up_when_its_first_robot_has_left(team):
    before = sorted(abs(at - SOURCE) for at in points(team).values())
    carrier = deliver(team)
    after = sorted(abs(at - SOURCE) for name, at in points(team).items() if name != carrier)
    assert before[0] < 1.5 and before[2] < 2.8
    assert after[0] < 1.5


@pytest.mark.parametrize('goal', ['rack'])
def test_robots_wait_clear_of_the_walk_that_loads_take(team):
    deliver(team)
    team.run(15)
    exit_ = SOURCE + 1.5 * (RACK - SOURCE) / abs(RACK - SOURCE)
    assert min(to_segment(at, exit_, RACK) for at in points(team).values()) > 1.0
