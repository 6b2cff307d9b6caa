# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the pixels of a sensor_msgs/Image.

An `Image` may have these encodings.

- Colour: `rgb8`, `bgr8`, `rgba8`, `bgra8`, and the same with 16 bits; `8UC3` and `8UC4` are read
  as BGR.
- Grey: `mono8`, `mono16`, `8UC1`.
- YUV 4:2:2: `yuyv` or `yuv422_yuy2`; `uyvy` or `yuv422`.
- Raw: `bayer_rggb8`, `bayer_bggr8`, `bayer_gbrg8`, `bayer_grbg8`.
- Depth: `16UC1` or `mono16` in millimetres; `32FC1` in metres.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray
from sensor_msgs.msg import Image

from muster.core.types import ConfigurationError

ENCODINGS = {
    'rgb8': (3, [0, 1, 2]),
    'bgr8': (3, [2, 1, 0]),
    'rgba8': (4, [0, 1, 2]),
    'bgra8': (4, [2, 1, 0]),
    'mono8': (1, [0, 0, 0]),
    '8UC1': (1, [0, 0, 0]),
    '8UC3': (3, [2, 1, 0]),
    '8UC4': (4, [2, 1, 0]),
}
"""The bytes of a pixel, and the places of red, green and blue among them."""
WIDE = {f'{name[:-1]}16': ENCODINGS[name] for name in ('rgb8', 'bgr8', 'rgba8', 'bgra8', 'mono8')}
"""The same with two bytes for each value."""
YUV = {'yuyv': 'YUYV', 'yuv422_yuy2': 'YUYV', 'uyvy': 'UYVY', 'yuv422': 'UYVY'}
"""The order of the four bytes of two pixels."""
BAYER = {f'bayer_{order}8': order for order in ('rggb', 'bggr', 'gbrg', 'grbg')}
DEPTHS = {'16UC1': ('u2', 0.001), 'mono16': ('u2', 0.001), '32FC1': ('f4', 1.0)}
"""The type of a depth, and its unit in metres (REP-118)."""
_YUV_TO_RGB = (
    *(1.164, 0.0, 1.596, -222.921),
    *(1.164, -0.392, -0.813, 135.576),
    *(1.164, 2.017, 0.0, -276.836),
)
"""BT.601 with Y from 16 to 235, as cameras send it."""


def decode(image: Image, topic: str) -> NDArray[np.uint8]:
    """The pixels as (height, width, RGB). Raises ConfigurationError if they cannot be read."""
    encoding = image.encoding
    if encoding in ENCODINGS:
        size, channels = ENCODINGS[encoding]
        pixels = _pixels(image, topic, size)
        return pixels.copy() if encoding == 'rgb8' else pixels[..., channels]
    if encoding in WIDE:
        size, channels = WIDE[encoding]
        return _pixels(image, topic, 2 * size)[..., int(not image.is_bigendian) :: 2][
            ..., channels
        ]
    if encoding in YUV:
        return _from_yuv(_pixels(image, topic, 2), YUV[encoding])
    if encoding in BAYER:
        return _from_bayer(_pixels(image, topic, 1)[..., 0], BAYER[encoding])
    known = ', '.join((*ENCODINGS, *WIDE, *YUV, *BAYER))
    raise ConfigurationError(f'{topic} has the encoding {encoding!r}; publish one of {known}')


def decode_depth(image: Image, topic: str) -> NDArray[np.float32]:
    """The distances [m] as (height, width). Raises ConfigurationError like `decode`."""
    if image.encoding not in DEPTHS:
        raise ConfigurationError(
            f'{topic} has the encoding {image.encoding!r}, which is no depth; publish one of '
            f'{", ".join(DEPTHS)}'
        )
    code, unit_m = DEPTHS[image.encoding]
    kind = np.dtype(('>' if image.is_bigendian else '<') + code)
    values = np.ascontiguousarray(_pixels(image, topic, kind.itemsize)).view(kind)[..., 0]
    return np.multiply(values, unit_m, dtype=np.float32)


def _pixels(image: Image, topic: str, size: int) -> NDArray[np.uint8]:
    height, width, row = image.height, image.width, image.step
    if not (height and 0 < width * size <= row and len(image.data) == height * row):
        raise ConfigurationError(
            f'{topic} has {len(image.data)} bytes in rows of {row}, which is no {image.encoding} '
            f"image of {width} x {height}; check the camera's driver"
        )
    rows = np.frombuffer(image.data, np.uint8).reshape(height, row)
    return rows[:, : width * size].reshape(height, width, size)


def _from_yuv(pixels: NDArray[np.uint8], order: str) -> NDArray[np.uint8]:
    from PIL.Image import fromarray  # Most robots never need it.

    luma, chroma = pixels[..., order.index('Y')], pixels[..., order.index('U')]
    planes = np.full((*luma.shape, 3), 128, np.uint8)
    planes[..., 0] = luma
    for place in (0, 1):
        spread = np.repeat(chroma[:, place::2], 2, axis=1)[:, : luma.shape[1]]
        planes[:, : spread.shape[1], 1 + place] = spread
    return np.asarray(fromarray(planes).convert('RGB', _YUV_TO_RGB))


def _from_bayer(mosaic: NDArray[np.uint8], order: str) -> NDArray[np.uint8]:
    """All four pixels of a cell get its colour."""
    height, width = mosaic.shape
    even = np.pad(mosaic, ((0, height % 2), (0, width % 2)), 'reflect')
    places = (divmod(order.index(colour), 2) for colour in 'rgb')
    cells = np.stack([even[row::2, column::2] for row, column in places], axis=-1)
    return cells.repeat(2, axis=0).repeat(2, axis=1)[:height, :width]
