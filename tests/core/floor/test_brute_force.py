# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The quick methods of the graph and the timetable agree with slow and obvious ones."""

import itertools
import math
import random

import networkx
import numpy as np
import pytest
from pytest import approx
from tests.plane import gap, random_line
from tests.small_sites import CORRIDOR, RING, STREET, site, wall

from muster.core import kernel
from muster.core.floor import geometry
from muster.core.floor.carrying.positions import Positions
from muster.core.floor.carrying.train import Train
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.spots import LanePieces, least_along
from muster.core.floor.steps import Step
from muster.core.floor.work import Work

from .desk import graph_of
from .test_timetable import plan

WALL = [-2 - 1j, 2 + 1j]
SLANTED = site({'a': 9, 'b': 10}, walls=[wall(*WALL)])


@pytest.fixture(autouse=True)
def _plain():
    with kernel.running(compiled=False):
        yield


@pytest.mark.parametrize('seed', range(4))
def test_each_step_starts_as_soon_as_all_that_go_before_it_have_ended(seed):
    table, rng, steps = Timetable(graph_of(STREET), Work()), random.Random(seed), []
    for name, start in zip('abcde', (6, -6, 6j, -6j, 6 + 6j), strict=True):
        line, times = random_line(rng, 3, (4,)), {'turn_s': rng.random(), 'stay_s': rng.random()}
        steps += plan(table, name, rng.uniform(0, 9), start, *line, **times)[1:]
    table.retime(50, {'b': 3})
    ready, ends = dict.fromkeys('acde', 50) | {'b': 53}, {}
    waits = {name: {} for name in ready}
    for step in sorted(steps, key=lambda one: one.starts):
        own = ready[step.robot]
        others = (x for x in ends if x.robot != step.robot)
        ahead = {x for x in others if geometry.between(x.a, x.b, step.a, step.b) < 1.005}
        starts, cause = max([(own, ''), *((ends[x] + 0.3, x.robot) for x in ahead)])
        ends[step] = max(starts, own + step.turn_s) + step.seconds
        ready[step.robot] = ends[step] + step.stay_s
        if cause:
            waits[step.robot][cause] = waits[step.robot].get(cause, 0) + starts - own
        assert (table.starts(step), table.ends(step)) == approx((starts, ends[step]))
        assert set(table.ahead_of(step)) == ahead
        assert step.robot == 'b' or table.delays(step) == approx(waits[step.robot])


def test_a_plan_escapes_from_held_floor_exactly_where_a_grant_may():
    table, rng, seen = Timetable(graph_of(STREET), Work()), random.Random(0), set()
    for _ in range(200):
        a, b, c, d = random_line(rng, 1.5, (4,))
        table.replace('held', 0, [Step('held', c, d, room_m=0.3, is_held=True)])
        table.replace('me', 0, [step := Step('me', a, b)])
        is_near, leaves = geometry.between(a, b, c, d) < 1.105, geometry.leads_away(a, b, c, d)
        assert bool(table.conflicts(step)) == (is_near and not leaves)
        seen.add((is_near, leaves))
    assert len(seen) == 4


@pytest.mark.parametrize('slack_m', [0, 0.15])
def test_a_wall_separates_steps_only_if_every_line_between_them_meets_it(slack_m):
    graph, rng, separated = graph_of(SLANTED), random.Random(1), 0
    table = Timetable(graph, Work())
    table.set_slack(slack_m)
    for _ in range(120):
        x, turn = rng.uniform(-2.5, 2.5), WALL[1] / abs(WALL[1])
        a, b, c, d = (
            turn * complex(x + rng.uniform(-0.4, 0.4), side * rng.uniform(0.35, 0.48))
            for side in (1, 1, -1, -1)
        )
        table.replace('other', 0, [Step('other', c, d)])
        table.replace('me', 0, [step := Step('me', a, b)])
        is_walled = graph.walls.separate((a, b), 0.2 + slack_m, (c, d), 0.2 + slack_m)
        is_near = geometry.between(a, b, c, d) < 1.005 + slack_m
        assert bool(table.conflicts(step)) == (is_near and not is_walled)
        assert is_walled or abs(x) > 1.2
        if is_walled:
            separated += 1
            assert graph.walls.may_separate(a, b, np.array([c]), np.array([d]))[0]
            assert max(abs((at / turn).real) for at in (a, b, c, d)) < abs(WALL[1]) - slack_m
    assert 50 < separated < 110


