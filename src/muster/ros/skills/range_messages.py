# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads point clouds. Points are arrays (n, 3) in the sensor's frame."""

from __future__ import annotations

import numpy as np
from sensor_msgs.msg import PointCloud2, PointField

from muster.execution.safeguards.range_memory import NOTHING, Cloud

_FORMATS = {PointField.FLOAT32: 'f4', PointField.FLOAT64: 'f8'}


def read_cloud(cloud: PointCloud2, may_be_empty: bool) -> Cloud:
    """The valid points, or ValueError. `sensor_msgs_py` is not among the ROS wheels."""
    fields, axes = {one.name: one for one in cloud.fields}, []
    for name in 'xyz' if cloud.width and cloud.height else '':
        if name not in fields or fields[name].datatype not in _FORMATS:
            raise ValueError(f'the cloud has no floating-point field {name}')
        kind = ('>' if cloud.is_bigendian else '<') + _FORMATS[fields[name].datatype]
        if fields[name].offset + np.dtype(kind).itemsize > cloud.point_step:
            raise ValueError(f'the field {name} of the cloud ends beyond its point_step')
        shape, steps = (cloud.height, cloud.width), (_row_step(cloud), cloud.point_step)
        axes.append(np.ndarray(shape, kind, cloud.data, fields[name].offset, steps).ravel())
    if not axes:
        if len(cloud.data) > cloud.row_step * cloud.height:
            raise ValueError('the cloud has data, but no width or no height')
        if may_be_empty:
            return NOTHING
        raise ValueError('the cloud is empty (if that means free floor, set points_may_be_empty)')
    points = np.array(axes, dtype=np.float64).T
    is_valid = np.isfinite(points).all(axis=1) & points.any(axis=1)
    if not (is_valid.any() or np.isposinf(points).any()):
        raise ValueError('the cloud holds no valid point')
    return np.asarray(points[is_valid])


def _row_step(cloud: PointCloud2) -> int:
    """ROS's own readers ignore `row_step`, so some drivers leave it wrong. Their rows have no
    padding."""
    packed, size = cloud.width * cloud.point_step, len(cloud.data)
    if size == packed * cloud.height:
        return int(packed)
    step = cloud.row_step if cloud.height > 1 else packed
    if step < packed or size < step * (cloud.height - 1) + packed:
        raise ValueError('the bytes of the cloud do not fit its width, height and row_step')
    return int(step)
