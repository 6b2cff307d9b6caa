# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle holds all floor that it may be on, and is released only committed grants."""

import pytest
from tests.core.floor.desk import Desk, strip
from tests.plane import first, pose, ticks
from tests.small_sites import RING, STREET, site

from muster.core.services.vehicles.types.config import VehicleConfig
from muster.extensions.vehicles.rules.driver import Aim, Driver
from muster.extensions.vehicles.rules.routes import RoutePlanner

from .test_routes import SIDING
from .values import lanes_of, order, record, state

METRES = site({f'p{n}': n for n in range(30)})


class Cart(Desk):
    def __init__(self, world=STREET, speed=1.0, **vehicle):
        super().__init__(world, vehicles=['cart'])
        self.lanes, self.speed = lanes_of(world), speed
        self.driver = Driver(VehicleConfig('cart', **vehicle), self.controller, RoutePlanner())

    def round(
        self, shown, release=None, aim=None, is_committed=True, may_extend=True, is_busy=False
    ):
        """It takes a quarter of a second. Returns the next update, if one is due."""
        recorded, hold = record(release, speed=self.speed), self.ledger.get('cart')
        self.driver.locate(recorded, shown, shown.pose, self.lanes, self.now)
        update = self.driver.drive(recorded, shown, aim, hold, may_extend, is_busy, self.now)
        self.driver.report(hold, self.now)
        self.wait(0.25)
        if not is_committed:
            self.ledger['cart'] = hold
        return update

    def next_order(self, *arguments, within_s=1, **options):
        """The seconds until the next update, and that update."""
        updates = ((x, self.round(*arguments, **options)) for x in ticks(within_s))
        return first(lambda one: one[1], updates) or (None, None)


def places(nodes):
    return ''.join(x.place for x in nodes)


@pytest.mark.parametrize(
    ('release', 'shown', 'line'),
    [
        (order(), state(1 + 0.05j), (1, 4, 8)),
        (order(), state(1 + 0.3j), (1 + 0.3j, 1, 4, 8)),
        (order(), state(6), (6, 4, 8)),
        (order(), state(6, 2), (6, 8)),
        (order(), state(6, order_id=''), (6, 8)),
        (order(), state(-1, order_id=''), (-1, 0, 4, 8)),
        (order(2, is_cancelled=True), state(5, 2), (5, 8, 5, 4)),
        (order(is_over=True), state(1), (1,)),
        (None, state(1, base=(pose(4), pose(4, level='up'), pose(8))), (1, 4)),
        (None, state(0, edge=(pose(2j), pose(4))), (0, 2j, 4, 2j, 0)),
    ],
)
def test_the_floor_of_a_vehicle_is_its_position_and_the_base_that_it_has_not_passed(
    release, shown, line
):
    cart = Cart()
    cart.round(shown, release, may_extend=False)
    assert cart.ledger['cart'].strips == (strip(*line, room_m=0.2 + 0.5 - 0.25),)


def test_a_line_that_is_too_long_for_a_strip_is_covered_by_its_room():
    cart = Cart()
    cart.round(state(edge=tuple(pose(n / 10) for n in range(31))))
    assert cart.ledger['cart'].strips == (strip(0, room_m=3.45),)


@pytest.mark.parametrize(('at', 'has_jumped'), [(3.5, False), (3.6, True)])
def test_a_position_that_jumps_keeps_the_former_floor_until_it_jumps_back(at, has_jumped):
    cart = Cart(speed=3)
    for x in (0, at, at):
        cart.round(state(x))
    doubt = cart.ledger['cart'].doubt
    assert (doubt and doubt.elsewhere) == ((strip(0, room_m=0.45),) if has_jumped else None)
    assert Driver(VehicleConfig('cart'), cart.controller, RoutePlanner()).has_jumped == has_jumped
    cart.round(state(0))
    assert not cart.driver.has_jumped


def test_a_vehicle_that_is_not_heard_only_gains_floor():
    cart = Cart(home='b')
    for radius_m, base, held in (
        (0.501, (), strip(4, room_m=0.46)),
        (0.2, (8, 12), strip(4, 8, 12, room_m=0.46)),
        (1, (8, 12), strip(4, 8, 12, room_m=0.95)),
    ):
        cart.driver.presume(record(radius_m=radius_m), list(map(pose, base)), cart.lanes, cart.now)
        cart.decide()
        assert held in cart.controller.walkers['cart'].strips


def test_a_node_is_released_only_after_its_grant_is_committed():
    cart, aim = Cart(), Aim(('f',), ('pick', ''), True)
    cart.round(state())
    assert cart.next_order(state(), aim=aim, is_committed=False) == (None, None)
    _, made = Cart().next_order(state(), aim=aim)
    assert (places(made.base), places(made.nodes), made.action.type, made.is_for_work) == (
        'abc',
        'abcdef',
        'pick',
        True,
    )


