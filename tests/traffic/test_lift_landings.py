# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor before the doors of a lift stays free for the robot that rides it."""

import pytest
from cli.test_rehearsed_lifts import building

from muster.core.coordinator.base.effects import GrantFloor
from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import FloorReport, FloorRequest, Hold, Strip
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D, TaskSpec
from muster.execution.floor_guard import FloorGuard
from muster.execution.skills import BodyView, SkillStep, Twist2D
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import floor_graph_of
from muster.simulation.faults import Crash

from .floors import Site

CONFIG, WORLD = FloorConfig(), World(name='w', **building('a'))
CABIN_X, LANDING_X = 6.0, 4.2


@pytest.mark.parametrize('is_stuck', [False, True])
def test_no_floor_leads_into_a_lift_while_a_robot_is_stuck_on_another_landing(is_stuck):
    controller, holds = TrafficController(floor_graph_of(WORLD, CONFIG), {}, 0.0), {}
    path = Strip.of('ground', [2.5, CABIN_X])
    requests = {
        'rider': FloorRequest(
            Strip.of('ground', [2.5], TRACK_M), 0, None, path, True, True, zone='a'
        ),
        'other': FloorRequest(
            Strip.of('top', [LANDING_X], TRACK_M), 0, is_working=True, shut_in='a' * is_stuck
        ),
    }
    for name, request in requests.items():
        controller.heard(name, FloorReport(1, 0.0, request), 0.0)
    holds |= controller.decide(holds, RouteConditions(), 0.0)
    strip = controller.grant('rider', 1, 0.0, True).strip or requests['rider'].held
    assert (strip.line[-1].real < LANDING_X) == is_stuck


def test_a_robot_that_queues_for_a_lift_gives_back_its_floor_at_the_door():
    here, rider = Pose2D(1.0, 0.0, 0.0, 'top'), Strip.of('top', [CABIN_X], TRACK_M)
    guard = FloorGuard(CONFIG, WORLD.one_at_a_time(), None)
    into_door = Strip.of('top', [1.0, 4.5], TRACK_M)
    holds = {'waiter': Hold(0, (into_door,))}
    controller = TrafficController(floor_graph_of(WORLD, CONFIG), holds, 0.0)
    guard.begin_step(None, BodyView(0.0, here, Twist2D(), 1.0, False), 0.0)
    guard.held.line = into_door.line
    walks_in = SkillStep(Twist2D(0.5, 0.0, 0.0), path=(Pose2D(CABIN_X, 0.0, 0.0, 'top'),))
    leaves = FloorRequest(
        rider, 0, Strip.of('top', [0]), Strip.of('top', [CABIN_X, 0]), True, zone='a'
    )
    permit = None
    for now in (tenth / 10 for tenth in range(1, 60)):
        view = BodyView(now, here, Twist2D(), 1.0, False)
        guard.begin_step(permit, view, now)
        step = guard.steer(walks_in, view, ('', 'a'), now)
        guard.limit(step, view, TaskSpec(kind='go_to'), 'task', ('', 'a'), now)
        for name, request in (('waiter', guard.request), ('rider', leaves)):
            controller.heard(name, FloorReport(1, now, request), now)
        holds |= controller.decide(holds, RouteConditions(), now)
        permit = GrantFloor(controller.grant('waiter', 1, now, True), now + 2.5)
        line = guard.request.held.line
        assert now < 4.0 or all(abs(at - 4.5) > 1.0 for at in line), (now, line)
    assert guard.is_led


def test_a_robot_on_a_landing_returns_the_lift_to_one_that_has_restarted_in_the_cabin(tmp_path):
    """The first may not call the cabin, and the second may not leave it without the zone."""
    levels = [{'level': 'top'}, {'level': 'ground'}, {'level': 'ground'}]
    starts = [(CABIN_X, 0), (4.4, 0), (0, 5)]
    crashes = Crash(0.1, 10.0, ('r0',)), Crash(0.1, 6.0, ('r1',))
    site = Site(tmp_path, building('a') | {'name': 'w'}, starts, entries=levels, faults=crashes)
    site.submit('lobby_a_top', robot='r1')
    site.until(lambda: site.pose('r0').x < LANDING_X, 40)
