# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whom a member tells of its stops, and who can be stopped."""

from types import SimpleNamespace

import pytest

from muster.core.coordinator.stop_relay import ROUTINE_S, URGENT_S, StopRelay, stoppable
from muster.core.ledger import commands as c
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.ledger import Ledger
from muster.core.stops.keeper import StopKeeper
from muster.core.types import RobotProfile

TEAM = {name: RobotProfile() for name in 'abcd'}
CONFIG = SimpleNamespace(me='a', profile=TEAM['a'], founders=TEAM, vehicles={}, levels=0)


class Member:
    """The robot `a`, whose leader is `d`."""

    def __init__(self, features=SUPPORTED):
        self.ledger, self.keeper = Ledger(), StopKeeper('a', TEAM, 'secret')
        self.ledger.apply(c.FoundGroup(TEAM, 0.0))
        self.ledger.apply(c.JoinRobot('a', 1, 0.0))
        self.ledger.apply(c.EnableFeatures(features, 0.0))
        self.relay = StopRelay(self.keeper, lambda: 'bcd')
        self.relay.outbox.send = lambda peer, table: self.told.append(peer)

    def tick(self, now):
        self.told, squad = [], SimpleNamespace(ledger=self.ledger, is_awake=True, leader='d')
        self.relay.tick(CONFIG, squad, None, now)
        return ''.join(self.told)


def test_all_hear_of_a_stop_and_then_the_leader_and_one_peer_until_it_is_committed():
    member = Member()
    assert member.tick(0) == ''
    member.keeper.stop('stop', (), 1)
    assert [member.tick(1 + n * 1.1 * URGENT_S) for n in range(4)] == ['bcd', 'bd', 'cd', 'd']
    member.ledger.apply(c.SetStops(member.keeper.known))
    assert [member.tick(2 + n * 0.6 * ROUTINE_S) for n in range(3)] == ['b', '', 'c']


def test_a_stop_in_the_ledger_stops_the_robot():
    member, other = Member(), StopKeeper('b', TEAM, 'other')
    other.stop('stop', ('a',), 0)
    member.ledger.apply(c.SetStops(other.known))
    member.tick(1)
    assert member.keeper.is_stopped and member.keeper.is_committed('stop', ('a',))


@pytest.mark.parametrize('is_of_units', [False, True])
def test_a_stop_of_all_does_not_wait_for_a_robot_that_has_left(is_of_units):
    ledger = Ledger(is_of_units)
    ledger.change_duty(left={'c': 1})
    assert stoppable(CONFIG, ledger) == set('abd')
