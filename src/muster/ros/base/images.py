# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the pixels of a sensor_msgs/Image."""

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
}
"""The bytes of a pixel, and the places of red, green and blue among them."""


def decode(image: Image, topic: str) -> NDArray[np.uint8]:
    """The pixels as (height, width, RGB). Raises ConfigurationError if they cannot be read."""
    if image.encoding not in ENCODINGS:
        raise ConfigurationError(
            f'{topic} has the encoding {image.encoding!r}; publish one of {", ".join(ENCODINGS)}'
        )
    size, channels = ENCODINGS[image.encoding]
    height, width, row = image.height, image.width, image.step
    if not (height and 0 < width * size <= row and len(image.data) == height * row):
        raise ConfigurationError(
            f'{topic} has {len(image.data)} bytes in rows of {row}, which is no {image.encoding} '
            f"image of {width} x {height}; check the camera's driver"
        )
    rows = np.frombuffer(image.data, np.uint8).reshape(height, row)
    return rows[:, : width * size].reshape(height, width, size)[..., channels]
