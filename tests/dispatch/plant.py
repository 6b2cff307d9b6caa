# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A long hall with docks and seats. Its teams send few heartbeats, so that hours cost little."""

import json
import math
from functools import partial
from unittest import mock

from muster.scenarios.play.rehearsal import Rehearsal
from muster.testing import VirtualTeam

SPURS = {
    'west': (-2, 0, 'station', 'w0'),
    'east': (22, 0, 'station', 'w5'),
    'dock_1': (8, -3, 'dock', 'w2'),
    'dock_2': (12, -3, 'dock', 'w3'),
    'seat_1': (4, -3, 'seat', 'w1'),
    'seat_2': (16, -3, 'seat', 'w4'),
    **{f'bay{n}': (4 * n, 3, 'parking', f'w{n}') for n in range(6)},
}
G1 = {'speed': 0.5, 'battery_j': 1.5e6, 'idle_w': 145, 'walking_w': 265, 'charge_w': 300}
SKILLS = {'go_to': {'stops': [1, 8]}, 'hold': {'duration_s': 10}, 'charge': {}}


def write_plant(folder, squads='a', without=(), motion=(), charges=(), **fields):
    """Write the files of robots r1, r2 and so on, one for each letter. Returns the team file."""
    spurs = {name: one for name, one in SPURS.items() if name not in without}
    places = {f'w{n}': {'x': 4 * n, 'y': 0} for n in range(6)}
    places |= {name: {'x': x, 'y': y, 'kind': kind} for name, (x, y, kind, _) in spurs.items()}
    lanes = [[f'w{n}', f'w{n + 1}'] for n in range(5)] + [[k, x[3]] for k, x in spurs.items()]
    world = {'name': 'plant', 'bounds': [-5, -6, 25, 6], 'places': places, 'lanes': lanes}
    robots = [
        {'name': f'r{n + 1}', 'squad': squad, 'start': [8 + 4 * n, 3, 0], 'battery': charge}
        for n, (squad, charge) in enumerate(zip(squads, charges or [1] * len(squads), strict=True))
    ]
    team = {'team': 'plant', 'world': 'world.yaml', 'robots': robots, 'skills': SKILLS}
    team |= {'motion': G1 | dict(motion), 'between_squads': {'fewest_robots': 1}}
    (folder / 'world.yaml').write_text(json.dumps(world))
    (folder / 'team.yaml').write_text(json.dumps(team | fields))
    return folder / 'team.yaml'


def plant(folder, *args, **fields):
    """A team whose batteries report whole percent, and taper."""
    with mock.patch('muster.testing.team.Rehearsal', partial(Rehearsal, slows_heartbeats=True)):
        team = VirtualTeam(write_plant(folder, *args, **fields), start=1.8e9)
    for robot in team.simulation.robots:
        team.swap_battery(robot, team.battery(robot), like_g1=True)
    return team


def until(team, condition, timeout):
    """Like `run_until`, with fewer looks."""
    end = team.now + timeout
    while not condition():
        assert team.now < end, '\n'.join(team.trace[-25:])
        team.run(2)


def metres(team, robot, place):
    at = team.pose(robot)
    return math.dist((at.x, at.y), SPURS[place][:2])


def alerts(team, code):
    return [one for one in team.client.alerts() if one.code == code]


def count(team, event):
    return sum(f' {event} ' in f'{line} '.replace(':', ' ') for line in team.trace)
