# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports the site files (`*.site.json`) of Open-RMF's site editor, format 0.

Everything refers to anchors by their numbers, and anchors are in metres. An anchor belongs to one
level, to the whole site, or to the cabin of a lift. The geometry is that which the editor shows.
"""

from __future__ import annotations

import cmath
from dataclasses import dataclass
from pathlib import Path

from muster.runtime.files.site_entries import Level
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, Place, Point
from muster.sites.assembly import assemble
from muster.sites.document import Element
from muster.sites.draft import DIGITS, STATION, Draft, unused
from muster.sites.floor_plan import FloorPlan
from muster.sites.formats.rmf_building import CROWD_GRAPH, add_door, add_walls, finish_roadmap
from muster.sites.formats.rmf_lifts import WALL_M, Cabin
from muster.sites.site import ImportOptions, Site, listed

FORMAT = 'Open-RMF site file'
LEVEL_HEIGHT_M = 3.0
"""[m] that the editor assumes where a height is a share of its level's."""
OVERHEAD_M = 2.0
"""[m] above the floor from which a wall is no obstacle."""
CABIN_WALL_M, CABIN_GAP_M, CABIN_DOOR_M = 0.1, 0.01, 0.05
"""The editor's defaults."""
FACES = {'front_door': 1, 'left_door': 1j, 'back_door': -1, 'right_door': -1j}
"""The direction of each door from the middle of a cabin."""


@dataclass(frozen=True)
class Anchor:
    """A point, and the levels on which it exists."""

    point: Point
    levels: tuple[str, ...]


class Anchors:
    """All anchors of a file, by their numbers."""

    def __init__(self) -> None:
        self._known: dict[str, Anchor] = {}

    def add(self, entries: Element, levels: tuple[str, ...], cabin: Cabin | None = None) -> None:
        """Read some anchors. Those of a cabin are relative to its middle."""
        for number, entry in entries.fields().items():
            at = _position(entry)
            self._known[number] = Anchor(cabin.to_world(at) if cabin else _point(at), levels)

    def __getitem__(self, reference: Element) -> Anchor:
        if _number(reference) not in self._known:
            reference.fail(f'names anchor {_number(reference)}, which does not exist; redraw it')
        return self._known[_number(reference)]

    def ends(self, edge: Element) -> tuple[Point, Point]:
        """The two points of a wall, a door or a lift's front."""
        return self[edge[0]].point, self[edge[1]].point


def is_site_file(document: Element) -> bool:
    """Building maps and navigation graphs have neither of these fields."""
    return bool(document['format_version']) and 'properties' in document.fields()


def read_site_file(site: Element, path: Path, options: ImportOptions) -> Site:
    """The site of one graph, or of all graphs together."""
    if (version := site['format_version'].text()).partition('.')[0] != '0':
        site['format_version'].fail(
            f"is {version}, but muster reads format 0 of RMF's site editor; export a navigation "
            'graph from the editor, and import that'
        )
    draft = Draft(site['properties']['name'].text(path.name.split('.')[0]))
    levels, anchors = _add_levels(draft, site['levels']), Anchors()
    anchors.add(site['anchors'], tuple(draft.levels))
    for number, level in site['levels'].fields().items():
        anchors.add(level['anchors'], (levels[number],))
    plans = {
        levels[number]: _add_structure(draft, levels[number], level, anchors)
        for number, level in site['levels'].fields().items()
    }
    lifts: dict[str, tuple[Cabin, tuple[str, ...]]] = {}
    for lift in site['lifts'].fields().values():
        name = unused(lift['properties']['name'].text('lift'), lifts)
        lifts[name] = _add_cabin(draft, lift, levels, anchors)
    _add_roadmap(draft, site['navigation']['guided'], anchors, options.graph)
    finish_roadmap(draft, lifts, None if site['navigation']['guided']['lanes'] else plans)
    models = len(site['model_instances'].fields())
    models += sum(len(level['models'].fields()) for level in site['levels'].fields().values())
    draft.skip(models, 'furniture and other models, whose size is not in the file')
    return assemble(draft, FORMAT)


