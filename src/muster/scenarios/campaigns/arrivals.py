# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns an order list into the tasks of a scenario.

The dates of an order list are taken relative to its earliest one. Its missions are played without
their clean-up steps, and must not wait for a confirmation. Any robot may take a task, whichever
did it before.
"""

from __future__ import annotations

import itertools
import json
from collections.abc import Iterable
from datetime import datetime
from pathlib import Path
from typing import Any

from muster.core.coordinator.requests.spelling import Names
from muster.core.patches import DESCRIPTIVE
from muster.core.types import CONFIRM, MISSION, ConfigurationError, Step, TaskSpec
from muster.runtime.files.jobs.task_settings import PLAIN
from muster.runtime.files.world_file import World

ORDER_FIELDS = tuple(name for name in PLAIN if name not in DESCRIPTIVE)


class Spelling:
    """Skills and places may be written in any letter case, as for a running team."""

    def __init__(self, skills: Iterable[str], world: World) -> None:
        self._kinds = Names({*skills, MISSION, CONFIRM})
        self._places = Names(world.places)
        self._sources = Names({*world.places, *(one.kind for one in world.places.values())})

    def rate(self, kind: str, places: Iterable[str]) -> dict[str, Any]:
        return {'kind': self._kinds.of(kind), 'places': tuple(map(self._sources.of, places))}

    def work(self, work: TaskSpec | Step) -> dict[str, Any]:
        return {
            'kind': self._kinds.of(work.kind),
            'stops': [
                self._places.of(one.place) if one.place else [one.pose.x, one.pose.y, one.pose.yaw]
                for one in work.stops
            ],
            'duration_s': work.duration_s,
            'parameters': json.loads(work.parameters or '{}'),
        }


def read_arrivals(path: Path, spelling: Spelling, first_level: str) -> tuple[dict[str, Any], ...]:
    """An order arrives at its `not_before`, or else when it was `submitted`. Dates count from the
    earliest arrival in the list."""
    from muster.client.orders.reading import in_words, read_orders

    orders = read_orders(path, replays=True)
    starts = [one.times.get('earliest_start_s') for one in orders]
    origin = min((one for one in starts if isinstance(one, datetime)), default=None)
    arrivals, mistakes = [], []
    names: dict[str, str] = {}
    for order in orders:
        spec = order.work.to_spec(0.0)
        times = {'earliest_start_s': spec.earliest_start_s, 'deadline_s': spec.deadline_s}
        for name, at in order.times.items():
            if not isinstance(at, datetime):
                times[name] = at
            elif origin is not None:
                times[name] = (at - origin).total_seconds() or (-1 if name == 'deadline_s' else 0)
            else:
                mistakes.append((order.line, 'deadline: is a date; give not_before as one too'))
        at, due = max(times['earliest_start_s'], 0.0), times['deadline_s']
        if spec.starts_with or not set(spec.predecessors) <= names.keys():
            text = 'names a task of a running team; in a campaign, name only earlier rows'
            mistakes.append((order.line, text))
        stops = itertools.chain(spec.stops, *(step.stops for step in spec.steps))
        if any(not one.place and one.pose.level not in ('', first_level) for one in stops):
            text = 'in a campaign, coordinates are on the first level; name a place instead'
            mistakes.append((order.line, text))
        if any(step.kind.lower() == CONFIRM for step in spec.steps):
            mistakes.append((order.line, f'nobody confirms in a campaign; remove {CONFIRM} steps'))
        if due and due <= at:
            mistakes.append((order.line, 'deadline: is not after not_before; postpone it'))
        times = {'at': at, 'deadline_s': due - at if due else 0.0}
        after = [names[one] for one in spec.predecessors if one in names]
        names[order.key] = f'order-{order.line}'
        fields = _fields(spec, spelling)
        arrivals.append({'name': names[order.key], 'after': after, **times, **fields})
    if mistakes:
        raise ConfigurationError(in_words(path, mistakes))
    return tuple(arrivals)


def _fields(spec: TaskSpec, spelling: Spelling) -> dict[str, Any]:
    return {
        **{name: getattr(spec, name) for name in ORDER_FIELDS},
        **spelling.work(spec),
        'robot': spec.robot.lower(),
        'steps': [spelling.work(step) for step in spec.steps],
        'roles': [
            {'name': one.name, 'capabilities': one.capabilities, 'quantities': one.quantities}
            for one in spec.roles
        ],
    }
