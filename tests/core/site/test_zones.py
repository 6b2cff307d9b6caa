# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Narrow parts of a roadmap: what belongs to them, where they end, and which of them are one."""

from __future__ import annotations

import cmath
import math
import random

import numpy as np
import pytest

from muster.core.site.zones import Narrows, Zones
from muster.core.types import ConfigurationError, Pose2D

PLACES = {
    'hall': Pose2D(0.0, 0.0),
    'corner': Pose2D(0.0, 5.0),
    'shelf': Pose2D(5.0, 0.0),
    'yard': Pose2D(10.0, 0.0),
    'store': Pose2D(10.0, 5.0),
    'ramp': Pose2D(15.0, 0.0),
}
LANES = (
    ('hall', 'corner'),
    ('hall', 'shelf'),
    ('shelf', 'yard'),
    ('yard', 'store'),
    ('yard', 'ramp'),
)


def zones(**marked: tuple[tuple[str, str], ...]) -> Zones:
    return Zones(PLACES, LANES, {name: Narrows(lanes) for name, lanes in marked.items()})


AISLE = (('shelf', 'hall'), ('shelf', 'yard'))


@pytest.mark.parametrize(
    ('x', 'y', 'zone'),
    [
        (5.0, 0.0, 'aisle'),
        (1.0, 0.5, 'aisle'),
        (9.0, -0.7, 'aisle'),
        (5.0, 0.8, ''),
        (0.0, 0.0, ''),
        (0.5, 0.0, ''),
        (9.5, 0.0, ''),
        (10.0, 3.0, ''),
    ],
)
def test_a_zone_is_the_floor_along_its_lanes_and_ends_before_robots_can_pass(
    x: float, y: float, zone: str
) -> None:
    assert zones(aisle=AISLE).at(Pose2D(x, y)) == zone


def test_refuges_are_a_few_steps_down_the_lanes_on_which_robots_can_pass() -> None:
    aisle = zones(aisle=AISLE)
    spots = (Pose2D(0.0, 1.5), Pose2D(11.5, 0.0), Pose2D(10.0, 1.5))
    assert set(aisle.refuges('aisle')) == set(spots)
    assert aisle.nearest_refuge('aisle', Pose2D(9.0, 1.0)) == spots[2]


def test_the_end_of_a_blind_alley_belongs_to_it() -> None:
    alley = zones(alley=(('yard', 'ramp'),))
    assert alley.at(PLACES['ramp']) == 'alley'
    assert set(alley.refuges('alley')) == {Pose2D(8.5, 0.0), Pose2D(10.0, 1.5)}


def test_a_way_leads_into_the_first_zone_on_it_if_that_is_near() -> None:
    both = zones(aisle=AISLE, ramp=(('yard', 'ramp'),))
    way = [PLACES[name] for name in ('corner', 'hall', 'shelf', 'yard', 'ramp')]
    assert both.ahead(way, 3.0) == ('', math.inf)
    assert both.ahead(way, 7.0) == ('aisle', pytest.approx(5.75, abs=0.11))
    assert both.ahead(way[3:], 3.0) == ('ramp', pytest.approx(0.75, abs=0.11))
    assert both.ahead(way[:2], 99.0) == both.ahead(way[:1], 99.0) == ('', math.inf)


def test_zones_without_a_refuge_between_them_are_one() -> None:
    joined = zones(west=(('hall', 'shelf'),), east=(('shelf', 'yard'),), ramp=(('yard', 'ramp'),))
    assert joined.names == ('east+west', 'ramp')
    assert joined.at(Pose2D(2.0, 0.0)) == joined.at(Pose2D(8.0, 0.0)) == 'east+west'
    assert joined.refuges('east+west') == (Pose2D(0.0, 1.5), Pose2D(10.0, 1.5))


def test_zones_that_meet_where_robots_can_pass_are_two() -> None:
    assert zones(aisle=AISLE, alley=(('yard', 'store'),)).names == ('aisle', 'alley')


@pytest.mark.parametrize(
    ('marked', 'complaint'),
    [
        ({'aisle': (('hall', 'ramp'),)}, 'no lane between hall and ramp'),
        ({'all': LANES}, 'no end at which robots can pass'),
    ],
)
def test_what_cannot_be_a_zone_is_refused(
    marked: dict[str, tuple[tuple[str, str], ...]], complaint: str
) -> None:
    with pytest.raises(ConfigurationError, match=complaint):
        zones(**marked)


def test_a_world_without_zones_has_none_anywhere() -> None:
    assert not Zones()
    assert Zones().at(PLACES['hall']) == Zones().ahead(list(PLACES.values()), 99.0)[0] == ''


@pytest.mark.parametrize('seed', range(20))
def test_a_pose_is_in_the_zone_whose_floor_it_is_on_for_any_lane(seed):
    rng = random.Random(seed)
    a, b = (Pose2D(rng.uniform(-9, 9), rng.uniform(-9, 9)) for _ in 'ab')
    places = {'a': a, 'b': b, 'far': Pose2D(3 * b.x - 2 * a.x + 9, 3 * b.y - 2 * a.y)}
    marked = {'narrow': Narrows((('a', 'b'),), rng.uniform(0.2, 2.0))}
    zones = Zones(places, [('a', 'b'), ('b', 'far')], marked)
    points = np.array([(rng.uniform(-11, 11), rng.uniform(-11, 11)) for _ in range(5000)])
    expected = zones.at_points(points, '', 0.0)
    assert 'narrow' in expected
    assert [zones.at(Pose2D(x, y)) for x, y in points.tolist()] == expected


@pytest.mark.parametrize('degrees', [40, 45, 50, 60, 75, 90])
def test_other_lanes_of_a_junction_pass_a_zone_at_a_distance(degrees):
    aside = cmath.rect(3.0, math.radians(degrees))
    places = {'a': Pose2D(0, 0), 'b': Pose2D(5, 0), 'c': Pose2D(9, 0)}
    places['spur'] = Pose2D(aside.real, aside.imag)
    zones = Zones(places, [('a', 'b'), ('b', 'c'), ('a', 'spur')], {'z': Narrows((('a', 'b'),))})
    for step in range(31):
        at = step / 30 * aside - 0.25j * aside / abs(aside)  # a body strays towards the zone
        assert zones.at(Pose2D(at.real, at.imag)) == ''
    assert zones.at(Pose2D(1.5, 0)) == zones.at(Pose2D(4.2, 0)) == 'z'
