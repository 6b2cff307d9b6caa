# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports the collision geometry of an SDF world (Gazebo) as an occupancy map with a roadmap.

Shapes from 0.1 m to 1.8 m above z = 0 are obstacles, also those of doors and robots, so remove
these first. Meshes need the extra `[sdf]`. Models are looked for beside the world, in
`GZ_SIM_RESOURCE_PATH` and in Gazebo's caches; one that is not found stops the import.
`--skip-missing` lists such models instead, and lanes may then lead through them. xacro is expanded
with its default arguments, which evaluates its Python expressions; other templates are refused.
Heightmaps and actors are left out, a submesh counts as its whole mesh, and there is one level.
Shapes are rounded outwards to cells of 5 cm, so an opening may lose up to 15 cm. muster uses finer
cells if a room depends on a narrow doorway. The roadmap covers one connected area, and the report
counts the others. If the picture shows it around the building, give a point indoors with
`--inside`, which becomes the place `inside`.
"""

from __future__ import annotations

import itertools
import re
from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from xml.etree.ElementTree import Element

import numpy as np
from PIL import Image, ImageDraw
from scipy import ndimage
from scipy.spatial import ConvexHull, QhullError

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import BODY_M, Floor
from muster.runtime.files.occupancy import (
    FREE,
    MAX_CELLS,
    OCCUPIED,
    UNKNOWN,
    Cells,
    Mask,
    encode_map,
)
from muster.runtime.files.world_file import Place, World
from muster.sites.assembly import empty_world
from muster.sites.derivation import derive_roadmap
from muster.sites.draft import Draft
from muster.sites.formats.sdf_models import Array, Collision, SdfWorld, numbers
from muster.sites.free_space import FreeSpace
from muster.sites.site import ImportOptions, Site, listed

FORMAT = 'SDF world'
CELL_M = 0.05
FINE_CELLS_M, MOST_FINE_CELLS = (CELL_M / 5, CELL_M / 4, CELL_M / 3, CELL_M / 2), 8_000_000
"""[m] for a world with tight doorways: the first with which its map has at most so many cells.
A doorway is tight below about 1.1 m. Cells are then 1 cm for a world of up to 800 square metres,
and up to 2.5 cm for one of 5,000."""
LOW_M, HIGH_M = 0.1, 1.8
"""[m] above z = 0 between which a shape is an obstacle. Floors are lower, and ceilings higher."""
MARGIN_M = 2.0
"""[m] of floor around the obstacles of a world that no walls enclose."""
ENCLOSED_SHARE = 0.25
"""Of the obstacles' extent, from which an enclosed area is the inside of a building."""
ROOM_M2 = 4.0
"""[m^2] from which an enclosed area is reported. Smaller ones are mostly hollow furniture."""
ROUND = ('sphere', 'ellipsoid', 'cylinder', 'capsule', 'cone')
SIDES = 24


def read_sdf(document: Element, path: Path, options: ImportOptions) -> Site:
    """The site of the first world in a file, with a roadmap through one free area."""
    element = document.find('world')
    if element is None:
        raise ConfigurationError('holds no <world>; give the world that includes this model')
    sdf, draft = SdfWorld(element, path, options.skip_missing), Draft(path.stem)
    polygons, unread, mesh_of = list[Array](), defaultdict(set), cache(_mesh)
    whole = set[str]()
    for one in sdf.collisions():
        if one.geometry.tag == 'mesh':
            if (file := sdf.find(one.geometry.findtext('uri', ''), one.folder)) is None:
                continue
            sdf.sources.append(file)
            corners = mesh_of(file) * numbers(one.geometry, 'scale', '1 1 1')
            polygons += _in_band(corners @ one.pose[:3, :3].T + one.pose[:3, 3])
            if one.geometry.find('submesh') is not None:
                whole.add(one.model)
        elif one.geometry.tag == 'polyline':
            polygons += _in_band(_sides(one.geometry) @ one.pose[:3, :3].T + one.pose[:3, 3])
        elif one.geometry.tag in ('box', *ROUND):
            polygons += _footprint(one)
        elif one.geometry.tag not in ('plane', 'empty'):
            unread[one.geometry.tag].add(one.model)
    draft.left_out += [f'<{tag}> shapes of {listed(sorted(x))}' for tag, x in unread.items()]
    draft.left_out += [f'{uri} (not found; uses: {n})' for uri, n in sorted(sdf.missing.items())]
    if whole:
        draft.left_out.append(f'<submesh> of {listed(sorted(whole))}: the whole mesh is used')
    draft.skip(len(element.findall('actor')), 'actors')
    draft.skip(len(element.findall('population')), 'populations of models')
    if not polygons:
        raise ConfigurationError(
            f'has no collision shape between {LOW_M} m and {HIGH_M} m above z = 0, so the extent '
            'of its floor is unknown; add walls, or move its floor to z = 0'
        )
    cells, origin = _cells(polygons, options.inside, draft.left_out)
    draft.maps = [encode_map(cells, CELL_M, (*origin, 0.0))]
    cell_m = _cell_for_doorways(empty_world(draft), cells.size * CELL_M**2)
    if cell_m < CELL_M:
        draft.maps = [
            encode_map(_refined(cells, polygons, origin, cell_m), cell_m, (*origin, 0.0))
        ]
    world = empty_world(draft)
    if options.inside:
        x, y = options.inside
        world = world.model_copy(update={'places': {'inside': Place(x=x, y=y)}})
    world = derive_roadmap(world, draft.left_out)
    if not world.lanes:
        raise ConfigurationError('has no free area in which a robot can walk; check its scale')
    notes = (
        f'all shapes from z = {LOW_M} m to {HIGH_M} m are obstacles, also doors and robots',
        f'shapes are rounded outwards to cells of {100 * cell_m:.3g} cm, which narrows openings',
        'the roadmap is derived from the free space; rename places as needed',
        'the roadmap covers one connected area; --inside X Y chooses another',
    )
    return Site(world, FORMAT, tuple(draft.left_out), notes, tuple(dict.fromkeys(sdf.sources)))


