# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the stretches of a roadmap on which two bodies cannot pass each other.

The free width is measured across each lane. A junction of narrow corridors looks wide from inside,
so short wide stretches between narrow ones count as narrow, and so does a cramped dead end: nobody
could wait there. A doorway is an aisle too, with a step of floor on either side.
"""

from __future__ import annotations

import itertools
import math
from collections import defaultdict
from collections.abc import Callable, Collection, Container, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TypeAlias

import numpy as np

from muster.core.site.graph import Floats
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane
from muster.core.traffic.aisles import APRON_M, Aisles, Piece
from muster.core.types import Pose2D, separation

Clearance: TypeAlias = Callable[[Floats, str], Floats]
"""[m] from points (k, 2) of a level to the nearest solid."""

ALONG_M, ACROSS_M = 0.2, 0.05
"""[m] between the points at which widths are measured, and their resolution."""
DOORWAY_M = 1.5
"""[m] of narrow floor below which it is a doorway."""
MOUTH_M = 1.5
"""[m] before a place with other lanes at which a marked aisle ends, to leave room there."""
OPPOSITE = -0.7
"""Cosine between the directions to two solids, below which a point lies between them."""
PIECE_M = 3.0
"""[m] that one piece is long at most. Shorter: freed sooner, at more entries in the ledger."""
BATCH = 5_000


@dataclass(frozen=True)
class _Stretch:
    """Part of a lane that is all narrow or all wide."""

    lane: Lane
    begin: float
    end: float
    """[m] from the lane's first place."""
    nodes: tuple[Hashable, Hashable]
    is_narrow: bool
    is_tight: bool
    """No wider than a junction of narrow corridors."""
    is_added: bool = False
    """It is wide, but counts as narrow."""
    is_doorway: bool = False


def find_aisles(
    roadmap: Roadmap,
    clearance: Clearance,
    passing_m: float,
    is_exempt: Callable[[Pose2D], bool],
    marked: Collection[Lane] = (),
) -> Aisles:
    """The aisles of a site.

    Parameters
    ----------
    passing_m : free width in which two bodies can pass each other.
    is_exempt : whether something else decides who may be at a point.
    marked : lanes that are narrow whatever the geometry says.
    """
    stretches = (
        list(_stretches(roadmap, clearance, passing_m, marked)) if passing_m or marked else []
    )
    if not any(one.is_narrow for one in stretches):
        return Aisles()
    stretches = _with_aprons(_with_junctions(stretches, passing_m))
    narrow = [part for one in _merged(stretches) for part in _cut(one)]
    exempt = {one for one in narrow if any(map(is_exempt, _ends(roadmap, one)))}
    wide = (*exempt, *(one for one in stretches if not one.is_narrow))
    mouths = {node for one in wide for node in one.nodes}
    one_way = {tuple(sorted(arc)) for arc in roadmap.rules.one_way}
    pieces: list[Piece] = []
    for group in _connected([one for one in narrow if one not in exempt]):
        has_exit = any(node in mouths for one in group for node in one.nodes)
        if has_exit and not all(one.lane in one_way for one in group):
            pieces += (_piece(roadmap, one) for one in group)
    open_floor = {node for one in stretches if not one.is_narrow for node in one.nodes}
    bays = _bays([one for one in narrow if one in exempt], pieces, open_floor)
    return Aisles(pieces, mouths, roadmap.rules.first_level, bays)


def _bays(
    exempt: Sequence[_Stretch], pieces: Sequence[Piece], open_floor: set[Hashable]
) -> set[Hashable]:
    """The mouths of narrow floor that is in no aisle, and can be left by one aisle only."""
    in_aisles = {node for piece in pieces for node in piece.nodes}
    found: set[Hashable] = set()
    for group in _connected(exempt):
        nodes = {node for one in group for node in one.nodes}
        if nodes.isdisjoint(open_floor) and len(nodes & in_aisles) == 1:
            found |= nodes & in_aisles
    return found


def _piece(roadmap: Roadmap, one: _Stretch) -> Piece:
    (a, b), one_way = one.lane, roadmap.rules.one_way
    allowed = ((b, a) not in one_way, (a, b) not in one_way)
    name = f'{a}~{b}~{one.begin:.1f}'
    return Piece(name, one.lane, _ends(roadmap, one), one.nodes, allowed, one.is_doorway)


