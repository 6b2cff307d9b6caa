# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every encoding of an image gives its colours."""

import numpy as np
import pytest
from sensor_msgs.msg import Image

from muster.core.types import ConfigurationError
from muster.ros.base import images

BARS = {
    (255, 0, 0): (81, 90, 240),
    (0, 255, 0): (145, 54, 34),
    (0, 0, 255): (41, 240, 110),
    (255, 255, 255): (235, 128, 128),
}
"""The colour bars of ITU-R BT.601, as RGB and as YUV."""
RGB, YUV = (np.uint8([[*bars]] * 2).repeat(2, axis=1) for bars in (BARS, BARS.values()))


def message(encoding, pixels, is_bigendian=False):
    """Each row has three bytes of padding."""
    rows = np.pad(pixels.reshape(2, -1).view(np.uint8), ((0, 0), (0, 3)))
    image = Image(height=2, width=8, step=rows.shape[1], encoding=encoding, data=rows.tobytes())
    image.is_bigendian = int(is_bigendian)
    return image


def pixels_as(encoding, order):
    if encoding.startswith('bayer'):
        cell = np.array(['rgb'.index(one) for one in encoding[6:10]]).reshape(2, 2)
        return np.take_along_axis(RGB, np.tile(cell, (1, 4))[..., None], 2)
    if 'y' in encoding:
        chroma = np.where(np.arange(8) % 2, YUV[..., 2], YUV[..., 1])
        is_yuyv = encoding in ('yuyv', 'yuv422_yuy2')
        return np.dstack((YUV[..., 0], chroma) if is_yuyv else (chroma, YUV[..., 0]))
    name = {'8UC3': 'bgr', '8UC4': 'bgra'}.get(encoding) or encoding.rstrip('168')
    planes = np.dstack([RGB[..., 'rgb'.find(one)] for one in name])
    return (planes.astype('u2') << 8).astype(f'{order}u2') if encoding.endswith('16') else planes


@pytest.mark.parametrize('order', '<>')
@pytest.mark.parametrize(
    'encoding',
    sorted(
        {*images.ENCODINGS, *images.WIDE, *images.YUV, *images.BAYER} - {'mono8', 'mono16', '8UC1'}
    ),
)
def test_colour_bars_keep_their_colours(encoding, order):
    found = images.decode(message(encoding, pixels_as(encoding, order), order == '>'), 'topic')
    assert np.abs(found.astype(int) - RGB).max() <= 2


@pytest.mark.parametrize(
    ('encoding', 'kind', 'value'), [('16UC1', '>u2', 1500), ('32FC1', '<f4', 1.5)]
)
def test_a_depth_is_in_metres(encoding, kind, value):
    image = message(encoding, np.full((2, 8), value, kind), kind[0] == '>')
    assert images.decode_depth(image, 'topic') == pytest.approx(np.full((2, 8), 1.5))


def test_an_unknown_encoding_is_refused_with_those_that_work():
    with pytest.raises(ConfigurationError, match=r'/cam .*nv21.*yuyv'):
        images.decode(message('nv21', RGB), '/cam')
    with pytest.raises(ConfigurationError, match='16UC1'):
        images.decode_depth(message('rgb8', RGB), '/cam')
