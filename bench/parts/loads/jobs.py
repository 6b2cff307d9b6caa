# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The tiny site of `loads.py`, and the jobs that a seed draws for it."""

from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

UP, DOWN = {'yaw': 1.571, 'kind': 'station'}, {'yaw': -1.571, 'kind': 'station'}
PLACES = {
    'aisle_1': (0, 0, '', {}),
    'aisle_2': (2.5, 0, 'aisle_1', {}),
    'aisle_3': (5, 0, 'aisle_2', {}),
    'aisle_4': (7.5, 0, 'aisle_3', {}),
    'shelf': (0, 2.2, 'aisle_1', UP),
    'rack_1': (2.5, 2.2, 'aisle_2', UP),
    'press': (5, 2.2, 'aisle_3', UP),
    'oven': (7.5, 2.2, 'aisle_4', UP),
    'table': (0, -2.2, 'aisle_1', DOWN),
    'rack_2': (2.5, -2.2, 'aisle_2', DOWN),
    'bench': (5, -2.2, 'aisle_3', DOWN),
    'hatch': (7.5, -2.2, 'aisle_4', DOWN),
    'west': (-2.5, 0, 'aisle_1', {'kind': 'evacuation'}),
    'east': (10, 0, 'aisle_4', {'kind': 'evacuation'}),
}
"""Coordinates, the neighbour on the roadmap, and further fields."""
WORLD = {
    'name': 'shop',
    'bounds': [-5, -5, 12.5, 5],
    'places': {name: {'x': x, 'y': y, **more} for name, (x, y, _, more) in PLACES.items()},
    'lanes': [[via, name] for name, (_, _, via, _) in PLACES.items() if via],
}
RACK, MACHINES, ROBOTS = ('rack_1', 'rack_2'), ('press', 'oven'), ('r1', 'r2')
Steps = list[dict[str, Any]]


def step(kind: str, *stops: str, parcel: str = '', **more: str) -> dict[str, Any]:
    named = {'parameters': {'parcel': parcel}} if parcel else {}
    return {'kind': kind, 'stops': list(stops), **named, **more}


@dataclass
class Case:
    """What one run begins with."""

    rng: random.Random
    squads: int
    hands: int = 1
    """How many loads a robot holds."""
    loads: dict[str, str] = field(default_factory=dict)
    """Where each lies."""
    orders: list[tuple[float, Steps]] = field(default_factory=list)
    """When each is submitted. One with a single step is no mission."""
    jobs: list[str] = field(default_factory=list)

    def new_load(self, place: str, prefix: str = 'T') -> str:
        name = f'{prefix}{len(self.loads) + 1}'
        self.loads[name] = place
        return name

    def load_in(self, place: str, prefix: str = 'T') -> str:
        """Return the load of a station, which gets one if it has none."""
        there = (name for name, at in self.loads.items() if at == place)
        return next(there, '') or self.new_load(place, prefix)

    def perhaps(self, name: str) -> str:
        """Half of the orders name their load."""
        return self.rng.choice((name, ''))

    def delivery(self, source: str, goal: str, name: str) -> Steps:
        if 'rack' in (source, goal) or self.rng.random() < 0.5:
            return [step('pick', source, parcel=name), step('drop', goal)]
        return [step('carry_parcel', source, goal, parcel=name)]

    def stations(self) -> dict[str, dict[str, Any]]:
        """The shelf and the bench are plain places in half of the runs."""
        stations: dict[str, dict[str, Any]] = {x: {} for x in (*MACHINES, 'table', 'hatch')}
        stations |= {name: {'group': 'rack'} for name in RACK}
        if self.rng.random() < 0.5:
            stations['shelf'] = {'capacity': 6}
        lying = list(self.loads.values())
        return {name: {**one, 'count': lying.count(name)} for name, one in stations.items()}


def store(case: Case) -> Steps:
    goal = case.rng.choice(('rack', *RACK))
    return case.delivery('shelf', goal, case.perhaps(case.new_load('shelf')))


