# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor on which a camera's picture would show a standing person.

It is a fan from the point beneath the lens. Along each bearing it ends where too little of a
person is in the picture, where they are too small in it, or where something hides them.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.people import PERSON_RADIUS_M
from muster.models.vision.lens import Array, outline, within
from muster.models.vision.viewpoint import STEEPEST, Viewpoint, sample, tilted

PERSON_M, HEAD_M = 1.6, 0.3
"""The height of a short person, and of the head and shoulders by which a near one is detected."""
RANGE_M = 10.0
"""Beyond which no floor is claimed."""
STEP_RAD, STEP_M, SLOPES = math.radians(3), 0.1, 32
"""The grid on which the view is sampled."""
Obstacle = tuple[Array, float]
"""The box of something in the picture, and its range."""


def floor_in_view(
    view: Viewpoint,
    visible_m: float,
    range_m: float,
    people: Sequence[Obstacle] = (),
    things: Sequence[Obstacle] = (),
) -> tuple[complex, ...]:
    """Return the corners of that floor in the robot's frame, less what is hidden behind people,
    things, depths or dark parts. A person is detected if `visible_m` of them is in the picture."""
    bearings, low, high = _fan(view)
    with np.errstate(divide='ignore', invalid='ignore'):
        top, bottom = tilted(high, view.sway), tilted(low, -view.sway)
        far = np.where(top < 0.0, (view.height - visible_m) / -top, np.inf).clip(0.0, range_m)
        above_m = max(0.0, view.height - PERSON_M + HEAD_M)
        near = np.where(bottom < 0.0, above_m / -bottom, np.inf).round(2)
    if bearings.size and (things or view.depth is not None or view.dark is not None):
        far = np.minimum(far, _unhidden(view, bearings, low, high, near, far, visible_m, things))
    for box, person_m in people:
        around = view.directions(outline(box))[0]
        middle = float(view.directions((box[:2] + box[2:4]) / 2)[0])
        offsets, own = _wrapped(around - middle), _wrapped(bearings - middle)
        is_behind = (own > offsets.min() - STEP_RAD) & (own < offsets.max() + STEP_RAD)
        far = np.where(is_behind, np.minimum(far, person_m), far)
    return _polygon(view.eye, bearings, near, far)


def _fan(view: Viewpoint) -> tuple[Array, Array, Array]:
    """The bearings in view, in rising order, each with its lowest and highest slope."""
    left, top, right, bottom = view.lens.view
    turn = view.to_base[:3, :3]
    inwards = np.array(((1, 0, -left), (0, 1, -top), (-1, 0, right), (0, -1, bottom))) @ turn.T
    corners = np.array([(x, y, 1.0) for x in (left, right) for y in (top, bottom)]) @ turn.T
    ahead = math.atan2(corners[:, 1].sum(), corners[:, 0].sum())
    kinks = _wrapped(np.arctan2(corners[:, 1], corners[:, 0]) - ahead) * (1 - 1e-4)
    steps = np.arange(-math.pi + STEP_RAD / 2, math.pi, STEP_RAD)
    bearings = ahead + np.sort(np.concatenate((steps, kinks)))
    level = np.outer(np.cos(bearings), inwards[:, 0]) + np.outer(np.sin(bearings), inwards[:, 1])
    rise = np.where(abs(inwards[:, 2]) < 1e-9, 1e-9, inwards[:, 2])
    limits = -level / rise
    low = np.where(rise > 0.0, limits, -STEEPEST).max(axis=1).clip(-STEEPEST)
    high = np.where(rise < 0.0, limits, STEEPEST).min(axis=1).clip(None, STEEPEST)
    is_shown = low < high
    return bearings[is_shown], low[is_shown], high[is_shown]


def _unhidden(
    view: Viewpoint,
    bearings: Array,
    low: Array,
    high: Array,
    near: Array,
    far: Array,
    visible_m: float,
    things: Sequence[Obstacle],
) -> Array:
    """The range along each bearing up to which enough of a person is in front of everything."""
    edges = np.tan(np.linspace(np.arctan(low), np.arctan(high), SLOPES + 1, axis=1))
    places = view.lens.places(view.rays(bearings[:, None], (edges[:, 1:] + edges[:, :-1]) / 2))
    measured = view.ranges(places)
    free = np.where(np.isnan(measured), np.inf, measured + PERSON_RADIUS_M)
    for box, thing_m in things:
        is_behind = within(places, box) & np.isnan(measured)
        free = np.where(is_behind, np.minimum(free, thing_m + PERSON_RADIUS_M), free)
    if view.dark is not None:
        free = np.where(sample(view.dark, places), 0.0, free)
    steps = np.arange(STEP_M, far.max() + 2 * STEP_M, STEP_M, dtype=np.float32)
    heights = (view.height + edges[..., None].astype(np.float32) * steps).clip(0.0, PERSON_M)
    parts = heights[:, 1:] - heights[:, :-1]
    shown = (parts * (free[..., None] >= steps)).sum(axis=1)
    needed = np.minimum(visible_m, 0.5 * (heights[:, -1] - heights[:, 0]))
    is_hidden = (shown < needed) & (steps >= near[:, None])
    return np.where(is_hidden.any(axis=1), is_hidden.argmax(axis=1) * STEP_M, np.inf)


def _polygon(eye: complex, bearings: Array, near: Array, far: Array) -> tuple[complex, ...]:
    """A hidden bearing between two others gives a notch without width."""
    seen = np.flatnonzero(far > near)
    if seen.size < 2:
        return ()
    span = slice(seen[0], seen[-1] + 1)
    ways, far = np.exp(1j * bearings[span]), far[span]
    near = np.where(np.isfinite(near[span]), near[span], far)
    outer, inner = np.maximum(far, near) * ways, (near * ways)[::-1]
    is_round = not near.any() and np.ptp(bearings[span]) > math.tau - 1.5 * STEP_RAD
    corners = _without_straights(outer if is_round else np.concatenate((outer, inner)))
    return tuple((eye + corners).tolist()) if len(corners) > 2 else ()


def _without_straights(corners: NDArray[np.complex128]) -> NDArray[np.complex128]:
    corners = corners[abs(corners - np.roll(corners, 1)) > 1e-9]
    before, after = corners - np.roll(corners, 1), np.roll(corners, -1) - corners
    return np.asarray(corners[abs(np.angle(after / before)) > 1e-6])


def _wrapped(angles: Array) -> Array:
    return np.asarray((angles + math.pi) % math.tau - math.pi)
