# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether bodies on two shapes could touch. A shape is one robot's step, or a pair's.

A kernel cannot ask the site about walls. Where one may lie between two legs, it notes a question
and takes them for touching. Its caller answers, and runs it again if a wall does separate them.
"""

from __future__ import annotations

import math

from muster.core.floor.geometry import ON_M, Floats, Points
from muster.core.floor.kernels.arrays import Indices, Row, Rows, Table
from muster.core.floor.spots import PROBE_M
from muster.core.floor.walls import SIDE_M
from muster.core.kernel import inlined, kernel

TOLERANCE_M = 0.005
"""[m] by which conflicts are overestimated, so that rounding hides none."""
GAP_WORK = 8
"""The work of measuring between two legs. Comparing two boxes counts 1."""
_KEYS = 2**42 - 1


@inlined
def dot(u: complex, v: complex) -> float:
    return u.real * v.real + u.imag * v.imag


@inlined
def _cross(u: complex, v: complex) -> float:
    return u.real * v.imag - u.imag * v.real


@inlined
def _offset(point: complex, a: complex, b: complex) -> complex:
    """To a point from the nearest point of a segment."""
    along, off = b - a, point - a
    ahead, squared = dot(off, along), dot(along, along)
    if ahead <= 0.0:
        return off
    if ahead >= squared:
        return point - b
    share = ahead / squared
    return complex(off.real - share * along.real, off.imag - share * along.imag)


@kernel
def gap(a: complex, b: complex, c: complex, d: complex) -> float:
    """The distance between two segments."""
    u, v = b - a, d - c
    if _cross(u, c - a) * _cross(u, d - a) < 0.0 and _cross(v, a - c) * _cross(v, b - c) < 0.0:
        return 0.0
    p, q, r, s = _offset(a, c, d), _offset(b, c, d), _offset(c, a, b), _offset(d, a, b)
    return math.sqrt(min(dot(p, p), dot(q, q), dot(r, r), dot(s, s)))


@inlined
def _leg(shape: Row, legs: Points, number: int) -> tuple[complex, complex]:
    if shape.first_leg < 0:
        return shape.a if number == 0 else shape.b, shape.b
    return legs[shape.first_leg + number, 0], legs[shape.first_leg + number, 1]


@kernel
def enclose(shape: Row, legs: Points) -> None:
    """Fill in the box of a shape."""
    west, south, east, north = math.inf, math.inf, -math.inf, -math.inf
    for number in range(shape.sweeps + shape.rests):
        a, b = _leg(shape, legs, number)
        west, east = min(west, a.real, b.real), max(east, a.real, b.real)
        south, north = min(south, a.imag, b.imag), max(north, a.imag, b.imag)
    shape.centre = complex((west + east) / 2, (south + north) / 2)
    shape.half = complex((east - west) / 2 + shape.room_m, (north - south) / 2 + shape.room_m)


@inlined
def boxes_meet(one: Row, other: Row, apart_m: float) -> bool:
    offset, reach = one.centre - other.centre, one.half + other.half
    return bool(
        abs(offset.real) < reach.real + apart_m and abs(offset.imag) < reach.imag + apart_m
    )


@kernel
def _is_walled(
    table: Table, a: complex, b: complex, room_m: float, c: complex, d: complex, other_m: float
) -> bool:
    key = 1
    for value in (a.real, a.imag, b.real, b.imag, c.real, c.imag, d.real, d.imag, room_m, other_m):
        key = (key * 1000003 + math.floor(500.0 * value + 0.5)) & _KEYS
    walls, state = table.walls, table.state[0]
    at = (key ^ (key >> 21)) % len(walls)
    while walls[at] != 0:
        if walls[at] >> 1 == key:
            return bool(walls[at] & 1)
        at = (at + 1) % len(walls)
    if state.questions < len(table.questions):
        walls[at] = 2 * key
        asked = table.questions[state.questions]
        asked.a, asked.b, asked.room_m, asked.at = a, b, room_m, at
        asked.c, asked.d, asked.other_m = c, d, other_m
        state.questions += 1
    return False


@inlined
def touches(
    table: Table, one: Row, legs: Points, other: Row, others: Points, at_end: bool, more_m: float
) -> bool:
    """Whether a body on one shape could come within `more_m` of one on another, or at its end."""
    state = table.state[0]
    reach_m = state.apart_m + one.room_m + other.room_m + more_m
    open_m = max(2 * SIDE_M, one.clear_m + other.clear_m - PROBE_M)
    first = other.sweeps if at_end else 0
    for own in range(one.sweeps):
        a, b = _leg(one, legs, own)
        for number in range(first, first + (other.rests if at_end else other.sweeps)):
            c, d = _leg(other, others, number)
            state.work += GAP_WORK
            metres = gap(a, b, c, d)
            if metres < reach_m and (
                metres < open_m or not _is_walled(table, a, b, one.room_m, c, d, other.room_m)
            ):
                return True
    return False


@kernel
def is_escape(one: Row, legs: Points, held: Row, others: Points, apart_m: float) -> bool:
    """Whether a step leads away from a held one that is too near to its start."""
    reach_m = apart_m + one.room_m + held.room_m + TOLERANCE_M
    is_near = False
    if one.first_leg >= 0:  # The legs of a pair's start follow those of its end.
        before_m = during_m = math.inf
        own, last = one.first_leg, one.first_leg + one.sweeps + one.rests
        while not math.isnan(legs[own, 0].real):
            for number in range(held.sweeps):
                c, d = _leg(held, others, number)
                metres = gap(legs[own, 0], legs[own, 1], c, d)
                if own >= last:
                    before_m = min(before_m, metres)
                elif own < one.first_leg + one.sweeps:
                    during_m = min(during_m, metres)
            own += 1
        return before_m < reach_m and during_m > before_m - TOLERANCE_M
    for number in range(held.sweeps):
        c, d = _leg(held, others, number)
        if gap(one.a, one.b, c, d) < reach_m:
            off, walk = _offset(one.a, c, d), one.b - one.a
            metres = math.sqrt(dot(off, off))
            if metres >= reach_m or dot(walk, off) < -1e-9:
                return False
            if metres <= ON_M and dot(walk, one.a - c) < -1e-9:
                return False
            is_near = True
    return is_near


@kernel
def meetings(
    table: Table,
    way: Rows,
    legs: Points,
    slots: Indices,
    at_ends: bool,
    more_m: float,
    escapable: int,
    last_steps: Indices,
    first_slots: Indices,
) -> None:
    """Compare the shapes of a way with some steps. For each of those, find the last shape that
    touches it, and for each shape the first step; -1 for none.

    Parameters
    ----------
    escapable : so many of the first steps do not count for shapes that lead away from them.
    """
    state = table.state[0]
    state.work += len(way) * (len(slots) + GAP_WORK)
    for number in range(len(slots)):
        last_steps[number] = -1
    for index in range(len(way)):
        one, first_slots[index] = way[index], -1
        enclose(one, legs)
        for number in range(len(slots)):
            other = table.steps[slots[number]]
            if not boxes_meet(one, other, state.apart_m + more_m):
                continue
            if number < escapable and is_escape(one, legs, other, table.legs, state.apart_m):
                continue
            if touches(table, one, legs, other, table.legs, at_ends, more_m):
                last_steps[number] = index
                if first_slots[index] < 0:
                    first_slots[index] = number


@kernel
def first_line_near(
    lines: Points, counts: Indices, reach_m: Floats, own: int, others: Indices
) -> int:
    """The first of some polylines that is nearer to another than their two reaches; or -1."""
    for other in others:
        both_m = reach_m[own] + reach_m[other]
        for i in range(counts[own] - 1):
            a, b = lines[own, i], lines[own, i + 1]
            west, east = min(a.real, b.real) - both_m, max(a.real, b.real) + both_m
            south, north = min(a.imag, b.imag) - both_m, max(a.imag, b.imag) + both_m
            for j in range(counts[other] - 1):
                c, d = lines[other, j], lines[other, j + 1]
                if max(c.real, d.real) < west or min(c.real, d.real) > east:
                    continue
                if max(c.imag, d.imag) < south or min(c.imag, d.imag) > north:
                    continue
                if gap(a, b, c, d) < both_m:
                    return int(other)
    return -1
