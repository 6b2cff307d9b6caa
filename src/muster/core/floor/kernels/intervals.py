# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Safe interval path planning (Phillips and Likhachev 2011) among the steps of a timetable.

A state is an arrival at a spot in one interval of time, with some goals behind it. A move is
examined only when it is the most promising entry of the queue. For a pair, a state also has a
body, which says where the follower is. The search stops to ask for each body that it lacks, and
goes on when it is called again.
"""

from __future__ import annotations

import math
from typing import TypeAlias

from muster.core.floor.config import WIDE_M
from muster.core.floor.geometry import Floats, Points
from muster.core.floor.kernels.arrays import UNDER, Bodies, Network, Row, Rows, Scratch, Table
from muster.core.floor.kernels.heap import pop, push
from muster.core.floor.kernels.order import HEADWAY_S, near
from muster.core.floor.kernels.shapes import TOLERANCE_M, dot, is_escape, touches
from muster.core.kernel import inlined, kernel

TURN_S = 0.9
"""[s] that a turn costs, times one minus the cosine of its angle."""
WAIT_SHARE = 0.6
"""The cost of a second of waiting. One of walking costs 1, since it also takes others' floor."""
PUSH_S = 3.0
"""[s] that a move costs for each robot that has to make room for it."""
LINGER_S = 2.5
"""[s] that such a robot needs for that."""
ONCOMING_S = 0.15
"""[s] that a move costs for each step planned against it: their delays would become its own."""
LEAST_COSINE = -0.3
"""Of the angle between a load and the leader's step. A sharper turn pushes the follower back."""
VISIT_WORK = 40

NO_PLAN, NEEDS_BODY, NEEDS_TOLL = -1, -2, -3
"""What a search returns in place of the last state of a plan."""
_EXPAND, _END = -1, -2
"""In place of the spot that an entry of the queue leads to."""
_AT_START, _AT_SPOT, _FIRST_MOVE, _LATER_MOVE = 0, 1, 2, 3
_SPARE = 4096
"""Rows that one visit may add to an array."""

ToGoals: TypeAlias = tuple[Floats, Floats, Floats]


@inlined
def _point(points: Points, extra: Points, spot: int) -> complex:
    point: complex = points[spot] if spot < len(points) else extra[spot - len(points)]
    return point


@kernel
def _place(shape: Row, a: complex, b: complex, clear_m: float, bodies: Rows, body: int) -> None:
    """Make a shape that of a move to a body, or of standing if both ends are the same."""
    shape.a, shape.b, shape.clear_m = a, b, clear_m
    shape.first_leg, shape.sweeps, shape.rests = -1, 1, 1
    if body >= 0:
        known = bodies[body]
        shape.first_leg, shape.sweeps, shape.rests = known.first_leg, known.sweeps, known.rests
        shape.clear_m = 0.0
        if a == b:
            shape.first_leg, shape.sweeps, shape.rests = (
                known.first_leg + known.sweeps,
                known.rests,
                0,
            )


