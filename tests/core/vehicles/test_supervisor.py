# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle that strays, stalls or ignores what it is told is noticed in time."""

import pytest
from tests.plane import first, ticks

from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import VehicleError
from muster.core.services.vehicles.types.records import Halt, Work
from muster.extensions.vehicles.rules.orders import Standing
from muster.extensions.vehicles.rules.supervisor import Supervisor

from .test_orders import FAILED, RUNNING, WHOLE
from .values import ORDER, PREVIOUS, order, record, state


@pytest.fixture
def supervisor():
    return Supervisor(VehicleConfig('cart'))


@pytest.mark.parametrize(
    ('release', 'shown', 'strays'),
    [
        (order(2), state(2 + 0.6j), False),
        (order(2), state(2 + 0.61j), True),
        (order(2), state(4.7, 2), True),
        (order(2), state(9j, is_automatic=False), False),
        (order(2), state(9j, order_id=PREVIOUS), False),
        (order(2), state(pose=None), False),
        (order(3, 1), state(0), False),
        (order(2, is_cancelled=True), state(8.5, 2, is_driving=True), False),
        (order(2, is_cancelled=True), state(8.7, 4, is_driving=True), True),
        (order(2, is_cancelled=True), state(8.7, 4), False),
    ],
)
def test_a_vehicle_strays_when_it_leaves_its_base(supervisor, release, shown, strays):
    supervisor.follow(record(release), shown, 10, 10)
    assert bool(supervisor.straying(release, shown)) == strays


@pytest.mark.parametrize(
    ('before', 'at', 'time'), [(order(2), 3 + 0.6j, None), (order(2), 3 + 0.7j, 10), (None, 3, 12)]
)
def test_a_position_may_lag_on_the_previous_base(supervisor, before, at, time):
    release, shown = order(3, 1, update=1), state(at, 2)
    supervisor.follow(record(before), shown, 10, 10)
    assert (
        first(
            lambda now: (
                supervisor.follow(record(release), shown, now, now)
                or supervisor.straying(release, shown)
            ),
            ticks(20, 10),
        )
        == time
    )


@pytest.mark.parametrize(
    ('release', 'shown', 'cancels_at', 'alerts_at'),
    [
        (order(), state(is_driving=True), 11.5, 13),
        (order(), state(is_driving=True, is_paused=True), 13, 13),
        (order(), state(), None, 13),
        (order(), state(is_paused=True), None, None),
        (order(), state(is_estopped=True), None, None),
        (order(), None, None, 13),
        (order(is_over=True), None, None, None),
    ],
)
def test_a_pause_that_is_not_obeyed_cancels_the_order_and_alerts(
    supervisor, release, shown, cancels_at, alerts_at
):
    for now in ticks(15, 10):
        supervisor.follow(record(release, halt=Halt.WANTED), shown, now, now)
        assert supervisor.ignores_pause == (now >= (cancels_at or 99))
        assert bool(supervisor.unconfirmed_stop) == (now >= (alerts_at or 99))
    supervisor.follow(record(release), shown, 16, 16)
    assert not (supervisor.ignores_pause or supervisor.unconfirmed_stop)


@pytest.mark.parametrize(('between', 'alerts'), [(Halt.WANTED, False), (Halt.NONE, True)])
def test_a_confirmed_pause_holds_through_silence_but_not_for_the_next_pause(
    supervisor, between, alerts
):
    supervisor.follow(record(order(), halt=Halt.WANTED), state(is_paused=True), 0, 0)
    for now, halt in ((1, between), (2, Halt.WANTED), (9, Halt.WANTED)):
        supervisor.follow(record(order(), halt=halt), None, 0, now)
    assert bool(supervisor.unconfirmed_stop) == alerts


@pytest.mark.parametrize(('halt', 'time'), [(Halt.ENDING, 20), (Halt.WANTED, None)])
def test_a_pause_that_does_not_end_is_noticed(supervisor, halt, time):
    assert (
        first(
            lambda now: (
                supervisor.follow(record(halt=halt), state(is_paused=True), now, now)
                or supervisor.stays_paused
            ),
            ticks(30, 10),
        )
        == time
    )


