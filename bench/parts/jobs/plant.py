# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The site, the jobs and the equipment of `jobs.py`. Nothing here reads the team's ledger."""

from __future__ import annotations

import json
import math
import random
from collections import Counter
from pathlib import Path
from typing import Any

from muster.core.types import Outcome, TaskSpec
from muster.execution.skills import BodyView, Result, SkillStep
from muster.testing import VirtualTeam

JOBS = ('totes', 'machine', 'round')
GROUPS = {
    'conveyors': ('conveyor_0', 'conveyor_1', 'conveyor_2'),
    'presses': ('press_0', 'press_1', 'press_2', 'press_3'),
    'rack': ('slot_0', 'slot_1', 'slot_2'),
}
CAPACITY = {x: 1 if group == 'presses' else 2 for group, names in GROUPS.items() for x in names}
CYCLE_S, FEED_S, CLEAR_S, WORK_S = 20.0, 10.0, 20.0, 4.0


def write_team(folder: Path) -> Path:
    """A grid of 15 m by 8 m, with conveyors in the west and the rack in the east."""
    grid = {f'p{i}{j}': (5 * i, 4 * j) for i in range(4) for j in range(3)}
    spurs = {f'conveyor_{j}': (f'p0{j}', -1) for j in range(3)}
    spurs |= {f'slot_{j}': (f'p3{j}', 1) for j in range(3)}
    sides = ('p10', -1j), ('p20', -1j), ('p12', 1j), ('p22', 1j)
    places: dict[str, Any] = {name: {'x': x, 'y': y} for name, (x, y) in grid.items()}
    lanes = [[a, b] for a in grid for b in grid if a < b and math.dist(grid[a], grid[b]) <= 5]
    for name, (via, side) in (spurs | dict(zip(GROUPS['presses'], sides, strict=True))).items():
        at, yaw = complex(*grid[via]) + 2.5 * side, round(math.atan2(side.imag, side.real), 3)
        places[name] = {'x': at.real, 'y': at.imag, 'yaw': yaw, 'kind': 'station'}
        lanes.append([name, via])
    world = {'name': 'plant', 'bounds': [-5, -5, 20, 13], 'places': places, 'lanes': lanes}
    on_the_spot = {'stops': [0, 0], 'duration_s': WORK_S}
    team = {
        'team': 'plant',
        'world': 'world.yaml',
        'coordination': {'timing': 'wifi'},
        'motion': {'speed': 0.5, 'battery_j': 1e8},
        'skills': {
            'go_to': {},
            'pick': {'duration_s': 3},
            'drop': {'stops': [0, 1], 'duration_s': 3},
            'read': on_the_spot,
            'stamp': on_the_spot,
        },
        'robots': [
            {'name': f'r{i}', 'squad': 'aabb'[i], 'start': [5 * i, 4, 0]} for i in range(4)
        ],
        'stations': {
            name: {'group': group, 'capacity': CAPACITY[name], 'reported': True}
            for group, names in GROUPS.items()
            for name in names
        },
    }
    (folder / 'world.yaml').write_text(json.dumps(world))
    (folder / 'team.yaml').write_text(json.dumps(team))
    return folder / 'team.yaml'


def schedules_of(job: str) -> list[dict[str, Any]]:
    """Return the arguments of `set_schedule` that keep the team busy with a job."""

    def step(kind: str, *stops: str, **rules: Any) -> dict[str, Any]:
        return {'kind': kind, 'stops': stops, **rules}

    def point(place: str) -> list[dict[str, Any]]:
        again = {'steps': [step('go_to', place), step('read', retries=3)]}
        return [
            step('go_to', place),
            step('read', name=place, optional=True),
            step('stamp', once=True, when={'step': place, 'value': 'bar', 'above': 8}),
            step('follow_up', when={'step': place, 'status': 'failed'}, task=again),
        ]

    if job == 'round':
        routes = [[names[n % len(names)] for names in GROUPS.values()] for n in range(4)]
        tasks = [{'steps': [one for place in route for one in point(place)]} for route in routes]
        return [
            {'name': f'round_{n}', 'task': task, 'every_s': 5, 'skips_if_open': True}
            for n, task in enumerate(tasks)
        ]
    cycle = step('command', station='presses', command='cycle', duration_s=CYCLE_S)
    press = [step('drop', 'presses'), cycle, step('pick', 'presses'), step('stamp', once=True)]
    steps = [step('pick', 'conveyors'), *press * (job == 'machine'), step('drop', 'rack')]
    return [{'name': job, 'task': {'steps': steps}, 'whenever': 'conveyors'}]


