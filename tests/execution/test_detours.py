# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that walks round something in its aisle keeps to closed and one-way lanes."""

import pytest
from tests.plane import pose
from tests.small_sites import site

from muster.core.site.rules import RouteConditions
from muster.skills.navigation import Navigator
from muster.skills.routing import Router
from muster.skills.standoff import Standoff

from .body import view

SHELF = {'name': 'shelf', 'center': (2.0, 0.9), 'size': (2.0, 0.6, 1.6)}
SOUTH = {'name': 'south', 'center': (2.0, -2.1), 'size': (12.0, 3.0, 1.6)}


@pytest.mark.parametrize(
    ('one_way', 'closed', 'goes_round'),
    [([], [], True), ([('d', 'c')], [], True), ([('c', 'd')], [], False), ([], ['cd'], False)],
    ids=['open', 'one-way with it', 'one-way against it', 'closed'],
)
def test_the_next_aisle_is_a_way_round_only_if_it_may_be_walked(one_way, closed, goes_round):
    places = {'a': 0, 'b': 4, 'c': 4 + 1.8j, 'd': 1.8j}
    router = Router(site(places, ['ab', 'bc', 'cd', 'da'], boxes=[SHELF, SOUTH], one_way=one_way))
    router.heed(RouteConditions(frozenset(map(tuple, closed))))
    body, standoff = view(0.9, now_s=3.0, neighbours=(pose(2),)), Standoff(router)
    standoff.begin(body, (pose(4),), router, since_s=0.0, movers=())
    assert (standoff.target(body) is not None) == goes_round


@pytest.mark.parametrize('mover', ['ahead', 'behind'])
def test_a_robot_makes_way_early_only_for_somebody_who_has_moved(mover):
    walls = [{'start': (4, y), 'end': (4, 12 * y)} for y in (-0.55, 0.55)]
    router = Router(site({'a': 0, 'b': 8}, ['ab'], walls=walls))
    navigator = Navigator(router, pose(8))
    for tick in range(80):
        step = 0.02 * max(0, 20 - tick)
        others = 4 + step * (mover == 'ahead'), 1.5 + 1j + step * (mover == 'behind')
        leg = navigator.step(view(2.8, now_s=0.05 * tick, neighbours=tuple(map(pose, others))))
    assert (leg.path[0].x < 4) == (mover == 'ahead')
