# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of what shifts draw, and the rule by which a feature counts as exercised."""

from __future__ import annotations

import itertools
import random
from collections.abc import Collection
from pathlib import Path
from typing import Any

import msgspec

from muster.selftest.shifts.shift import Moment, Situation
from muster.simulation.result import RunResult

LABEL = 'feature'
"""The label by which a task names the feature that has ordered it."""


class Feature(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One row of `features.yaml`.

    In the columns from `bays` on, `{any: [...]}` stands for a random item, `{each: [...]}` gives
    the robots its items in turn, and a word such as `$robot` is drawn by the generator.
    """

    share: float = 0.13
    """Of the seeds that draw it."""
    needs: tuple[str, ...] = ()
    excludes: tuple[str, ...] = ()
    is_drawn_apart: bool = False
    """It has random numbers of its own, so the seeds without it mean what they did before."""
    robots: int = 2
    """The smallest team for it."""
    shows: tuple[str, ...] = ()
    """Names of situations, or beginnings of a run's counters, of which one proves its effect."""
    moment: Moment | None = None
    """One at which the shift's faults may strike."""
    bays: dict[str, Any] = {}
    """Further places, each with its hall and its kind."""
    world: dict[str, Any] = {}
    team: dict[str, Any] = {}
    robot: dict[str, Any] = {}
    shift: dict[str, Any] = {}
    """These four are merged into the two files, into each robot's entry, and into the `Shift`."""
    work: dict[str, Any] = {}
    """A task of the backlog, written as in a mission file."""
    events: tuple[Any, ...] = ()
    """Each is null, or has a `kind`, `failure`, `request` or `order`, with its arguments."""


FEATURES = msgspec.yaml.decode(
    Path(__file__).with_suffix('.yaml').read_bytes(), type=dict[str, Feature]
)
BASICS = FEATURES.pop('basics')


def features_of(seed: int, robots: int | None = None) -> tuple[str, ...]:
    """Return the features that a seed draws, in the order of the table."""
    rng, drawn = random.Random(f'{seed}/shift/features'), set[str]()
    apart = [one for one in FEATURES.items() if one[1].is_drawn_apart]
    together = [one for one in FEATURES.items() if not one[1].is_drawn_apart]
    for name, row in (*rng.sample(together, len(together)), *apart):
        more = drawn | {name, *row.needs}
        own = random.Random(f'{seed}/shift/features/{name}') if row.is_drawn_apart else rng
        if own.random() < row.share and row.robots <= (robots or row.robots) and _agree(more):
            drawn = more
    return tuple(name for name in FEATURES if name in drawn)


def pairs_of(names: Collection[str]) -> set[tuple[str, str]]:
    """Return the pairs of these features that one shift can have."""
    return set(filter(_agree, itertools.combinations(sorted(names), 2)))


def exercised(names: Collection[str], result: RunResult) -> list[str]:
    """Return those of a run's features that truly took effect.

    Unless its row says otherwise, work must have been done, a request must have been
    accepted, and a setting must have been in force while a task was done.
    """
    seen = [one.name for one in Situation if one.value in result.situations]
    seen += (name for name, count in (*result.bites.items(), *result.tasks.items()) if count)
    return [name for name in names if any(one.startswith(_signs(name)) for one in seen)]


def _signs(name: str) -> tuple[str, ...]:
    row = FEATURES[name]
    if row.shows or row.work or not row.events:
        return row.shows or (f'work: {name}' if row.work else 'DONE',)
    request = row.events[0]['request']
    choices = request['any'] if isinstance(request, dict) else [request.replace('$operation', '')]
    return tuple(f'requests: {one}' for one in choices)


def _agree(names: Collection[str]) -> bool:
    return not any(other in names for name in names for other in FEATURES[name].excludes)
