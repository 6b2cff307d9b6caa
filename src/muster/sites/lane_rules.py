# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries the rules which name lanes over to the lanes that replace those, or refuses."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Iterator, Sequence

from muster.core.floor.geometry import between, to_segment
from muster.core.site.rules import Lane
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.world_file import Door, Point, World

BESIDE_M = 2.0
"""[m] from the middle of a lane within which another lane is a way round its rule."""
TOUCHES_M = 1e-6


def with_rules_kept(old: World, new: World) -> World:
    """The new world, with each door on the lane that now leads through it.

    Raises ConfigurationError, with a line for each rule that the new lanes would undo.
    """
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
    doors = list(old.doors)
    for n, door in ((n, one) for n, one in enumerate(old.doors) if one.lane):
        posts, level = _posts(old, door), old.door_pose(door).level
        sides = (complex(*one) for one in posts)
        through = _lanes_near(new, new.lanes, level, (*sides,), TOUCHES_M)
        if len(through) != 1:
            lost.append(f'doors[{n}]: {len(through)} lanes would lead through {door.name}, not 1')
        elif {*through[0]} != {*door.lane}:
            doors[n] = door.model_copy(update={'lane': through[0], 'posts': posts})
    for name, lift in old.lifts.items():
        for place in lift.places:
            at, others = old.pose_of(place), [ends for ends in added if place not in ends]
            if _lanes_near(new, others, at.level, (_point(at),) * 2, lift.width / 2):
                lost.append(f'lifts.{name}: a new lane would lead through its shaft at {place}')
    if lost:
        remedy = (
            'nothing was derived: add the lanes that you need by hand, or remove these rules, '
            'derive the roadmap, and add them again with the new lanes'
        )
        raise ConfigurationError('\n'.join([*lost, remedy]))
    return new.model_copy(update={'doors': tuple(doors)})


def _posts(world: World, door: Door) -> tuple[Point, Point]:
    at = world.door_pose(door)
    dx, dy = -math.sin(at.yaw) * door.width / 2, math.cos(at.yaw) * door.width / 2
    return door.posts or ((at.x - dx, at.y - dy), (at.x + dx, at.y + dy))


def _lanes_near(
    world: World, lanes: Iterable[Lane], level: str, segment: Sequence[complex], metres: float
) -> list[Lane]:
    lines = ((ends, [*map(world.pose_of, ends)]) for ends in lanes)
    return [
        ends
        for ends, (a, b) in lines
        if a.level == level and between(_point(a), _point(b), segment[0], segment[1]) < metres
    ]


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
