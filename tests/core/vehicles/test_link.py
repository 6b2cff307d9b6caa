# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Any member passes a stop on, but only the present leader's orders are published."""

import pytest
from pytest import approx
from tests.plane import ticks

from muster.core.services.vehicles.types.messages import Connection, Factsheet
from muster.core.services.vehicles.types.relay import Estop, LinkReport, SpeakFor

from .member import Member
from .values import PREVIOUS, order, record, state


@pytest.mark.parametrize(
    ('sender', 'term', 'number', 'vehicle', 'shown', 'count'),
    [
        ('a', 5, 7, 'cart', state(), 1),
        ('a', 5, 8, 'cart', state(order_id=PREVIOUS, update=9), 1),
        ('c', 5, 8, 'cart', state(), 0),
        ('a', 4, 8, 'cart', state(), 0),
        ('a', 5, 6, 'cart', state(), 0),
        ('a', 5, 8, 'watched', state(), 0),
        ('a', 5, 8, 'cart', state(update=1), 0),
        ('a', 5, 8, 'cart', state(order_id='muster-a-4'), 0),
        ('a', 5, 8, 'cart', state(12, 6), 0),
    ],
)
def test_a_late_or_foreign_order_is_not_published(sender, term, number, vehicle, shown, count):
    member = Member('b')
    member.link.heard(vehicle, shown, 0)
    for earlier in (7, 5):
        member.link.asked('a', (1, earlier), SpeakFor(5), member, 0)
    member.link.asked(
        sender, (1, number), SpeakFor(term, ((vehicle, order(4, update=1).message),)), member, 0
    )
    assert len(member.published) == count


@pytest.mark.parametrize(
    ('shown', 'last'),
    [(None, 30), (state(is_driving=True), 30), (state(), 19.5), (state(is_paused=True), 9.5)],
)
def test_a_stop_is_repeated_without_a_leader_until_the_vehicle_stands(shown, last):
    member = Member(leader='')
    member.link.heard('cart', shown or Factsheet(), 10)
    for name in ('cart', 'watched', 'unknown'):
        member.link.stop_asked(name, True, 10)
    member.tick(ticks(30, 10))
    assert member.times_of('startPause') == ticks(last, 10, 0.5)
    assert len({x.id for _, x in member.published}) == len(member.published)


def test_a_member_takes_its_turn_and_keeps_a_stop_until_the_ledger_has_it():
    member = Member('c')
    member.link.stop_asked('cart', True, 10)
    assert member.link.tick(member, 10) == approx(10.14) and not member.published
    member.tick(ticks(20, 10))
    assert member.sent == [('a', LinkReport(True, {'cart': Estop.STOP}))] * 21
    member.ledger.vehicles['cart'] = record(is_stopped=True)
    member.tick([21])
    assert member.sent[-1] == ('a', LinkReport(True)) and not member.link.passes_on_stop('cart')


@pytest.mark.parametrize(
    ('is_stopped', 'elected_at', 'stops'),
    [(True, 12, {'cart': Estop.RELEASE}), (True, 12.25, {}), (False, 30, {'cart': Estop.UNPAUSE})],
)
def test_a_release_that_has_waited_cannot_end_a_recorded_stop(is_stopped, elected_at, stops):
    member = Member(leader='')
    member.ledger.vehicles['cart'] = record(is_stopped=is_stopped)
    member.link.heard('cart', state(), 10)
    member.link.stop_asked('cart', False, 10)
    member.tick(ticks(elected_at, 10))
    member.leader = 'a'
    member.tick([elected_at])
    assert member.link.stops == stops and not member.published


@pytest.mark.parametrize('wishes', [list(Estop), list(Estop)[::-1]])
def test_a_stop_outranks_a_release_at_the_same_moment(wishes):
    link = Member().link
    for wish in wishes:
        link.reported('b', (1, 1), LinkReport(False, {'cart': wish, 'unknown': wish}), 0)
    assert link.stops['cart'].name == 'STOP' and len(link.stops) == 1


def test_a_leader_without_the_broker_keeps_to_one_speaker_and_believes_only_that():
    member = Member(is_up=False)
    link = member.link
    for now, sender, speaker, heard in (
        (10, 'c', 'c', None),
        (10.25, 'c', 'c', state(10.25)),
        (12, 'b', 'c', state(10.25)),
        (12.25, 'b', 'b', None),
    ):
        link.reported(sender, (1, now), LinkReport(True, news=(('cart', state(now)),)), now)
        link.choose_speaker(5, now)
        assert (link.speaker, link.news_of('cart').state) == (speaker, heard)
    link.tell('cart', order().message, member)
    assert member.sent == [
        *((x, SpeakFor(5)) for x in 'ccb'),
        ('b', SpeakFor(5, (('cart', order().message),))),
    ]
    link.reported('b', (2, 0), LinkReport(False), 13)
    link.reported('b', (1, 99), LinkReport(True), 13)
    link.choose_speaker(5, 13)
    assert link.speaker == ''


@pytest.mark.parametrize(('now', 'states'), [(44.5, [('watched', state())]), (45, [])])
def test_a_speaker_passes_on_what_will_not_come_again_and_then_all_news(now, states):
    member = Member('b')
    for name, news in (
        ('cart', state()),
        ('cart', Factsheet()),
        ('cart', Connection(False)),
        ('watched', state()),
    ):
        member.link.heard(name, news, 10)
    for _ in range(2):
        member.link.asked('a', (1, 1), SpeakFor(5), member, now)
    member.tick([now])
    for seconds in (1.75, 2):
        member.link.heard('cart', state(seconds), now + seconds)
    off, on = ('cart', Connection(False)), ('watched', Connection(True))
    expected = (off, ('cart', Factsheet()), on, *states), (off, on), (('cart', state(1.75)),)
    assert member.sent == [('a', LinkReport(True, news=x)) for x in expected]


def test_an_inferred_state_is_no_sign_of_life_and_none_outlasts_the_connection():
    link = Member().link
    link.choose_speaker(5, 0)
    for now, news in enumerate(
        (Factsheet(), state(), Connection(False), state(4, is_inferred=True))
    ):
        link.heard('cart', news, now)
    heard = link.news_of('cart')
    assert (heard.state, heard.state_at, heard.is_offline) == (state(4), 1, True)
    link.linked(False)
    assert (link.news_of('cart').state, link.news_of('cart').factsheet) == (None, Factsheet())


def test_without_a_leader_a_stop_waits_for_the_end_of_manual_mode():
    member = Member(leader='')
    member.link.heard('cart', state(is_automatic=False), 10)
    member.link.stop_asked('cart', True, 10)
    member.tick(ticks(30, 10))
    member.link.heard('cart', state(), 30.25)
    member.tick([30.5])
    assert member.times_of('startPause') == [30.5]
