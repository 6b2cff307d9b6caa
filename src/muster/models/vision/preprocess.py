# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a picture into the tensor that a model takes, and leads its boxes back to the picture."""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray
from PIL import Image

from muster.models.vision.pictures import to_rgb
from muster.models.vision.settings import PreprocessEntry

BORDER = 114
"""The grey of a letterbox, as in YOLO's training."""
Box = tuple[float, float, float, float]


@dataclass(frozen=True)
class Prepared:
    """A picture as a model takes it."""

    tensor: NDArray[np.float32]
    width: int
    height: int
    whole: Box
    """The left, top, right and bottom of the whole picture, in the tensor's pixels."""

    def in_picture(self, boxes: NDArray[np.float32]) -> NDArray[np.float32]:
        """Convert corners in the tensor's pixels to shares of the picture's width and height."""
        left, top, right, bottom = self.whole
        shares = (boxes - (left, top) * 2) / ((right - left, bottom - top) * 2)
        return np.asarray(shares.clip(0.0, 1.0), np.float32)


def prepare(
    picture: Image.Image, settings: PreprocessEntry, depth: Image.Image | None = None
) -> Prepared:
    """Resize and normalise a picture. A depth picture in millimetres becomes a fourth channel."""
    size, whole = _placement(picture.size, settings)
    pixels = _resized(to_rgb(picture), size, whole, Image.Resampling.BILINEAR, (BORDER,) * 3)
    planes = np.asarray(pixels).transpose(2, 0, 1)[:: -1 if settings.channels == 'bgr' else 1]
    tensor = np.empty((1, 3 + (depth is not None), size[1], size[0]), np.float32)
    for plane, into, mean, std in zip(
        planes, tensor[0], settings.mean, settings.std, strict=False
    ):
        np.multiply(plane, np.float32(settings.scale / std), out=into)
        into -= np.float32(mean / std)
    if depth is not None:
        millimetres = _resized(depth.convert('F'), size, whole, Image.Resampling.NEAREST, 0)
        tensor[0, 3] = np.asarray(millimetres) / 1000.0
    if settings.layout == 'nhwc':
        tensor = np.ascontiguousarray(tensor.transpose(0, 2, 3, 1))
    return Prepared(tensor, *size, whole)


def given_part(size: tuple[int, int], settings: PreprocessEntry) -> tuple[Box, float]:
    """Return the part of a picture that the model is given, as shares, and the number of the
    model's rows that the whole picture's height would fill."""
    (width, height), (left, top, right, bottom) = _placement(size, settings)
    across, down = right - left, bottom - top
    near = max(0.0, -left / across), max(0.0, -top / down)
    return (*near, min(1.0, (width - left) / across), min(1.0, (height - top) / down)), down


def _placement(given: tuple[int, int], settings: PreprocessEntry) -> tuple[tuple[int, int], Box]:
    """Return the size of the tensor, and where the picture lies in it."""
    width, height = settings.pixels
    if settings.resize == 'keep_aspect':
        factor = math.sqrt(width * height / (given[0] * given[1]))
        width, height = (max(1, round(factor * side)) for side in given)
    inner = width, height
    if settings.resize in ('letterbox', 'crop'):
        factors = width / given[0], height / given[1]
        factor = max(factors) / settings.crop_share if settings.resize == 'crop' else min(factors)
        inner = max(1, round(factor * given[0])), max(1, round(factor * given[1]))
    # Towards zero, as Hugging Face crops: one pixel can halve a classifier's score.
    left, top = int((width - inner[0]) / 2), int((height - inner[1]) / 2)
    return (width, height), (left, top, left + inner[0], top + inner[1])


def _resized(
    picture: Image.Image,
    size: tuple[int, int],
    whole: Box,
    resampling: Image.Resampling,
    border: int | tuple[int, ...],
) -> Image.Image:
    left, top, right, bottom = map(int, whole)
    if picture.size != (right - left, bottom - top):
        picture = picture.resize((right - left, bottom - top), resampling)
    if picture.size == size:
        return picture
    canvas = Image.new(picture.mode, size, border)
    canvas.paste(picture, (left, top))
    return canvas
