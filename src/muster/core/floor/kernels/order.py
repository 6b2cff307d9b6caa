# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Files steps in the grid of a timetable, notes their conflicts, and estimates their times."""

from __future__ import annotations

import math

from muster.core.floor.geometry import Floats, Points
from muster.core.floor.kernels.arrays import (
    CELL_M,
    CELLS,
    LARGE,
    USUAL_M,
    Indices,
    Row,
    Rows,
    Table,
)
from muster.core.floor.kernels.heap import pop, push
from muster.core.floor.kernels.shapes import TOLERANCE_M, boxes_meet, enclose, is_escape, touches
from muster.core.kernel import kernel

HEADWAY_S = 0.3
"""[s] from the end of a step to the start of one that waits for it."""


@kernel
def near(table: Table, shape: Row, legs: Points, robot: int) -> int:
    """Put into `found` the steps of other robots that a shape touches, and return their number."""
    enclose(shape, legs)
    state, steps, count = table.state[0], table.steps, 0
    apart_m = state.apart_m + TOLERANCE_M
    reach = shape.half + complex(apart_m + USUAL_M, apart_m + USUAL_M)
    low, high = shape.centre - reach, shape.centre + reach
    west, south = math.floor(low.real / CELL_M), math.floor(low.imag / CELL_M)
    columns = min(CELLS, math.floor(high.real / CELL_M) - west + 1)
    rows = min(CELLS, math.floor(high.imag / CELL_M) - south + 1)
    work = columns * rows // 2
    for column in range(columns + 1):
        for row in range(rows if column < columns else 1):
            cell = (west + column) % CELLS * CELLS + (south + row) % CELLS
            slot = table.cells[cell if column < columns else LARGE]
            while slot >= 0:
                other = steps[slot]
                work += 1
                if (
                    other.robot != robot
                    and boxes_meet(shape, other, apart_m)
                    and touches(table, shape, legs, other, table.legs, False, TOLERANCE_M)
                ):
                    table.found[count] = slot
                    count += 1
                slot = other.after
    state.work += work
    return count


@kernel
def first_met(table: Table, way: Rows, robot: int) -> int:
    """The first robot that is not marked, and has a step which a way touches; -1 for none."""
    for index in range(len(way)):
        for number in range(near(table, way[index], table.legs, robot)):
            other = table.steps[table.found[number]].robot
            if not table.plans[other].is_marked:
                return int(other)
    return -1


@kernel
def unlink(table: Table, slots: Indices) -> None:
    """Take some steps out of the grid, and out of the conflicts of others."""
    steps, conflicts = table.steps, table.conflicts
    for slot in slots:
        step = steps[slot]
        if step.cell < 0:
            continue
        if step.before < 0:
            table.cells[step.cell] = step.after
        else:
            steps[step.before].after = step.after
        if step.after >= 0:
            steps[step.after].before = step.before
        for number in range(step.conflicts):
            other = conflicts[slot, number]
            at = last = steps[other].conflicts - 1
            while conflicts[other, at] != slot:
                at -= 1
            conflicts[other, at], steps[other].conflicts = conflicts[other, last], last
        table.state[0].work += 4 * step.conflicts
        step.cell, step.conflicts = -1, 0


@kernel
def link(table: Table, slots: Indices) -> bool:
    """File some steps anew, and note their conflicts. Returns False if there is no room for all
    of those."""
    unlink(table, slots)
    steps, conflicts, apart_m = table.steps, table.conflicts, table.state[0].apart_m
    for slot in slots:
        step = steps[slot]
        if step.is_towed:
            enclose(step, table.legs)
            continue
        count = near(table, step, table.legs, step.robot)
        column = math.floor(step.centre.real / CELL_M) % CELLS
        cell = column * CELLS + math.floor(step.centre.imag / CELL_M) % CELLS
        step.cell = cell if max(step.half.real, step.half.imag) <= USUAL_M else LARGE
        step.before, step.after = -1, table.cells[step.cell]
        if step.after >= 0:
            steps[step.after].before = slot
        table.cells[step.cell] = slot
        for number in range(count):
            found = table.found[number]
            other = steps[found]
            may_escape = other.is_held and not step.is_held
            if may_escape and is_escape(step, table.legs, other, table.legs, apart_m):
                continue
            if max(step.conflicts, other.conflicts) == conflicts.shape[1]:
                return False
            conflicts[slot, step.conflicts], conflicts[found, other.conflicts] = found, slot
            step.conflicts += 1
            other.conflicts += 1
    return True