def _mesh(path: Path) -> Array:
    """(triangles, 3, 3) [m]"""
    is_collada = path.suffix.lower() == '.dae'
    if not find_spec('trimesh') or (is_collada and not find_spec('collada')):
        raise ConfigurationError(
            f'{path.name} is a mesh; install the extra [sdf], or trimesh and pycollada'
        )
    import trimesh

    try:
        triangles = np.array(trimesh.load_scene(path, process=False).triangles, dtype=float)
        unit = re.search(rb'<unit\b[^>]*\bmeter=["\']([^"\']+)', path.read_bytes() * is_collada)
        triangles *= float(unit[1]) if unit else 1.0
    except Exception as error:  # each of its readers has errors of its own
        raise ConfigurationError(f'{path} cannot be read ({error}); export it again') from error
    if not triangles.size or not np.isfinite(triangles).all():
        raise ConfigurationError(f'{path} holds no usable triangles; export it again')
    return triangles


def _sides(polyline: Element) -> Array:
    """(triangles, 3, 3) the sides of an extruded outline, which is closed."""
    (height,) = numbers(polyline, 'height', '1')
    points = [numbers(one, '.', '0 0') for one in polyline.findall('point')]
    triangles = [
        [(*a, 0.0), corner, (*b, height)]
        for a, b in itertools.pairwise(points + points[:1])
        for corner in ((*b, 0.0), (*a, height))
    ]
    return np.array(triangles).reshape(-1, 3, 3)


def _footprint(collision: Collision) -> list[Array]:
    """The one polygon of a convex shape. Round ones count as the prism around them."""
    shape, tag = collision.geometry, collision.geometry.tag
    if tag == 'box':
        points = np.array(list(itertools.product((-0.5, 0.5), repeat=3)))
        points *= numbers(shape, 'size', '1 1 1')
    else:
        (radius,), (length,) = numbers(shape, 'radius', '1'), numbers(shape, 'length', '1')
        half = {'sphere': radius, 'capsule': length / 2 + radius}.get(tag, length / 2)
        sizes = numbers(shape, 'radii', '1 1 1') if tag == 'ellipsoid' else (radius, radius, half)
        ring = np.exp(2j * np.pi * np.arange(SIDES) / SIDES) / np.cos(np.pi / SIDES)
        points = np.array([(at.real, at.imag, z) for at in ring for z in (-1, 1)]) * sizes
    points = points @ collision.pose[:3, :3].T + collision.pose[:3, 3]
    parts = list(_in_band(points[ConvexHull(points, qhull_options='QJ').simplices]))
    if not parts:
        return []
    flat = np.vstack(parts)
    try:
        return [flat[ConvexHull(flat).vertices]]
    except QhullError:  # It has no thickness.
        return parts


