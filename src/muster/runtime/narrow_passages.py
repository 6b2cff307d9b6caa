# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the parts of a site's lanes that are narrow for a body.

Those that it does not fit through become a restriction for robots of that size, so bids, routes,
planned moves, the executor and `muster check` all avoid them by the same rule.
"""

from __future__ import annotations

import itertools
import math
import weakref
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import numpy as np

from muster.core.site.local_rules import Rule
from muster.core.site.regions import Floats, Points, Region
from muster.core.site.sizes import LEAST_GAP_M, too_wide

Clearance = Callable[[str, Points], Floats]
"""[m] from points of a level to the nearest solid thing."""
STEP_M, ACROSS_M = 0.05, 0.01
"""[m] between two probes along a lane, and across it."""
MOST_STEPS = 4000
MOST_NAMED = 3

_found: dict[int, dict[int, Rule | None]] = {}
"""By the identity of a world, which is not hashable, and by radius [cm]."""


class Passage(NamedTuple):
    """Floor on which a body has little room."""

    level: str
    middle: complex
    outline: list[complex]
    width_m: float

    @property
    def where(self) -> str:
        at = f'({self.middle.real:.1f}, {self.middle.imag:.1f})'.replace('-0.0', '0.0')
        return f'{at} on {self.level}' if self.level else at


def narrow_rule(world: Any, clearance: Clearance, radius_cm: int) -> Rule | None:
    """The restriction for bodies of some radius in a `World`; None if they fit everywhere."""
    if id(world) not in _found:
        _found[id(world)] = {}
        weakref.finalize(world, _found.pop, id(world), None)
    rules = _found[id(world)]
    if radius_cm not in rules:
        rules[radius_cm] = _rule(list(_passages(world, clearance, radius_cm / 100)), radius_cm)
    return rules[radius_cm]


def _rule(passages: list[Passage], radius_cm: int) -> Rule | None:
    if not passages:
        return None
    outlines = defaultdict(list)
    for one in passages:
        outlines[one.level].append(one.outline)
    places = list(dict.fromkeys(one.where for one in passages))
    more = f' and {len(places) - MOST_NAMED} more' if len(places) > MOST_NAMED else ''
    return Rule(
        too_wide(radius_cm),
        {level: Region(found) for level, found in outlines.items()},
        max_width_m=0.0,
        description=f'the lack of room for a body {radius_cm / 50:g} m wide at '
        f'{", ".join(places[:MOST_NAMED])}{more}',
    )


def openings(world: Any, clearance: Clearance, width_m: float) -> Iterator[Passage]:
    """The doors and stretches of lanes in a `World` that are narrower than some width."""
    poses = {name: world.pose_of(name) for name in world.places}
    for ends in sorted(world.lanes):
        first, last = map(poses.__getitem__, ends)
        a, b = complex(first.x, first.y), complex(last.x, last.y)
        if first.level == last.level and 0 < abs(b - a) < math.inf:
            yield from _on_lane(clearance, first.level, a, b, width_m / 2)
    for door in world.doors:
        if door.lane and door.posts and math.dist(*door.posts) < width_m - ACROSS_M:
            a, b = (complex(*post) for post in door.posts)
            outline = [a, b, b + STEP_M * 1j]
            yield Passage(poses[door.lane[0]].level, (a + b) / 2, outline, abs(b - a))


def _passages(world: Any, clearance: Clearance, radius_m: float) -> Iterator[Passage]:
    yield from openings(world, clearance, 2 * (radius_m + LEAST_GAP_M))
    for at in (world.pose_of(x) for x, place in world.places.items() if place.kind != 'waypoint'):
        middle = complex(at.x, at.y)
        if (room_m := clearance(at.level, np.array([middle]))[0]) < radius_m:
            outline = [middle + STEP_M * 1j**n for n in range(4)]
            yield Passage(at.level, middle, outline, 2 * room_m)


def _on_lane(
    clearance: Clearance, level: str, a: complex, b: complex, needed_m: float
) -> Iterator[Passage]:
    """The stretches of a lane beside which no point has some clearance [m] either."""
    count = min(MOST_STEPS, math.ceil(abs(b - a) / STEP_M)) + 1
    points = np.linspace(a, b, count, dtype=np.complex128)
    needed_m -= ACROSS_M / 2 + 1e-6  # The probes may miss the middle of an opening.
    tight = np.flatnonzero(clearance(level, points) < needed_m)
    if not len(tight):
        return
    along, offsets = (b - a) / abs(b - a), np.arange(0.0, 2 * needed_m, ACROSS_M)
    edges, most_m = [], np.zeros(len(tight))
    for side in (1j * along, -1j * along):
        probes = points[tight, None] + side * offsets
        room = clearance(level, probes.ravel()).reshape(probes.shape)
        is_open = np.logical_and.accumulate(room > 0.0, axis=1)
        most_m = np.maximum(most_m, np.where(is_open, room, 0.0).max(axis=1))
        edges.append(points[tight] + side * ACROSS_M * np.maximum(is_open.sum(axis=1) - 1, 1))
    rows = np.flatnonzero(most_m < needed_m).tolist()
    for _, run in itertools.groupby(enumerate(rows), lambda x: tight[x[1]] - x[0]):
        own = [row for _, row in run]
        # The narrowest cross-section of the stretch stands for all of it.
        left, right = (
            min((edge[row] - points[tight[row]] for row in own), key=abs) for edge in edges
        )
        first, last = points[tight[own[0]]], points[tight[own[-1]]] + ACROSS_M * along
        outline = [first + left, last + left, last + right, first + right]
        width_m = 2 * float(most_m[own].min())
        yield Passage(level, complex(first + last) / 2, list(map(complex, outline)), width_m)