@kernel
def _free(
    table: Table,
    query: Row,
    shape: Row,
    legs: Points,
    windows: Floats,
    kind: int,
    heading: complex,
) -> int:
    """Write the intervals in which a shape is free after those in use, and return where they end.
    The cost of using it goes into the query."""
    first = last = int(query.windows)
    apart_m, query.toll_s = table.state[0].apart_m, 0.0
    for number in range(near(table, shape, legs, query.robot)):
        step = table.steps[table.found[number]]
        is_around = step.around == query.number
        if kind == _AT_START and step.is_held:  # What others hold is no reason to leave.
            if query.is_pair or step.room_m > WIDE_M or step.first_leg >= 0:
                step.around = query.number  # It may take several moves to leave a large body.
            continue
        if kind == _AT_SPOT and is_around:
            continue
        may_escape = step.is_held and (kind == _FIRST_MOVE or (kind == _LATER_MOVE and is_around))
        if may_escape and is_escape(shape, legs, step, table.legs, apart_m):
            continue
        until = step.ends
        if step.leaves > until and touches(
            table, shape, legs, step, table.legs, True, TOLERANCE_M
        ):
            until = step.leaves
        if until == math.inf and table.plans[step.robot].is_movable:
            until = step.ends + LINGER_S
            query.toll_s += PUSH_S
        if dot(step.b - step.a, heading) < -0.5:
            query.toll_s += ONCOMING_S
        starts, at = -math.inf if step.is_held else step.starts, last
        if last + 2 >= len(windows):
            return first
        while at > first and windows[at - 1, 0] > starts:
            windows[at, 0], windows[at, 1] = windows[at - 1, 0], windows[at - 1, 1]
            at -= 1
        windows[at, 0], windows[at, 1] = starts, until
        table.state[0].work += 2 + (last - at) // 2
        last += 1
    free_from, end = -math.inf, first
    for at in range(first, last):
        starts, until = windows[at, 0], windows[at, 1]
        if starts - HEADWAY_S > free_from:
            windows[end, 0], windows[end, 1] = free_from, starts - HEADWAY_S
            end += 1
        free_from = max(free_from, until + HEADWAY_S)
    if free_from < math.inf:
        windows[end, 0], windows[end, 1] = free_from, math.inf
        end += 1
    return end


@inlined
def _spot(spots: Rows, query: Row, number: int) -> Row:
    spot = spots[number]
    if spot.query != query.number:
        spot.query, spot.closed, spot.finished, spot.first = query.number, -1, 0, -1
    return spot


@kernel
def _stand(
    table: Table,
    scratch: Scratch,
    known: Bodies,
    number: int,
    at: complex,
    clear_m: float,
    body: int,
) -> None:
    """Find the intervals in which a spot is free. Those of a pair hold for one body only."""
    query = scratch.query[0]
    spot = _spot(scratch.spots, query, number)
    if spot.first < 0 or body >= 0:
        shape = scratch.shapes[0]
        _place(shape, at, at, clear_m, known.bodies, body)
        last = _free(table, query, shape, known.legs, scratch.windows, _AT_SPOT, 0j)
        spot.first, spot.last, spot.toll_s = query.windows, last, query.toll_s
        query.windows = last


@inlined
def _is_closed(spot: Row, states: Rows, bodies: Rows, stage: int, until: float, body: int) -> bool:
    number = spot.closed
    while number >= 0:
        state = states[number]
        is_alike = body < 0 or bodies[state.body].sector == bodies[body].sector
        if state.stage == stage and state.must_leave == until and is_alike:
            return True
        number = state.next_closed
    return False


@inlined
def _on_graph_s(
    query: Row, stages: Rows, to_goals: ToGoals, to_rest_s: Floats, spot: int, stage: int
) -> float:
    if stage == query.stages:
        return float(to_rest_s[spot])
    return float(query.greed * to_goals[stage][spot] / query.speed + stages[stage].later_s)


@inlined
def _estimate(
    query: Row,
    stages: Rows,
    links: Rows,
    to_goals: ToGoals,
    to_rest_s: Floats,
    spot: int,
    stage: int,
) -> float:
    """The cost from a spot, or from a point off the graph, to the end of a plan."""
    if spot < len(to_rest_s):
        return _on_graph_s(query, stages, to_goals, to_rest_s, spot, stage)
    if stage < query.stages and spot == stages[stage].goal:
        return float(stages[stage].later_s)
    least, is_linked = math.inf, False
    for number in range(query.links):
        if links[number].tail == spot:
            head, is_linked = links[number].head, True
            least = min(least, _on_graph_s(query, stages, to_goals, to_rest_s, head, stage))
    return least if is_linked else 0.0


@inlined
def _enqueue(
    scratch: Scratch, bound: float, state: int, to: int, arc: int, walk_s: float, turn_s: float
) -> None:
    query = scratch.query[0]
    if bound < math.inf:
        entry = scratch.entries[query.entries]
        entry.state, entry.to, entry.arc, entry.walk_s, entry.turn_s = (
            state,
            to,
            arc,
            walk_s,
            turn_s,
        )
        query.queued = push(scratch.keys, scratch.queue, query.queued, bound, query.entries)
        query.entries += 1


