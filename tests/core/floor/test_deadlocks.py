# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two skills that steer by themselves each hold floor that the other needs."""

import pytest
from msgspec.structs import replace
from tests.traffic.floors import hall, two_rooms

from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import FloorReport, FloorRequest, Stall, Strip
from muster.core.progress.monitor import ProgressMonitor
from muster.core.site.rules import RouteConditions
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import floor_graph_of

from .test_grants import CONFIG


@pytest.mark.parametrize(('stood_s', 'is_recalled'), [(5, False), (12, True)])
def test_floor_is_recalled_once_both_robots_have_stood_for_long(stood_s, is_recalled):
    world, lanes = World.model_validate(hall(4, 4)), RouteConditions()
    graph = floor_graph_of(world, CONFIG)
    controller = TrafficController(graph, {}, 0.0)
    monitor = ProgressMonitor(graph, controller.walkers, 0.0)
    robots = {'a': (0j, 4, 4j), 'b': (4 + 1.1j, 1.1j, 4 - 2j)}
    for now in range(1, 7):
        for name, (at, held_to, wanted) in robots.items():
            held, path = Strip.of('', [at, held_to], 0.2), Strip.of('', [at, wanted])
            request = FloorRequest(held, 0, path=path, needs_floor=True, is_working=True)
            report = FloorReport(1, now, request, stall=Stall(stood_s))
            controller.heard(name, report, now)
            monitor.heard(name, report)
        controller.decide({}, lanes, now)
        monitor.tick(world.roadmap(), lanes, {}, now)
        controller.note_stalls(monitor.stuck, monitor.deadlocked)
    grants = [controller.grant(name, 1, now, True) for name in robots]
    assert [one.waits_for for one in grants] == ['b', 'a']
    assert [one.is_recalled for one in grants] == [is_recalled] * 2


def test_a_robot_without_a_route_may_wait_for_one_that_reports_no_path():
    """The other robot is idle, and may be walking aside by the leader's plan."""
    wall = {'start': [3, -5], 'end': [3, 20]}
    world = World.model_validate(two_rooms() | {'walls': [wall], 'lanes': [['behind', 'east']]})
    controller = TrafficController(floor_graph_of(world, CONFIG), {}, 0.0)
    goal, path = Strip.of('', [1 + 3j]), Strip.of('', [7 + 3j, 1 + 3j])
    reports = {
        'a': FloorReport(1, 0, FloorRequest(Strip.of('', [7 + 3j], 0.2), 0, goal, path)),
        'b': FloorReport(1, 0, FloorRequest(Strip.of('', [5 + 3j], 0.2), 0), can_make_room=True),
    }
    is_led = []
    for now in range(1, 4):
        for name, report in reports.items():
            controller.heard(name, replace(report, sent_at=now), now)
        controller.walkers['a'].wait_for('b')
        controller.note_stalls((), ('a', 'b'))
        controller.decide({}, RouteConditions(), now)
        is_led.append(controller.grant('a', 1, now, True).is_led)
    assert is_led == [True, False, False]  # Its skill looks for a way by itself.
