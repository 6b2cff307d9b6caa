# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Commands are repeated until the vehicle shows them, and never so that one is done twice."""

import itertools

import pytest
from tests.plane import first, ticks

from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import ActionStatus, Factsheet
from muster.core.services.vehicles.types.records import Halt
from muster.extensions.vehicles.rules.link import Heard
from muster.extensions.vehicles.rules.sender import Sender

from .member import Member
from .test_orders import CANCELLED, CONFIRMED, unseen
from .values import order, record, state

IDLE = state(nodes_left=0)


class Leader(Member):
    def __init__(self, inherited=None, **vehicle):
        super().__init__()
        self.ledger.vehicles['cart'] = record(inherited)
        self.link.choose_speaker(5, 0)
        self.sender = Sender(VehicleConfig('cart', **vehicle), self.link, self)

    def run(self, recorded, shown, times, heard_at=None, must_unplug=False, sheet=Factsheet()):
        for self.now in times:
            self.sender.send(
                recorded, Heard(shown, heard_at or self.now, sheet), shown, must_unplug, self.now
            )
        return self


@pytest.mark.parametrize(
    ('recorded', 'shown', 'kind', 'count'),
    [
        (record(order()), unseen(), 'order', 5),
        (record(order()), state(), 'order', 0),
        (record(order()), None, 'order', 0),
        (record(order(is_over=True)), unseen(), 'order', 0),
        (record(CANCELLED), state(update=1), 'cancelOrder', 5),
        (record(CANCELLED), state(actions=CONFIRMED), 'cancelOrder', 0),
        (record(), state(), 'cancelOrder', 5),
        (record(), state(order_id='foreign'), 'cancelOrder', 0),
        (record(halt=Halt.WANTED), None, 'startPause', 5),
        (record(halt=Halt.WANTED), IDLE, 'startPause', 5),
        (record(halt=Halt.WANTED), state(is_paused=True), 'startPause', 0),
        (record(halt=Halt.WANTED), state(is_paused=True), 'stopPause', 0),
        (record(), state(is_paused=True), 'stopPause', 0),
        (record(halt=Halt.ENDING), state(is_paused=True), 'stopPause', 5),
        (record(halt=Halt.ENDING), state(lacks_pause=True), 'stopPause', 3),
        (record(halt=Halt.ENDING), IDLE, 'stopPause', 0),
        (record(), IDLE, 'stateRequest', 3),
    ],
)
def test_a_command_is_sent_each_second_while_the_state_lacks_it(recorded, shown, kind, count):
    assert Leader().run(recorded, shown, ticks(14, 10)).times_of(kind) == list(
        range(10, 10 + count)
    )


@pytest.mark.parametrize(
    ('takes_updates', 'heard_at', 'times'),
    [(True, 10.25, [10]), (True, 10.5, [10, 11]), (False, None, [10, 18, 26])],
)
def test_an_order_is_repeated_only_after_a_state_that_could_have_shown_it(
    takes_updates, heard_at, times
):
    leader = Leader(takes_updates=takes_updates).run(
        record(order()), unseen(), ticks(30, 10), heard_at
    )
    assert leader.times_of('order') == times
    assert (leader.sender.copies(order()), leader.sender.waited_s(order(), 30)) == (len(times), 20)
    assert leader.sender.copies(CANCELLED) == 0 > leader.sender.waited_s(CANCELLED, 30)


@pytest.mark.parametrize(('inherited', 'time'), [(order(), 18), (None, 10)])
def test_a_new_leader_waits_for_the_copies_of_its_predecessor(inherited, time):
    leader = Leader(inherited, takes_updates=False)
    for now in ticks(18, 10):
        leader.sender.note_unseen(order(), now)
        leader.run(record(order()), unseen(), [now])
    assert leader.times_of('order')[0] == time


def test_repetitions_become_rare_until_anything_changes():
    leader = Leader().run(record(halt=Halt.WANTED), IDLE, range(4000))
    gaps = [b - a for a, b in itertools.pairwise(leader.times_of('startPause'))]
    assert gaps == [1] * 12 + [2**n for n in range(1, 11)] + [1800]
    assert (
        leader.run(record(halt=Halt.WANTED), state(1), [4000]).times_of('startPause')[-1] == 4000
    )


@pytest.mark.parametrize(
    ('recorded', 'shown', 'times'),
    [
        (record(), None, [10, 11, 13, 17, 22]),
        (record(), IDLE, []),
        (record(order()), state(), [12, 14, 16, 18, 20]),
        (record(order()), unseen(), [11, 12, 13, 14, 15]),
        (record(halt=Halt.WANTED), IDLE, [11, 12, 13, 14, 15]),
        (record(order(), halt=Halt.WANTED), state(is_paused=True), [43, 45]),
    ],
)
def test_a_vehicle_is_asked_for_its_state_as_urgently_as_that_is_needed(recorded, shown, times):
    leader = Leader().run(record(), IDLE, ticks(4)).run(recorded, shown, ticks(46, 10), 10)
    assert leader.times_of('stateRequest')[3:8] == times


def test_a_factsheet_is_asked_for_three_times():
    assert Leader().run(record(), IDLE, ticks(30), sheet=None).times_of('factsheetRequest') == [
        0,
        5,
        10,
    ]


def test_a_pause_has_ended_only_once_a_later_state_agrees():
    sender = Leader().run(record(halt=Halt.ENDING), IDLE, [10, 10.25]).sender
    assert first(lambda at: sender.is_settled(IDLE, at), ticks(12, 10)) == 10.5
    assert not sender.is_settled(state(is_paused=True), 12)


@pytest.mark.parametrize(
    ('stops_charging', 'answers', 'time'),
    [(True, True, 13), (True, False, 30), (False, False, 11)],
)
def test_a_vehicle_gets_some_time_to_stop_charging(stops_charging, answers, time):
    leader = Leader(stops_charging=stops_charging).run(record(), IDLE, [10, 11], must_unplug=True)
    shown = state(actions={leader.published[0][1].id: ActionStatus.FINISHED} if answers else {})
    assert first(lambda now: leader.sender.has_tried_to_unplug(shown, now), ticks(40, 11)) == time


@pytest.mark.parametrize('is_intervened', [False, True])
def test_a_vehicle_gets_commands_only_as_its_operating_mode_allows(is_intervened):
    recorded = record(CANCELLED, halt=Halt.WANTED)
    manual = state(is_automatic=False, is_intervened=is_intervened)
    leader = Leader().run(recorded, manual, ticks(100, 10), must_unplug=True, sheet=None)
    assert {x.type for _, x in leader.published} == ({'cancelOrder'} if is_intervened else set())
    assert leader.run(recorded, state(), [101]).times_of('startPause') == [101]


def test_a_stop_is_sent_to_a_vehicle_that_fell_silent_in_manual_mode():
    leader = Leader()
    for leader.now in (44, 45):
        heard = Heard(state(is_automatic=False), 10)
        leader.sender.send(record(halt=Halt.WANTED), heard, None, False, leader.now)
    assert leader.times_of('startPause') == [45]


def test_orders_keep_the_interval_of_the_factsheet_and_a_cancellation_does_not_wait():
    sheet = Factsheet(order_interval_s=3)
    leader = Leader().run(record(order()), unseen(), [10], sheet=sheet)
    leader.run(record(order(update=1)), state(), ticks(17, 10.25), sheet=sheet)
    leader.run(record(CANCELLED), state(), [17.25], sheet=sheet)
    assert (leader.times_of('order'), leader.times_of('cancelOrder')) == ([10, 13, 16], [17.25])