@kernel
def _pass_goals(query: Row, stages: Rows, state: Row) -> None:
    """Count the goals at a new state's spot as reached, if there is time for the stay."""
    state.leaves = state.arrives
    while state.stage < query.stages and state.spot == stages[state.stage].goal:
        if state.stage == query.stages - 1:
            if state.arrives + query.stay_s > state.must_leave:
                break
            state.leaves += query.stay_s
        state.stage += 1


@kernel
def _begin(
    network: Network,
    table: Table,
    scratch: Scratch,
    known: Bodies,
    to_goals: ToGoals,
    to_rest_s: Floats,
) -> None:
    query, stages, shape = scratch.query[0], scratch.stages, scratch.shapes[0]
    for stage in range(query.stages - 1, -1, -1):
        goal, stages[stage].later_m = stages[stage].goal, 0.0
        if stage + 1 < query.stages and goal < len(network.points):
            stages[stage].later_m = to_goals[stage + 1][goal] + stages[stage + 1].later_m
        stages[stage].later_s = _estimate(
            query, stages, scratch.links, to_goals, to_rest_s, goal, stage + 1
        )
    at, body = _point(network.points, scratch.points, query.start), 0 if query.is_pair else -1
    shape.room_m = query.room_m
    _place(shape, at, at, 0.0, known.bodies, body)
    state = scratch.states[0]
    state.spot, state.stage, state.body, state.parent = query.start, 0, body, -1
    state.arrives, state.cost, state.heading = query.at, 0.0, query.heading
    state.must_leave = -math.inf
    for window in range(_free(table, query, shape, known.legs, scratch.windows, _AT_START, 0j)):
        if scratch.windows[window, 1] >= query.at - HEADWAY_S:
            state.must_leave = scratch.windows[window, 1]
            break
    _pass_goals(query, stages, state)
    query.states = 1
    _stand(table, scratch, known, query.start, at, 0.0, body)
    _enqueue(scratch, 0.0, 0, _EXPAND, 0, 0.0, 0.0)


@kernel
def _rest_s(table: Table, scratch: Scratch, known: Bodies, rest_s: Floats, state: Row) -> float:
    """The cost of ending a plan in a state. For a pair, the worst spot under it counts."""
    query = scratch.query[0]
    if state.must_leave < math.inf:
        return math.inf
    cost: float = rest_s[state.spot] if state.spot < len(rest_s) else query.off_graph_s
    cost += scratch.spots[state.spot].toll_s
    if state.body >= 0:
        for number in range(UNDER):
            cost = max(cost, rest_s[known.bodies[state.body].under[number]])
        shape = scratch.shapes[0]
        _place(shape, 0j, 0j, 0.0, known.bodies, state.body)
        for number in range(len(known.clears) if cost < math.inf else 0):
            step = known.clears[number]
            if touches(table, step, known.clear_legs, shape, known.legs, False, 0.02):
                return math.inf
    return cost