@pytest.mark.parametrize(
    ('release', 'shown', 'copies', 'complains_s', 'gives_up_s'),
    [
        (order(), state(), None, 30, 60),
        (WHOLE, state(12, 6), None, 30, 60),
        (order(), state(8, 4), None, None, None),
        (order(), state(is_paused=True), None, None, None),
        (order(), state(is_estopped=True), None, None, None),
        (order(), state(lacks_position=True, is_driving=True), None, None, None),
        (order(), state(errors=(VehicleError('x', ends_order=True),)), None, 0, 0),
        (
            order(),
            state(errors=(VehicleError('x', ends_order=True),), is_driving=True),
            None,
            30,
            60,
        ),
        (order(is_cancelled=True), state(), None, 30, None),
        (WHOLE, state(12, 6, actions=RUNNING), None, 300, None),
        (order(), state(order_id=PREVIOUS), 8, 20, 20),
        (order(), state(order_id=PREVIOUS), 7, None, None),
    ],
)
def test_an_order_without_progress_is_reported_and_then_given_up(
    supervisor, release, shown, copies, complains_s, gives_up_s
):
    standing, found = Standing.UNSEEN if copies else Standing.UNDER_WAY, {}
    for seconds in range(310):
        supervisor.follow(record(release), shown, 10 + seconds, 10 + seconds)
        found[seconds] = (
            supervisor.gives_up(release, shown, standing, copies),
            supervisor.complaint,
        )
    assert (first(lambda x: found[x][1], found), first(lambda x: found[x][0], found)) == (
        complains_s,
        gives_up_s,
    )
    assert bool(supervisor.breakdown) == (gives_up_s is not None)


def test_an_old_state_is_no_disobedience_and_driving_on_ends_a_complaint(supervisor):
    for at, state_at, now, complains in (
        (0, 0, 0, False),
        (0, 0, 35, False),
        (0.1, 40, 40, True),
        (0.2, 70, 70, False),
    ):
        supervisor.follow(record(order()), state(at), state_at, now)
        assert not supervisor.gives_up(order(), state(at), Standing.UNDER_WAY, 0)
        assert bool(supervisor.complaint) == complains


def test_the_rest_after_a_failure_doubles_until_an_order_goes_well(supervisor):
    now = 0
    for rest_s in (15, 30, 60, 120, 240, 480, 600, 15):
        supervisor.ended(WHOLE, state(12, 6, actions=FAILED), Standing.ARRIVED, now)
        now += rest_s
        for later_s, expected in (
            (-0.5, (True, True)),
            (0, (False, True)),
            (600, (False, True)),
            (600.5, (False, False)),
        ):
            supervisor.follow(record(), state(), now, now + later_s)
            assert (bool(supervisor.breakdown), bool(supervisor.complaint)) == expected
        now += 601
        if rest_s == 600:
            supervisor.ended(order(4), state(12, 6), Standing.ARRIVED, now)


@pytest.mark.parametrize(
    ('release', 'metres', 'work', 'count'),
    [
        (order(), 0, None, 2),
        (order(is_cancelled=True), 0, None, None),
        (order(), 1, Work('t', 1), 5),
        (order(), 1, None, None),
    ],
)
def test_a_vehicle_that_drops_orders_or_paces_is_rested(supervisor, release, metres, work, count):
    def is_rested(number):
        supervisor.follow(record(release, work=work), state(number * metres), number, number)
        supervisor.ended(release, state(), Standing.DROPPED, number)
        return supervisor.breakdown

    supervisor.follow(record(), state(), 0, 0)
    assert first(is_rested, range(1, 9)) == count


def test_the_complaint_about_pacing_ends_with_the_rest(supervisor):
    for now in range(6):
        supervisor.follow(record(order(), work=Work('t', 1)), state(now), now, now)
        supervisor.ended(order(), state(), Standing.ARRIVED, now)
        if supervisor.complaint:
            break
    for later, is_said in ((now + 14, True), (now + 15, False)):
        supervisor.follow(record(), state(now), later, later)
        assert ('to and fro' in supervisor.complaint) == is_said


def test_the_reason_is_the_most_specific_that_the_vehicle_gives(supervisor):
    old, new, named = (
        VehicleError('old'),
        VehicleError('new'),
        VehicleError('x', 'named', order_id=ORDER),
    )
    supervisor.follow(record(), state(errors=(old,)), 0, 0)
    for fields, words in (
        ({'errors': (VehicleError('y'), new, old)}, 'new'),
        ({'errors': (named, new)}, 'named'),
        ({'errors': (named,), 'failures': {'act': 'own'}}, 'own'),
    ):
        supervisor.follow(record(WHOLE), state(**fields), 1, 1)
        assert supervisor.words(WHOLE, state(**fields)) == words