def _ends(roadmap: Roadmap, one: _Stretch) -> tuple[Pose2D, Pose2D]:
    a, b = (roadmap.on_level(roadmap.places[name]) for name in one.lane)
    first, second = (
        Pose2D(a.x + share * (b.x - a.x), a.y + share * (b.y - a.y), 0.0, a.level)
        for share in (one.begin / separation(a, b), one.end / separation(a, b))
    )
    return first, second


def _stretches(
    roadmap: Roadmap, clearance: Clearance, passing_m: float, marked: Container[Lane]
) -> Iterator[_Stretch]:
    open_places = {name for ends in roadmap.lanes if ends not in marked for name in ends}
    by_level: dict[str, list[Lane]] = defaultdict(list)
    for ends in sorted(roadmap.lanes):
        a, b = (roadmap.on_level(roadmap.places[name]) for name in ends)
        if 0.0 < separation(a, b) < 1e5:
            by_level[a.level].append(ends)
    for level, lanes in by_level.items():
        xy = np.array([[(at.x, at.y) for at in map(roadmap.places.__getitem__, x)] for x in lanes])
        vectors = xy[:, 1] - xy[:, 0]
        lengths = np.sqrt((vectors**2).sum(axis=1))
        counts = np.ceil(lengths / ALONG_M - 1e-9).astype(int).clip(1)
        firsts = np.cumsum(counts) - counts
        owner = np.repeat(np.arange(len(lanes)), counts)
        shares = (np.arange(len(owner)) - firsts[owner] + 0.5) / counts[owner]
        points = xy[owner, 0] + shares[:, None] * vectors[owner]
        room = clearance(points, level)
        is_narrow = np.array([ends in marked for ends in lanes])[owner]
        for side, share in enumerate((shares, 1 - shares)):
            is_mouth = np.array([ends[side] in open_places for ends in lanes])[owner]
            is_narrow &= ~is_mouth | (share > np.minimum(MOUTH_M / lengths[owner], 0.4))
        close = np.flatnonzero((room > 0.0) & (room < passing_m / 2) & ~is_narrow)
        is_pinched = np.zeros(len(points), dtype=np.bool_)
        for batch in (close[n : n + BATCH] for n in range(0, len(close), BATCH)):
            across = vectors[owner[batch], ::-1] * (-1, 1) / lengths[owner[batch], None]
            widths = _widths(points[batch], across, level, clearance, passing_m)
            gaps = _gaps(points[batch], across, level, clearance, passing_m)
            is_narrow[batch] = widths < passing_m - ACROSS_M
            is_pinched[batch] = gaps < passing_m - ACROSS_M
        for step in (-1, 1):  # the corners at an aisle's mouth do not make it longer
            is_pinched &= ~(np.roll(is_narrow, step) & (np.roll(owner, step) == owner))
        is_narrow |= is_pinched
        if not is_narrow.any():
            continue
        is_tight = room < passing_m / math.sqrt(2)
        for ends, first, count, length in zip(lanes, firsts, counts, lengths, strict=True):
            rows = slice(first, first + count)
            yield from _runs(ends, float(length), is_narrow[rows].tolist(), is_tight[rows])


def _widths(
    points: Floats, across: Floats, level: str, clearance: Clearance, most_m: float
) -> Floats:
    """Free widths [m] through points, by sphere tracing to both sides."""
    widths = np.zeros(len(points))
    for side in (across, -across):
        reach = np.zeros(len(points))
        going = np.arange(len(points))
        while len(going):
            room = clearance(points[going] + reach[going, None] * side[going], level)
            reach[going] += np.maximum(room, 0.0)
            going = going[(room > ACROSS_M / 2) & (reach[going] < most_m)]
        widths += reach
    return widths


def _gaps(
    points: Floats, across: Floats, level: str, clearance: Clearance, most_m: float
) -> Floats:
    """[m] between two solids on either side of points; inf where there are none.

    A line across the lane misses the jambs of a thin wall, and of a doorway passed at an angle.
    """

    def away(at: Floats) -> Floats:
        steps = np.eye(2) * ACROSS_M
        slope = np.column_stack(
            [clearance(at + x, level) - clearance(at - x, level) for x in steps]
        )
        unit: Floats = slope / np.maximum(np.hypot(*slope.T), 1e-9)[:, None]
        return unit

    points = points + 2 * ACROSS_M * across  # midway between two solids, there is no slope
    room, first = clearance(points, level), away(points)
    is_beside = np.abs((first * across).sum(axis=1)) > 0.5
    gaps = np.full(len(points), math.inf)
    for metres in np.linspace(0.0, most_m / 2, 6)[1:]:
        probes = points + metres * first
        rest = clearance(probes, level)
        near = np.flatnonzero(is_beside & (rest > 0.0) & (room + metres + rest < most_m))
        if len(near):
            near = near[(away(probes[near]) * first[near]).sum(axis=1) < OPPOSITE]
            gaps[near] = np.minimum(gaps[near], room[near] + metres + rest[near])
    return gaps


