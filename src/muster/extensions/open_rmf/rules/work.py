# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Translates the description of an RMF task into steps.

RMF walks and acts in separate activities, while a muster skill walks to its own stops. So a
`go_to_place` and the action after it become one step.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, TypeVar

import msgspec

from muster.core.coordinator.requests.job_checks import MOST_STEPS
from muster.core.missions import DROP, PICK
from muster.core.types import Stop
from muster.extensions.open_rmf.rules import messages as rmf
from muster.extensions.open_rmf.rules.errors import Fault, RequestError

GO = 'go_to'
CARRY = 'carry_parcel'
"""The skills that stand for RMF's own activities."""
ZONE = 'zone'
"""The parameter in which RMF repeats the place of a cleaning task."""
USUAL_STOPS = 8
"""Of one `go_to`, unless the team takes fewer."""
MOST_STOPS = MOST_STEPS * USUAL_STOPS
PLACEHOLDER_MS = 60_000
"""The estimate that RMF's scripts give for every action. It says nothing about the work."""

Wanted = TypeVar('Wanted')


@dataclass(frozen=True)
class Work:
    """One skill, at some stops."""

    kind: str
    stops: tuple[Stop, ...]
    parameters: dict[str, Any] = field(default_factory=dict)
    duration_s: float = 0.0


@dataclass(frozen=True)
class Job:
    """All the work of one request."""

    steps: tuple[Work, ...]
    on_cancel: tuple[Work, ...] = ()


def job_of(category: str, description: Any) -> Job:
    """The steps of a task request.

    Raises
    ------
    RequestError
        it cannot be read, or no robot could do it; the message says what would work.
    """
    translate = CATEGORIES.get(category)
    if translate is None:
        raise RequestError(
            Fault.UNSUPPORTED,
            f'request.category is {category!r}, but muster takes {", ".join(CATEGORIES)}; what '
            "its robots can do besides is a perform_action in a 'compose'",
        )
    return translate(description)


def read(value: Any, kind: type[Wanted], where: str) -> Wanted:
    """A part of a request; `where` is its path, for the message when it is malformed."""
    try:
        return msgspec.convert(value, kind)
    except msgspec.ValidationError as error:
        text = str(error)
        at = text.replace('`$', f'`{where}')
        raise RequestError(Fault.MALFORMED, at) from error


def _patrol(description: Any) -> Job:
    patrol = read(description, rmf.Patrol, 'request.description')
    if not patrol.places or patrol.rounds < 1:
        raise RequestError(
            Fault.MALFORMED, 'request.description: a patrol takes at least one place and one round'
        )
    if len(patrol.places) * patrol.rounds > MOST_STOPS:
        raise RequestError(
            Fault.REFUSED,
            f'request.description: {len(patrol.places)} places in {patrol.rounds} rounds, but '
            f'a mission has at most {MOST_STOPS} stops; send several tasks',
        )
    return Job(tuple(map(_walk, patrol.places)) * patrol.rounds)


def _delivery(description: Any) -> Job:
    delivery = read(description, rmf.Delivery, 'request.description')
    return Job(_steps([_Pickup(delivery.pickup), _Dropoff(delivery.dropoff)]))


def _clean(description: Any) -> Job:
    clean = read(description, rmf.Clean, 'request.description')
    return Job((Work('clean', (_stop(clean.zone),), dict(description)),))


def _composed(description: Any) -> Job:
    phases = read(description, rmf.Composition, 'request.description').phases
    steps = _steps(_parts(phase.activity for phase in phases))
    if not steps:
        raise RequestError(Fault.MALFORMED, 'request.description.phases: there is no activity')
    if any(phase.on_cancel != phases[0].on_cancel for phase in phases):
        raise RequestError(
            Fault.UNSUPPORTED,
            'on_cancel: a mission has one clean-up for all its steps; give every phase the same',
        )
    return Job(steps, _steps(_parts(phases[0].on_cancel)))


@dataclass(frozen=True)
class _Pickup:
    transfer: rmf.Transfer


@dataclass(frozen=True)
class _Dropoff:
    transfer: rmf.Transfer


_Part = Work | _Pickup | _Dropoff


def _parts(activities: Iterable[rmf.Activity]) -> Iterator[_Part]:
    for activity in activities:
        category, description = activity.category, activity.description
        if category == 'sequence':
            within = {'activities': description} if isinstance(description, list) else description
            yield from _parts(read(within, rmf.Sequence, category).activities)
        elif category == 'go_to_place':
            yield _walk(_destination(description))
        elif category == 'perform_action':
            yield _action(read(description, rmf.Action, category))
        elif category == 'clean':
            yield from _clean(description).steps
        elif category in ('pickup', 'dropoff'):
            transfer = read(description, rmf.Transfer, category)
            yield _Pickup(transfer) if category == 'pickup' else _Dropoff(transfer)
        else:
            raise RequestError(
                Fault.UNSUPPORTED,
                f'activity {category!r} is not supported; muster takes {", ".join(ACTIVITIES)}',
            )


