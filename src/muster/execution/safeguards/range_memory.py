# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Remembers obstacles that leave a range sensor's field of view, and recognises a body's load.

Time forgets nothing. A point goes when a ray passes its place again, or the body has left.
Points are arrays (n, 3) in the base frame.

An obstacle that leaves the field of view is remembered until the sensor sees that place again, or
the body is 3 m away.
"""

from __future__ import annotations

import cmath
import math
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray
from scipy.spatial import KDTree

from muster.core.types import Pose2D

Cloud: TypeAlias = NDArray[np.float64]
Mask: TypeAlias = NDArray[np.bool_]

NOTHING: Cloud = np.empty((0, 3))
KEEP_M = 3.0
CELL_M = (0.05, 0.05, 0.1)
THING_M = 0.3
"""[m] around a point that has visibly gone, within which hidden points have gone with it."""
STILL_M, STILL_RAD, STILL_S = 0.02, 0.03, 0.6
"""A body that keeps its pose so well [m, rad] for so long [s] keeps its field of view."""
LOAD_M, LIFTS_S = 0.1, 3.0
"""[m] by which a load sways between two readings, and [s] in which it is lifted."""


class RangeMemory:
    """What one sensor has seen around one body."""

    def __init__(self) -> None:
        self._points = NOTHING
        """In the map frame."""
        self._seen_at = np.empty(0)
        self._rest, self._rests_since, self._now = Pose2D(0.0, 0.0), math.inf, -math.inf

    def around(self, pose: Pose2D) -> Cloud:
        """All points, as a body at a pose has them."""
        at = (flat(self._points) - complex(pose.x, pose.y)) * cmath.rect(1.0, -pose.yaw)
        return np.column_stack((at.real, at.imag, self._points[:, 2]))

    def hidden(self, pose: Pose2D) -> Cloud:
        """Those that the newest reading did not show."""
        return self.around(pose)[self._seen_at < self._now]

    def forget(self, pose: Pose2D, within_m: float = math.inf) -> None:
        kept = np.abs(flat(self.around(pose))) > within_m
        self._points, self._seen_at = self._points[kept], self._seen_at[kept]

    def update(
        self, seen: Cloud, is_covered: Mask, pose: Pose2D, now: float, at_edge: Mask | None = None
    ) -> None:
        """Take a reading, and which points of `around` lay in its field of view.

        Parameters
        ----------
        at_edge : for a cloud, the same with the edge of its view. Its rays are sparse, so a point
            stays until no return is near it, and then takes the parts along that no ray reaches.
        """
        old, rest, self._now = self.around(pose), self._rest, now
        has_moved = math.hypot(pose.x - rest.x, pose.y - rest.y) > STILL_M
        has_turned = abs(math.remainder(pose.yaw - rest.yaw, math.tau)) > STILL_RAD
        if has_moved or has_turned or pose.level != rest.level or now < self._rests_since:
            self._rest, self._rests_since = pose, now
        seen = seen[np.abs(flat(seen)) < KEEP_M + THING_M]
        seen = seen[_one_per_cell(seen)]
        if at_edge is not None:
            was_seen_from_here = self._seen_at > self._rests_since + STILL_S
            is_covered = is_covered | (
                at_edge & was_seen_from_here & (now - self._seen_at > STILL_S)
            )
        has_gone = is_covered.copy()
        outline = seen[_one_per_cell(seen * (1.0, 1.0, 0.0)), :2]
        has_gone[is_covered] = ~_is_near(old[is_covered, :2], outline, THING_M / 2)
        gone, is_covered = old[has_gone], is_covered if at_edge is None else has_gone
        kept = ~is_covered & (np.abs(flat(old)) < KEEP_M) & (pose.level == rest.level)
        kept[kept.copy()] = ~_is_near(old[kept, :2], gone[:, :2], THING_M)
        at = flat(seen) * cmath.rect(1.0, pose.yaw) + complex(pose.x, pose.y)
        points = np.vstack((np.column_stack((at.real, at.imag, seen[:, 2])), self._points[kept]))
        times = np.concatenate((np.full(len(seen), now), self._seen_at[kept]))
        newest = _one_per_cell(points)
        self._points, self._seen_at = points[newest], times[newest]


class Load:
    """What was within reach when the hands closed, for as long as it moves with the body."""

    def __init__(self) -> None:
        self.is_lifting = False
        self._points = NOTHING
        self._seen_at = np.empty(0)
        self._held: tuple[complex, float] | None = None

    def covers(self, seen: Cloud, reach_m: float, pose: Pose2D, now: float) -> Mask:
        """Which points of a reading are the load. `reach_m` is 0 while the hands are empty."""
        at, is_load = complex(pose.x, pose.y), np.abs(flat(seen)) < reach_m
        self._held = held = (self._held or (at, now)) if reach_m else None
        self.is_lifting = (
            held is not None and now - held[1] < LIFTS_S and abs(at - held[0]) < THING_M
        )
        near = seen[is_load]
        if held is None or self.is_lifting:
            self._points = near[_one_per_cell(near)]
            self._seen_at = np.full(len(self._points), now)
            return is_load
        self._seen_at[_is_near(self._points, near, LOAD_M)] = now
        kept = now - self._seen_at < LIFTS_S
        self._points, self._seen_at = self._points[kept], self._seen_at[kept]
        is_load[is_load.copy()] = _is_near(near, self._points, LOAD_M)
        return is_load


def flat(points: Cloud) -> NDArray[np.complex128]:
    """Points as they lie on the floor."""
    return np.asarray(points[:, 0] + 1j * points[:, 1], dtype=np.complex128)


def _one_per_cell(points: Cloud) -> NDArray[np.intp]:
    """The index of the first point in each cell."""
    x, y, z = (np.rint(points[:, n] / CELL_M[n]).astype(np.int64) & 1023 for n in range(3))
    keys = np.sort((z << 52) | (y << 42) | (x << 32) | np.arange(len(points)))
    return np.asarray(keys[np.diff(keys >> 32, prepend=-1) != 0] & 0xFFFFFFFF)


def _is_near(points: Cloud, others: Cloud, metres: float) -> Mask:
    if not (len(points) and len(others)):
        return np.zeros(len(points), dtype=np.bool_)
    tree = KDTree(others, balanced_tree=False, compact_nodes=False)
    return np.asarray(np.isfinite(tree.query(points, distance_upper_bound=metres)[0]))
