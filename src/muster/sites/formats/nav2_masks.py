# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports the masks of Nav2's costmap filters as keep-out and slow areas.

`map_server` gives each cell of a mask a value from 0 to 100. The keepout filter forbids the cells
of 100. On all but those of 0, the speed filter limits the speed to `base + multiplier * value`.

Masks become areas, to within one cell. Give each mask's map YAML. Walls that a mask shares with
the map are left out. A derived roadmap leads around the black cells of `--keepout-mask`; its grey
cells are left out. `--speed-mask` needs the `type`, `base` and `multiplier` of its filter, as in
`--speed-filter 1 100 -1`. Limits are rounded down, but are at least 0.1 m/s.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import Array, Floor, floor_of
from muster.runtime.files.limits import MAX_CORNERS
from muster.runtime.files.occupancy import Mask, to_world
from muster.runtime.files.site_entries import LEAST_SPEED, Area, OccupancyMap, Point
from muster.runtime.files.site_validation import polygon_flaw
from muster.runtime.files.world_file import World
from muster.sites.document import Element, read_document
from muster.sites.formats.nav2_map import MapImage, image_of, read_image
from muster.sites.formats.nav2_route import FULL_SPEED
from muster.sites.simplification import bends_of
from muster.sites.site import ImportOptions, Site

PERCENT, ABSOLUTE = 1, 2
"""The types of a speed filter in `CostmapFilterInfo`."""
MOST_AREAS = 500
OPEN_M = 0.1
"""[m] from everything solid at which a cell is on open floor."""
SPEED_STEP = 0.05
"""[m/s] to which limits are rounded down, so that a shaded mask gives few areas."""


@dataclass
class Masks:
    """The areas of the masks that the options name, and the report of reading them."""

    floor: Floor
    areas: dict[str, Area] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)
    sources: list[Path] = field(default_factory=list)

    def added_to(self, site: Site) -> Site:
        """A site with the areas."""
        return replace(
            site,
            world=World(**{**dict(site.world), 'areas': self.areas}) if self.areas else site.world,
            notes=(*site.notes, *self.notes),
            left_out=(*site.left_out, *self.left_out),
            sources=(*site.sources, *self.sources),
        )


def read_masks(options: ImportOptions, world: World) -> Masks:
    """Read the masks for a world; ConfigurationError names the one that is wrong."""
    masks = Masks(floor_of(world))
    if (options.speed_mask is None) != (options.speed_filter is None):
        raise ConfigurationError(
            '--speed-mask and --speed-filter go together; give the mask, and the type, base and '
            'multiplier of its costmap filter info server'
        )
    if options.keepout_mask is not None:
        image, values = _read(Path(options.keepout_mask), '--keepout-mask', masks)
        _add(masks, 'keep_out', image, (values == 100)[image.grey], None)
        if ((values > 0) & (values < 100))[image.grey].any():
            masks.left_out.append('the grey cells of the keepout mask, which only add a cost')
    if options.speed_mask is not None and options.speed_filter is not None:
        image, values = _read(Path(options.speed_mask), '--speed-mask', masks)
        limits = _limits(values, *options.speed_filter)
        for limit in np.unique(limits[np.unique(image.grey)]).tolist():
            if limit:
                _add(masks, 'slow', image, (limits == limit)[image.grey], limit)
        if options.speed_filter[0] == PERCENT:
            masks.notes.append(f'the speed mask gives shares of {FULL_SPEED:g} m/s')
    return masks


def _read(path: Path, flag: str, masks: Masks) -> tuple[MapImage, NDArray[np.float64]]:
    """A mask, and the value of each grey in it; 0 for unknown."""
    try:
        document = read_document(path)
        if not isinstance(document, Element):
            raise ConfigurationError('is no Nav2 map YAML; give the file of its map server')
        image = read_image(document, path)
    except ConfigurationError as error:
        raise ConfigurationError(f'{flag} {path}: {error}') from error
    masks.sources += (path, image_of(document, path))
    share = image.occupancy
    if image.mode == 'raw':
        return image, np.where(share > 1.0, 0.0, np.rint(100 * share))
    scaled = np.rint(100 * (share - image.free) / max(image.occupied - image.free, 1e-9))
    between = scaled if image.mode == 'scale' else 0.0
    return image, np.select([share >= image.occupied, share <= image.free], [100.0, 0.0], between)


