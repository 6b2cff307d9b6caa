# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Imports VDMA's Layout Interchange Format (LIF), the track layouts of VDA 5050 vehicles.

Nodes keep their ids as names. Edges are directed; a curved one is followed through waypoints, and
edges between levels become lifts. The world's `layout` keeps the ids that vehicles know.

Versions 1 and 2 are read, and the drafts between them, so a field may have any of its names.
Version 2 names a type by its manufacturer and series, which are joined by a dot here.

With `--restrict-types`, a lane that is only for the type `walker` requires the capability
`walker`, and one for two of several types requires `truck_or_walker`. The report lists these
capabilities.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import groupby, pairwise
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import Array
from muster.runtime.files.site_entries import LayoutEdge
from muster.runtime.files.world_file import DOCK, WAYPOINT, Place
from muster.sites.assembly import assemble
from muster.sites.document import Element
from muster.sites.draft import STATION, Draft
from muster.sites.levels import add_levels, lifts_from_arcs
from muster.sites.simplification import bends_of
from muster.sites.site import ImportOptions, Site, listed

FORMAT = 'LIF layout'
CHARGING = 'startCharging'
CURVE_TOLERANCE_M = 0.1
"""[m] by which lanes may deviate from a trajectory."""
CURVE_SAMPLES = 129
MAX_DEGREE = 20
NODE_TYPES = ('mobileRobotTypeNodeProperties', 'vehicleTypeNodeProperties')
EDGE_TYPES = ('mobileRobotTypeEdgeProperties', 'vehicleTypeEdgeProperties')
SPEED = ('maximumSpeed', 'maxSpeed')
ACTIONS = ('requiredActions', 'feasibleActions', 'actions')
HEIGHTS = ('minimumLoadHandlingDeviceHeight', 'maximumMobileRobotHeight', 'minHeight', 'maxHeight')
ORIENTATIONS = ('mobileRobotOrientations', 'vehicleOrientations', 'vehicleOrientation')


def read_lif(document: Element, path: Path, options: ImportOptions) -> Site:
    """The site of all layouts in a file."""
    about = document['metaInformation']
    draft = Draft(_field(about, ('projectIdentification', 'lifId')).text(path.stem))
    origins = document['origins'].entries() or [document]
    layouts = [layout for origin in origins for layout in origin['layouts'].entries()]
    _check_version(draft, about['lifVersion'], has_layouts=bool(layouts))
    nodes = [(layout, node) for layout in layouts for node in layout['nodes'].entries()]
    edges = [edge for layout in layouts for edge in layout['edges'].entries()]
    wanted = options.vehicle_type
    if wanted or not options.restrict_types:
        _report_types(draft, edges, wanted)
    restricted = _restrictions(draft, edges) if options.restrict_types and not wanted else {}
    levels = _apart_by_origin(draft, origins, _levels(nodes))
    add_levels(draft, filter(None, levels))
    for (_, node), level in zip(nodes, levels, strict=True):
        _add_node(draft, node, level, wanted)
    paths = [_add_edge(draft, edge, wanted, restricted.get(_ends(edge), '')) for edge in edges]
    for layout in layouts:
        for station in layout['stations'].entries():
            _add_station(draft, station)
    lifts_from_arcs(draft)
    of_edges = [one for edge in edges for one in _properties(_field(edge, EDGE_TYPES), wanted)]
    of_nodes = [one for _, node in nodes for one in _properties(_field(node, NODE_TYPES), wanted)]
    actions = [
        name for one in (*of_nodes, *of_edges) for name in _actions(one) if name != CHARGING
    ]
    draft.skip(len(actions), f'actions: {listed(dict.fromkeys(actions))}')
    for what, fields in (
        ('load restrictions of edges', ('loadRestriction',)),
        ('height limits of edges', HEIGHTS),
        ('vehicle orientations on edges', ORIENTATIONS),
        ('corridors of edges', ('corridor',)),
        ('line guidance on edges', ('physicalLineGuidedProperty',)),
    ):
        draft.skip(sum(bool(_field(one, fields)) for one in of_edges), what)
    for what, names in (
        ('load restrictions of nodes', ('loadRestriction',)),
        ('allowed deviations at nodes', ('allowedDeviationXY', 'maximumAllowedDeviation')),
    ):
        draft.skip(sum(bool(_field(one, names)) for one in of_nodes), what)
    forbidding = sum(bool(one['forbiddenActionTypes']) for one in (*of_nodes, *of_edges))
    draft.skip(forbidding, 'forbidden actions')
    site = assemble(draft, FORMAT)
    maps = {node['nodeId'].text(): node['mapId'].text('') for _, node in nodes}
    known = _layout(draft, zip(edges, paths, strict=True), maps)
    return replace(site, world=site.world.model_copy(update={'layout': tuple(known)}))