@kernel
def _expand(
    network: Network,
    scratch: Scratch,
    bodies: Rows,
    metres: Floats,
    to_goals: ToGoals,
    to_rest_s: Floats,
    number: int,
) -> int:
    """Queue the moves from a state, and return how many it has."""
    query, state, points = scratch.query[0], scratch.states[number], network.points
    here, first, count = _point(points, scratch.points, state.spot), 0, 0
    if state.spot < len(points):
        first = network.firsts[state.spot]
        count = network.firsts[state.spot + 1] - first
    for index in range(count + query.links):
        arc = network.arcs[first + index] if index < count else -1
        if arc < 0 and scratch.links[index - count].tail != state.spot:
            continue
        to = network.heads[arc] if arc >= 0 else scratch.links[index - count].head
        if _spot(scratch.spots, query, to).finished >> state.stage & 1:
            continue
        walk = _point(points, scratch.points, to) - here
        length = math.sqrt(dot(walk, walk))
        if state.body >= 0:
            load = bodies[state.body].load
            if dot(load, walk) < LEAST_COSINE * math.sqrt(dot(load, load)) * length:
                continue
        turn = 0.0
        if state.heading != 0 and length > 0.0:
            turn = 1.0 - dot(walk, state.heading) / length
        walk_s = (metres[arc] if arc >= 0 else length) / query.speed
        if arc < 0:
            walk_s += scratch.links[index - count].delay_s
        turn_s = TURN_S * (turn + math.sqrt(abs(turn)) / 3)
        later_s = _estimate(
            query, scratch.stages, scratch.links, to_goals, to_rest_s, to, state.stage
        )
        _enqueue(scratch, state.cost + walk_s + turn_s + later_s, number, to, arc, walk_s, turn_s)
    return count


