# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the traffic controller plans in one round, and what it plans again."""

import contextvars
import random

import pytest
from tests.traffic.floors import hall, shelves

from muster.core import kernel
from muster.core.floor import geometry
from muster.core.floor.controller import TrafficController
from muster.core.floor.kernels import intervals, order, shapes, warm
from muster.core.floor.messages import FloorReport, FloorRequest, Strip
from muster.core.floor.planning.planner import Planner
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.steps import Step
from muster.core.floor.work import Work
from muster.core.site.rules import RouteConditions
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import floor_graph_of

from .test_grants import CONFIG, WORLD


@pytest.fixture(autouse=True)
def _compiled():
    warm.warm()
    with kernel.running(compiled=True):
        yield


class Floor:
    """A controller whose robots all want a route, and acknowledge no grant, so that they stay."""

    def __init__(self, world, trips, monkeypatch):
        monkeypatch.setattr(TrafficController, '_met_on_path', lambda _, walker: walker)
        self.work, self.trips, self.now, self.holds = Work(), trips, 0.0, {}
        graph = floor_graph_of(World.model_validate(world), CONFIG)
        self.controller = TrafficController(graph, {}, 0.0, work=self.work)

    def rounds(self, count, closed=()):
        """Returns the seconds of work in each."""
        spent, conditions = [], RouteConditions(frozenset(closed))
        for _ in range(count):
            self.now += 0.1
            for name, (at, goal) in self.trips.items():
                strips = Strip.of('', [goal]), Strip.of('', [at, goal])
                request = FloorRequest(Strip.of('', [at], 0.2), 0, *strips, True)
                self.controller.heard(name, FloorReport(1, self.now, request), self.now)
            before = self.work.seconds
            self.holds |= self.controller.decide(self.holds, conditions, self.now)
            spent.append(self.work.seconds - before)
        return spent

    def routes(self):
        return {name: self.controller.route_of(name) for name in self.trips}

    def served(self):
        walkers = self.controller.walkers.values()
        return {x.name for x in walkers if self.controller.dispatcher.serves_goals(x)}


def crossing(side, robots, seed=0):
    """Trips between different places of a square hall."""
    places = [complex(2 * x, 2 * y) for x in range(side) for y in range(side)]
    chosen = random.Random(seed).sample(places, 2 * robots)
    return {f'r{n}': (chosen[n], chosen[robots + n]) for n in range(robots)}


def test_a_new_leader_plans_a_crowd_in_rounds_that_leave_time_for_heartbeats(monkeypatch):
    floor = Floor(hall(24, 24), crossing(24, 64), monkeypatch)
    spent = floor.rounds(60)
    assert floor.served() == set(floor.trips)
    assert max(spent) < 0.06 < sum(sorted(spent)[-10:])


def test_a_closed_lane_replans_only_those_who_were_to_use_it(monkeypatch):
    trips = {'through': (1 + 1.8j, 17 + 1.8j), 'apart': (1 + 9j, 17 + 9j)}
    floor = Floor(shelves(rows=4), trips, monkeypatch)
    floor.rounds(15)
    before, searched, search = floor.routes(), [], Planner.search

    def recorded(planner, query, *more):
        searched.append(query.robot)
        return search(planner, query, *more)

    monkeypatch.setattr(Planner, 'search', recorded)
    floor.rounds(1, closed=[('c0', 'd0')])
    assert set(searched) == {'through'}
    assert floor.routes()['apart'] == before['apart']
    assert geometry.to_line(11 + 1.8j, floor.routes()['through']) > 0.9

    floor.rounds(15)
    assert geometry.to_line(11 + 1.8j, floor.routes()['through']) < 0.1


