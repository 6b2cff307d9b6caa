# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The layout of the arrays that the kernels work on."""

from __future__ import annotations

from typing import Any, NamedTuple, TypeAlias

import numpy as np
from numpy.typing import NDArray

Row: TypeAlias = Any
Rows: TypeAlias = NDArray[Any]
Indices: TypeAlias = NDArray[np.int32]

CELL_M, CELLS = 1.5, 128
"""[m] of one cell of the grid in which steps are filed, and the number after which it repeats."""
LARGE = CELLS * CELLS
"""The cell of the steps that reach further than `USUAL_M` from their centre."""
USUAL_M = 1.3
MOST_STAGES = 3
"""Goals of one search."""
MOST_STATES, MOST_ENTRIES, MOST_LINKS = 2**16, 2**18, 256
WALL_ANSWERS, MOST_QUESTIONS = 2**16, 512
UNDER = 6
"""Spots under a pair whose cost of waiting counts."""


def _record(fields: dict[str, Any]) -> np.dtype[Any]:
    return np.dtype((np.record, np.dtype(list(fields.items()), align=True)))


STEP = _record(
    {
        'a': 'c16',
        'b': 'c16',
        'room_m': 'f8',
        'clear_m': 'f8',  # to the nearest solid thing, at least
        'first_leg': 'i4',  # of a pair; -1 for one robot, whose only leg is `a` to `b`
        'sweeps': 'i4',  # the number of legs that cover the body on the way
        'rests': 'i4',  # the number of further legs that cover it at the end
        'centre': 'c16',
        'half': 'c16',  # half the sides of a box around the legs and their room
        'robot': 'i4',  # This and the following count only in a timetable.
        'is_held': '?',
        'is_towed': '?',
        'seconds': 'f8',
        'turn_s': 'f8',
        'stay_s': 'f8',
        'not_before': 'f8',
        'starts': 'f8',
        'ends': 'f8',
        'leaves': 'f8',
        'next': 'i4',  # in its plan
        'cell': 'i4',  # -1 while it is not filed
        'before': 'i4',  # in its cell
        'after': 'i4',
        'conflicts': 'i4',
        'around': 'i8',  # the search whose start it covers
    },
)
PLAN = _record(
    {
        'first': 'i4',  # -1 if the robot has no plan
        'last': 'i4',
        'late_s': 'f8',
        'ready': 'f8',
        'is_movable': '?',
        'is_marked': '?',
    }
)
TABLE = _record({'apart_m': 'f8', 'questions': 'i8', 'work': 'i8'})
QUESTION = _record(
    {'a': 'c16', 'b': 'c16', 'room_m': 'f8', 'c': 'c16', 'd': 'c16', 'other_m': 'f8', 'at': 'i8'}
)


class Table(NamedTuple):
    """A timetable. Steps are known by their slot in `steps`, and robots by theirs in `plans`."""

    state: Rows
    steps: Rows
    legs: NDArray[np.complex128]
    plans: Rows
    cells: Indices
    """The first step of each cell."""
    conflicts: Indices
    """By step, the steps of other robots that it could touch."""
    found: Indices
    """The result of the last look-up."""
    walls: NDArray[np.int64]
    """A hash table: twice the key of two legs, plus 1 if a wall separates them."""
    questions: Rows
    """Legs that were taken for touching, although a wall may separate them."""


def new_table() -> Table:
    """One without steps."""
    return Table(
        np.zeros(1, TABLE),
        np.zeros(256, STEP),
        np.zeros((64, 2), np.complex128),
        np.zeros(0, PLAN),
        np.full(LARGE + 1, -1, np.int32),
        np.zeros((256, 32), np.int32),
        np.zeros(256, np.int32),
        np.zeros(WALL_ANSWERS, np.int64),
        np.zeros(MOST_QUESTIONS, QUESTION),
    )


class Network(NamedTuple):
    """A floor graph."""

    points: NDArray[np.complex128]
    firsts: Indices
    """By spot, where its arcs begin in `arcs`."""
    arcs: Indices
    heads: Indices
    clear_m: NDArray[np.float64]
    """By move."""