class Plant:
    """Feeds the conveyors, runs the presses, clears the rack, and records what truly happens."""

    def __init__(self, job: str, seed: int) -> None:
        self.contents: dict[str, list[str]] = {name: [] for name in CAPACITY}
        self.arrived: dict[str, float] = {}
        """When each load reached the rack."""
        self.pressed: Counter[str] = Counter()
        self.stamped: Counter[tuple[str, int]] = Counter()
        """By task and step."""
        self.readings: dict[tuple[str, int], float] = {}
        self.now = 0.0
        self.cycle_ends: dict[int, float] = {}
        """By the number of the command."""
        self.overfilled: set[tuple[str, ...]] = set()
        self.on_floor_since: dict[str, float] = {}
        self.rng = random.Random(f'{seed}/gauges')
        self._feed_at = dict.fromkeys(GROUPS['conveyors'] if job != 'round' else (), 0.0)
        self._made = 0

    def tick(self, team: VirtualTeam) -> None:
        now, loads = team.now, {k: x for k, x in team.true_loads().items() if not x.carrier}
        self.contents = {
            name: [k for k, x in loads.items() if x.place == name] for name in CAPACITY
        }
        self.now = now
        self.overfilled.update((k, *x) for k, x in self.contents.items() if len(x) > CAPACITY[k])
        stray = (name for name, one in loads.items() if one.place not in CAPACITY)
        self.on_floor_since = {name: self.on_floor_since.get(name, now) for name in stray}
        for load in (one for slot in GROUPS['rack'] for one in self.contents[slot]):
            if now - self.arrived.setdefault(load, now) > CLEAR_S:
                team.remove_load(load)
        for name, due in self._feed_at.items():
            if len(self.contents[name]) >= CAPACITY[name]:
                self._feed_at[name] = now + FEED_S
            elif now >= due:
                self._made, self._feed_at[name] = self._made + 1, now + FEED_S
                team.add_load(f'load_{self._made}', name)

    def start_cycle(self, press: str, number: int, team: VirtualTeam) -> None:
        self.cycle_ends[number] = team.now + CYCLE_S
        loads = team.true_loads().items()  # `contents` is a sensor's reading, and lags.
        self.pressed.update(name for name, one in loads if one.place == press and not one.carrier)


class HandWork:
    """The skills `stamp`, which acts as soon as it begins, and `read`, which fails one in ten."""

    def __init__(self, plant: Plant, spec: TaskSpec, world: object) -> None:
        self._plant, self._reads = plant, spec.kind == 'read'
        self._since: float | None = None

    def step(self, body: BodyView) -> SkillStep:
        plant, key = self._plant, (body.task_id, body.step)
        if self._since is None:
            self._since = body.now_s
            plant.stamped.update(() if self._reads else [key])
        if (share := (body.now_s - self._since) / WORK_S) < 1:
            return SkillStep(activity='working', progress=share)
        if not self._reads:
            return SkillStep(outcome=Outcome.SUCCEEDED)
        plant.readings.setdefault(key, plant.now)
        if plant.rng.random() < 0.1:
            return SkillStep(outcome=Outcome.TASK_FAILED, detail='the gauge cannot be read')
        return SkillStep(
            outcome=Outcome.SUCCEEDED, result=Result({'bar': plant.rng.uniform(0, 10)})
        )
