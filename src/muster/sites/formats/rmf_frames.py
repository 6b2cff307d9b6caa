# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The coordinate systems of Open-RMF building maps.

The results match those of `rmf_building_map_tools`, which writes the navigation graphs and the
simulated worlds that a fleet already uses. A georeferenced map is projected to its
`generate_crs`; its offset is subtracted, as RMF's fleet managers do before they command a robot.
"""

from __future__ import annotations

import cmath
import itertools
import math
import statistics
from collections.abc import Callable
from dataclasses import dataclass

from muster.runtime.files.world_file import Point
from muster.sites.document import Element
from muster.sites.draft import DIGITS, Draft

EARTH_RADIUS_M = 6_378_137.0
SYSTEMS = ('reference_image', 'cartesian_meters', 'wgs84', 'web_mercator')


@dataclass(frozen=True)
class Frame:
    """Maps the coordinates of one level to metres; points are complex numbers."""

    project: Callable[[complex], complex]
    factor: complex = 1
    """Scale and rotation."""
    shift: complex = 0

    def point(self, x: Element, y: Element) -> Point:
        """The position [m] of a pair of coordinates."""
        given = complex(x.number(), y.number())
        at = self.project(given) * self.factor + self.shift
        if not cmath.isfinite(at):
            x.fail(f'({given.real:g}, {given.imag:g}) cannot be projected; check generate_crs')
        return (at.real, at.imag) if at == given else _rounded(at)


def parameter(parameters: Element, name: str) -> Element:
    """The value of a parameter, which a building map stores as [type, value]."""
    entry = parameters[name]
    return entry[1] if isinstance(entry.value, list) else entry


def vertex_at(vertices: Element, index: Element) -> Element:
    """The vertex that an edge refers to."""
    number, count = index.integer(), len(vertices.value) if vertices else 0
    if not 0 <= number < count:
        index.fail(f'names vertex {number}, but the level has {count} vertices, numbered from 0')
    return vertices[number]


def level_frames(building: Element, draft: Draft, keep_offset: bool) -> dict[str, Frame]:
    """The frame of each level."""
    system = building['coordinate_system'].text('reference_image')
    if system not in SYSTEMS:
        building['coordinate_system'].fail(f'is {system!r}; use one of {", ".join(SYSTEMS)}')
    if system == 'reference_image':
        return _image_frames(building, draft)
    parameters = building['parameters']
    project = complex if system == 'cartesian_meters' else _projection(parameters, system)
    if system == 'web_mercator':
        origin = parameter(parameters, 'generate_origin_vertex').text('origin')
        origins = (
            project(_position(vertex))
            for level in building['levels'].fields().values()
            for vertex in level['vertices'].entries()
            if vertex[3].text('') == origin
        )
        offset = next(origins, 0j)
    else:
        prefix = 'suggested_offset' if system == 'wgs84' else 'offset'
        offset = complex(*(parameter(parameters, f'{prefix}_{axis}').number(0.0) for axis in 'xy'))
    frame = Frame(project, shift=-offset_to_subtract(offset, draft, keep_offset))
    return dict.fromkeys(building['levels'].fields(), frame)


def offset_to_subtract(offset: complex, draft: Draft, keep_offset: bool) -> complex:
    """The offset of a georeferenced file, unless it is to be kept; reports the choice."""
    if keep_offset or not offset:
        return 0j
    draft.notes.append(
        f'the offset ({offset.real:.10g}, {offset.imag:.10g}) is subtracted from all coordinates; '
        'pass --keep-offset if the robots localise in projected coordinates'
    )
    return offset


def reference_level(building: Element) -> str:
    """The level that the others are aligned with."""
    levels = building['levels'].fields()
    name = building['reference_level_name'].text(next(iter(levels)))
    if name not in levels:
        building['reference_level_name'].fail(f'is {name!r}, but levels are {", ".join(levels)}')
    return name


def _image_frames(building: Element, draft: Draft) -> dict[str, Frame]:
    levels = building['levels'].fields()
    first = reference_level(building)
    scale = _scale(levels[first])
    if scale is None:
        levels[first]['measurements'].fail(
            'there are none, so the size of a pixel is unknown; add one in the traffic editor'
        )
    anchors = _fiducials(levels[first])
    frames = {first: Frame(complex.conjugate, scale)}
    for name, level in levels.items():
        if name == first:
            continue
        pairs = [(anchors[key], at) for key, at in _fiducials(level).items() if key in anchors]
        if len(pairs) >= 2:
            frames[name] = _aligned(pairs, scale, level['fiducials'])
        else:
            own = _scale(level)
            frames[name] = Frame(complex.conjugate, own or scale)
            draft.notes.append(
                f'level {name} shares fewer than two fiducials with {first}, so their drawings '
                f'are assumed to have the same origin{"" if own else " and scale"}'
            )
    return frames


def _scale(level: Element) -> float | None:
    """[m] per pixel: the mean over the measurements."""
    scales = []
    for measurement in level['measurements'].entries():
        a, b = (_position(vertex_at(level['vertices'], measurement[end])) for end in (0, 1))
        if abs(a - b) < 1e-9:
            measurement.fail('both ends are the same point; measure between two points')
        scales.append(parameter(measurement[2], 'distance').positive() / abs(a - b))
    return statistics.fmean(scales) if scales else None


def _fiducials(level: Element) -> dict[str, complex]:
    return {one[2].text(''): _position(one).conjugate() for one in level['fiducials'].entries()}


def _aligned(pairs: list[tuple[complex, complex]], scale: float, fiducials: Element) -> Frame:
    """The mean scale, rotation and shift that take a level's fiducials to the reference's."""
    ratios = []
    for (anchor, own), (other_anchor, other) in itertools.combinations(pairs, 2):
        if min(abs(anchor - other_anchor), abs(own - other)) < 1e-9:
            fiducials.fail('two are at the same point, here or on the reference level; move one')
        ratios.append((own - other) / (anchor - other_anchor))
    turn = cmath.phase(sum(ratio / abs(ratio) for ratio in ratios))
    factor = cmath.rect(scale / statistics.fmean(map(abs, ratios)), -turn)
    shift = sum(anchor * scale - own * factor for anchor, own in pairs) / len(pairs)
    return Frame(complex.conjugate, factor, shift)


def _projection(parameters: Element, system: str) -> Callable[[complex], complex]:
    crs = parameter(parameters, 'generate_crs')
    try:
        import pyproj
    except ImportError:
        crs.fail('projecting a georeferenced map needs the Python package pyproj; install it')
    source = 'EPSG:4326' if system == 'wgs84' else 'EPSG:3857'
    try:
        target = pyproj.CRS(crs.text())
        transformer = pyproj.Transformer.from_crs(source, target, always_xy=True)
    except pyproj.exceptions.ProjError:
        crs.fail(f'{crs.text()!r} is not a known coordinate system; give a code like EPSG:3414')
    if not target.is_projected:
        crs.fail(f'{crs.text()} is not a projection; name one in metres, such as a UTM zone')

    def project(at: complex) -> complex:
        if system == 'web_mercator':  # the world is 256 units across, with y pointing south
            at = (at - complex(128, 128)).conjugate() * math.pi * EARTH_RADIUS_M / 128
        return complex(*transformer.transform(at.real, at.imag))

    return project


def _position(vertex: Element) -> complex:
    return complex(vertex[0].number(), vertex[1].number())


def _rounded(at: complex) -> Point:
    return round(at.real, DIGITS) + 0.0, round(at.imag, DIGITS) + 0.0