def _field(element: Element, names: tuple[str, ...]) -> Element:
    """The field that has one of several names."""
    return next(filter(None, (element[name] for name in names)), element[names[0]])


def _check_version(draft: Draft, version: Element, has_layouts: bool) -> None:
    major = str(version.value).partition('.')[0]
    if not (major.isdecimal() and len(major) < 9 and int(major) > 2):
        return
    if not has_layouts:
        version.fail(f'is {version.text()}, but muster reads LIF 1 and 2; export one of those')
    draft.notes.append(f'LIF {version.text()} is read as version 2; check its speed limits')


def _apart_by_origin(draft: Draft, origins: list[Element], levels: list[str]) -> list[str]:
    """The coordinates of two origins are unrelated, so their nodes never share a level."""
    owners = [
        origin['originId'].text(str(number))
        for number, origin in enumerate(origins, start=1)
        for layout in origin['layouts'].entries()
        for _ in layout['nodes'].entries()
    ]
    if len(set(zip(owners, levels, strict=True))) == len(set(levels)):
        return levels
    draft.notes.append(
        f'the origins {listed(dict.fromkeys(owners))} have unrelated coordinates, so each has its '
        'own levels'
    )
    return ['_'.join(filter(None, pair)) for pair in zip(owners, levels, strict=True)]


def _types(properties: Element, default: str | None = None) -> list[str]:
    """The vehicle types to which some properties apply."""
    if series := properties['mobileRobotTypes'].entries():
        return [f'{one["manufacturer"].text()}.{one["seriesName"].text()}' for one in series]
    names = _field(properties, ('mobileRobotTypeIds', 'vehicleTypeIds')).entries()
    return [one.text(default) for one in names or [properties['vehicleTypeId']]]


def _types_on(edge: Element) -> set[str]:
    return {name for one in _field(edge, EDGE_TYPES).entries() for name in _types(one)}


def _layout(
    draft: Draft, edges: Iterable[tuple[Element, tuple[str, ...]]], maps: dict[str, str]
) -> Iterator[LayoutEdge]:
    """The edges that have become lanes. Of nodes at one position, one stands for all."""
    for edge, path in edges:
        places = tuple(name for name, _ in groupby(draft.merged.get(one, one) for one in path))
        if len(places) > 1 and all(arc in draft.arcs for arc in pairwise(places)):
            a, b = places[0], places[-1]
            yield LayoutEdge(
                id=edge['edgeId'].text(f'{a}-{b}'),
                places=places,
                nodes=(a, b),
                map=maps[a],
                end_map=maps[b] if maps[b] != maps[a] else '',
            )


def _report_types(draft: Draft, edges: list[Element], wanted: str) -> None:
    types = {name for edge in edges for name in _types_on(edge)}
    if wanted and wanted not in types:
        raise ConfigurationError(
            f'no edge is for the vehicle type {wanted!r}; choose one of {listed(sorted(types))}'
        )
    if not wanted and len(types) > 1:
        draft.notes.append(
            f'the edges of {listed(sorted(types))} are merged; pass --vehicle-type to import '
            'those of one, or --restrict-types to keep each on its own'
        )


def _ends(edge: Element) -> frozenset[str]:
    return frozenset(edge[end].text() for end in ('startNodeId', 'endNodeId'))


def _restrictions(draft: Draft, edges: list[Element]) -> dict[frozenset[str], str]:
    """The name of the restriction of each lane that some type may use in neither direction."""
    types: dict[frozenset[str], set[str]] = {}
    for edge in edges:
        types.setdefault(_ends(edge), set()).update(_types_on(edge))
    every, names = set[str]().union(*types.values()), {}
    for ends, admitted in types.items():
        if admitted and admitted != every:
            capability = '_or_'.join(sorted(admitted))
            names[ends] = f'only_{capability}'
            draft.capabilities[names[ends]] = capability
    if names:
        capabilities = listed(sorted(draft.capabilities.values()), most=100)
        draft.notes.append(f'give robots the capabilities that name their type: {capabilities}')
    return names