def _action(action: rmf.Action) -> Work:
    given, estimate = action.description, action.unix_millis_action_duration_estimate or 0
    if not isinstance(given, dict):
        given = {} if given is None else {'description': given}
    duration_s = 0.0 if estimate == PLACEHOLDER_MS else min(max(estimate, 0), 10**15) / 1000
    return Work(action.category, (), given, duration_s)


def _steps(parts: Iterable[_Part]) -> tuple[Work, ...]:
    """Give each action the place at which the robot is, and drop walks that a skill repeats."""
    steps: list[Work] = []
    for step in _with_parcels(list(parts)):
        if steps and step.kind != GO:
            last = steps[-1]
            stops = step.stops or last.stops[-1:]
            if last == Work(GO, stops[:1]):
                steps.pop()
            step = Work(step.kind, stops, step.parameters, step.duration_s)
        steps.append(step)
    return tuple(steps)


def _with_parcels(parts: Sequence[_Part]) -> Iterator[Work]:
    """A robot carries one parcel at a time, so several pickups in a row become several trips."""
    pickups = [part.transfer for part in parts if isinstance(part, _Pickup)]
    counts = Counter(sku for one in pickups for sku in _skus(one))
    last_dropoff = next((one for one in reversed(parts) if isinstance(one, _Dropoff)), None)
    due: list[tuple[Stop, str]] = []
    is_holding = False
    for part in parts:
        if isinstance(part, _Pickup):
            due += [(_stop(part.transfer.place), sku) for sku in _skus(part.transfer)]
            if is_holding:
                raise _too_many()
        elif isinstance(part, _Dropoff):
            goal = _stop(part.transfer.place)
            takes_all = part is last_dropoff and not part.transfer.items and due
            for sku in [''] * len(due) if takes_all else _skus(part.transfer):
                source, name = _take(due, sku)
                parcel = _parcel(name or sku, counts)
                yield Work(DROP, (goal,)) if is_holding else Work(CARRY, (source, goal), parcel)
                is_holding = False
        else:
            if len(due) > 1:
                raise _too_many()
            if due and not is_holding:
                is_holding = True
                yield Work(PICK, (due[0][0],), _parcel(due[0][1], counts))
            yield part
    if due:
        raise RequestError(
            Fault.REFUSED, f'pickup: nothing drops off what is taken at {due[0][0].place}; add it'
        )


def _skus(transfer: rmf.Transfer) -> list[str]:
    """One entry for each thing; empty where the request does not say what it is."""
    quantities = [item.quantity for item in transfer.items]
    if min(quantities, default=1) < 1 or sum(quantities) > MOST_STEPS:
        raise RequestError(
            Fault.REFUSED, f'payload: quantities must be at least 1, and {MOST_STEPS} in all'
        )
    return [item.sku for item in transfer.items for _ in range(item.quantity)] or ['']


def _take(due: list[tuple[Stop, str]], sku: str) -> tuple[Stop, str]:
    fitting = [one for one in due if one[1] == sku] or [one for one in due if not (sku and one[1])]
    if not fitting:
        raise RequestError(
            Fault.REFUSED, f'dropoff: no pickup before it takes {sku or "anything"}; add one'
        )
    due.remove(fitting[0])
    return fitting[0]


def _parcel(sku: str, counts: Counter[str]) -> dict[str, Any]:
    """A SKU of several things is no parcel's name: the robot takes what lies at the place."""
    return {'parcel': sku} if sku and counts[sku] <= 1 else {}


def _too_many() -> RequestError:
    return RequestError(
        Fault.REFUSED,
        'pickup: a robot carries one thing at a time; put no other activity between several '
        'pickups and their dropoffs',
    )


def _destination(goal: Any) -> rmf.Place:
    if not isinstance(goal, dict):
        return read(goal, str, 'go_to_place')
    there = read(goal, rmf.Destination, 'go_to_place')
    if len(there.one_of) > 1:
        raise RequestError(
            Fault.UNSUPPORTED,
            'one_of: the team needs to know where before it chooses a robot; give one place',
        )
    for place in (*there.one_of, there.place):
        if place is not None:
            return place
    return rmf.Waypoint(there.waypoint or '', there.orientation)


def _walk(place: rmf.Place) -> Work:
    yaw = place.orientation if isinstance(place, rmf.Waypoint) else None
    return Work(GO, (_stop(place),), {} if yaw is None else {'yaw': math.remainder(yaw, math.tau)})


def _stop(place: rmf.Place) -> Stop:
    name = place.waypoint if isinstance(place, rmf.Waypoint) else place
    if not isinstance(name, str) or not name:
        raise RequestError(
            Fault.UNSUPPORTED,
            f'place {name!r}: muster knows places by the names in its world file, not by number',
        )
    return Stop(place=name)


ACTIVITIES = ('go_to_place', 'perform_action', 'pickup', 'dropoff', 'clean', 'sequence')
CATEGORIES: dict[str, Callable[[Any], Job]] = {
    'patrol': _patrol,
    'delivery': _delivery,
    'clean': _clean,
    'compose': _composed,
}
"""RMF's categories of tasks that muster takes."""
