# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every layout that `sensor_msgs/PointCloud2` allows gives its points, and a wrong one none."""

import numpy as np
import pytest
from sensor_msgs.msg import PointCloud2, PointField

from muster.ros.skills.range_messages import read_cloud

POINTS = np.arange(1.0, 19.0).reshape(6, 3)


def cloud(kind='<f4', padding=0, **changes):
    """Two rows. Each point begins with another field, and has z first."""
    size = np.dtype(kind).itemsize
    points = [b'\xff' + one[::-1].astype(kind).tobytes() for one in POINTS]
    rows = [b''.join(points[n : n + 3]) + b'\x7f' * padding for n in (0, 3)]
    datatype = PointField.FLOAT32 if size == 4 else PointField.FLOAT64
    fields = [
        PointField(name=name, offset=1 + n * size, datatype=datatype, count=1)
        for n, name in enumerate('zyx')
    ]
    shape = {'height': 2, 'width': 3, 'point_step': len(points[0]), 'row_step': len(rows[0])}
    return PointCloud2(
        fields=fields, is_bigendian=kind[0] == '>', data=b''.join(rows), **shape | changes
    )


@pytest.mark.parametrize('padding', [0, 5])
@pytest.mark.parametrize('kind', ['<f4', '>f4', '<f8', '>f8'])
def test_byte_order_precision_and_padding(kind, padding):
    assert read_cloud(cloud(kind, padding), False).tolist() == POINTS.tolist()


@pytest.mark.parametrize('row_step', [0, 3, 78])
def test_rows_without_padding_need_no_true_row_step(row_step):
    assert read_cloud(cloud(row_step=row_step), False).tolist() == POINTS.tolist()


@pytest.mark.parametrize(
    'changes',
    [{'padding': 5, 'row_step': 0}, {'height': 3}, {'point_step': 12}, {'height': 0}],
)
def test_a_layout_that_contradicts_itself_frees_no_floor(changes):
    with pytest.raises(ValueError, match='cloud'):
        read_cloud(cloud(**changes), True)
