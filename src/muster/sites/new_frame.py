# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Moves a world and a team file into the frame of a new map."""

from __future__ import annotations

import cmath
import math
from collections.abc import Mapping
from itertools import pairwise
from typing import Any, TypeVar

import numpy as np
import yaml
from pydantic import BaseModel

from muster.core.types import ConfigurationError, Pose2D
from muster.execution.safeguards.pose_check import Shift
from muster.runtime.files.local_time import Parser
from muster.runtime.files.site_entries import Box, Point, Wall
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import Stairs, World
from muster.sites.writing import flow_text

MOST_ERROR_M = 0.25
"""[m] by which a stated position may differ from where the fitted motion takes its place."""
LEAST_SPREAD_M = 1.0
"""[m] between two places, from which they tell the turn."""
DIGITS = 6
KERB_M = 0.02
"""[m] of the height and the thickness of a wall that only marks the edge of the floor."""
_Entry = TypeVar('_Entry', bound=BaseModel)
_Solid = TypeVar('_Solid', Box, Stairs)


def fit(world: World, positions: Mapping[str, complex]) -> Shift:
    """The motion that takes some places nearest to their positions in the new map.

    Raises
    ------
    ConfigurationError
        the places do not tell the motion, or no motion fits them.
    """
    if unknown := [name for name in positions if name not in world.places]:
        raise ConfigurationError(f'the site has no place {unknown[0]!r}: name one of its places')
    old = np.array([complex(world.places[x].x, world.places[x].y) for x in positions])
    new = np.array(list(positions.values()))
    if np.abs(old - old[0]).max() < LEAST_SPREAD_M:
        raise ConfigurationError(
            f'the turn is unknown: give two places that are at least {LEAST_SPREAD_M:g} m apart, '
            'and better three at opposite ends of the site'
        )
    turn = cmath.phase(np.vdot(old - old.mean(), new - new.mean()))
    turned = old * cmath.rect(1.0, turn)
    offset = complex(new.mean() - turned.mean())
    errors = np.abs(turned + offset - new)
    if errors.max() > MOST_ERROR_M:
        raise ConfigurationError(
            f'no turn and shift fits these positions: {list(positions)[errors.argmax()]} would be '
            f'{errors.max():.2f} m off; check them, and the resolution of the new map'
        )
    return Shift(offset, turn)


def moved_world(world: World, shift: Shift) -> World:
    """The same site in the new frame. Its bounds stay parallel to the axes, so low walls take the
    place of edges that no longer are."""

    def point(at: Point) -> Point:
        return _pose(shift, *at)[:2]

    def solid(one: _Solid) -> _Solid:
        x, y, yaw = _pose(shift, *one.center, one.yaw)
        return _with(one, center=(x, y), yaw=yaw)

    x0, y0, x1, y1 = world.bounds
    corners = [point(at) for at in ((x0, y0), (x1, y0), (x1, y1), (x0, y1), (x0, y0))]
    xs, ys = zip(*corners, strict=True)
    kerbs = [
        Wall(start=a, end=b, height=KERB_M, thickness=KERB_M, level=level)
        for a, b in pairwise(corners)
        for level in world.levels or ('',)
        if not (math.isclose(a[0], b[0], abs_tol=1e-3) or math.isclose(a[1], b[1], abs_tol=1e-3))
    ]
    poses = {name: _pose(shift, at.x, at.y, at.yaw) for name, at in world.places.items()}
    return _with(
        world,
        bounds=(min(xs), min(ys), max(xs), max(ys)),
        walls=(*(_with(x, start=point(x.start), end=point(x.end)) for x in world.walls), *kerbs),
        boxes=tuple(map(solid, world.boxes)),
        stairs=tuple(map(solid, world.stairs)),
        doors=tuple(_with(x, posts=x.posts and tuple(map(point, x.posts))) for x in world.doors),
        places={k: _with(world.places[k], x=x, y=y, yaw=yaw) for k, (x, y, yaw) in poses.items()},
        areas={k: _with(x, polygon=tuple(map(point, x.polygon))) for k, x in world.areas.items()},
        maps=tuple(_with(x, origin=_pose(shift, *x.origin)) for x in world.maps),
    )


def moved_team_text(text: str, team: Team, shift: Shift, world: str) -> str:
    """The text of a team file with the starts in the new frame, and with another `world`."""
    root = _fields(yaml.compose(text, Parser))
    values: list[tuple[yaml.Node, object]] = [(root['world'], world)]
    for node, robot in zip(root['robots'].value, team.robots, strict=True):
        if (start := _fields(node).get('start')) is None:
            raise ConfigurationError(f'{robot.name} inherits its start: state it in its own entry')
        values += zip(start.value, _pose(shift, *robot.start), strict=True)
    for node, value in sorted(values, key=lambda one: -one[0].start_mark.index):
        text = text[: node.start_mark.index] + flow_text(value) + text[node.end_mark.index :]
    return text


def _fields(mapping: Any) -> dict[str, Any]:
    return {key.value: value for key, value in mapping.value}


def _pose(shift: Shift, x: float, y: float, yaw: float = 0.0) -> tuple[float, float, float]:
    at = shift.apply(Pose2D(x, y, yaw))
    return round(at.x, DIGITS) + 0.0, round(at.y, DIGITS) + 0.0, round(at.yaw, DIGITS) + 0.0


def _with(entry: _Entry, **fields: object) -> _Entry:
    return entry.model_copy(update=fields)
