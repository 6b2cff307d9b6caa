# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A small plant with two aisles, whose robots see 3 m."""

import json
import math

from muster.core.types import TaskState
from muster.testing import VirtualTeam

GRID = {f'{row}{n}': {'x': 4 * n, 'y': y} for row, y in (('s', 0), ('n', 4)) for n in range(3)}
STATIONS = {
    'conveyor': (-2, 0, 's0'),
    'cart': (-2, 0.9, 's0'),
    'bin': (-2, 4, 'n0'),
    'rack': (10, 0, 's2'),
    'press': (4, -2, 's1'),
}
LANES = ('s0 s1', 's1 s2', 'n0 n1', 'n1 n2', 's0 n0', 's1 n1', 's2 n2')
SKILLS = {
    'go_to': {},
    'carry_parcel': {'stops': [2, 2]},
    'carry_together': {'stops': [2, 2]},
    'pick': {},
    'drop': {'stops': [0, 1]},
}


def write_team(folder, starts=('s0',), squads=1, holds=(), world=(), kinds=()):
    places = dict(GRID)
    for name, (x, y, via) in STATIONS.items():
        yaw = math.atan2(y - GRID[via]['y'], x - GRID[via]['x'])
        places[name] = {'x': x, 'y': y, 'yaw': yaw, 'kind': 'station'}
    lanes = [one.split() for one in LANES] + [[name, x[2]] for name, x in STATIONS.items()]
    site = {'name': 'plant', 'bounds': [-5, -5, 13, 8], 'places': places, 'lanes': lanes}
    robots = [
        {'name': f'r{n}', 'squad': f'q{n % squads}', 'start': [*GRID[at].values(), 0]}
        for n, at in enumerate(starts)
    ]
    for robot, most in zip(robots, holds, strict=False):
        robot['quantities'] = {'loads': most}
    team = {'team': 't', 'world': 'world.yaml', 'robots': robots, 'skills': SKILLS | dict(kinds)}
    (folder / 'world.yaml').write_text(json.dumps(site | dict(world)))
    (folder / 'team.yaml').write_text(json.dumps(team | {'coordination': {'timing': 'wifi'}}))
    return folder / 'team.yaml'


def plant(folder, loads, handling=(), seed=0, skills=None, **more):
    handling = {'sight_m': 3} | dict(handling)
    file = write_team(folder, **more)
    return VirtualTeam(file, loads=loads, handling=handling, seed=seed, skills=skills)


def step(kind, *stops, parcel=''):
    return {'kind': kind, 'stops': list(stops), 'parameters': {'parcel': parcel} if parcel else {}}


def move(team, source, goal, parcel='', **options):
    steps = [step('pick', source, parcel=parcel), step('drop', goal)]
    return team.client.submit_mission(steps, **options)


def ended(team, task, timeout=400):
    team.run_until(lambda: team.simulation.ledger.tasks[task.id].state.is_final, timeout)
    team.run(1)
    return team.client.task(task.id)


def done(team, task):
    record = ended(team, task)
    assert record.state is TaskState.DONE, record.detail
    return record


def places(team):
    return {name: load.place for name, load in team.true_loads().items()}


def carried_past(team, name, x):
    """Run until a load is carried east of a line, and return its carrier."""
    team.run_until(lambda: team.locate_load(name).pose.x > x)
    carrier = team.locate_load(name).carrier
    assert carrier
    return carrier
