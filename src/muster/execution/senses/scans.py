# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads laser scans, and tells a covered scanner and the body's own parts from free floor."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from muster.execution.safeguards.range_memory import Cloud, Mask
from muster.execution.scanned_floor import Beams

OWN_RAD = 0.8
"""[rad] of a scan that one part of the body covers at most."""
BLIND_RAD = 1.5
"""[rad] of beams that turn invalid at once when a scanner is covered. Some drivers also report
free space as invalid, but that comes into view gradually."""


class Scan(NamedTuple):
    """The fields of `sensor_msgs/LaserScan` that count."""

    ranges: Sequence[float] = ()
    angle_min: float = 0.0
    angle_increment: float = 0.0
    range_min: float = 0.0
    range_max: float = 0.0


class ScanReader:
    """Reads one scanner. By REP 117, -inf is too near to measure, +inf is free, and NaN is an
    error. A narrow sector that has never been anything but too near is a part of the body."""

    def __init__(self) -> None:
        self._is_own: Mask = np.empty(0, dtype=np.bool_)
        self._was_valid = self._is_blind = self._is_own
        self._scan = Scan()

    def read(self, scan: Scan) -> tuple[Cloud, Mask]:
        """The points, and which of them are too near. ValueError if the scanner is blind."""
        metres = np.array(scan.ranges, dtype=np.float64)
        is_near, is_measured = metres == -np.inf, (metres >= scan.range_min) & (metres > 0.0)
        has_form = math.isfinite(scan.angle_min + scan.angle_increment + scan.range_min)
        is_valid, step = is_near | is_measured, abs(scan.angle_increment) or 1.0
        if len(self._is_own) != len(metres):
            self._was_valid = self._is_blind = np.zeros_like(is_valid)
            self._is_own = _narrow(is_near, OWN_RAD / step)
        self._is_own &= ~is_measured
        is_near &= ~self._is_own
        if not (has_form and (is_near | is_measured).any()):
            raise ValueError('the scan holds no valid measurement')
        if 2 * (self._is_blind & is_valid).sum() >= self._is_blind.sum():
            lost = self._was_valid & ~is_valid
            self._is_blind = lost & ~_narrow(~is_valid, BLIND_RAD / step / 2)
            self._is_blind &= bool(self._is_blind.sum() * step >= BLIND_RAD)
        self._was_valid = is_valid
        if self._is_blind.any():
            raise ValueError('a wide sector has lost its measurements, so it may be covered')
        self._scan = scan
        is_hit = is_near | (
            is_measured & np.isfinite(metres) & ~(metres > (scan.range_max or np.inf))
        )
        metres[is_near] = max(scan.range_min, 0.01)
        metres, angles = (
            metres[is_hit],
            scan.angle_min + scan.angle_increment * np.flatnonzero(is_hit),
        )
        points = metres * np.cos(angles), metres * np.sin(angles), np.zeros_like(metres)
        return np.column_stack(points), is_near[is_hit]

    @property
    def beams(self) -> Beams:
        """Where the newest scan has looked."""
        scan = self._scan
        is_valid = self._was_valid & (np.asarray(scan.ranges) > 0.0)
        far_m = scan.range_max if scan.range_max > 0.0 else math.inf
        return Beams(scan.angle_min, scan.angle_increment, is_valid, scan.range_min, far_m)

    def covers(self, points: Cloud) -> Mask:
        """Which points lay in the field of view of the newest scan."""
        scan, (x, y, _) = self._scan, points.T
        span = scan.angle_increment * (len(scan.ranges) - 1)
        off = (np.arctan2(y, x) - scan.angle_min - span / 2 + math.pi) % math.tau - math.pi
        is_within = np.abs(off) <= (abs(span) + abs(scan.angle_increment)) / 2
        return np.asarray(is_within & (np.hypot(x, y) > scan.range_min + 0.05))


def _narrow(beams: Mask, most: float) -> Mask:
    """The runs of at most so many beams, unless they are half of the scan."""
    run = np.cumsum(~beams)
    return np.asarray(beams & (np.bincount(run, beams)[run] <= min(most, len(beams) / 2)))