QUERY = _record(
    {
        'number': 'i8',
        'robot': 'i4',
        'start': 'i4',
        'stages': 'i4',
        'links': 'i4',
        'ends_at_goal': '?',
        'is_pair': '?',
        'at': 'f8',
        'heading': 'c16',
        'speed': 'f8',
        'greed': 'f8',  # the weight of the heuristic
        'room_m': 'f8',
        'stay_s': 'f8',
        'by': 'f8',
        'off_graph_s': 'f8',
        'most_work': 'i8',
        'states': 'i4',
        'entries': 'i4',
        'queued': 'i4',
        'windows': 'i4',
        'toll_s': 'f8',  # of the windows that were found last
        'body': 'i4',  # what the search asks about
        'spot': 'i4',
    }
)
STAGE = _record({'goal': 'i4', 'later_s': 'f8', 'later_m': 'f8'})
LINK = _record({'tail': 'i4', 'head': 'i4', 'delay_s': 'f8'})
SPOT = _record(
    {'query': 'i8', 'closed': 'i4', 'finished': 'i4', 'first': 'i4', 'last': 'i4', 'toll_s': 'f8'}
)
STATE = _record(
    {
        'spot': 'i4',
        'stage': 'i4',
        'body': 'i4',
        'parent': 'i4',
        'arc': 'i4',
        'next_closed': 'i4',
        'starts': 'f8',
        'walk_s': 'f8',
        'turn_s': 'f8',
        'arrives': 'f8',
        'leaves': 'f8',  # at the earliest
        'must_leave': 'f8',
        'cost': 'f8',
        'heading': 'c16',
    }
)
ENTRY = _record({'state': 'i4', 'to': 'i4', 'arc': 'i4', 'walk_s': 'f8', 'turn_s': 'f8'})
BODY = _record(
    {
        'spot': 'i4',
        'sector': 'i4',
        'child': 'i4',  # the first of the bodies that one move leads to
        'sibling': 'i4',
        'load': 'c16',  # from the follower to the leader
        'toll_s': 'f8',  # of the move to it: NaN until that is measured, infinite if too tight
        'first_leg': 'i4',
        'sweeps': 'i4',
        'rests': 'i4',
        'under': ('i4', UNDER),
    }
)


class Scratch(NamedTuple):
    """The memory of a search. Points off the graph are numbered after the spots."""

    query: Rows
    stages: Rows
    points: NDArray[np.complex128]
    links: Rows
    spots: Rows
    arcs: Rows
    states: Rows
    entries: Rows
    keys: NDArray[np.float64]
    queue: Indices
    windows: NDArray[np.float64]
    shapes: Rows


def new_scratch(spots: int, arcs: int) -> Scratch:
    """For a graph of this size. Only the part that searches use takes up memory."""
    return Scratch(
        np.zeros(1, QUERY),
        np.zeros(MOST_STAGES, STAGE),
        np.zeros(MOST_STAGES + 1, np.complex128),
        np.zeros(MOST_LINKS, LINK),
        np.zeros(spots + MOST_STAGES + 1, SPOT),
        np.zeros(arcs + 1, SPOT),
        np.empty(MOST_STATES, STATE),
        np.empty(MOST_ENTRIES, ENTRY),
        np.empty(MOST_ENTRIES),
        np.empty(MOST_ENTRIES, np.int32),
        np.empty((MOST_ENTRIES, 2)),
        np.zeros(1, STEP),
    )


class Bodies(NamedTuple):
    """The positions of a pair that a search knows, and the route that the pair is to leave."""

    bodies: Rows
    legs: NDArray[np.complex128]
    clears: Rows
    clear_legs: NDArray[np.complex128]


NO_LEGS: NDArray[np.complex128] = np.zeros((1, 2), np.complex128)
NO_BODIES = Bodies(np.zeros(1, BODY), NO_LEGS, np.zeros(0, STEP), NO_LEGS)
