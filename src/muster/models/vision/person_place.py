# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Places the person in a box. Doubt places them nearer, never farther.

A person stands upright, so they are on the bearing of the box's middle, whatever the camera's roll
and pitch. Two things measure their range: the depth in the box, and the point where that bearing
leaves the box downwards. The nearer one counts. The place is only a bound if they disagree, or if
neither can be trusted. Then the width of the box tells how near the person may be.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.people_reading import SeenPerson
from muster.models.vision.lens import Array, outline, within
from muster.models.vision.positions import CUT, FARTHEST_M
from muster.models.vision.viewpoint import Viewpoint, sample

NEAREST_M = 0.25
"""From the lens to the centre of a person who touches it."""
NARROWEST_M, BODY_M, WIDEST_M, TALLEST_M = 0.25, 0.35, 2.0, 2.05
"""The width of a slim person from the side, of most of a body, and of spread arms; a height."""
HEAD_M = 0.14
"""The width of a head, which may be all that shows above a picture's lower edge."""
HAND_M = 0.75
"""The height of a hanging hand, which may be the lowest part that shows at a picture's side."""
ANKLE_M = 0.1
"""The height below which a depth may be the floor's."""
DEPTH_PERCENTILE, CUT_PERCENTILE = 10, 1
"""Of the ranges in a box. It is low, because the background shows there too. Somebody whom the
picture's side cuts off may fill only a corner of their box."""
TOO_NEAR, HOLES = 0.05, 0.25
"""Shares of a box whose depth may be -inf, and of its middle whose depth may be invalid."""
AGREE_M, AGREE_SHARE = 0.2, 0.1
"""Together, by how much the depth and the feet may differ."""
SHORT = 0.06
"""The share of its size by which a detector's box may end short of the picture's edge."""
_OUTWARDS = np.array(((-1, 0), (0, -1), (1, 0), (0, 1)))[:, None] * (1 - CUT)
_GRID = np.stack(np.meshgrid(*[(np.arange(24) + 0.5) / 24] * 2), -1)


@dataclass(frozen=True)
class _Figure:
    """A box as the camera sees it."""

    bearing: float
    foot: float
    head: float
    """The slopes at which the bearing leaves the box."""
    lean: float
    """[rad] by which the bearing changes along a side, which widens the box."""
    width: float
    """[m] at a range of 1 m."""
    beneath: Array
    """The place in the picture just beyond its lower edge."""
    lacks_feet: bool
    lacks_side: bool
    lacks_top: bool

    def farthest_by_size(self, camera_m: float) -> float:
        """The range beyond which it would be too large for a person."""
        is_telling = self.head > 0.0 and camera_m < TALLEST_M - 0.2
        by_height = (TALLEST_M - camera_m) / self.head if is_telling else math.inf
        return min(by_height, WIDEST_M / self.width, FARTHEST_M)

    @property
    def nearest_by_size(self) -> float:
        is_head = not self.lacks_top and self.head - self.foot < 2.0 * self.width
        width_m = HEAD_M if is_head else NARROWEST_M
        return NEAREST_M if self.lacks_side else max(width_m / self.width, NEAREST_M)


def place_person(view: Viewpoint, box: Array, others: Sequence[Array] = ()) -> SeenPerson:
    """Return where somebody is. They may be right behind another box that hides their feet."""
    figure = _figure(view, box)
    nearest, farthest, is_measured = _by_feet(view, figure)
    for other in (one for one in others if within(figure.beneath, one)):
        nearest, is_measured = min(nearest, _by_feet(view, _figure(view, other))[0]), False
    depth_m, is_trusted = _by_depth(view, box, figure)
    slack_m = AGREE_M + AGREE_SHARE * min(depth_m, farthest)
    if depth_m > farthest + slack_m:
        # No depth is no news. One beyond the feet is the background's, or the pose is wrong.
        is_measured &= math.isinf(depth_m)
    elif is_trusted:
        is_measured = not is_measured or depth_m > nearest - slack_m
        nearest = min(depth_m, farthest + AGREE_M / 2)
    else:
        is_measured &= depth_m > nearest - slack_m
        nearest, farthest = min(nearest, depth_m), min(farthest, depth_m or farthest)
    way = cmath.rect(1.0, figure.bearing)
    nearest = max(nearest, NEAREST_M)
    bound = None if is_measured else view.eye + max(nearest, farthest) * way
    return SeenPerson(view.eye + nearest * way, bound)


def foot_range(view: Viewpoint, box: Array) -> float:
    """Return the range at which the thing in a box would stand on the floor. One that reaches
    below the picture may be right before the lens, as a load is."""
    if _figure(view, box).lacks_feet:
        return 0.0
    return view.floor_range(float(view.directions(outline(box))[1].min()))