def _limits(
    values: NDArray[np.float64], kind: float, base: float, multiplier: float
) -> NDArray[np.float64]:
    """[m/s] for each value; 0 for no limit."""
    if kind not in (PERCENT, ABSOLUTE) or not math.isfinite(base + 100 * multiplier):
        raise ConfigurationError(
            f'--speed-filter is {kind:g} {base:g} {multiplier:g}, but must be the type '
            f'({PERCENT} for percent, {ABSOLUTE} for m/s), the base and the multiplier'
        )
    stated = base + multiplier * values
    is_limit = (values > 0) & (stated > 0) & ((stated < 100) | (kind == ABSOLUTE))
    speeds = np.minimum(stated * FULL_SPEED / 100 if kind == PERCENT else stated, 100.0)
    steps = np.floor(speeds / SPEED_STEP + 1e-6)
    return np.where(is_limit, np.maximum(np.round(steps * SPEED_STEP, 2), LEAST_SPEED), 0.0)


def _add(masks: Masks, kind: str, image: MapImage, cells: Mask, speed: float | None) -> None:
    cells = cells & image.is_opaque
    is_open = np.zeros_like(cells)
    middles = _in_map_frame(image, np.argwhere(cells)[:, ::-1].astype(np.float64) + 0.5)
    is_open[cells] = masks.floor.clearance(middles) > OPEN_M if len(middles) else False
    for polygon in _polygons(image, cells, is_open, 0, 0):
        if len(masks.areas) >= MOST_AREAS:
            raise ConfigurationError(
                f'the masks have more than {MOST_AREAS} separate areas; draw them in solid greys, '
                'and check their negate and thresholds'
            )
        number = 1 + sum(area.kind == kind for area in masks.areas.values())
        entry = {'kind': kind, 'polygon': polygon, 'speed': speed}
        masks.areas[f'{kind}_{number}'] = Area.model_validate(entry)


def _polygons(
    image: MapImage, cells: Mask, is_open: Mask, row: int, column: int
) -> Iterator[list[Point]]:
    """Polygons that cover some cells, whose first is at a row and column of the image. A patch
    that has holes or too many corners is halved. One without a cell on open floor is dropped,
    because masks are usually drawn on a copy of the map, with its walls."""
    from scipy import ndimage  # slow to import, and few files need it

    labels, _ = ndimage.label(cells)
    for label, (rows, columns) in enumerate(ndimage.find_objects(labels), start=1):
        patch, top, left = labels[rows, columns] == label, row + rows.start, column + columns.start
        if not (patch & is_open[top : top + len(patch), left : left + patch.shape[1]]).any():
            continue
        if polygon := _outline(image, patch, top, left):
            yield polygon
        elif patch.shape[0] > patch.shape[1]:
            half = patch.shape[0] // 2
            yield from _polygons(image, patch[:half], is_open, top, left)
            yield from _polygons(image, patch[half:], is_open, top + half, left)
        elif half := patch.shape[1] // 2:
            yield from _polygons(image, patch[:, :half], is_open, top, left)
            yield from _polygons(image, patch[:, half:], is_open, top, left + half)


def _outline(image: MapImage, patch: Mask, row: int, column: int) -> list[Point]:
    """The corners of a patch in the map frame, to within a cell; empty if no polygon fits it."""
    if not (border := _border(patch)):
        return []
    points = _in_map_frame(image, np.array(border) + np.array((column, row))).round(4)
    for cells_off in (0.95, 0.1):
        corners = [tuple(points[0].tolist()), *bends_of(points, cells_off * image.resolution)]
        if 3 <= len(corners) <= MAX_CORNERS and not polygon_flaw([complex(*x) for x in corners]):
            return corners
    return []


def _in_map_frame(image: MapImage, cells: Array) -> Array:
    """Positions (k, 2) that are given as column and row."""
    return to_world(OccupancyMap(resolution=image.resolution, origin=image.origin, png=''), cells)


def _border(patch: Mask) -> list[tuple[int, int]]:
    """The column and row of each cell corner on a walk around a patch, which ends where it began;
    empty if that walk misses a part of the border, such as that of a hole."""
    following: dict[tuple[int, int], tuple[int, int]] = {}
    padded, count = np.pad(patch, 1), 0
    for (x0, y0), (x1, y1) in itertools.pairwise(((0, 0), (1, 0), (1, 1), (0, 1), (0, 0))):
        beyond = np.roll(padded, (x1 - x0, y0 - y1), axis=(0, 1))[1:-1, 1:-1]
        cells = np.argwhere(patch & ~beyond).tolist()
        following |= {(x + x0, y + y0): (x + x1, y + y1) for y, x in cells}
        count += len(cells)
    walk = [min(following)]
    while walk[-1] in following:
        walk.append(following.pop(walk[-1]))
    return walk if len(walk) == count + 1 else []