def _position(anchor: Element) -> complex:
    at = anchor['Translate2D'] or anchor['CategorizedTranslate2D']['General']
    if not (at := at or anchor['Pose3D']['trans']):
        anchor.fail('must be a Translate2D, a CategorizedTranslate2D or a Pose3D')
    return complex(at[0].number(), at[1].number())


def _number(reference: Element, default: int | None = None) -> str:
    """The key of the element that a reference names."""
    return str(reference.integer(default))


def _name(element: Element) -> str:
    """Empty for the name that the editor gives to everything new."""
    name = element['name'].text('')
    return '' if name == '<Unnamed>' else name


def _point(at: complex) -> Point:
    return at.real, at.imag


def _add_levels(draft: Draft, levels: Element) -> dict[str, str]:
    """Returns the name of each level by its number. The editor allows equal names."""
    if not levels:
        levels.fail('there are none; add one in the site editor')
    properties = {number: level['properties'] for number, level in levels.fields().items()}
    names = {}
    for number in sorted(properties, key=lambda one: properties[one]['elevation'].number(0.0)):
        names[number] = unused(properties[number]['name'].text('level'), draft.levels)
        draft.levels[names[number]] = Level(elevation=properties[number]['elevation'].number(0.0))
    return names


def _add_structure(draft: Draft, name: str, level: Element, anchors: Anchors) -> FloorPlan:
    posts: set[Point] = set()
    for door in level['doors'].fields().values():
        add_door(draft, _name(door), anchors.ends(door['anchors']), name)
        posts.update(anchors.ends(door['anchors']))
    walls = level['walls'].fields().values()
    low = [wall for wall in walls if _height(wall['bottom']) < OVERHEAD_M]
    draft.skip(len(walls) - len(low), f'walls of {name} that begin above the head of a robot')
    add_walls(draft, (anchors.ends(wall['anchors']) for wall in low), posts, name)
    floors = [
        [anchors[corner].point for corner in floor['anchors'].entries()]
        for floor in level['floors'].fields().values()
    ]
    draft.outline += (corner for floor in floors for corner in floor)
    return FloorPlan(floors)


def _height(height: Element) -> float:
    return height['fixed'].number(LEVEL_HEIGHT_M * height['level_height_ratio'].number(0.0))


def _add_cabin(
    draft: Draft, lift: Element, levels: dict[str, str], anchors: Anchors
) -> tuple[Cabin, tuple[str, ...]]:
    """Add the walls and anchors of a lift. Returns its cabin, and the levels that it serves."""
    shape = lift['properties']['cabin']['Rect']
    left, right = (complex(*at) for at in anchors.ends(lift['properties']['reference_anchors']))
    yaw = cmath.phase((left - right) / 1j) if left != right else 0.0
    depth, width = shape['depth'].positive(), shape['width'].positive()
    front_m = shape['wall_thickness'].number(CABIN_WALL_M) + shape['gap'].number(CABIN_GAP_M)
    front_m += shape['front_door']['thickness'].number(CABIN_DOOR_M) / 2
    offset = complex(-depth / 2 - front_m, shape['shift'].number(0.0))
    middle = (left + right) / 2 + offset * cmath.rect(1, yaw)
    centre = round(middle.real, DIGITS), round(middle.imag, DIGITS)
    cabin = Cabin(centre, yaw, depth + 2 * WALL_M, width + 2 * WALL_M)
    doors: dict[str, list[Element]] = {}
    for face, outward in FACES.items():
        if not (door := shape[face]):
            continue
        at = outward * complex((width if outward.imag else depth) / 2, door['shifted'].number(0.0))
        opening = Element({'x': at.real, 'y': at.imag, 'width': door['width'].positive()})
        for level in lift['cabin_doors'][_number(door['door'])]['visits'].entries():
            if _number(level) not in levels:
                level.fail(f'names level {_number(level)}, which does not exist; remove it')
            doors.setdefault(levels[_number(level)], []).append(opening)
    for name, openings in doors.items():
        draft.walls += cabin.walls(openings, name)
    anchors.add(lift['cabin_anchors'], tuple(doors), cabin)
    return cabin, tuple(doors)