@kernel
def retime(table: Table, now: float, keys: Floats, queue: Indices) -> None:
    """Estimate all times again, in the order of the old estimates."""
    steps, size, work = table.steps, 0, 0
    for robot in range(len(table.plans)):
        plan, at = table.plans[robot], now
        slot = plan.first
        while slot >= 0 and steps[slot].is_held:
            step = steps[slot]
            step.starts = at  # This is its place in the order, in case the robot returns it.
            at += step.seconds + step.turn_s
            step.ends = step.leaves = at
            plan.last, plan.ready, slot = slot, at + step.stay_s + plan.late_s, step.next
        if slot >= 0:
            size = push(keys, queue, size, steps[slot].starts, robot)
        while slot >= 0:
            steps[slot].ends, slot = -math.inf, steps[slot].next
    while size:
        robot = queue[0]
        size = pop(keys, queue, size)
        plan = table.plans[robot]
        slot = steps[plan.last].next
        step = steps[slot]
        starts = max(plan.ready, step.not_before)
        for number in range(step.conflicts):
            free = steps[table.conflicts[slot, number]].ends + HEADWAY_S
            if starts < free < math.inf:
                starts = free
        work += step.conflicts // 2 + 20
        steps[plan.last].leaves = step.starts = starts
        step.ends = max(starts, plan.ready + step.turn_s) + step.seconds
        plan.last, plan.ready = slot, step.ends + step.stay_s
        if step.next >= 0:
            size = push(keys, queue, size, steps[step.next].starts, robot)
    for robot in range(len(table.plans)):
        if table.plans[robot].first >= 0:
            steps[table.plans[robot].last].leaves = math.inf
    table.state[0].work += work


@kernel
def ahead(table: Table, slot: int, is_whole: bool) -> int:
    """Put into `found` the steps that go before one and are not held; return their number.

    Parameters
    ----------
    is_whole : go on through its plan until there are some.
    """
    steps, count = table.steps, 0
    while slot >= 0:
        for number in range(steps[slot].conflicts):
            other = table.conflicts[slot, number]
            if not steps[other].is_held and steps[other].starts < steps[slot].starts:
                table.found[count] = other
                count += 1
        slot = steps[slot].next if is_whole and not count else -1
    return count


@kernel
def delays(table: Table, robot: int, last: int, waits_s: Floats) -> None:
    """Add up for how long a robot waits for each other one, up to a step of its plan."""
    steps, slot = table.steps, table.plans[robot].first
    while slot != last and steps[slot].next >= 0:
        ready, slot = steps[slot].ends + steps[slot].stay_s, steps[slot].next
        for number in range(0 if steps[slot].is_held else steps[slot].conflicts):
            other = steps[table.conflicts[slot, number]]
            if other.ends + HEADWAY_S == steps[slot].starts:
                waits_s[other.robot] += steps[slot].starts - ready
                break


@kernel
def mark_stranded(table: Table) -> bool:
    """Mark the robots whose plans lead through the spot at which another plan ends."""
    steps, is_any = table.steps, False
    for robot in range(len(table.plans)):
        table.plans[robot].is_marked = False
    for robot in range(len(table.plans)):
        if table.plans[robot].first < 0:
            continue
        last = table.plans[robot].last
        end = steps[last]
        for number in range(end.conflicts):
            step = steps[table.conflicts[last, number]]
            is_later = not step.is_held and (end.is_held or step.starts > end.starts)
            if is_later and touches(table, step, table.legs, end, table.legs, True, 0.0):
                table.plans[step.robot].is_marked = is_any = True
    return is_any