def _runs(
    ends: Lane, length: float, is_narrow: Sequence[bool], is_tight: Iterable[bool]
) -> Iterator[_Stretch]:
    count, begin, tight = len(is_narrow), 0, list(is_tight)
    for narrow, run in itertools.groupby(is_narrow):
        end = begin + len(list(run))
        nodes = (ends[0] if not begin else (ends, begin), ends[1] if end == count else (ends, end))
        metres = (length * begin / count, length * end / count)
        yield _Stretch(ends, *metres, nodes, narrow, all(tight[begin:end]))
        begin = end


def _with_junctions(stretches: Sequence[_Stretch], passing_m: float) -> list[_Stretch]:
    """The same, with wide stretches made narrow where they only join or end narrow ones."""
    found = [one for one in stretches if one.is_narrow]
    narrow_ends = {node for one in found for node in one.nodes}
    for group in _connected([one for one in stretches if not one.is_narrow]):
        joined = {node for one in group for node in one.nodes} & narrow_ends
        is_short = sum(one.end - one.begin for one in group) <= 2 * passing_m
        is_cramped = bool(joined) and is_short and all(one.is_tight for one in group)
        found += (replace(one, is_narrow=is_cramped, is_added=is_cramped) for one in group)
    return found


def _with_aprons(stretches: Sequence[_Stretch]) -> list[_Stretch]:
    """The same, with a step of the wide stretches at each doorway made narrow."""
    found: list[_Stretch] = []
    for group in _connected([one for one in stretches if one.is_narrow]):
        is_doorway = sum(one.end - one.begin for one in group if not one.is_added) < DOORWAY_M
        found += (replace(one, is_doorway=is_doorway) for one in group)
    jambs = {node for one in found if one.is_doorway for node in one.nodes}
    for one in (one for one in stretches if not one.is_narrow):
        metres = min(APRON_M, (one.end - one.begin) / 3)
        apron = replace(one, is_narrow=True, is_doorway=True)
        if one.nodes[0] in jambs:
            at, node = one.begin + metres, (one.lane, one.begin, 'after')
            found.append(replace(apron, end=at, nodes=(one.nodes[0], node)))
            one = replace(one, begin=at, nodes=(node, one.nodes[1]))
        if one.nodes[1] in jambs:
            at, node = one.end - metres, (one.lane, one.end, 'before')
            found.append(replace(apron, begin=at, nodes=(node, one.nodes[1])))
            one = replace(one, end=at, nodes=(one.nodes[0], node))
        found.append(one)
    return sorted(found, key=lambda one: (one.lane, one.begin))


def _merged(stretches: Iterable[_Stretch]) -> list[_Stretch]:
    """The narrow ones of sorted stretches, joined where they follow each other on a lane."""
    found: list[_Stretch] = []
    for one in (one for one in stretches if one.is_narrow):
        if found and (found[-1].lane, found[-1].nodes[1]) == (one.lane, one.nodes[0]):
            found[-1] = replace(found[-1], end=one.end, nodes=(found[-1].nodes[0], one.nodes[1]))
        else:
            found.append(one)
    return found


def _cut(one: _Stretch) -> Iterator[_Stretch]:
    count = math.ceil((one.end - one.begin) / PIECE_M)
    nodes = (one.nodes[0], *((one.lane, one.begin, n) for n in range(1, count)), one.nodes[1])
    step = (one.end - one.begin) / count
    for n in range(count):
        begin = one.begin + n * step
        yield replace(one, begin=begin, end=begin + step, nodes=(nodes[n], nodes[n + 1]))


def _connected(stretches: Sequence[_Stretch]) -> Iterator[list[_Stretch]]:
    at: dict[Hashable, list[int]] = defaultdict(list)
    for number, one in enumerate(stretches):
        for node in one.nodes:
            at[node].append(number)
    seen: set[int] = set()
    for first in range(len(stretches)):
        if first in seen:
            continue
        group = [first]
        seen.add(first)
        for number in group:
            more = {n for node in stretches[number].nodes for n in at[node]} - seen
            seen |= more
            group += sorted(more)
        yield [stretches[number] for number in group]