def _add_roadmap(draft: Draft, guided: Element, anchors: Anchors, wanted: int | None) -> None:
    graphs = _chosen_graphs(draft, guided['graphs'], wanted)
    every = guided['lanes'].fields().values()
    lanes = [lane for lane in every if _is_in(lane['graphs'], graphs)]
    draft.skip(len(every) - len(lanes), 'lanes that are in no imported graph')
    locations = guided['locations'].fields().values()
    draft.reserved = set(map(_name, locations))
    at_anchor = {_number(one['anchor']): one for one in locations if _is_in(one['graphs'], graphs)}
    names: dict[tuple[str, str], str] = {}

    def place(anchor: Element, level: str) -> str:
        if (key := (_number(anchor), level)) not in names:
            location, (x, y) = at_anchor.get(key[0], Element(None)), anchors[anchor].point
            entry = Place(x=x, y=y, kind=_kind(location), level=level)
            names[key] = draft.add_place(_name(location), entry, f'{level}_{key[0]}')
        return names[key]

    def zone(owner: Element) -> str:
        return guided['mutex_groups'][_number(owner['mutex'], -1)]['name'].text('')

    for lane in lanes:
        a, b = lane['anchors'][0], lane['anchors'][1]
        shared = [level for level in anchors[a].levels if level in anchors[b].levels]
        for level in shared:
            _add_lane(draft, lane, place(a, level), place(b, level), zone(lane))
        if not shared:
            draft.left_out.append(f'{lane.path}: its ends are on no common level')
    for location in at_anchor.values():
        for level in anchors[location['anchor']].levels:
            draft.add_to_zone(place(location['anchor'], level), zone(location))
    motions = [motion for lane in lanes for motion in (lane['forward'], _back(lane)) if motion]
    for field, what in (
        ('orientation_constraint', 'orientation constraints'),
        ('dock', 'docking'),
    ):
        draft.skip(sum(bool(motion[field]) for motion in motions), f'{what} of lanes')


def _chosen_graphs(draft: Draft, graphs: Element, wanted: int | None) -> set[str]:
    """The numbers of the graphs to import. `wanted` is a graph's name, or else its position."""
    names = {number: graph['name'].text('') for number, graph in graphs.fields().items()}
    if wanted is None:
        chosen = [number for number, name in names.items() if name != str(CROWD_GRAPH)]
        if len(chosen) > 1:
            merged = listed(names[number] for number in chosen)
            draft.notes.append(f'graphs {merged} are merged; pass --graph to import only one')
        return set(chosen or names)
    named = [number for number, name in names.items() if name == str(wanted)]
    by_position = [] if all(map(str.isdecimal, names.values())) else list(names)[wanted:][:1]
    if not (named or by_position):
        choices = (x if x.isdecimal() else f'{n} ({x})' for n, x in enumerate(names.values()))
        graphs.fail(f'there is no graph {wanted}; choose one of {listed(choices) or "none"}')
    return set(named or by_position)


def _is_in(association: Element, graphs: set[str]) -> bool:
    if not isinstance(association.value, dict):
        return True
    kind = 'Only' if 'Only' in association.value else 'AllExcept'
    named = {_number(one) for one in association[kind].entries()}
    return bool(graphs & named if kind == 'Only' else graphs - named)


def _kind(location: Element) -> str:
    tags = {one.value for one in location['tags'].entries() if isinstance(one.value, str)}
    is_workcell = any(isinstance(one.value, dict) for one in location['tags'].entries())
    if 'Charger' in tags:
        return DOCK
    if 'ParkingSpot' in tags and not is_workcell:
        return PARKING
    return STATION if is_workcell or _name(location) else WAYPOINT


def _back(lane: Element) -> Element:
    """The motion against a lane's direction, if that has its own."""
    reverse = lane['reverse']
    return reverse['Different'] if isinstance(reverse.value, dict) else Element(None)


def _add_lane(draft: Draft, lane: Element, a: str, b: str, zone: str) -> None:
    speed = lane['forward']['speed_limit'].number(0.0)
    draft.add_arc(a, b, speed, [zone])
    if isinstance(lane['reverse'].value, dict):
        draft.add_arc(b, a, _back(lane)['speed_limit'].number(0.0), [zone])
    elif (reverse := lane['reverse'].text('Same')) == 'Same':
        draft.add_arc(b, a, speed, [zone])
    elif reverse != 'Disable':
        lane['reverse'].fail(f'is {reverse[:40]!r}, but must be Same, Disable or Different')