def test_a_robot_that_obstacles_surround_off_the_graph_is_left_to_its_skill(monkeypatch):
    controller, at = Floor(hall(4, 4), {}, monkeypatch).controller, 2.3 + 2.2j
    request = FloorRequest(
        Strip.of('', [at], 0.2),
        goals=Strip.of('', [6 + 6j]),
        path=Strip.of('', [at, 6 + 6j]),
        obstacles=Strip.of('', [at + 0.6 * side for side in (1, 1j, -1, -1j)]),
    )
    for now in (0.1, 0.9, 1.7):
        controller.heard('r', FloorReport(1, now, request), now)
        controller.decide({}, RouteConditions(), now)
    assert not controller.grant('r', 1, now, True).is_led


def test_a_detour_is_given_up_when_the_robot_that_caused_it_has_gone(monkeypatch):
    floor = Floor(hall(10, 5), {'r': (4j, 18 + 4j)}, monkeypatch)
    lies = FloorRequest(Strip.of('', [15 + 4j], 0.2), is_working=True, radius_cm=180)
    floor.controller.heard('other', FloorReport(1, 0.0, lies), 0.0)
    floor.rounds(15)
    detour_m = geometry.length(floor.routes()['r'])
    floor.controller.forget('other')
    del floor.holds['other']
    floor.rounds(15)
    assert geometry.length(floor.routes()['r']) < detour_m - 0.5


def test_compiled_and_plain_kernels_plan_the_same_routes(monkeypatch):
    monkeypatch.setattr('muster.core.floor.work.PLAIN_FACTOR', 1.0)
    routes = []
    for is_compiled in (True, False):
        with kernel.running(compiled=is_compiled):
            floor = Floor(hall(4, 4), crossing(4, 4), monkeypatch)
            floor.rounds(25)
        assert floor.served() == set(floor.trips)
        routes.append(floor.routes())
    assert routes[0] == routes[1]


def test_a_plain_kernel_compiles_no_callee_when_the_switch_comes_during_its_run(monkeypatch):
    monkeypatch.setattr(kernel._Switch, 'is_compiled', False)
    inner = kernel.kernel(lambda: 1)

    @kernel.kernel
    def outer():
        kernel.use_compiled(True)
        return inner()

    leader = contextvars.Context()
    assert leader.run(outer) == 1
    assert 'compiled' not in vars(inner)
    assert leader.run(kernel.is_compiled)


def test_planning_compiles_nothing_once_the_kernels_are_warm(monkeypatch):
    def compiled():
        kernels = (x for module in (intervals, order, shapes) for x in vars(module).values())
        used = (x for x in kernels if isinstance(x, kernel.Kernel) and 'compiled' in vars(x))
        return {x.__name__: len(x.compiled.signatures) for x in used}

    before = compiled()
    floor = Floor(hall(6, 6), crossing(6, 12), monkeypatch)
    floor.rounds(30)
    floor.rounds(30, closed=[('p2_2', 'p3_2')])
    assert compiled() == before == dict.fromkeys(before, 1)


@pytest.mark.parametrize('is_kept', [False, True])
def test_a_trial_changes_the_timetable_only_if_it_is_kept(is_kept):
    table = Timetable(floor_graph_of(WORLD, CONFIG), Work())
    crosses = Step('b', 2.5 + 5j, 2.5, 8.0, starts=9.0)
    first, instead = (
        Step('a', 2.5j, 5 + 2.5j, 8.0, starts=1.0),
        Step('a', 2.5j, 0, 4.0, starts=1.0),
    )
    table.replace('a', 0, [Step('a', 2.5j, 2.5j, is_held=True), first])
    table.replace('b', 0, [Step('b', crosses.a, crosses.a, is_held=True), crosses])
    table.retime(0.0, {})
    before = table.ends(crosses)
    with table.trial() as trial:
        table.replace('a', 1, [instead])
        table.retime(0.0, {})
        sooner, trial.is_kept = table.ends(crosses), is_kept
    assert sooner < before
    assert table.plans['a'][1] is (instead if is_kept else first)
    assert table.ends(crosses) == (sooner if is_kept else before)
    assert table.ahead_of(crosses) == ([] if is_kept else [first])