def fetch(case: Case) -> Steps:
    slot = case.rng.choice(RACK)
    name = case.perhaps(case.load_in(slot))
    return case.delivery(case.rng.choice(('rack', slot)), 'bench', name)


def wrong_stop(case: Case) -> Steps:
    """Order a load from where it is not. Another job may be moving it."""
    totes = [name for name in case.loads if name.startswith('T')] or [case.load_in('rack_1')]
    name = case.rng.choice(totes)
    source = case.rng.choice([x for x in ('shelf', 'aisle_3', *RACK) if x != case.loads[name]])
    return case.delivery(source, 'bench', name)


def tend(case: Case) -> Steps:
    """Take a part through one machine or both. The robot may stay beside them."""
    steps = [step('pick', 'shelf', parcel=case.perhaps(case.new_load('shelf')))]
    for machine in case.rng.choice((('press',), ('press',), ('oven',), MACHINES)):
        away = [step('go_to', PLACES[machine][2])] if case.rng.random() < 0.7 else []
        cycle = step('command', station=machine, command='cycle')
        steps += [step('drop', machine), *away, cycle, step('pick', machine)]
    return [*steps, step('drop', 'bench')]


def warm_up(case: Case) -> Steps:
    """Command a machine from afar, without a load."""
    machine = case.rng.choice(MACHINES)
    return [step('go_to', 'east'), step('command', station=machine, command='cycle')]


def kit(case: Case) -> Steps:
    box, part = case.load_in('table', 'box'), case.perhaps(case.new_load('shelf'))
    steps = [step('pick', 'shelf', parcel=part), step('drop', 'table', into=box)]
    ends = [], [step('drop', 'bench')], [step('go_to', 'bench'), step('confirm')]
    end = case.rng.choice(ends)
    return [*steps, step('pick', 'table'), *end] if end else steps


def dispense(case: Case) -> Steps:
    command = step('command', station='hatch', command='dispense')
    goal = case.rng.choice(('rack', 'bench'))
    return [step('go_to', 'aisle_4'), command, step('pick', 'hatch'), step('drop', goal)]


def ingest(case: Case) -> Steps:
    slot = case.rng.choice(RACK)
    pick = step('pick', slot, parcel=case.perhaps(case.load_in(slot)))
    return [pick, step('go_to', 'hatch'), step('command', station='hatch', command='ingest')]


def two_at_once(case: Case) -> Steps:
    case.hands = 2
    names = case.new_load('shelf'), case.new_load('shelf')
    a, b = names if case.rng.random() < 0.5 else ('', '')
    picks = [step('pick', 'shelf', parcel=a), step('pick', 'shelf', parcel=b)]
    return [*picks, step('drop', 'rack_1', parcel=a), step('drop', 'rack_2', parcel=b)]


JOBS: dict[Callable[[Case], Steps], int] = {
    store: 3,
    fetch: 3,
    wrong_stop: 3,
    tend: 4,
    warm_up: 2,
    kit: 3,
    dispense: 1,
    ingest: 1,
    two_at_once: 1,
}
"""With their weights."""


def draw_case(seed: int) -> Case:
    """Return two jobs, of which the second may be ordered while the first is under way. A third
    may ask for a part at about the time when a machine works on it."""
    rng = random.Random(f'{seed}/jobs')
    case = Case(rng, squads=rng.choice((1, 1, 2)))
    rng.choice((1, 2))  # An unused draw, so that the seeds of regression tests keep their jobs.
    for slot in RACK:
        if rng.random() < 0.3:
            case.new_load(slot)
    for at in (0.0, rng.choice((0.0, rng.uniform(5, 35)))):
        (job,) = rng.choices(list(JOBS), list(JOBS.values()))
        case.jobs.append(job.__name__)
        case.orders.append((at, job(case)))
    late = random.Random(f'{seed}/late')
    if case.jobs[0] == tend.__name__ and late.random() < 0.5:
        part = next(name for name, at in case.loads.items() if at == 'shelf')
        order = [step('carry_parcel', 'aisle_3', 'bench', parcel=part)]
        case.jobs.append(wrong_stop.__name__)
        case.orders.append((late.uniform(26, 42), order))
    return case
