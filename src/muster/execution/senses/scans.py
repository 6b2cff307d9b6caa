# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads laser scans, and tells the body's own parts from things that are too near to measure."""

from __future__ import annotations

import cmath
import math
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from muster.core.types import Pose2D
from muster.execution.safeguards.range_memory import THING_M, Cloud, Mask, flat
from muster.execution.scanned_floor import Beams
from muster.execution.senses.open_space import Sweep, resampled

OWN_RAD = 0.8
"""[rad] of a scan that one part of the body covers at most."""
FLOOR_M = 0.05
"""[m] of height under which a beam that points down has met the floor."""
LOWEST_M = 0.1
"""[m] above the floor at which a scanner is at least. One that tf puts lower hangs below a base
whose own height is not known."""


class Scan(NamedTuple):
    """The fields of `sensor_msgs/LaserScan` that count."""

    ranges: Sequence[float] = ()
    angle_min: float = 0.0
    angle_increment: float = 0.0
    range_min: float = 0.0
    range_max: float = 0.0


class ScanReader:
    """Reads one scanner. By REP 117, -inf is too near to measure, +inf is no return, and NaN is an
    error. A narrow sector that has never been anything but too near is a part of the body."""

    def __init__(self) -> None:
        self._is_own: Mask | None = None
        self._scan, self._ways = Scan(), np.empty((0, 3))
        self._metres = np.empty(0)
        """How far each beam of the newest scan is free; 0 for one that tells nothing."""
        self._is_void: Mask = np.empty(0, np.bool_)
        """Which of its beams are NaN, or below the least range."""
        self._is_doubted: Mask = self._is_void
        self._tells_open = False
        """The driver has reported +inf. Until then, void beams may have met nothing."""

    def read(self, scan: Scan) -> tuple[Cloud, Mask]:
        """The points, and which of them are too near. ValueError if the scanner is blind."""
        metres = np.array(scan.ranges, dtype=np.float64)
        is_near, is_measured = metres == -np.inf, (metres >= scan.range_min) & (metres > 0.0)
        has_form = math.isfinite(scan.angle_min + scan.angle_increment + scan.range_min)
        if has_form and len(metres):
            if self._is_own is None:
                self._is_own = _narrow(is_near, OWN_RAD / (abs(scan.angle_increment) or 1.0))
            self._is_own = resampled(self._is_own, len(metres)) & ~is_measured
            is_near &= ~self._is_own
        if not (has_form and (is_near | is_measured).any()):
            raise ValueError('the scan holds no valid measurement')
        metres[metres > (scan.range_max or np.inf)] = np.inf
        angles = scan.angle_min + scan.angle_increment * np.arange(len(metres))
        self._ways = np.column_stack((np.cos(angles), np.sin(angles), np.zeros_like(angles)))
        self._scan, self._metres = scan, np.where(is_measured, metres, 0.0)
        self._tells_open |= bool(np.isinf(self._metres).any())
        self._is_void = ~is_measured & (metres != -np.inf)
        self._is_doubted = self._is_void & self._tells_open
        is_hit = is_near | (is_measured & np.isfinite(metres))
        metres[is_near] = max(scan.range_min, 0.01)
        return self._ways[is_hit] * metres[is_hit, np.newaxis], is_near[is_hit]

    def sweep(self, mount: NDArray[np.float64], pose: Pose2D, radius_m: float) -> Sweep:
        """The newest scan in the map, as a body with a radius took it at a pose."""
        scan, turn = self._scan, cmath.rect(1.0, pose.yaw)
        eye, ways = complex(mount[0, 3], mount[1, 3]), flat(self._ways @ mount[:3, :3].T)
        is_open = np.isinf(self._metres) if self._tells_open else self._is_void
        metres = np.where(is_open, 0.0, self._metres)
        fall_m = -self._ways @ mount[2, :3] * metres
        return Sweep(
            complex(pose.x, pose.y) + turn * eye,
            turn * np.exp(1j * np.angle(ways)),
            metres * np.abs(ways),
            (metres > 0.0) & (np.abs(eye + ways * metres) > radius_m),
            fall_m > max(mount[2, 3], LOWEST_M) - FLOOR_M,
            is_open,
            abs(scan.angle_increment),
            self.beams.far_m,
        )

    def distrust(self, beams: Mask) -> None:
        """Take some beams of the newest scan for invalid."""
        self._metres[beams], self._is_doubted = 0.0, self._is_doubted | beams

    def is_covered(self, way: complex) -> bool:
        """Whether the beam in a direction has failed, rather than met nothing."""
        along = flat(self._ways) * way.conjugate()
        beam = along.real.argmax()
        return bool(self._is_doubted[beam]) and self.beams.spans(way)

    @property
    def beams(self) -> Beams:
        """Where the newest scan has looked."""
        scan = self._scan
        far_m = scan.range_max if scan.range_max > 0.0 else math.inf
        return Beams(
            scan.angle_min, scan.angle_increment, self._metres > 0.0, scan.range_min, far_m
        )

    def covers(self, points: Cloud) -> Mask:
        """Which points the beams of the newest scan have reached."""
        scan, (x, y, _), count = self._scan, points.T, len(self._metres)
        step_rad, metres = scan.angle_increment or 1.0, np.hypot(x, y)
        middle = scan.angle_min + step_rad * (count - 1) / 2
        off = (np.arctan2(y, x) - middle + math.pi) % math.tau - math.pi
        beam = np.rint(off / step_rad + (count - 1) / 2).astype(int)
        free_m = np.where((beam >= 0) & (beam < count), self._metres[beam % count], 0.0)
        is_in_range = (metres > scan.range_min + 0.05) & (metres < self.beams.far_m)
        return np.asarray(is_in_range & (free_m > np.maximum(metres - THING_M / 2, 0.0)))


def _narrow(beams: Mask, most: float) -> Mask:
    """The runs of at most so many beams, unless they are half of the scan."""
    run = np.cumsum(~beams)
    return np.asarray(beams & (np.bincount(run, beams)[run] <= min(most, len(beams) / 2)))