@pytest.mark.parametrize(('x', 'base'), [(6, 'ab'), (2, None)])
def test_no_edge_is_released_that_a_robot_is_near(x, base):
    cart = Cart()
    cart.report('robot', x + 1.2j)
    _, made = cart.next_order(state(), aim=Aim(('f',)))
    assert (made and places(made.base), cart.driver.waits_for) == (base, 'robot')


@pytest.mark.parametrize(
    ('vehicle', 'metres'),
    [({'speed': 0.1}, 4), ({'speed': 2}, 8), ({'takes_updates': False}, 12), ({'speed': 50}, 22)],
)
def test_the_base_is_as_long_as_the_vehicle_needs(vehicle, metres):
    assert (
        Cart(METRES, **vehicle).next_order(state(), aim=Aim(('p29',)))[1].base[-1].pose.x == metres
    )


@pytest.mark.parametrize(
    ('at', 'may_extend', 'base'), [(5, True, None), (5.1, True, 'bcd'), (5.1, False, None)]
)
def test_the_base_is_extended_shortly_before_its_end(at, may_extend, base):
    _, made = Cart().next_order(state(at, 2), order(), Aim(('f',)), may_extend=may_extend)
    assert (made and places(made.base)) == base


@pytest.mark.parametrize(
    ('aim', 'is_for_work'),
    [(None, False), (Aim(('c',), None, True), True), (Aim(('c',), ('pick', ''), True), False)],
)
def test_an_order_that_is_to_go_no_further_loses_its_horizon(aim, is_for_work):
    made = Cart().round(state(), order(), aim)
    assert (places(made.nodes), made.action, made.is_for_work) == ('abc', None, is_for_work)


def test_a_charging_vehicle_is_unplugged_before_it_gets_an_order():
    cart, shown, aim = Cart(), state(is_charging=True), Aim(('a',), ('pick', ''))
    assert cart.round(shown, aim=aim) is None and cart.driver.must_unplug
    cart.driver.unplugs_itself = True
    assert cart.round(shown, aim=aim).released_action.type == 'pick'


@pytest.mark.parametrize(('is_silent', 'seconds'), [(False, 4.5), (True, 0.25)])
def test_a_vehicle_goes_round_a_robot_that_stays(is_silent, seconds):
    cart = Cart(RING)
    cart.report('robot', 4 + 1.2j)
    if is_silent:
        cart.silence('robot')
    after_s, made = cart.next_order(state(), aim=Aim(('b',)), within_s=9)
    assert (after_s, places(made.nodes)) == (seconds, 'adcb')


@pytest.mark.parametrize(('seconds', 'route'), [(299.75, 'adcb'), (300, 'ab')])
def test_a_vehicle_avoids_the_point_that_it_could_not_pass_for_five_minutes(seconds, route):
    cart = Cart(RING)
    cart.round(state(base=(pose(8),)))
    cart.driver.avoid_ahead(cart.now)
    cart.now += seconds
    assert places(cart.next_order(state(), aim=Aim(('b',)))[1].nodes) == route


@pytest.mark.parametrize(
    ('aim', 'is_busy', 'seconds'),
    [(None, False, 1.5), (Aim(('d',)), False, 6.5), (None, True, None)],
)
def test_a_vehicle_makes_room_for_a_robot_that_it_holds_up(aim, is_busy, seconds):
    cart = Cart(SIDING)
    cart.report('robot', 5.4, path=(5.4, 0))
    after_s, made = cart.next_order(state(4), aim=aim, is_busy=is_busy, within_s=9)
    assert (after_s, made and places(made.nodes)) == (seconds, seconds and 'bs')


@pytest.mark.parametrize(('robot_at', 'seconds'), [(5.4, 60), (0, 0.25)])
def test_a_vehicle_that_has_made_room_waits_until_the_robot_has_left_its_way(robot_at, seconds):
    cart, aim = Cart(SIDING), Aim(('d',))
    cart.report('robot', 5.4, path=(5.4, 0))
    cart.next_order(state(4), aim=aim, within_s=9)
    cart.report('robot', robot_at)
    assert cart.next_order(state(4 + 3j), aim=aim, within_s=70)[0] == pytest.approx(
        seconds, abs=0.25
    )


def test_a_vehicle_leaves_a_meeting_place_for_a_robot_and_returns_when_its_partner_comes():
    cart = Cart(SIDING)
    cart.report('robot', 5.4, path=(5.4, 0))
    cart.round(state(4), is_busy=True)
    for lacks_partner, now in ((False, 17), (True, 76)):
        assert first(cart.driver.courtesy.must_leave, ticks(30, 10)) == 16
        assert cart.driver.courtesy.stays_away(
            True, now - 0.25
        ) and not cart.driver.courtesy.stays_away(lacks_partner, now)


@pytest.mark.parametrize('is_working', [False, True])
def test_a_vehicle_backs_off_only_for_a_robot_that_would_use_the_room(is_working):
    cart = Cart(SIDING)
    cart.report('robot', 5.4, can_make_room=True, is_working=is_working)
    cart.controller.is_loading = True  # The robot gets no route of its own.
    _, made = cart.next_order(state(4), aim=Aim(('d',)), within_s=12)
    assert (made is None) == is_working
