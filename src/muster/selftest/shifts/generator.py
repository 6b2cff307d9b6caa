# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws a shift from a seed, by filling in and merging the rows of its features.

A seed draws these parts.

- Site: Two small halls and a corridor, with doors, lifts, zones, one-way lanes, areas, and people
  who may not look, follow robots or linger.
- Team: 2 to 4 robots, with squads, witnesses, vehicles, charging or swaps, and the shipped
  allocators.
- Work: Parcels, missions, stations, machines, transfers of loads, hand-overs to vehicles, `once`
  steps, kits, pairs, slow loads, groups of stations and standing orders. Orders come for 15 s
  (`--seconds`), or until the last event.
- Faults: Robots fall, die, freeze, lose power, radio, sensors or loads, or are carried off. Doors,
  lifts, disks and vehicles fail. A robot's fault waits up to 20 s for a drawn moment, such as a
  lift ride.
- Requests: Stops, drills, shutdowns, renames, clock corrections, and every row of the table of
  operations. Some come within 3 s of a fall, a silence or a restart of their robot. The team may
  refuse them, as it does all about roll-outs.
- Operator: Comes 2 to 25 s after an alert, repairs or removes what it names, and presses its
  buttons.

Most shifts shorten the recovery table, to keep runs short. The referee's limits apply all the
same. A test fails for any field of the team, world and mission files that is neither drawn nor
exempt with a reason.
"""

from __future__ import annotations

import itertools
import random
from collections.abc import Callable
from datetime import datetime, timezone
from typing import Any

import msgspec

from muster.client.models import MissionModel, TaskModel
from muster.core.operations.table import OPERATIONS
from muster.extensions.vehicles.simulation import faults
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.runtime.allocators import SHIPPED
from muster.selftest.floors.vehicle_generator import with_habits
from muster.selftest.shifts.features import BASICS, FEATURES, LABEL, features_of
from muster.selftest.shifts.requests import Subjects, draw_arguments
from muster.selftest.shifts.shift import Happening, Moment, Shift
from muster.selftest.shifts.site import CORRIDOR, LEVEL, draw_world
from muster.simulation.clock import NODE_TIME_S

TEAM_SIZES = (2, 2, 2, 3)
STATIONS = ('shelf', 'bench', 'desk')
CART = 'cart_1'
DATE_S = 1.9e9
"""[s] since 1970 around which operators set the clock. The robots start without a date."""
ORDER_S = 11.0
"""[s] of a shift for each task that a robot gets."""


def draw_shift(seed: int, robots: int | None, seconds: float) -> Shift:
    """The shift that a seed stands for."""
    return Draft(seed, robots, seconds).shift


class Draft:
    """Draws one shift."""

    def __init__(self, seed: int, robots: int | None, seconds: float) -> None:
        self.orders: list[TaskModel | MissionModel] = []
        """All work that was drawn, as its mission files would state it."""
        rng = self._rng = random.Random(f'{seed}/shift')
        self._seconds, self._features = seconds, features_of(seed, robots)
        self._rows = {'basics': BASICS} | {name: FEATURES[name] for name in self._features}
        rows = self._rows.values()
        count = robots or max(rng.choice(TEAM_SIZES), *(row.robots for row in rows))
        self._robots = [f'robot_{number + 1}' for number in range(count)]
        self._squads = ['squad_1', 'squad_2'][: 1 + ('squads' in self._features)]
        self._stops = rng.sample(STATIONS, 2)
        self._turns = itertools.count(2 * seed)
        """Neighbouring seeds take the operations in turn."""
        homes = {f'home_{n + 1}': [('west', 'east')[n % 2], 'parking'] for n in range(count)}
        self._world = draw_world(rng, self._column('bays', homes), self._features)
        entries = list(map(self._robot, range(count)))
        team = self._column(
            'team', {'team': 'simulated', 'world': 'world.yaml', 'robots': entries}
        )
        vehicles = {}
        for entry in team.get('vda5050', {}).get('vehicles', ()):
            vehicles[CART], entry['dialect'] = with_habits(rng, VehicleSetup())
        kinds = [name for name, row in self._rows.items() if row.work]
        self._kinds = itertools.cycle([*rng.sample(kinds[1:], len(kinds) - 1), kinds[0]])
        backlog = [
            self._next_task() for _ in range(max(len(kinds) - 1, round(count * seconds / ORDER_S)))
        ]
        drawn = [self._fill(one) for row in rows for one in row.events]
        events = [self._event(one) for one in drawn if one]
        fields = {
            'seed': seed,
            'seconds': seconds,
            'features': self._features,
            'world': self._column('world', self._world),
            'team': team,
            'vehicles': vehicles,
            'backlog': backlog,
            'events': sorted(events, key=lambda one: one['at']),
            'open_tasks': max(count, len(kinds) - 1),
        }
        self.shift = msgspec.json.decode(
            msgspec.json.encode(self._column('shift', fields)), type=Shift
        )

    def _robot(self, number: int) -> dict[str, Any]:
        """Return a robot's entry. It starts beside its home, off the lanes."""
        home = self._world['places'][f'home_{number + 1}']
        entry = {
            'name': self._robots[number],
            'squad': self._squads[number * len(self._squads) // len(self._robots)],
            'start': [home['x'] + 0.6, home['y'], round(self._rng.uniform(-3, 3), 2)],
            'level': LEVEL,
            'capabilities': ['camera', *['arms'] * (number % 3 != 2)],
        }
        return self._column('robot', entry, number)

    def _next_task(self) -> Any:
        name, self._stops = next(self._kinds), self._rng.sample(STATIONS, 2)
        return self._task(self._fill(self._rows[name].work) | {'labels': {LABEL: name}})

    def _task(self, fields: dict[str, Any]) -> Any:
        self.orders.append((MissionModel if 'steps' in fields else TaskModel)(**fields))
        return self.orders[-1].to_spec(0.0)

    def _event(self, given: dict[str, Any]) -> dict[str, Any]:
        at = given.pop('at', round(self._rng.uniform(2.0, self._seconds), 1))
        event = {'at': at, 'when': given.pop('when', None), 'kind': given.pop('kind', 'failure')}
        if 'order' in given:
            event['kind'], given = Happening.ORDER, {'spec': self._task(given['order'])}
        elif operation := given.pop('request', ''):
            event |= {'kind': Happening.REQUEST, 'operation': operation}
            if operation in OPERATIONS:
                names = self._robots, self._squads, self._world['lanes']
                subjects = Subjects(*names, self._next_task, DATE_S)
                if 'robot' not in OPERATIONS[operation].arguments:
                    given.pop('robot', None)
                given = draw_arguments(self._rng, OPERATIONS[operation], subjects) | given
        return event | {'arguments': given.get('arguments', given)}

    def _column(self, column: str, merged: dict[str, Any], robot: int = 0) -> dict[str, Any]:
        for row in self._rows.values():
            merged = _merge(merged, self._fill(getattr(row, column), robot))
        return merged

    def _fill(self, value: Any, robot: int = 0) -> Any:
        """Return a part of the table with all its choices made."""
        match value:
            case {'any': items}:
                return self._fill(self._rng.choice(items), robot)
            case {'each': items}:
                return items[robot % len(items)]
            case dict():
                return {key: self._fill(one, robot) for key, one in value.items()}
            case list():
                return [self._fill(one, robot) for one in value]
            case str() if value.startswith('$'):
                return self._rng.choice(self._choices(value[1:], robot))
        return value

    def _choices(self, word: str, robot: int) -> list[Any]:
        end = datetime.fromtimestamp(NODE_TIME_S + self._seconds, timezone.utc)
        soon = datetime.fromtimestamp(NODE_TIME_S + 60, timezone.utc)
        moments = [row.moment for row in self._rows.values() if row.moment]
        words: dict[str, Callable[[], list[Any]]] = {
            'a': lambda: self._stops[:1],
            'b': lambda: self._stops[1:],
            'coin': lambda: [False, True],
            'robot': lambda: self._robots,
            'home': lambda: [f'home_{robot + 1}'],
            'place': lambda: list(self._world['places']),
            'far': lambda: ['cabin' if 'lift' in self._features else 'desk'],
            'corridor': lambda: [CORRIDOR],
            'lift': lambda: ['', *self._world.get('lifts', ())],
            'square': lambda: list(map(self._square, (*STATIONS, *CORRIDOR, 'dock', 'home_1'))),
            'date': lambda: [end.isoformat()],
            'cron': lambda: [f'{end.minute} {end.hour} * * *'],
            'next_minute': lambda: [f'{soon.minute} {soon.hour} * * *'],
            'moment': lambda: [Moment.WALKS, Moment.LEADS, *moments, *moments],
            'allocator': lambda: sorted(SHIPPED),
            'operation': lambda: [sorted(OPERATIONS)[next(self._turns) % len(OPERATIONS)]],
            'vehicle_fault': self._vehicle_faults,
        }
        return words[word]()

    def _square(self, place: str) -> list[list[float]]:
        at = self._world['places'][place]
        return [[at['x'] + x, at['y'] + y] for x, y in ((-1, -1), (1, -1), (1, 1), (-1, 1))]

    def _vehicle_faults(self) -> list[Any]:
        """A trouble without an end lasts until the operator comes."""
        lasts_s = self._rng.choice((4.0, 25.0))
        kind = self._rng.choice((*faults.ORDER_TROUBLES, faults.FATAL_ERROR, faults.OWN_ESTOP))
        drawn = (
            faults.BrokerOutage(0.0, lasts_s),
            faults.BrokerCut(0.0, lasts_s, (CART,)),
            faults.VehicleTrouble(0.0, lasts_s, CART, kind),
            faults.VehicleTrouble(0.0, 0.0, CART, kind),
        )
        return [{'kind': Happening.VEHICLE_FAULT, 'arguments': one} for one in drawn]


def _merge(old: Any, new: Any) -> Any:
    """Merge mappings, join lists, and replace the rest. Null empties a mapping."""
    if isinstance(old, dict):
        return (
            {}
            if new is None
            else old | {key: _merge(old.get(key), one) for key, one in new.items()}
        )
    return old + new if isinstance(old, list) else new