def _levels(nodes: list[tuple[Element, Element]]) -> list[str]:
    """The level of each node: its layout's level where layouts name one, else its map."""
    if any(layout['layoutLevelId'] for layout, _ in nodes):
        levels = [
            layout['layoutLevelId'].text('') or layout['layoutId'].text() for layout, _ in nodes
        ]
    else:
        levels = [node['mapId'].text('map') for _, node in nodes]
    return levels if len(set(levels)) > 1 else [''] * len(levels)


def _properties(by_type: Element, wanted: str) -> list[Element]:
    return [one for one in by_type.entries() if not wanted or wanted in _types(one, default='')]


def _actions(properties: Element) -> list[str]:
    return [one['actionType'].text() for name in ACTIONS for one in properties[name].entries()]


def _add_node(draft: Draft, node: Element, level: str, wanted: str) -> None:
    name = node['nodeId'].text()
    if name in draft.reserved:
        node['nodeId'].fail(f'is {name!r}, like that of an earlier node; rename one')
    draft.reserved.add(name)
    properties = _properties(_field(node, NODE_TYPES), wanted)
    if wanted and not properties:
        draft.left_out.append(f'node {name} and its edges: it is not for {wanted}')
        return
    x, y = (node['nodePosition'][axis].number() for axis in 'xy')
    yaw = next((one['theta'].number() for one in properties if one['theta']), 0.0)
    kind = DOCK if any(CHARGING in _actions(one) for one in properties) else WAYPOINT
    draft.add_place(name, Place(x=x, y=y, yaw=yaw, kind=kind, level=level))


def _node_named(draft: Draft, reference: Element) -> str:
    if reference.text() not in draft.reserved:
        reference.fail(f'is {reference.text()!r}, but no node has that id; add the node')
    return reference.text()


def _add_edge(draft: Draft, edge: Element, wanted: str, restriction: str) -> tuple[str, ...]:
    """Returns the places along the edge; none if it is left out."""
    a, b = (_node_named(draft, edge[end]) for end in ('startNodeId', 'endNodeId'))
    properties = _properties(_field(edge, EDGE_TYPES), wanted)
    if a not in draft.places or b not in draft.places:
        return ()
    if wanted and not properties:
        draft.left_out.append(f'edge {edge["edgeId"].text(f"{a} - {b}")}: it is not for {wanted}')
        return ()
    limits = filter(None, (_field(one, SPEED) for one in properties))
    speed = min((limit.positive() for limit in limits), default=0.0)
    curve = next((one['trajectory'] for one in properties if one['trajectory']), None)
    bends = []
    if curve and draft.places[a].level == draft.places[b].level:
        bends = bends_of(
            np.array([draft.point(a), *_sampled(curve), draft.point(b)]), CURVE_TOLERANCE_M
        )
    if restriction and draft.places[a].level != draft.places[b].level:
        draft.left_out.append(f'the vehicle types from {a} to {b}; restrict that lift by hand')
    return draft.add_path(a, b, bends, speed, restriction)


def _add_station(draft: Draft, station: Element) -> None:
    names = [_node_named(draft, one) for one in station['interactionNodeIds'].entries()]
    names = [name for name in names if name in draft.places]
    for name in names:
        if draft.places[name].kind == WAYPOINT:
            draft.update(name, kind=STATION)
    if names:
        draft.notes.append(f'station {station["stationId"].text()} is at {listed(names)}')


def _sampled(trajectory: Element) -> Array:
    """Points (k, 2) along a NURBS curve."""
    from scipy.interpolate import BSpline  # slow to import, and few files need it

    degree = trajectory['degree'].integer(1)
    knots = [knot.number() for knot in trajectory['knotVector'].entries()]
    weighted = []
    for point in trajectory['controlPoints'].entries():
        weight = point['weight'].number(1.0)
        weighted.append((point['x'].number() * weight, point['y'].number() * weight, weight))
    count = len(weighted)
    if not 1 <= degree <= min(MAX_DEGREE, count - 1):
        trajectory['degree'].fail(
            f'is {degree}, but must be from 1 to {MAX_DEGREE} and below the number of control '
            f'points, {count}'
        )
    if len(knots) != count + degree + 1 or knots != sorted(knots) or knots[degree] >= knots[count]:
        trajectory['knotVector'].fail(
            f'must have {count + degree + 1} rising values: control points + degree + 1'
        )
    along = np.union1d(
        np.linspace(knots[degree], knots[count], CURVE_SAMPLES), knots[degree:count]
    )
    curve = BSpline(knots, weighted, degree)(along)
    curve = curve[curve[:, 2] > 1e-9]
    return np.asarray(curve[:, :2] / curve[:, 2:])
