# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fallen robots, robots of different sizes, and walls between robots, in virtual time."""

import math

import pytest

from muster.core.types import separation

from .floors import Site, hall


def least_gap_until_done(site, one, other, seconds):
    gaps = []

    def is_done():
        gaps.append(separation(site.pose(one), site.pose(other)))
        return site.ended() == site.asked

    site.until(is_done, seconds)
    return min(gaps, default=math.inf)


@pytest.mark.parametrize(('then', 'senses'), [('lies', False), ('dies', False), ('dies', True)])
def test_a_fallen_robot_holds_its_length(tmp_path, then, senses):
    starts = [(0, 2), (6, 2), (12, 6)]
    site = Site(tmp_path, hall(7, 4), starts, has_neighbours=senses, body={'height_m': 1.6})
    site.run.robots['r1'].body.fall()
    site.until(lambda: site.run.ledger.floor['r1'].footprint.is_fallen, 5)
    if then == 'dies':
        site.run.robots['r1'].crash()
        site.run.robots['r2'].crash()
        site.run.robots['r0'].crash()
        site.run.robots['r2'].boot()
        site.run.robots['r0'].boot()
        site.run.agenda.run(site.run.agenda.now + 15)
    site.submit('p6_1', robot='r0')
    assert least_gap_until_done(site, 'r0', 'r1', 60) > 1.6 + 0.25


def test_a_robot_walks_away_from_one_that_has_fallen_beside_it(tmp_path):
    site = Site(tmp_path, hall(5, 1), [(2, 0), (3, 0)], has_neighbours=False, body={'height_m': 2})
    site.run.robots['r0'].body.fall()
    site.until(lambda: site.run.ledger.floor['r0'].footprint.is_fallen, 5)
    site.submit('p4_0', robot='r1')
    assert least_gap_until_done(site, 'r0', 'r1', 30) > 0.95


def test_a_robot_that_gets_up_returns_the_floor_that_it_lay_on(tmp_path):
    site = Site(tmp_path, hall(3, 1), [(0, 0), (4, 1.5)], has_neighbours=False)
    site.run.robots['r1'].body.fall()
    site.submit('p2_0', robot='r0')
    site.run.agenda.run(site.run.agenda.now + 20)
    assert site.ended() == 0
    site.run.robots['r1'].body.stand_up()
    site.until_all_done(40)