@kernel
def _follow(
    network: Network,
    table: Table,
    scratch: Scratch,
    known: Bodies,
    to_goals: ToGoals,
    to_rest_s: Floats,
    entry: Row,
    body: int,
) -> None:
    """Queue the earliest arrival in each interval in which a move is free."""
    query, stages, windows = scratch.query[0], scratch.stages, scratch.windows
    before, there = scratch.states[entry.state], scratch.spots[entry.to]
    a = _point(network.points, scratch.points, before.spot)
    b = _point(network.points, scratch.points, entry.to)
    clear_m = network.clear_m[entry.arc // 2] if entry.arc >= 0 else 0.0
    _stand(table, scratch, known, entry.to, b, clear_m, body)
    earliest = before.leaves + entry.turn_s + entry.walk_s
    is_new = body >= 0 or before.parent < 0
    is_new = is_new or (before.stage < query.stages and entry.to == stages[before.stage].goal)
    for window in range(there.first, there.last):  # This saves looking at most moves.
        until = windows[window, 1]
        if (
            until >= earliest
            and windows[window, 0] <= before.must_leave + earliest - before.leaves
        ):
            is_new = is_new or not _is_closed(
                there, scratch.states, known.bodies, before.stage, until, -1
            )
    if not is_new:
        return
    length, shape = math.sqrt(dot(b - a, b - a)), scratch.shapes[0]
    heading = complex((b - a).real / length, (b - a).imag / length) if length else 1 + 0j
    is_usual = entry.arc >= 0 and before.parent >= 0 and body < 0
    move = _spot(scratch.arcs, query, entry.arc + 1 if is_usual else 0)
    if move.first < 0 or not is_usual:
        _place(shape, a, b, clear_m, known.bodies, body)
        kind = _FIRST_MOVE if before.parent < 0 and body < 0 else _LATER_MOVE
        last = _free(table, query, shape, known.legs, windows, kind, heading)
        move.first, move.last, move.toll_s, query.windows = query.windows, last, query.toll_s, last
    toll_s = move.toll_s + (known.bodies[body].toll_s if body >= 0 else 0.0)
    for window in range(move.first, move.last):
        starts = max(windows[window, 0], before.leaves)
        if starts > before.must_leave:
            break
        arrives = max(starts + entry.walk_s, earliest)  # The body turns while it waits.
        if arrives > windows[window, 1]:
            continue
        state = scratch.states[query.states]
        state.must_leave = arrives
        for stay in range(there.first, there.last):
            if windows[stay, 0] <= arrives <= windows[stay, 1]:
                state.must_leave = windows[stay, 1]
        state.spot, state.stage, state.body = entry.to, before.stage, body
        state.parent, state.arc, state.heading = entry.state, entry.arc, heading
        state.starts, state.walk_s, state.turn_s = starts, entry.walk_s, entry.turn_s
        state.arrives, waits_s = arrives, WAIT_SHARE * (arrives - earliest)
        state.cost = before.cost + earliest - before.leaves + waits_s + toll_s
        _pass_goals(query, stages, state)
        if not _is_closed(
            there, scratch.states, known.bodies, state.stage, state.must_leave, body
        ):
            later_s = _estimate(
                query, stages, scratch.links, to_goals, to_rest_s, state.spot, state.stage
            )
            _enqueue(scratch, state.cost + later_s, query.states, _EXPAND, 0, 0.0, 0.0)
            query.states += 1


@kernel
def search(
    network: Network,
    table: Table,
    scratch: Scratch,
    known: Bodies,
    metres: Floats,
    to_goals: ToGoals,
    rest_s: Floats,
    to_rest_s: Floats,
) -> int:
    """Begin or continue the search of `scratch.query`. Returns the last state of the plan."""
    query, stages, counter = scratch.query[0], scratch.stages, table.state[0]
    if not query.states:
        _begin(network, table, scratch, known, to_goals, to_rest_s)
    while query.queued and counter.work < query.most_work:
        is_full = query.states + _SPARE > len(scratch.states)
        is_full = is_full or query.windows + _SPARE > len(scratch.windows)
        if is_full or query.entries + _SPARE > len(scratch.entries):
            break
        entry = scratch.entries[scratch.queue[0]]
        state, body, is_useful = scratch.states[entry.state], -1, True
        if entry.to == _END:
            return int(entry.state)
        if entry.to >= 0 and state.body >= 0:
            body = known.bodies[state.body].child
            while body >= 0 and known.bodies[body].spot != entry.to:
                body = known.bodies[body].sibling
            query.body, query.spot = state.body, entry.to
            if body < 0:
                return NEEDS_BODY
            is_goal = state.stage < query.stages and entry.to == stages[state.stage].goal
            is_useful = is_goal or not _is_closed(
                scratch.spots[entry.to], scratch.states, known.bodies, state.stage, math.inf, body
            )
            if is_useful and math.isnan(known.bodies[body].toll_s):
                query.body = body
                return NEEDS_TOLL
            is_useful = is_useful and known.bodies[body].toll_s < math.inf
        query.queued = pop(scratch.keys, scratch.queue, query.queued)
        counter.work += VISIT_WORK
        if entry.to >= 0:
            if is_useful:
                _follow(network, table, scratch, known, to_goals, to_rest_s, entry, body)
            continue
        spot, stage = scratch.spots[state.spot], state.stage
        if _is_closed(spot, scratch.states, known.bodies, stage, state.must_leave, state.body):
            continue
        state.next_closed, spot.closed = spot.closed, entry.state
        if stage < query.stages and state.spot < len(network.points):
            to_last_m = to_goals[stage][state.spot] + stages[stage].later_m
            if state.leaves + to_last_m / query.speed > query.by:
                continue
        is_only = spot.last == spot.first + 1 and scratch.windows[spot.first, 0] == -math.inf
        if is_only and state.body < 0:
            spot.finished |= 1 << stage
        if stage == query.stages:
            is_there = query.ends_at_goal and state.spot == stages[stage - 1].goal
            if is_there and state.must_leave == math.inf:
                return int(entry.state)
            cost = state.cost + _rest_s(table, scratch, known, rest_s, state)
            _enqueue(scratch, cost, entry.state, _END, 0, 0.0, 0.0)
        counter.work += 6 * _expand(
            network, scratch, known.bodies, metres, to_goals, to_rest_s, entry.state
        )
    return NO_PLAN


@kernel
def descend(network: Network, metres: Floats, to_goal: Floats, spot: int, arcs: Rows) -> int:
    """Write the arcs of the best walk from a spot to a goal, and return their number."""
    count = 0
    while count < len(arcs):
        best, least = -1, to_goal[spot] + 1e-5
        for index in range(network.firsts[spot], network.firsts[spot + 1]):
            arc = network.arcs[index]
            if metres[arc] + to_goal[network.heads[arc]] < least:
                best, least = arc, metres[arc] + to_goal[network.heads[arc]]
        if best < 0:
            break
        arcs[count], spot = best, network.heads[best]
        count += 1
    return count
