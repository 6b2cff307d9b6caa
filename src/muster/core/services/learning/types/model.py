# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team's model, and the updates that robots send.

A model maps keys to natural logarithms of factors on the stated values, so an empty model is the
team file. A key is `(robot kind, quantity, name)` joined by `|`; areas belong to no robot kind.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from functools import cached_property
from typing import TypeAlias

import msgspec

from muster.core.services.learning.types.own_models import MAX_MODELS, OwnModel, Trained

Values: TypeAlias = Mapping[str, float]

WALK, LOAD, AREA, SKILL, GIVEN = 'walk', 'load', 'area', 'skill', 'given'
"""Factors on time. `GIVEN` is for tasks that state their own duration."""
TURNS = TURN_OUT, TURN_IN = 'turn_out', 'turn_in'
"""No factors: metres of walking that take as long as one radian of turning, at the start of a leg
and at its end."""
WALK_POWER, SKILL_POWER = 'walk_power', 'skill_power'
SPREAD, POWER_SPREAD = 'spread', 'power_spread'
"""No factors: standard deviations of the logarithm."""
PRIOR_SD = {
    WALK: 2.0,
    LOAD: 0.3,
    AREA: 0.2,
    SKILL: 1.5,
    GIVEN: 1.0,
    TURN_OUT: 1.5,
    TURN_IN: 1.5,
    WALK_POWER: 2.0,
    SKILL_POWER: 0.5,
}
"""How far each quantity is expected to be from its stated value."""
QUANTITIES = frozenset((*PRIOR_SD, SPREAD, POWER_SPREAD))
MAX_VALUE = 3.0
"""Of a logarithm, either way: a factor of 20."""
MAX_SPREAD = 0.6
"""Durations that scatter more than this say nothing."""
MAX_KEYS, MAX_KEY_LENGTH = 256, 200
MAX_WEIGHT = 10.0
"""Of one robot for one key, in tasks."""
MAX_ROBOTS = 100_000


class Parameter(msgspec.Struct, frozen=True, array_like=True):
    value: float
    weight: float
    """The number of tasks behind it, older ones counting less."""


class ErrorSample(msgspec.Struct, frozen=True):
    """Median relative error of durations, on tasks that had not been learned from yet."""

    at: float
    """[s] team time."""
    version: int
    learned: float
    stated: float


class TeamModel(msgspec.Struct, frozen=True, kw_only=True, dict=True):
    """What the ledger holds."""

    number: int = 0
    """Grows with every change."""
    version: int = 0
    """Grows whenever `parameters` change."""
    resets: int = 0
    is_frozen: bool = False
    parameters: dict[str, Parameter] = {}
    candidate: dict[str, Parameter] = {}
    """The next version, while robots compare it with this one."""
    errors: tuple[ErrorSample, ...] = ()
    own: dict[str, OwnModel] = {}
    """Users' own models, by name."""

    @cached_property
    def pooled(self) -> Values:
        """The parameters averaged over the kinds of robot, by key without a kind."""
        alike: dict[str, list[Parameter]] = {}
        for name, one in self.parameters.items():
            alike.setdefault(key('', *parts(name)[1:]), []).append(one)
        return {
            name: sum(one.value * one.weight for one in found) / sum(one.weight for one in found)
            for name, found in alike.items()
        }


class Update(msgspec.Struct, frozen=True, kw_only=True):
    """Of one robot, or the average of a group. It holds no record of a task."""

    number: int
    version: int
    resets: int
    """Of the model that it was fitted from."""
    parameters: dict[str, Parameter]
    robots: int = 1
    tasks: int = 0
    """Learned from so far; it changes when there is news."""
    votes: dict[str, int] = {}
    """By robot kind: robots for which the candidate is better, less those for which it is
    worse."""
    error: float = 0.0
    stated_error: float = 0.0
    own: dict[str, Trained] = {}


def key(kind: str, quantity: str, name: str = '') -> str:
    return f'{kind}|{quantity}|{name}'


def stated_as(speed: float, walking_w: float) -> str:
    """Ends the name of a robot kind. Factors are relative to the stated values, so only robots
    that state the same can share them."""
    return f' {speed:g} m/s {walking_w:g} W'


def parts(text: str) -> list[str]:
    """Robot kind, quantity and name of a key."""
    return text.split('|', 2)


def values_of(parameters: Mapping[str, Parameter]) -> dict[str, float]:
    return {name: one.value for name, one in parameters.items()}


def flaw_of(update: Update, most_robots: int = MAX_ROBOTS) -> str:
    """Why an update must be dropped; empty if it is sound."""
    if max(len(update.parameters), len(update.votes)) > MAX_KEYS:
        return f'it is too large: the most is {MAX_KEYS} parameters'
    if len(update.own) > MAX_MODELS:
        return f'it is too large: the most is {MAX_MODELS} own models'
    if any(
        len(name) > MAX_KEY_LENGTH for name in (*update.parameters, *update.votes, *update.own)
    ):
        return f'it is too large: the most for a name is {MAX_KEY_LENGTH} characters'
    if not sum(map(abs, update.votes.values())) <= update.robots <= most_robots:
        return 'it counts more robots than it can speak for'
    if min(update.robots - 1, update.tasks, update.version) < 0 or update.tasks > 2**48:
        return 'its counts are out of range'
    if not all(0 <= one < math.inf for one in (update.error, update.stated_error)):
        return 'its error is not a finite number'
    for name, one in update.parameters.items():
        found = parts(name)
        if len(found) != 3 or found[1] not in QUANTITIES:
            return f'it has the wrong shape: {name!r} is no parameter'
        if not (abs(one.value) <= MAX_VALUE and 0 < one.weight <= MAX_WEIGHT * update.robots):
            return f'{name!r} is {one.value:g} with weight {one.weight:g}: out of range'
        if found[1] in (*TURNS, POWER_SPREAD) and one.value < 0:
            return f'{name!r} is {one.value:g}, but cannot be negative'
        if found[1] == SPREAD and not 0 <= one.value <= MAX_SPREAD:
            return 'its durations scatter too much; check its clock and its localisation'
    return ''
