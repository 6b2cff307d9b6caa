# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports openTCS plant models (XML), from schema 0.0.2 to 7.0.0.

Lengths are in millimetres, speeds in millimetres per second and angles in degrees. Points keep
their names; a location makes the points that it links to stations or docks.
"""

from __future__ import annotations

import math
import re
from pathlib import Path
from xml.etree.ElementTree import Element as XmlElement

from muster.runtime.files.site_entries import Level
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, Place
from muster.sites.assembly import assemble
from muster.sites.document import Element
from muster.sites.draft import STATION, Arc, Draft
from muster.sites.levels import lifts_from_arcs
from muster.sites.site import ImportOptions, Site, listed

FORMAT = 'openTCS plant model'
MM_PER_M = 1000
LEVEL_GAP_M = 1.5
"""[m] of height without any point that separates two levels."""
CHARGING = re.compile('(?<!dis)charg', re.IGNORECASE)
"""Operations are free text; openTCS's own drivers use CHARGE."""


def read_plant_model(model: XmlElement, path: Path, options: ImportOptions) -> Site:
    """The site of a plant model."""
    draft = Draft(model.get('name') or path.stem)
    _add_points(draft, model.findall('point'))
    paths = {_field(one, 'name').text(): _add_path(draft, one) for one in model.findall('path')}
    operations = {kind.get('name'): _operations(kind) for kind in model.findall('locationType')}
    for location in model.findall('location'):
        _add_location(draft, location, operations.get(location.get('type'), []))
    locations = {location.get('name', '') for location in model.findall('location')}
    for block in model.findall('block'):
        _add_block(draft, block, paths, locations)
    lifts_from_arcs(draft)
    curves = [one for one in model.iter('pathLayout') if one.find('controlPoint') is not None]
    draft.skip(len(curves), 'curves in the drawing of paths: lanes are straight')
    draft.skip(len(model.findall('path/peripheralOperation')), 'peripheral operations on paths')
    draft.skip(len(model.findall('vehicle')), 'vehicles: robots are listed in the team file')
    return assemble(draft, FORMAT)


def _field(element: XmlElement, *spellings: str) -> Element:
    """An attribute, by the first of its spellings that is there."""
    name = next((one for one in spellings if one in element.attrib), spellings[0])
    owner = f'{element.tag} {element.get("name")!r}' if element.get('name') else element.tag
    return Element(element.get(name), f'{owner}, {name}')


def _metres(element: XmlElement, axis: str, default: float | None = None) -> float:
    field = _field(element, f'position{axis.upper()}', f'{axis}Position')
    return field.number(default) / MM_PER_M


def _add_points(draft: Draft, points: list[XmlElement]) -> None:
    positions = [(_metres(point, 'x'), _metres(point, 'y')) for point in points]
    drawn = [layout for point in points if (layout := point.find('pointLayout')) is not None]
    if len(set(positions)) == 1 and len(drawn) == len(points) > 1:
        positions = [(_metres(layout, 'x', 0.0), _metres(layout, 'y', 0.0)) for layout in drawn]
        draft.notes.append('the points have no positions, so those of the drawing are used')
    heights = [_metres(point, 'z', 0.0) for point in points]
    levels = _levels(draft, heights)
    for point, (x, y), z in zip(points, positions, heights, strict=True):
        name = _field(point, 'name').text()
        if name in draft.reserved:
            _field(point, 'name').fail('an earlier point has the same name; rename one')
        draft.reserved.add(name)
        angle = _field(point, 'vehicleOrientationAngle')
        yaw = 0.0 if angle.text('NaN') == 'NaN' else math.radians(angle.number())
        kind = PARKING if point.get('type') == 'PARK_POSITION' else WAYPOINT
        draft.add_place(name, Place(x=x, y=y, yaw=yaw, kind=kind, level=levels.get(z, '')))


def _levels(draft: Draft, heights: list[float]) -> dict[float, str]:
    """The level of each height; none if all are on one."""
    levels: dict[str, Level] = {}
    names, below = {}, -math.inf
    for height in sorted(set(heights)):
        if height - below >= LEVEL_GAP_M:
            levels[f'L{len(levels) + 1}'] = Level(elevation=height)
        names[height], below = f'L{len(levels)}', height
    if len(levels) < 2:
        return {}
    draft.levels = levels
    return names


def _point_named(draft: Draft, reference: Element) -> str:
    if reference.text() not in draft.places:
        reference.fail(f'is {reference.text()!r}, but no point has that name; add the point')
    return reference.text()


def _add_path(draft: Draft, path: XmlElement) -> list[Arc]:
    """Add the directions in which a path may be driven, and return them."""
    a, b = (_point_named(draft, _field(path, end)) for end in ('sourcePoint', 'destinationPoint'))
    speeds = {
        (a, b): _field(path, 'maxVelocity').number(math.inf) / MM_PER_M,
        (b, a): abs(_field(path, 'maxReverseVelocity').number(0.0)) / MM_PER_M,
    }
    arcs = [arc for arc, speed in speeds.items() if speed > 0]
    if _field(path, 'locked').flag() or not arcs:
        reason = 'it is locked' if arcs else 'both of its velocities are 0'
        draft.left_out.append(f'path {path.get("name")}: {reason}')
        return []
    for arc in arcs:
        draft.add_arc(*arc, speeds[arc])
    return arcs


def _operations(element: XmlElement) -> list[str]:
    return [one.get('name', '') for one in element.findall('allowedOperation')]


def _add_location(draft: Draft, location: XmlElement, of_its_type: list[str]) -> None:
    name, links = _field(location, 'name').text(), location.findall('link')
    if _field(location, 'locked').flag() or not links:
        reason = 'it is locked' if links else 'it is linked to no point'
        draft.left_out.append(f'location {name}: {reason}')
        return
    points = []
    for link in links:
        point = _point_named(draft, Element(link.get('point'), f'location {name!r}, link point'))
        if any(map(CHARGING.search, _operations(link) or of_its_type)):
            draft.update(point, kind=DOCK)
        elif draft.places[point].kind != DOCK:
            draft.update(point, kind=STATION)
        points.append(point)
    draft.notes.append(f'location {name} is at {listed(points)}')


def _add_block(
    draft: Draft, block: XmlElement, paths: dict[str, list[Arc]], locations: set[str]
) -> None:
    name = _field(block, 'name').text()
    members = [member.get('name', '') for member in block.findall('member')]
    draft.zones[name] = [arc for member in members for arc in paths.get(member, ())]
    for member in members:
        if member in draft.places:
            draft.add_to_zone(member, name)
        elif member not in paths and member not in locations:
            Element(member, f'block {name!r}').fail(
                f'its member {member!r} is no point, path or location; remove it'
            )
    if block.get('type') == 'SAME_DIRECTION_ONLY':
        draft.notes.append(f'block {name} admits one robot at a time, whatever its direction')
