# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports the GeoJSON graphs of Nav2's route server, alone or with the map that they lie on.

Points are nodes. Lines are directed edges from `startid` to `endid`; like Nav2, this reader
ignores a line's own coordinates and the file's `crs`.

Node 7 is `node_7` unless it has a `name`. A limit in percent is a share of 0.55 m/s. Costs and
operations are left out.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.site_entries import OccupancyMap
from muster.runtime.files.world_file import WAYPOINT, Place, World
from muster.sites.assembly import assemble
from muster.sites.document import Element, read_document
from muster.sites.draft import STATION, Draft
from muster.sites.formats.nav2_map import image_of, read_grid
from muster.sites.site import ImportOptions, Site, listed
from muster.sites.stated_doorways import advice, with_doorways

FORMAT = 'Nav2 route graph'
FULL_SPEED: float = World.model_fields['planning_speed'].default
"""[m/s] that a limit in percent is a share of."""


def read_route_graph(graph: Element, path: Path, options: ImportOptions) -> Site:
    """The site of a route graph."""
    draft = Draft(path.stem)
    by_type: dict[str, list[Element]] = {}
    for feature in graph['features'].entries():
        by_type.setdefault(feature['geometry']['type'].text('empty'), []).append(feature)
    nodes = by_type.pop('Point', [])
    edges = by_type.pop('LineString', []) + by_type.pop('MultiLineString', [])
    names = _add_nodes(draft, nodes)
    for edge in edges:
        properties = edge['properties']
        for end in (properties['startid'], properties['endid']):
            if end.integer() not in names:
                end.fail(f'is {end.integer()}, but no node has that id; add the node')
        a, b = (names[properties[end].integer()] for end in ('startid', 'endid'))
        draft.add_arc(a, b, _speed(properties['metadata']))
    if any(edge['properties']['metadata']['speed_limit'] for edge in edges):
        draft.notes.append(f'speed limits in percent are taken as shares of {FULL_SPEED:g} m/s')
    for kind, features in by_type.items():
        draft.skip(len(features), f'{kind} features')
    every = [feature['properties'] for feature in (*nodes, *edges)]
    draft.skip(sum(bool(one['operations']) for one in every), 'operations of nodes and edges')
    draft.skip(
        sum(bool(one['cost'] or one['metadata']['penalty']) for one in every),
        'costs and penalties: routes are chosen by travel time',
    )
    if options.map_file is None:
        if options.doorways:
            raise ConfigurationError('--doorway corrects an occupancy map; name it with --map')
        draft.notes.append('a route graph has no obstacles; pass --map to add its Nav2 map')
        return assemble(draft, FORMAT)
    grid, image = read_named_map(Path(options.map_file))
    draft.maps.append(with_doorways(grid, options.doorways, draft.notes))
    site = assemble(draft, FORMAT)
    notes = (*site.notes, *advice(site.left_out))
    return replace(site, notes=notes, sources=(Path(options.map_file), image))


def _add_nodes(draft: Draft, nodes: list[Element]) -> dict[int, str]:
    frames = Counter(node['properties']['frame'].text('map') for node in nodes)
    if len(frames) > 1:
        odd = next(n for n in nodes if n['properties']['frame'].text('map') != next(iter(frames)))
        odd['properties']['frame'].fail(
            f'the nodes are in different frames ({listed(frames)}); transform them into one'
        )
    if frames and 'map' not in frames:
        draft.notes.append(f'coordinates stay in the frame {listed(frames)}')
    draft.reserved = set(map(_name, nodes))
    names: dict[int, str] = {}
    for node in nodes:
        number = node['properties']['id']
        if number.integer() in names:
            number.fail(f'is {number.integer()}, like that of an earlier node; renumber one')
        x, y = (node['geometry']['coordinates'][axis].number() for axis in (0, 1))
        place = Place(x=x, y=y, kind=STATION if _name(node) else WAYPOINT)
        names[number.integer()] = draft.add_place(_name(node), place, f'node_{number.integer()}')
    return names


def _name(node: Element) -> str:
    properties = node['properties']
    return properties['name'].text(properties['metadata']['name'].text(''))


def _speed(metadata: Element) -> float:
    """[m/s]; 0 where there is no limit."""
    percent = metadata['speed_limit'].number(0.0)
    relative = round(FULL_SPEED * percent / 100, 6) if percent < 100 else 0.0
    limits = (metadata['abs_speed_limit'].number(0.0), relative)
    return min((limit for limit in limits if limit > 0), default=0.0)


def read_named_map(path: Path) -> tuple[OccupancyMap, Path]:
    """The Nav2 map that an option names, and the path of its image."""
    try:
        document = read_document(path)
        if not isinstance(document, Element):
            raise ConfigurationError('is XML; give the YAML file of a Nav2 map')
        return read_grid(document, path)[0], image_of(document, path)
    except ConfigurationError as error:
        raise ConfigurationError(f'the map {path}: {error}') from error
