# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lays out the spots of one level and measures the floor between them.

An earlier layout only saves time: the result is the same, bit by bit, with any or with none. So a
robot that has followed every edit of a site has the same floor as one that has just started.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from muster.core.floor.edits import Discs, Ints
from muster.core.floor.moves import Survey
from muster.core.floor.spots import Clearance, Edit, LanePieces, SideSpots


class Layout(NamedTuple):
    """The spots of a level that has lanes, and what was measured for them."""

    pieces: LanePieces
    distances_m: tuple[float, float]
    """The spacing of routes, and the greatest distance of a spot from its lane."""
    chosen: list[Ints]
    """The candidates of `SideSpots` that are spots."""
    survey: Survey


class Earlier(NamedTuple):
    """The layout of another version of a level."""

    layout: Layout
    solids: Discs
    """Around every solid thing that only one of the two versions has."""


def lay_out(
    pieces: LanePieces, room: Clearance, distances_m: tuple[float, float], earlier: Earlier | None
) -> Layout:
    """Lay out a level, and reuse what an edit has left of an earlier layout."""
    beside = SideSpots(pieces, room, *distances_m)
    if earlier is None or earlier.layout.distances_m != distances_m:
        chosen, known = beside.choose(), None
    else:
        edit = Edit.between(earlier.layout.pieces, pieces, earlier.solids)
        chosen = beside.choose_after(earlier.layout.chosen, edit)
        known = earlier.layout.survey, edit
    points = np.concatenate((pieces.points, beside.points(chosen)))
    return Layout(pieces, distances_m, chosen, Survey.of(points, pieces, room, known))