def _in_band(triangles: Array) -> Iterator[Array]:
    """The parts of triangles that are obstacles, seen from above."""
    heights = triangles[:, :, 2]
    for triangle in triangles[(heights.max(axis=1) > LOW_M) & (heights.min(axis=1) < HIGH_M)]:
        corners = list(triangle)
        for limit, side in ((LOW_M, 1.0), (HIGH_M, -1.0)):
            kept = []
            for a, b in zip(corners, corners[1:] + corners[:1], strict=True):
                over_a, over_b = side * (a[2] - limit), side * (b[2] - limit)
                kept += [a] * bool(over_a >= 0)
                if over_a * over_b < 0:
                    kept.append(a + (b - a) * over_a / (over_a - over_b))
            corners = kept
        yield np.array(corners)[:, :2]


def _cells(
    polygons: list[Array], inside: tuple[float, float] | None, left_out: list[str]
) -> tuple[Cells, tuple[float, float]]:
    """The map, and the position of its lower left corner. Only one area of it is free."""
    corners = np.vstack(polygons)
    origin = np.floor(corners.min(axis=0) - MARGIN_M)
    columns, rows = (
        np.ceil((corners.max(axis=0) + MARGIN_M - origin) / CELL_M).astype(int).tolist()
    )
    if columns * rows > MAX_CELLS:
        raise ConfigurationError(
            f'its obstacles spread over {columns * CELL_M:.0f} m by {rows * CELL_M:.0f} m, '
            'which is too much for one map; remove the distant ones'
        )
    is_solid = _drawn(polygons, origin, (rows, columns), CELL_M)
    areas, _ = ndimage.label(~is_solid)
    sizes, outside = np.bincount(areas.ravel()), areas[0, 0]
    sizes[[0, outside]] = 0
    is_building = sizes.max() * CELL_M**2 >= ENCLOSED_SHARE * np.ptp(corners, axis=0).prod() > 0
    chosen = sizes.argmax() if is_building else outside
    if inside:
        column, row = (np.array(inside) - origin) / CELL_M
        chosen = areas[int(row), int(column)] if 0 <= row < rows and 0 <= column < columns else 0
        if not chosen:
            raise ConfigurationError(
                f'--inside {inside[0]:g} {inside[1]:g} is in an obstacle or beyond the world; '
                'give a point on free floor'
            )
    sizes[chosen] = 0
    clearance = ndimage.distance_transform_cdt(~is_solid)
    sizes *= np.bincount(areas[clearance > BODY_M / CELL_M + 2], minlength=len(sizes)) > 0
    if len(rooms := sizes[sizes * CELL_M**2 >= ROOM_M2]):
        row, column = divmod((clearance * (areas == sizes.argmax())).argmax(), columns)
        x, y = origin + CELL_M * np.array([column, row])
        left_out.append(
            f'areas that walls or closed doors enclose ({len(rooms)}, '
            f'{rooms.sum() * CELL_M**2:.0f} square metres); for the largest, pass '
            f'--inside {x:.1f} {y:.1f}'
        )
    cells = np.where(areas == chosen, FREE, UNKNOWN)
    cells[is_solid] = OCCUPIED
    return cells.astype(np.uint8), (float(origin[0]), float(origin[1]))


def _drawn(polygons: list[Array], origin: Array, shape: tuple[int, ...], cell_m: float) -> Mask:
    """The cells that the polygons touch."""
    pen = ImageDraw.Draw(image := Image.new('1', (shape[1], shape[0])))
    for polygon in polygons:
        points = np.floor((polygon - origin) / cell_m).ravel().tolist()
        pen.polygon(points, fill=1)
        pen.line(points + points[:2], fill=1)  # A wall's face has no area from above.
    return np.array(image)


def _cell_for_doorways(world: World, area_m2: float) -> float:
    """[m] of a cell: finer than usual if rounding may decide whether a body fits a doorway."""
    cell_m = next((x for x in FINE_CELLS_M if area_m2 / x**2 <= MOST_FINE_CELLS), CELL_M)
    if cell_m == CELL_M:
        return CELL_M
    found = FreeSpace(Floor(world), world.bounds, np.empty((0, 2))).doorways()
    return cell_m if any(one.width_m >= 2 * BODY_M - 3 * CELL_M for one in found) else CELL_M


def _refined(
    cells: Cells, polygons: list[Array], origin: tuple[float, float], cell_m: float
) -> Cells:
    """The same free area in finer cells. Cracks that the coarse cells have closed stay closed."""
    count = round(CELL_M / cell_m)
    was_free = (cells == FREE).repeat(count, axis=0).repeat(count, axis=1)
    is_solid = _drawn(polygons, np.array(origin), was_free.shape, cell_m)
    is_free = ndimage.binary_dilation(was_free & ~is_solid, iterations=3 * count, mask=~is_solid)
    return np.select([is_free, is_solid], [FREE, OCCUPIED], UNKNOWN).astype(np.uint8)
