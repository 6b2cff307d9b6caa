# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""How crowding and refusals change the route of one body."""

import pytest

from muster.core.site.rules import RouteConditions
from muster.core.traffic.guidance import expected_delays
from muster.core.traffic.guide import Guide, Permit
from muster.core.types import FALLEN, Blocker, Delay, Pose2D
from muster.execution.skills import BodyView, Twist2D
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import traffic_of
from muster.skills.navigation import Navigator
from muster.skills.routing import Router

from .floors import shelves

CORNER, GOAL = Pose2D(3.5, 0.0), Pose2D(3.5, 6.0)
BUSY = (Delay('far', 'away', 1.0),)


def first_waypoint(conditions, **more):
    """Of a body that stands 3.5 m before a corner."""
    xy = {'start': (0, 0), 'corner': (3.5, 0), 'goal': (3.5, 6), 'far': (20, 0), 'away': (20, 6)}
    contents = {
        'name': 'w',
        'bounds': [-3, -3, 23, 9],
        'places': {name: {'x': x, 'y': y} for name, (x, y) in xy.items()},
        'lanes': [['start', 'corner'], ['corner', 'goal'], ['far', 'away']],
    }
    navigator = Navigator(Router(World.model_validate(contents | more)), GOAL)
    body = BodyView(0.0, Pose2D(0, 0), Twist2D(), 1.0, False, (), conditions=conditions)
    at = navigator.step(body).path[0]
    return Pose2D(at.x, at.y)


def test_a_body_crosses_open_floor_diagonally_only_when_the_floor_is_crowded():
    assert first_waypoint(RouteConditions(delays=BUSY)) == GOAL
    assert first_waypoint(RouteConditions()) == CORNER


@pytest.mark.parametrize(
    'more',
    [
        {'boxes': [{'name': 'pallet', 'center': [1.1, 3.4], 'size': [0.4, 0.4, 1]}]},
        {'one_way': [['corner', 'goal']]},
        {'speed_limits': [{'speed': 0.3, 'lanes': [['corner', 'goal']]}]},
    ],
)
def test_a_body_keeps_to_the_lanes_beside_an_obstacle_or_a_rule(more):
    assert first_waypoint(RouteConditions(delays=BUSY), **more) == CORNER


def test_a_body_keeps_to_the_lanes_beside_a_fallen_robot():
    fallen = Blocker('r1', FALLEN, Pose2D(3.5, 3.0), (('corner', 'goal'),))
    assert first_waypoint(RouteConditions(blockers=(fallen,), delays=BUSY)) == CORNER


def test_walking_against_the_flow_is_cheaper_than_a_lap_until_the_floor_is_full():
    world = World.model_validate(shelves())
    aisles, _ = traffic_of(world)
    roadmap = world.roadmap()

    def longest_route(crowding):
        roadmap.set_conditions(RouteConditions(delays=expected_delays(aisles, crowding)))
        west, pick, east = map(world.pose_of, ('dock_w0', 'b0', 'dock_e0'))
        trips = ((west, east), (east, west))
        return max(len(roadmap.route(a, pick) + roadmap.route(pick, b)) for a, b in trips)

    assert longest_route(0.07) == longest_route(0.0) < longest_route(0.2)


class Refused:
    """A body at the mouth of an aisle whose passage is queued."""

    def __init__(self):
        self.guide = Guide(*traffic_of(World.model_validate(shelves())))
        self.look(Pose2D(4, 1.8), Pose2D(14.5, 1.8), 0.0)

    def look(self, here, goal, now):
        permit = Permit(refused=self.guide.demand.wants)
        self.guide.update(here, [goal], here, permit, RouteConditions(), (), now)
        return sum(one.metres for one in self.guide.delays)

    def detour_m(self, until_s):
        return [self.look(Pose2D(4, 1.8), Pose2D(14.5, 1.8), at) for at in range(until_s)][-1]


def test_a_body_keeps_its_turn_while_an_aisle_drains_and_then_accepts_longer_detours():
    assert 0 < Refused().detour_m(2) == Refused().detour_m(25) < Refused().detour_m(45)


def test_a_refusal_lasts_while_the_body_walks_to_the_next_aisle():
    body = Refused()
    metres = body.detour_m(2)
    assert body.look(Pose2D(2, 4.2), Pose2D(1, 4.2), 25.0) == metres
    assert body.look(Pose2D(2, 4.2), Pose2D(1, 4.2), 60.0) == 0
