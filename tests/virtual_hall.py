# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A small team in an empty hall, which costs little to run in virtual time."""

import json

from muster.core.types import Outcome
from muster.execution.skills import SkillStep, Trouble
from muster.testing import VirtualTeam

PLACES = {'west': (-4, 0), 'a': (0, 0), 'b': (4, 0), 'c': (0, 3)}
WORLD = {
    'name': 'hall',
    'bounds': [-7, -5, 7, 6],
    'places': {name: {'x': x, 'y': y} for name, (x, y) in PLACES.items()},
    'lanes': [['west', 'a'], ['a', 'b'], ['b', 'c'], ['c', 'west']],
}


class Ask:
    """A skill that asks for a person."""

    def __init__(self, spec, world):
        pass

    def step(self, body):
        return SkillStep(
            outcome=Outcome.TASK_FAILED, trouble=Trouble.NEEDS_HELP, detail='<b>locked</b>'
        )


def write_hall(folder, squads='aaa', world=(), **fields):
    """Write the files of robots r1, r2 and so on, one for each letter. Returns the team file."""
    robots = [
        {'name': f'r{n + 1}', 'squad': squad, 'start': [2 * n - 4, -2, 0]}
        for n, squad in enumerate(squads)
    ]
    skills = {'go_to': {'stops': [1, 8]}, 'pick': {}, 'hold': {}, 'ask': {}}
    team = {'team': 'hall', 'world': 'hall.yaml', 'robots': robots, 'skills': skills}
    (folder / 'hall.yaml').write_text(json.dumps(WORLD | dict(world)))
    (folder / 'team.yaml').write_text(
        json.dumps(team | {'coordination': {'timing': 'wifi'}} | fields)
    )
    return folder / 'team.yaml'


def idle_team(folder, squads='a', start=1000.0, **fields):
    """A team whose robots are unfit until they are mended, so that its tasks stay pending."""
    team = VirtualTeam(write_hall(folder, squads, **fields), skills={'ask': Ask}, start=start)
    for robot in team.simulation.robots:
        team.inject('fan_failure', robot)
    return team