def _by_feet(view: Viewpoint, figure: _Figure) -> tuple[float, float, bool]:
    """The nearest and the farthest range without depth, and whether the feet show."""
    nearest, farthest = (view.floor_range(figure.foot, x) for x in (view.sway, -view.sway))
    by_size = figure.farthest_by_size(view.height)
    if figure.lacks_feet or min(nearest, FARTHEST_M) > by_size or math.isinf(nearest):
        farthest = min(farthest, by_size)
        return min(figure.nearest_by_size, nearest, farthest), farthest, False
    nearest, farthest = min(nearest, FARTHEST_M), min(farthest, FARTHEST_M)
    if figure.lacks_side and (figure.width - figure.lean) * nearest < BODY_M:
        return nearest * max(0.0, 1.0 - HAND_M / view.height), farthest, False
    return nearest, farthest, True


def _by_depth(view: Viewpoint, box: Array, figure: _Figure) -> tuple[float, bool]:
    """The range by depth, inf without one, and whether it is surely the person's own."""
    if view.depth is None:
        return math.inf, False
    places = box[:2] + _GRID * (box[2:4] - box[:2])
    ranges = view.ranges(places)
    if np.mean(ranges == 0.0) > TOO_NEAR:
        return 0.0, False
    is_valid = ranges > 0.0
    valid = np.sort(ranges[is_valid])
    if not valid.size:
        return math.inf, False
    percentile = CUT_PERCENTILE if figure.lacks_side else DEPTH_PERCENTILE
    range_m = float(valid[len(valid) * percentile // 100])
    # With an arm held out, the person's own holes lie beside the middle of a wide box.
    is_wide = figure.width * range_m > 1.0
    holes = max(1 - is_valid[6:18, 6:18].mean(), 2 * (1 - is_valid.mean()) * is_wide)
    heights = view.height + view.directions(places)[1] * np.minimum(ranges, FARTHEST_M)
    is_upright = np.mean((heights > ANKLE_M) & (ranges < range_m + BODY_M)) > TOO_NEAR
    return range_m, bool(holes <= HOLES and is_upright)


def _figure(view: Viewpoint, box: Array) -> _Figure:
    edges = outline(box)[:, 1:-1]  # A corner belongs to two edges, of which one may be cut.
    bearing, middle = map(float, view.directions((box[:2] + box[2:4]) / 2))
    foot, head = (_end(view, box, bearing, middle, way) for way in (-1.0, 1.0))
    beyond = edges + _OUTWARDS
    is_cut = ~view.lens.shows(beyond)
    if view.dark is not None:
        cell = np.sign(_OUTWARDS) / view.dark.shape[::-1]
        is_cut |= sample(view.dark, beyond) | sample(view.dark, edges + cell)
    bearings, slopes = view.directions(np.stack((edges[:, 3], beyond[:, 3])))
    lower = int(np.argmin(np.arctan(slopes[1]) - np.arctan(slopes[0])))
    sides = [(lower + 1) % 4, (lower + 3) % 4]
    span = abs(math.remainder(bearings[0, sides[0]] - bearings[0, sides[1]], math.tau))
    below = view.lens.places(view.rays(bearing, math.tan(max(math.atan(foot) - 0.005, -1.57))))
    further = edges[lower, 3] + np.sign(_OUTWARDS[lower, 0]) * SHORT * (box[2:4] - box[:2])
    lacks_feet = is_cut[lower].any() or not view.lens.shows(np.stack((below, further))).all()
    width = max(2 * math.tan(min(span, 3.0) / 2), 1e-6)
    lacks = lacks_feet, is_cut[sides].any(), is_cut[(lower + 2) % 4].any()
    lean = float(np.ptp(np.unwrap(view.directions(outline(box)[sides[0]])[0])))
    return _Figure(bearing, foot, head, lean, width, beyond[lower, 3], *map(bool, lacks))


def _end(view: Viewpoint, box: Array, bearing: float, slope: float, way: float) -> float:
    """The slope at which a bearing leaves a box, from a slope within it up or down."""
    inside, outside = math.atan(slope), way * 1.57
    for _ in range(2):
        angles = np.linspace(inside, outside, 100)
        is_in = within(view.lens.places(view.rays(bearing, np.tan(angles))), box)
        first = len(angles) - 1 if is_in[1:].all() else 1 + int(np.argmin(is_in[1:]))
        inside, outside = angles[first - 1], angles[first]
    return math.tan(outside)
