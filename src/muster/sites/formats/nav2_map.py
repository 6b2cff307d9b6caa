# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports the occupancy maps of Nav2's `map_server`, and derives a roadmap for them."""

from __future__ import annotations

import itertools
import warnings
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray
from PIL import Image

from muster.core.types import ConfigurationError
from muster.runtime.files.occupancy import (
    FREE,
    MAX_CELLS,
    OCCUPIED,
    UNKNOWN,
    Cells,
    Mask,
    encode_map,
)
from muster.runtime.files.site_entries import Area, OccupancyMap, Wall
from muster.runtime.paths import path_beside
from muster.sites.assembly import empty_world
from muster.sites.derivation import derive_roadmap
from muster.sites.document import Element
from muster.sites.draft import Draft
from muster.sites.site import ImportOptions, Site
from muster.sites.stated_doorways import advice, with_doorways

FORMAT = 'Nav2 map'
MODES = ('trinary', 'scale', 'raw')
IMAGE_FORMATS = ('PPM', 'PNG', 'BMP', 'JPEG', 'TIFF', 'GIF')
FENCE_M = 0.4
"""[m] thickness of the walls that stand in for a keep-out area while the roadmap is derived."""
SAVED_UNKNOWN = 205
"""The grey in which `map_saver` writes unknown cells."""


def read_map(
    document: Element, path: Path, options: ImportOptions, keep_out: Iterable[Area] = ()
) -> Site:
    """The site of a map, with a roadmap through its largest free area, around some areas."""
    grid, explored = read_grid(document, path)
    draft = Draft(path.stem)
    grid = with_doorways(grid, options.doorways, draft.notes)
    draft.maps = [with_doorways(explored, options.doorways, []) if explored else grid]
    if explored:
        draft.notes.append(
            f'free_thresh makes grey {SAVED_UNKNOWN} free, but map_saver writes unknown cells in '
            'that grey; the roadmap avoids them'
        )
    fences = tuple(
        Wall(start=a, end=b, thickness=FENCE_M)
        for area in keep_out
        for a, b in itertools.pairwise((*area.polygon, area.polygon[0]))
    )
    world = derive_roadmap(empty_world(draft).model_copy(update={'walls': fences}), draft.left_out)
    if not world.lanes:
        raise ConfigurationError(
            'has no free area in which a robot can walk; check resolution, negate and free_thresh'
        )
    draft.notes.append('the roadmap is derived from the free space; rename places as needed')
    draft.notes += advice(draft.left_out)
    world = world.model_copy(update={'maps': (grid,), 'walls': ()})
    return Site(
        world, FORMAT, tuple(draft.left_out), tuple(draft.notes), (image_of(document, path),)
    )


def image_of(document: Element, path: Path) -> Path:
    """The image that a map file names."""
    return path_beside(path.parent, document['image'].text())


class MapImage(NamedTuple):
    """A map file with its image, bottom row first."""

    resolution: float
    origin: tuple[float, float, float]
    mode: str
    free: float
    occupied: float
    grey: NDArray[np.uint8]
    is_opaque: Mask
    occupancy: NDArray[np.float64]
    """By grey, before the thresholds."""


def read_image(document: Element, path: Path) -> MapImage:
    """What a map file says, with the pixels of its image."""
    resolution = document['resolution'].positive()
    if len(document['origin'].entries()) != 3:
        document['origin'].fail('must have three numbers: [x, y, yaw]')
    x, y, yaw = (one.number() for one in document['origin'].entries())
    mode = document['mode'].text('trinary').lower()
    if mode not in MODES:
        document['mode'].fail(f'is {mode!r}; use one of {", ".join(MODES)}')
    free, occupied = (_share(document[name]) for name in ('free_thresh', 'occupied_thresh'))
    if free > occupied:
        document['free_thresh'].fail(
            f'is {free:g}; it must be below occupied_thresh, {occupied:g}'
        )
    negate = document['negate'].flag()
    grey, is_opaque = _pixels(document['image'], image_of(document, path))
    shades = np.arange(256)
    occupancy = shades / 100 if mode == 'raw' else (shades if negate else 255 - shades) / 255
    return MapImage(resolution, (x, y, yaw), mode, free, occupied, grey, is_opaque, occupancy)


def read_grid(document: Element, path: Path) -> tuple[OccupancyMap, OccupancyMap | None]:
    """The map as Nav2 reads it; and, if its thresholds make unexplored cells free, the same map
    with those cells unknown."""
    resolution, origin, mode, free, occupied, grey, is_opaque, occupancy = read_image(
        document, path
    )
    classes = np.select([occupancy <= free, occupancy >= occupied], [FREE, OCCUPIED], UNKNOWN)
    if mode == 'raw':
        classes[101:] = UNKNOWN
    cells: Cells = classes.astype(np.uint8)[grey]
    cells[~is_opaque] = UNKNOWN
    grid = encode_map(cells, resolution, origin)
    is_free = cells == FREE
    doubtful = is_free & (grey == SAVED_UNKNOWN)
    if mode != 'trinary' or not doubtful.any() or not (is_free & ~doubtful).any():
        return grid, None
    cells[doubtful] = UNKNOWN
    return grid, encode_map(cells, resolution, origin)


def _share(threshold: Element) -> float:
    value = threshold.number()
    if not 0 <= value <= 1:
        threshold.fail(f'is {value:g}, but must be between 0 and 1')
    return value


def _pixels(name: Element, path: Path) -> tuple[NDArray[np.uint8], Mask]:
    """The mean of the colours and the opacity of each pixel, bottom row first."""
    too_large = f'{path} has more than {MAX_CELLS:,} cells; use a coarser resolution'
    try:
        if not path.is_file():
            name.fail(f'{path} does not exist; the name is relative to the YAML file')
        with warnings.catch_warnings():
            warnings.simplefilter('ignore', Image.DecompressionBombWarning)
            image = Image.open(path, formats=IMAGE_FORMATS)
        with image:
            if image.width * image.height > MAX_CELLS:
                name.fail(too_large)
            is_opaque = np.broadcast_to(True, (image.height, image.width))
            if image.mode.startswith('I'):
                grey = np.rint(np.asarray(image) / 257)
            elif image.mode in ('1', 'L') and 'transparency' not in image.info:
                grey = np.asarray(image.convert('L'))
            else:
                colours = np.asarray(image.convert('RGBA'))
                grey = (colours[..., :3].sum(axis=2, dtype=np.uint16) + 1) // 3
                is_opaque = colours[..., 3] == 255
    except Image.DecompressionBombError:  # Pillow's own limit is above ours.
        name.fail(too_large)
    except (OSError, ValueError, SyntaxError) as error:
        name.fail(f'{path} cannot be read as a PGM or PNG image ({error}); save the map again')
    return grey.astype(np.uint8)[::-1], is_opaque[::-1]
