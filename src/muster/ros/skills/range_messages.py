# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads laser scans and point clouds. Points are arrays (n, 3) in the sensor's frame."""

from __future__ import annotations

import math

import numpy as np
from sensor_msgs.msg import LaserScan, PointCloud2, PointField

from muster.execution.safeguards.range_memory import NOTHING, Cloud, Mask

_FORMATS = {PointField.FLOAT32: 'f4', PointField.FLOAT64: 'f8'}
OWN_RAD = 0.8
"""[rad] of a scan that one part of the body covers at most."""
BLIND_RAD = 1.5
"""[rad] of beams that turn invalid at once when a scanner is covered. Some drivers also report
free space as invalid, but that comes into view gradually."""


class ScanReader:
    """Reads one scanner. By REP 117, -inf is too near to measure, +inf is free, and NaN is an
    error. A narrow sector that has never been anything but too near is a part of the body."""

    def __init__(self) -> None:
        self._is_own: Mask = np.empty(0, dtype=np.bool_)
        self._was_valid = self._is_blind = self._is_own
        self._scan = LaserScan()

    def read(self, scan: LaserScan) -> tuple[Cloud, Mask]:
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


def read_cloud(cloud: PointCloud2, may_be_empty: bool) -> Cloud:
    """The valid points, or ValueError. `sensor_msgs_py` is not among the ROS wheels."""
    fields, axes = {one.name: one for one in cloud.fields}, []
    for name in 'xyz' if cloud.width and cloud.height else '':
        if name not in fields or fields[name].datatype not in _FORMATS:
            raise ValueError(f'the cloud has no floating-point field {name}')
        kind = ('>' if cloud.is_bigendian else '<') + _FORMATS[fields[name].datatype]
        shape, steps = (cloud.height, cloud.width), (cloud.row_step, cloud.point_step)
        if not cloud.point_step or len(cloud.data) < math.prod(shape) * cloud.point_step:
            raise ValueError('the cloud has fewer bytes than its points need')
        axes.append(np.ndarray(shape, kind, cloud.data, fields[name].offset, steps).ravel())
    if not axes:
        if may_be_empty:
            return NOTHING
        raise ValueError('the cloud is empty (if that means free floor, set points_may_be_empty)')
    points = np.array(axes, dtype=np.float64).T
    is_valid = np.isfinite(points).all(axis=1) & points.any(axis=1)
    if not (is_valid.any() or np.isposinf(points).any()):
        raise ValueError('the cloud holds no valid point')
    return np.asarray(points[is_valid])
