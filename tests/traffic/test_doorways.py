# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Doorways and cramped dead ends are reserved like aisles."""

import itertools

import pytest

from muster.core.site.rules import RouteConditions
from muster.core.traffic.guide import Guide, Permit
from muster.core.traffic.slots import conflict
from muster.core.types import Pose2D
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import traffic_of

from .floors import Site, closet, two_rooms

WEST, EAST = Pose2D(3, 3), Pose2D(5, 3)


def guide_of(contents):
    return Guide(*traffic_of(World.model_validate(contents)))


def look(guide, here, *path, permit=Permit(), ahead=None):
    guide.update(here, path, ahead or here, permit, RouteConditions(), (), 0.0)
    return guide.demand.wants


@pytest.mark.parametrize(
    ('thickness', 'shift', 'slant'), list(itertools.product((0.02, 0.3), (0, 0.07, 0.1), (0, 1.0)))
)
@pytest.mark.parametrize(('width', 'is_narrow'), [(1.0, True), (1.4, True), (2.2, False)])
def test_a_doorway_is_found_in_any_wall_at_any_angle(width, is_narrow, thickness, shift, slant):
    x, half = 4 + shift, (width + thickness) / 2
    spans = ((0, 3 - half), (3 + half, 6))
    walls = [{'start': (x, a), 'end': (x, b), 'thickness': thickness} for a, b in spans]
    places = {'a': {'x': 1, 'y': 3 - slant}, 'b': {'x': 7, 'y': 3 + slant}}
    world = two_rooms() | {'walls': walls, 'places': places, 'lanes': [('a', 'b')]}
    aisles, _ = traffic_of(World.model_validate(world))
    assert (aisles.at(Pose2D(x, 3)) is not None) == is_narrow
    assert all(aisles.at(Pose2D(x + side, 3)) is None for side in (-1.2, 1.2))


def test_a_doorway_admits_one_direction_at_a_time():
    east, follower, west = (
        look(guide_of(two_rooms()), *way)
        for way in ((WEST, EAST), (Pose2D(2, 3), EAST), (EAST, WEST))
    )
    assert conflict(east, west)
    assert east == follower


def test_a_closet_admits_one_robot():
    first, second = (look(guide_of(closet()), Pose2D(x, 3), Pose2D(4.8, 3)) for x in (2, 3))
    assert conflict(first, second)


def test_a_closet_with_a_dock_keeps_others_out_until_its_robot_has_settled():
    world = closet()
    world['walls'][2:] = [
        {'start': a, 'end': b} for a, b in itertools.pairwise(([4, 2], [7, 2], [7, 4], [4, 4]))
    ]
    world['places'] |= {'east': {'x': 5, 'y': 3}, 'dock': {'x': 6.2, 'y': 3, 'kind': 'dock'}}
    world['lanes'].append(['east', 'dock'])
    guide, dock = guide_of(world), Pose2D(6.2, 3)
    wants = look(guide, WEST, dock)
    assert conflict(wants, look(guide_of(world), Pose2D(2, 3), dock))
    for here, now, needs in ((Pose2D(4.5, 3), 3, wants), (dock, 10, wants), (dock, 30, set())):
        guide.update(here, (dock,), here, Permit(wants), RouteConditions(), (), now)
        assert guide.demand.needs == needs


@pytest.mark.parametrize('here', [Pose2D(3.5, 3), Pose2D(3.7, 4.5)])
def test_a_goal_in_a_doorway_is_reserved_from_close_by_and_from_the_side(here):
    assert look(guide_of(two_rooms()), here, Pose2D(3.8, 3))


def test_a_refused_body_waits_on_its_own_side_and_keeps_its_request():
    guide = guide_of(two_rooms())
    wants = look(guide, Pose2D(3.7, 3), EAST)
    look(guide, Pose2D(3.7, 3), EAST, permit=Permit(refused=wants))
    assert guide.wait_at.x < 4
    assert abs(guide.wait_at.y - 3) > 0.9
    assert look(guide, Pose2D(1, 5), WEST, EAST, permit=Permit(refused=wants)) == wants


@pytest.mark.parametrize('has_lapsed', [True, False])
def test_work_without_a_leader_goes_on_through_doorways(has_lapsed):
    guide = guide_of(two_rooms())
    look(guide, Pose2D(3.5, 3), EAST, permit=Permit(has_lapsed=has_lapsed), ahead=Pose2D(4, 3))
    assert guide.must_stand != has_lapsed
    assert (guide.wait_at is None) == has_lapsed


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('world', [two_rooms(), closet()])
def test_a_crowd_gets_through_a_doorway_both_ways(tmp_path, world):
    site = Site(tmp_path, world, [(1, 1.5), (1, 4.5), (2.5, 1.5)])
    for _ in range(5):
        site.submit('east', 'west')
    site.until_all_done(180)
    assert site.run.traffic.crowd.most_in_aisles > 0
    assert all(not task.failed_on for task in site.run.ledger.tasks.values())
