# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that the rules which name lanes still hold after a world's lanes have been replaced."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator

from muster.core.floor.geometry import to_segment
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.world_file import World

BESIDE_M = 2.0
"""[m] from the middle of a lane within which another lane is a way round its rule."""


def require_rules_kept(old: World, new: World) -> None:
    """Raise ConfigurationError, with a line for each rule that the new lanes would undo."""
    lanes, before = {*map(frozenset, new.lanes)}, {*map(frozenset, old.lanes)}
    added = [ends for ends in new.lanes if frozenset(ends) not in before]
    lost = []
    for rule, named in _rules(old):
        for a, b in named:
            if frozenset((a, b)) not in lanes:
                lost.append(f'{rule}: the new roadmap lacks its lane between {a} and {b}')
                break
            if any(_is_beside(new, (a, b), other) for other in added):
                lost.append(f'{rule}: a new lane would lead past its lane between {a} and {b}')
                break
    if lost:
        remedy = (
            'nothing was derived: add the lanes that you need by hand, or remove these rules, '
            'derive the roadmap, and add them again with the new lanes'
        )
        raise ConfigurationError('\n'.join([*lost, remedy]))


def _rules(world: World) -> Iterator[tuple[str, Iterable[tuple[str, str]]]]:
    yield from ((f'one_way[{n}]', [one]) for n, one in enumerate(world.one_way))
    yield from ((f'speed_limits[{n}]', one.lanes) for n, one in enumerate(world.speed_limits))
    yield from ((f'zones.{name}', one.lanes) for name, one in world.zones.items())
    yield from ((f'restrictions.{name}', one.lanes) for name, one in world.restrictions.items())
    for n, edge in enumerate(world.layout):
        yield f'layout[{n}]', itertools.pairwise(edge.places)


def _is_beside(world: World, lane: tuple[str, str], other: tuple[str, str]) -> bool:
    """Whether another lane passes a lane's middle. One that leads away from an end does not."""
    a, b, c, d = map(world.pose_of, (*lane, *other))
    middle = (_point(a) + _point(b)) / 2
    metres = to_segment(middle, _point(c), _point(d))
    is_nearest_at_end = {*lane} & {*other} and metres >= abs(_point(a) - middle) - 1e-6
    return a.level == c.level and metres < BESIDE_M and not is_nearest_at_end


def _point(pose: Pose2D) -> complex:
    return complex(pose.x, pose.y)