def test_the_table_of_clearances_is_right_within_one_cell():
    walls, rng = graph_of(SLANTED).walls, random.Random(0)
    for _ in range(60):
        a, b = random_line(rng, 3, (2,))
        assert walls.room_at(a) == approx(gap([a], WALL) - 0.05, abs=0.05)
        true_m = min(1, max(0, gap([a, b], WALL) - 0.05))
        assert max(0, walls.room_along(a, b, 1)) == approx(true_m, abs=0.1)


@pytest.mark.parametrize('count', [1, 20, 200])
def test_probes_find_the_least_clearance_of_few_or_many_segments(count):
    a, b = np.random.default_rng(0).uniform(-1, 1, (2, count, 2)) @ (1, 1j)
    errors = least_along(np.abs, a, b) - np.abs(np.linspace(a, b, 500)).min(axis=0)
    assert errors.min() > -0.003 and errors.max() <= 0.075


def test_the_nearest_piece_of_a_lane_is_found():
    places = [0, 5 + 1j, 2 + 4j, 2.3 + 4j]
    pieces = LanePieces.of(places, [(0, 1), (1, 2), (2, 3)])
    assert np.bincount(pieces.lanes).tolist() == [5, 4, 1]
    points = np.random.default_rng(0).uniform(-1, 6, (400, 2)) @ (1, 1j)
    metres = pieces.near(points)[1][:, 0]
    assert metres == approx([geometry.to_line(at, places) for at in points], abs=0.008)
    assert (pieces.are_away(points, 1.0) == (metres >= 1.0)).all()


def test_parts_are_the_strongly_connected_components():
    graph, model = graph_of(RING), networkx.DiGraph()
    is_open = np.random.default_rng(0).random(2 * graph.moves) < 0.3
    model.add_nodes_from(range(len(graph.spots)))
    model.add_edges_from(itertools.compress(zip(*graph.arc_ends, strict=True), is_open))
    labels = graph.parts(is_open)
    found = {frozenset(np.flatnonzero(labels == one)) for one in labels}
    assert found == set(map(frozenset, networkx.strongly_connected_components(model)))


def test_a_one_way_lane_bars_exactly_the_arcs_that_lead_back():
    graph = graph_of(site({'a': 1 + 1j, 'b': 4 + 5j}, one_way=[('a', 'b')]))
    tails, heads = (graph.network.points[ends] for ends in graph.arc_ends)
    leads_back = np.cos(np.angle((heads - tails) / (3 + 4j))) < -0.05
    assert graph.metres((), '', 0.6) == approx(np.where(leads_back, np.inf, abs(heads - tails)))


@pytest.mark.parametrize(
    ('half_m', 'y', 'toll_s'),
    [
        (0.25, 0, 0),
        (0.35, 0, 5),
        (0.45, 0, 15),
        (0.55, 0, 25),
        (0.2, 0.2, 10),
        (0.3, 0.25, math.inf),
    ],
)
def test_a_load_pays_for_each_centimetre_below_thirty_that_it_has_to_spare(half_m, y, toll_s):
    """A load that is too near to a wall already may move on, but no nearer."""
    graph = graph_of(CORRIDOR)
    positions = Positions(graph, Work(), Train((8, 9), 1), half_m, (10 + 1j * y,))
    positions.add(0, len(graph.spots))
    positions.measure(1)
    assert positions.rows['toll_s'][1] == approx(toll_s, abs=0.01)
