# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks what tasks and standing orders ask of the team's stations."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from muster.core.ledger.jobs.reports import no_such_station
from muster.core.stations import StationConfig, members_of, steps_of, visits_of
from muster.core.task_fields import STEP_LISTS
from muster.core.types import Schedule, TaskSpec


def station_flaws(spec: TaskSpec, stations: Mapping[str, StationConfig]) -> Iterator[str]:
    """Say why a task could never claim its stations."""
    for field in STEP_LISTS:
        for index, step in enumerate(getattr(spec, field)):
            if step.station and not members_of(step.station, stations):
                yield f'{field}[{index}].station: {no_such_station(step.station, stations)}'
    levels, steps = dict[str, int](), steps_of(spec)
    for visit in visits_of(spec, stations):
        if not spec.exclusive or spec.starts_with:
            yield f'stops: a task at the station {visit.wanted} must be exclusive and start alone'
        step, later = steps[visit.step], list(enumerate(steps))[visit.step + 1 :]
        for index, one in later if visit.action == 'put' else ():
            if 0 < one.restart_from <= visit.step + 1:
                yield f'steps[{index}].restart_from: it would fill {visit.wanted} twice; remove it'
        is_produced = visit.action == 'take' and any(one.command for one in steps[: visit.step])
        change = {'put': visit.amount, 'take': -1, 'use': 0}[visit.action] * (not step.optional)
        level = levels[visit.wanted] = levels.get(visit.wanted, 0) + change
        sizes = [stations[name].capacity for name in members_of(visit.wanted, stations)]
        if not is_produced and (abs(level) > sum(sizes) or visit.amount > max(sizes)):
            yield (
                f'steps[{visit.step}].stops: the mission moves more loads than {visit.wanted} can '
                'hold; raise its capacity, or make several missions'
            )


def standing_order_flaws(order: Schedule, stations: Mapping[str, StationConfig]) -> Iterator[str]:
    """Say why a standing order would make no tasks, or tasks without end."""
    name, steps = order.whenever, steps_of(order.spec)
    if not members_of(name, stations):
        yield f'whenever: {no_such_station(name, stations)}'
    moves = (x for x in visits_of(order.spec, stations) if x.wanted == name and x.action != 'use')
    first = next(moves, None)
    if first is None or steps[first.step].optional or steps[first.step].when:
        yield f'whenever: the task must always pick or drop at {name}; make it one of its stops'
    if order.every_s or order.cron:
        yield 'whenever: a standing order has no times; remove every_s and cron'
