# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Distances for the referees, which must not share a mistake with the floor's code."""

from __future__ import annotations

import itertools
import math
from collections.abc import Sequence

from muster.core.types import Pose2D


def point_of(pose: Pose2D) -> complex:
    """The position of a pose."""
    return complex(pose.x, pose.y)


def to_segment(point: complex, a: complex, b: complex) -> float:
    """[m] from a point to a segment."""
    share = ((point - a) / (b - a)).real if a != b else 0.0
    return abs(point - a - min(1.0, max(0.0, share)) * (b - a))


def between(a: complex, b: complex, c: complex, d: complex) -> float:
    """[m] between the segments from `a` to `b` and from `c` to `d`."""
    if a != b:
        start, end = (c - a) / (b - a), (d - a) / (b - a)
        if start.imag * end.imag < 0.0:
            crossing = start + (end - start) * start.imag / (start.imag - end.imag)
            if 0.0 <= crossing.real <= 1.0:
                return 0.0
    return min(to_segment(a, c, d), to_segment(b, c, d), to_segment(c, a, b), to_segment(d, a, b))


def to_path(pose: Pose2D, path: Sequence[Pose2D]) -> float:
    """[m] from a pose to the part of a path that is on its level."""
    line = [point_of(one) for one in path if one.level in ('', pose.level)]
    segments = itertools.pairwise(line[:1] + line)
    return min((to_segment(point_of(pose), a, b) for a, b in segments), default=math.inf)
