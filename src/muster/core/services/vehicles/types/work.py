# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a vehicle can do, and the legs into which it divides a task.

For each kind of task, the vehicle is told:

- `go_to`: An order to each stop.
- `pick`, `drop`: An order whose last node has that action, with the task's parameters.
- `carry_parcel`: A `pick`, then a `drop`.
- `charge`: `startCharging` at its charger. The task ends at `charge_to`.
- Another skill: The action that the team file names for it, or the factsheet's action of the same
  name.
- A mission: These steps in turn. At `confirm` it waits.

A vehicle refuses tasks with tools, coalitions, stops that are no places, and a task whose load a
robot has moved. Its tasks are not traded, and are not interrupted for more urgent ones.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import NamedTuple

from muster.core.missions import CHARGE, DROP, GO_TO, PICK, has_rules, needs_hands
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import START_CHARGING, Factsheet
from muster.core.types import WAITS, Step, Stop, TaskSpec

CARRY = 'carry_parcel'
STANDARD_ACTIONS = {PICK: 'pick', DROP: 'drop', CHARGE: START_CHARGING}
FILL = 'fill'
"""The kind of the leg in which a vehicle stays at its charger."""


class Leg(NamedTuple):
    """A drive to one place and an action there. Either may be missing."""

    step: int
    """The index of the mission's step."""
    kind: str
    place: str = ''
    action: str = ''
    parameters: str = ''


class CannotDoError(Exception):
    """A task is not for this vehicle. The message completes a sentence about the vehicle."""


def actions_of(
    config: VehicleConfig, factsheet: Factsheet | None, kinds: Collection[str]
) -> dict[str, str]:
    """The action type for each kind of task. The team file overrides the factsheet.

    Parameters
    ----------
    kinds : the team's skills. One that has the name of an action in the factsheet is that action.
    """
    if config.actions is not None:
        return dict(config.actions)
    if factsheet is None or not factsheet.actions:
        return dict(STANDARD_ACTIONS)
    offered = {kind: kind for kind in sorted(kinds) if kind != GO_TO} | STANDARD_ACTIONS
    return {kind: action for kind, action in offered.items() if action in factsheet.actions}


def kinds_of(actions: Collection[str]) -> set[str]:
    """The kinds of tasks that a vehicle with these actions does."""
    return {GO_TO, *actions, *([CARRY] if PICK in actions and DROP in actions else [])}


def legs_of(
    spec: TaskSpec, actions: Mapping[str, str], charger: str, place_of: Callable[[Stop], str]
) -> tuple[Leg, ...]:
    """The legs of an attempt; CannotDoError if it has none for this vehicle.

    Parameters
    ----------
    place_of : the place that a stop means; empty if it is none.
    """
    if spec.robots_needed > 1:
        raise CannotDoError('is a vehicle, and joins no coalition')
    if has_rules(spec):
        raise CannotDoError('is a vehicle, and does no steps with rules such as `once` or `when`')
    if needs_hands(spec):
        raise CannotDoError('is a vehicle, and neither loads nor unloads another')
    steps = spec.steps or (Step(kind=spec.kind, stops=spec.stops, parameters=spec.parameters),)
    legs: list[Leg] = []
    for index in range(spec.first_step if spec.steps else 0, len(steps)):
        places = [place_of(stop) for stop in steps[index].stops]
        if not all(places):
            raise CannotDoError('is a vehicle, and stops only at named places')
        legs += _legs_of_step(index, steps[index], places, actions, charger)
    return tuple(legs)


def _legs_of_step(
    index: int, step: Step, places: list[str], actions: Mapping[str, str], charger: str
) -> Iterator[Leg]:
    kind, parameters = step.kind, step.parameters
    if kind in WAITS:
        yield Leg(index, kind)
    elif kind not in kinds_of(actions):
        raise CannotDoError(f'is a vehicle, and has no action for {kind!r}')
    elif kind == CARRY and kind not in actions and len(places) == 2:
        yield Leg(index, PICK, places[0], actions[PICK], parameters)
        yield Leg(index, DROP, places[1], actions[DROP], parameters)
    elif kind == CHARGE:
        if not charger or places not in ([], [charger]):
            raise CannotDoError(f'charges only at {charger}' if charger else 'has no charger')
        yield Leg(index, CHARGE, charger, actions[CHARGE])
        yield Leg(index, FILL)
    elif kind == GO_TO or kind in actions:
        yield from (Leg(index, GO_TO, place) for place in places[:-1])
        yield Leg(index, kind, places[-1] if places else '', actions.get(kind, ''), parameters)
    else:
        raise CannotDoError(f'is a vehicle, and needs two stops for {kind!r}')


def names_of(legs: Iterable[Leg]) -> tuple[str, ...]:
    """Legs as the ledger keeps them with a load."""
    return tuple(f'{one.kind} {one.place}' for one in legs)


def is_loaded(done: Collection[Leg]) -> bool:
    """Whether a vehicle carries a load after these legs."""
    return [one.kind for one in done if one.kind in (PICK, DROP)][-1:] == [PICK]
