# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Pictures as the bytes of a file, which is how a picture ladder takes them."""

from __future__ import annotations

import io
from typing import Any

import numpy as np
from numpy.typing import NDArray
from PIL import Image

from muster.models.selection.signature import InputError

Bytes = NDArray[np.uint8]
FORMATS = ('JPEG', 'PNG', 'PPM', 'BMP', 'WEBP')
JPEG_QUALITY = 80
"""As image_transport's default."""
_JPEG_START = b'\xff\xd8'


def from_rgb(pixels: NDArray[np.uint8]) -> Bytes:
    """Return pixels of the shape (height, width, 3) as an uncompressed PPM file."""
    return _netpbm(b'P6', 255, np.ascontiguousarray(pixels, np.uint8))


def from_depth(metres: NDArray[Any]) -> Bytes:
    """Return a depth picture as a PGM file of millimetres. 0 stands for an unknown depth."""
    millimetres = np.nan_to_num(1000.0 * metres, posinf=0.0).clip(0, 65535).round()
    return _netpbm(b'P5', 65535, millimetres.astype('>u2'))


def open_picture(data: Bytes) -> Image.Image:
    """Decode a picture file. Raises InputError if it is none."""
    try:
        picture = Image.open(io.BytesIO(data.tobytes()), formats=FORMATS)
        picture.load()
    except Exception as error:  # each format has errors of its own
        why = '' if isinstance(error, Image.UnidentifiedImageError) else f' ({error})'
        raise InputError(
            f'{data.size} bytes are no whole picture{why}; send a JPEG, PNG or PPM file'
        ) from None
    return picture


def size_of(data: Bytes) -> tuple[int, int]:
    """Return the width and height of a valid picture file, without decoding it."""
    return Image.open(io.BytesIO(data.tobytes()), formats=FORMATS).size


def to_rgb(picture: Image.Image) -> Image.Image:
    if picture.mode.startswith('I'):  # PIL would clip 16 bits instead of scaling them.
        picture = Image.fromarray((np.asarray(picture) >> 8).astype(np.uint8))
    return picture if picture.mode == 'RGB' else picture.convert('RGB')


def compressed(data: Bytes, is_depth: bool = False) -> Bytes:
    """Return a picture as a JPEG, or a depth picture as a PNG, for the network."""
    if data[:2].tobytes() == _JPEG_START:
        return data
    picture, file = open_picture(data), io.BytesIO()
    if is_depth:
        Image.fromarray(np.asarray(picture).astype(np.uint16)).save(file, 'PNG')
    else:
        to_rgb(picture).save(file, 'JPEG', quality=JPEG_QUALITY)
    return np.frombuffer(file.getvalue(), np.uint8)


def _netpbm(kind: bytes, most: int, pixels: NDArray[Any]) -> Bytes:
    header = b'%s %d %d %d\n' % (kind, pixels.shape[1], pixels.shape[0], most)
    return np.frombuffer(header + pixels.tobytes(), np.uint8)
