# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Levels and lifts for formats that have no elevations, or no lifts, of their own."""

from __future__ import annotations

import re
from collections.abc import Iterable

import networkx as nx

from muster.runtime.files.site_entries import Level, Lift
from muster.sites.draft import Draft, unused
from muster.sites.site import listed

STOREY_M = 4.0
"""[m] between levels whose elevation is not known."""


def add_levels(draft: Draft, names: Iterable[str]) -> None:
    """Stack levels in the order of the numbers in their names; B1 and -1 are below ground."""

    def storey(name: str) -> float:
        if found := re.search(r'(^-|^[Bb])?(\d{1,6})', name):
            return -int(found[2]) if found[1] else int(found[2])
        return 0

    for index, name in enumerate(sorted(dict.fromkeys(names), key=storey)):
        draft.levels[name] = Level(elevation=index * STOREY_M)
    if len(draft.levels) > 1:
        draft.notes.append(
            f'the file has no elevations; levels {listed(draft.levels)} are assumed to be '
            f'{STOREY_M:g} m apart, from the bottom up'
        )


def lifts_from_arcs(draft: Draft) -> None:
    """Replace each connected set of lanes between levels by a lift."""
    rides = nx.DiGraph(
        (a, b) for a, b in draft.arcs if draft.places[a].level != draft.places[b].level
    )
    for ride in rides.edges:
        del draft.arcs[ride]
    for group in nx.weakly_connected_components(rides):
        stops = tuple(name for name in draft.places if name in group)
        if len({draft.places[stop].level for stop in stops}) < len(stops):
            draft.left_out.append(
                f'the lanes between levels at {listed(stops)}: a lift has one place per level'
            )
            continue
        name = unused(f'lift_{stops[0]}', draft.lifts)
        draft.lifts[name] = Lift(places=stops)
        is_one_way = not nx.is_strongly_connected(rides.subgraph(stops))
        draft.notes.append(
            f'the lanes between levels at {listed(stops)} are the lift {name}'
            + (', which also runs against their direction' if is_one_way else '')
        )
