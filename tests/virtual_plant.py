# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A small plant in virtual time, with limited sight and no spare loads."""

import dataclasses
import json
import math

import pytest
from msgspec.structs import replace

from muster.core.types import Outcome, TaskState
from muster.execution.skills import Result, SkillStep
from muster.skills.go_to import GoTo
from muster.testing import VirtualTeam

GRID = {f'{row}{n}': (4 * n, y) for row, y in (('s', 0), ('n', 4)) for n in range(3)}
SPURS = {
    'conveyor': (-2, 0, 's0'),
    'bin': (-2, 4, 'n0'),
    'slot_1': (10, 0, 's2'),
    'slot_2': (10, 4, 'n2'),
    'press': (4, -2, 's1'),
    'gauge': (4, 6, 'n1'),
}
RACK = {'slot_1': {'group': 'rack'}, 'slot_2': {'group': 'rack'}}
SKILLS = {'go_to': {'stops': [1, 8]}, 'pick': {}, 'drop': {'stops': [0, 1]}}
SKILLS |= {'carry_parcel': {'stops': [2, 2]}, 'work': {'stops': [0, 1]}}
ROTATES = (pytest.mark.slow, pytest.mark.sweep)
SQUADS = (pytest.param('aaa', marks=ROTATES), pytest.param('aaab', marks=pytest.mark.slow))


def step(kind, *stops, **rules):
    return {'kind': kind, 'stops': list(stops), **rules}


def work(tag, *stops, s=1, fails=0, values=None, **rules):
    """A step that works for `s` seconds, fails so many times, and then returns the values."""
    parameters = {'tag': tag, 's': s, 'fails': fails, 'values': values or {}}
    return step('work', *stops, parameters=parameters, **rules)


class Work:
    def __init__(self, spec, world, log):
        self.given, self.log, self.since = json.loads(spec.parameters), log, None
        self.walk = GoTo(replace(spec, parameters=''), world) if spec.stops else None

    def step(self, body):
        if self.since is None:
            if self.walk and (walked := self.walk.step(body)).outcome is not Outcome.SUCCEEDED:
                return dataclasses.replace(walked, progress=walked.progress / 2)
            self.since = body.now_s
            self.log.append(self.given | {'pose': body.pose})
        if (share := (body.now_s - self.since) / self.given['s']) < 1:
            return SkillStep(activity='working', progress=0.5 + share / 2)
        if sum(one['tag'] == self.given['tag'] for one in self.log) <= self.given['fails']:
            return SkillStep(outcome=Outcome.TASK_FAILED, detail='unreadable')
        return SkillStep(outcome=Outcome.SUCCEEDED, result=Result(self.given['values']))


def write_plant(folder, squads='a', **fields):
    places = {name: {'x': x, 'y': y} for name, (x, y) in GRID.items()}
    for name, (x, y, via) in SPURS.items():
        yaw = math.atan2(y - GRID[via][1], x - GRID[via][0])
        places[name] = {'x': x, 'y': y, 'yaw': round(yaw, 3), 'kind': 'station'}
    lanes = [[f'{row}{n}', f'{row}{n + 1}'] for row in 'sn' for n in range(2)]
    lanes += [[f's{n}', f'n{n}'] for n in range(3)] + [[k, x[2]] for k, x in SPURS.items()]
    world = {'name': 'plant', 'bounds': [-5, -5, 13, 9], 'places': places, 'lanes': lanes}
    robots = [
        {'name': f'r{n + 1}', 'squad': squad, 'start': [*GRID[place], 0]}
        for n, (squad, place) in enumerate(zip(squads, ('s0', 'n0', 'n1', 'n2'), strict=False))
    ]
    team = {'team': 'plant', 'world': 'world.yaml', 'robots': robots, 'skills': SKILLS}
    team |= {'coordination': {'timing': 'wifi'}} | fields
    (folder / 'world.yaml').write_text(json.dumps(world))
    (folder / 'team.yaml').write_text(json.dumps(team, indent=1))
    return folder / 'team.yaml'


class Plant(VirtualTeam):
    def __init__(self, folder, squads='a', loads=(), **fields):
        self.log = []
        """The parameters of each `work` step that a body has begun."""
        super().__init__(
            write_plant(folder, squads, **fields),
            skills={'work': lambda spec, world: Work(spec, world, self.log)},
            loads=dict(loads),
            handling={'sight_m': 4},
            start=1.8e9,
        )

    @property
    def worked(self):
        return [one['tag'] for one in self.log]

    def station(self, name):
        return next(one for one in self.client.stations() if one.name == name)

    def place_of(self, load):
        return self.locate_load(load).place

    def alert(self, code):
        def found():
            return [one for one in self.client.alerts() if one.code == code]

        self.run_until(found, 200)
        return found()[0]

    def finish(self, order, state=TaskState.DONE):
        task = order.wait(400)
        assert task.state is state, task.detail
        return task

    def restart_robot_of(self, order):
        """Cut the power of a mission's robot until the team has taken the mission from it."""
        before = self.client.task(order.id).progress
        self.switch_off(before.robot)
        self.run(10)
        self.switch_on(before.robot)
        self.run(5)
        after = self.client.task(order.id)
        assert after.state is not TaskState.EXECUTING or after.progress.attempt > before.attempt
