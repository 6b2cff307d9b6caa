# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Aisles are found from the geometry, and passages conflict exactly where bodies would meet."""

import itertools

import pytest

from muster.core.site.rules import RouteConditions
from muster.core.traffic.guide import Guide, Permit
from muster.core.traffic.slots import conflict
from muster.core.types import Pose2D, separation
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import traffic_of

from .floors import shelves

Y = 1.8


def found(contents):
    return traffic_of(World.model_validate(contents))


def slots(aisles, *points):
    here, *path = (Pose2D(*at) if isinstance(at, tuple) else Pose2D(at, Y) for at in points)
    return aisles.passage(here, path, 3.0, [lambda move: True]).slots


@pytest.mark.parametrize(('width', 'metres'), [(0.9, 16), (1.2, 16), (1.5, 16), (1.7, 0), (3, 0)])
def test_a_lane_is_an_aisle_where_two_bodies_cannot_pass(width, metres):
    aisles, _ = found(shelves(width=width))
    assert sum(piece.length for piece in aisles.pieces) == pytest.approx(metres, abs=0.5)


def test_the_world_says_how_much_room_its_robots_need():
    assert found(shelves(width=1.7, passing_m=2.0))[0]
    assert not found(shelves(passing_m=0))[0]


def test_a_zone_stays_a_zone():
    lanes = list(itertools.pairwise(['w0', 'a0', 'b0', 'c0', 'd0', 'e0']))
    aisles, _ = found(shelves(zones={'z': {'lanes': lanes, 'width': 1.2}}))
    assert aisles.at(Pose2D(9, Y)) is None
    assert aisles.at(Pose2D(9, Y + 2.4)) is not None


@pytest.mark.parametrize('has_shelves', [True, False])
def test_a_zone_of_kind_aisle_admits_followers_whatever_the_geometry(has_shelves):
    lanes = list(itertools.pairwise(['w0', 'a0', 'b0', 'c0', 'd0', 'e0']))
    contents = shelves(zones={'z': {'lanes': lanes, 'kind': 'aisle'}})
    contents |= {} if has_shelves else {'boxes': []}
    aisles, _ = found(contents)
    assert not World.model_validate(contents).one_at_a_time()
    assert not conflict(slots(aisles, 4, 14), slots(aisles, 3.5, 14))
    assert conflict(slots(aisles, 4, 14), slots(aisles, 14, 4))
    assert aisles.at(Pose2D(4, Y)) is None, 'the lane across its end stays open'


def test_a_marked_aisle_needs_lanes_that_exist():
    with pytest.raises(ValueError, match=r'zones\.z.*a0 and d0'):
        found(shelves(zones={'z': {'lanes': [('a0', 'd0')], 'kind': 'aisle'}}))


@pytest.mark.parametrize(
    ('first', 'second', 'is_conflict'),
    [
        ((4, 14), (3.5, 14), False),
        ((4, 14), (14, 4), True),
        ((4, 8), (3.5, 14), False),  # a path that ends inside leaves ahead
        ((4, 8), (14, 12), True),
        ((4, 6, 4), (14, 12, 14), False),
        ((4, 8, 4), (14, 8, 14), True),
        ((4, 8, 4), (3.5, 14), True),
        ((6, 4), (11.5, 14), False),
    ],
)
def test_passages_conflict_where_bodies_would_meet(first, second, is_conflict):
    aisles, _ = found(shelves())
    assert conflict(slots(aisles, *first), slots(aisles, *second)) == is_conflict


def test_narrow_corridors_that_cross_admit_one_stream_at_a_time():
    boxes = [
        {'name': f'{x} {y}', 'center': (x, y), 'size': (4, 4, 2)}
        for x, y in itertools.product((-2.6, 2.6), repeat=2)
    ]
    ends = {'w': (-6, 0), 'e': (6, 0), 's': (0, -6), 'n': (0, 6)}
    places = {name: {'x': x, 'y': y} for name, (x, y) in (ends | {'x': (0, 0)}).items()}
    world = {'name': 'w', 'bounds': (-9, -9, 9, 9), 'boxes': boxes, 'places': places}
    aisles, _ = found(world | {'lanes': [('x', name) for name in ends]})

    def through(start, goal):
        return slots(aisles, ends[start], (0, 0), ends[goal])

    assert aisles.at(Pose2D(0, 0)) is not None
    assert conflict(through('w', 'e'), through('s', 'n'))
    assert not conflict(through('w', 'e'), through('w', 'n'))


def test_waiting_robots_get_spots_of_their_own_off_the_lanes():
    world = World.model_validate(shelves(rows=3))
    aisles, spots = traffic_of(world)
    mouth, taken = Pose2D(4.1, Y + 2.4), []
    for _ in range(4):
        taken.append(spots.choose(mouth, Pose2D(3.5, Y + 2.4), taken))
    assert all(separation(a, b) > 0.85 for a, b in itertools.combinations(taken, 2))
    assert not any(world.roadmap().lanes_near(spot, 0.8) for spot in taken)
    assert all(aisles.at(spot) is None for spot in taken)


@pytest.mark.parametrize('towards', [(3.5, Y), (5.0, Y + 3)])
def test_a_body_that_has_strayed_into_an_aisle_asks_for_a_way_out_and_takes_it(towards):
    guide, here = Guide(*found(shelves())), Pose2D(5.15, Y)
    ahead = Pose2D(4.8, Y)
    guide.update(here, [Pose2D(*towards)], ahead, Permit(), RouteConditions(), (), 0.0)
    assert guide.demand.is_inside
    assert guide.must_stand
    permit = Permit(guide.demand.wants)
    guide.update(here, [Pose2D(*towards)], ahead, permit, RouteConditions(), (), 0.1)
    assert not guide.must_stand
    assert guide.demand.needs
