# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Flat pictures of people. A detector that has learned from photographs knows no plain figure."""

from __future__ import annotations

import tempfile
from pathlib import Path

import pybullet
from PIL import Image, ImageOps

from muster.core.types import ConfigurationError
from muster.models.vision.pictures import FORMATS, to_rgb
from muster_sim.colors import WALL_COLOR

HEIGHT_M = 1.7
MOST_PIXELS = 512


def read_cutout(path: Path) -> Image.Image:
    """Return a picture upright and opaque. Raises ConfigurationError if it cannot be used."""
    try:
        with Image.open(path, formats=FORMATS) as file:
            picture = ImageOps.exif_transpose(file) or file
            alpha = picture.convert('RGBA').getchannel('A')
            grey = tuple(round(255 * one) for one in WALL_COLOR[:3])
            picture = Image.composite(to_rgb(picture), Image.new('RGB', alpha.size, grey), alpha)
    except Exception as error:  # each format has errors of its own
        why = getattr(error, 'strerror', None) or 'it is no whole picture'
        raise ConfigurationError(
            f'{path} cannot be read ({why}); name a JPEG or PNG file'
        ) from None
    if picture.width > picture.height:
        raise ConfigurationError(
            f'{path.name} is wider than high ({picture.width} by {picture.height} pixels); '
            'crop it to one standing person'
        )
    picture.thumbnail((MOST_PIXELS, MOST_PIXELS))
    return picture


def build_cutout(client: int, path: Path) -> int:
    """Return a body that shows a picture around its base, to those who are along its x axis."""
    picture = read_cutout(path)
    up = HEIGHT_M / 2
    side = up * picture.width / picture.height
    look = pybullet.createVisualShape(
        pybullet.GEOM_MESH,
        vertices=[(0, -side, -up), (0, side, -up), (0, side, up), (0, -side, up)],
        indices=[0, 1, 2, 0, 2, 3],
        uvs=[(0, 0), (1, 0), (1, 1), (0, 1)],
        normals=[(1, 0, 0)] * 4,
        rgbaColor=(1, 1, 1, 1),
        physicsClientId=client,
    )
    body = int(pybullet.createMultiBody(0.0, -1, look, physicsClientId=client))
    with tempfile.NamedTemporaryFile(suffix='.png') as file:
        picture.save(file.name)
        texture = pybullet.loadTexture(file.name, physicsClientId=client)
    pybullet.changeVisualShape(body, -1, textureUniqueId=texture, physicsClientId=client)
    return body
