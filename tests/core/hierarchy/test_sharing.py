# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a squad's leader and the leader above tell each other of zones and tools, with any message
lost, late or said by somebody who leads no more."""

from __future__ import annotations

import random

import msgspec

from muster.core.coordinator.base.effects import Persist
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.hierarchy.child.wishes import Wishes
from muster.core.hierarchy.parent.turns import Turns
from muster.core.ledger.commands import (
    Command,
    FreeResources,
    JoinRobot,
    LoseRobot,
    ReserveResources,
)
from muster.core.membership.units import Summary, UnitGrant, UnitReport
from muster.core.raft.config import RaftConfig
from muster.core.types import Instant

NOW = Instant(50.0, 50.0)


class Group:
    """One robot that keeps a ledger by itself, and leads the group."""

    def __init__(self, name: str, is_of_units: bool = False) -> None:
        self.name = name
        self._outbox = Outbox(name)
        self._now = 0.0
        raft = RaftConfig(me=name, voters=(name,))
        rng = random.Random(1)
        self.replica = Replica(
            raft, (), rng, 0.0, self._outbox, lambda *_: None, is_of_units=is_of_units
        )
        self.replica.boot()
        while not self.replica.raft.is_settled:
            self.settle()

    def settle(self, *commands: Command) -> None:
        """Have all that is proposed take effect."""
        for number, command in enumerate(commands):
            self.replica.propose(f'{number}', command)
        for _ in range(4):
            self._now += 0.5
            self.replica.tick(self._now)
            self.replica.flush(self._now)
            for effect in self._outbox.drain(self._now):
                if isinstance(effect, Persist):
                    self.replica.persisted(effect.sequence, self._now)
            self.replica.flush(self._now)


class Squad(Group):
    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.robot = f'{name}1'
        self.settle(JoinRobot(self.robot, 1, 1.0))
        self.wishes = Wishes(self.replica)

    def wants_aisle(self) -> None:
        self.settle(ReserveResources(self.robot, 'zone', ('aisle',), is_shared=True))

    def leaves_aisle(self) -> None:
        one = self.replica.ledger.reservation_of(self.robot, 'zone')
        assert one is not None
        self.settle(FreeResources(self.robot, one.number))

    @property
    def has_aisle(self) -> bool:
        return self.replica.ledger.user_of('zone', 'aisle') == self.robot

    def report(self, term_above: int = 1) -> UnitReport:
        return UnitReport(
            unit=self.name,
            term=1,
            sent_at=1.0,
            summary=Summary(),
            orders_term=term_above,
            wishes=self.wishes.unheard(),
            through=self.wishes.through(),
            turns_seen=self.wishes.seen,
        )


class Top(Group):
    def __init__(self) -> None:
        super().__init__('top', is_of_units=True)
        self.settle(JoinRobot('x', 1, 1.0), JoinRobot('y', 1, 1.0))
        self.turns = Turns(self.replica, lambda: ('x', 'y'), is_top=True)

    def answer(self, report: UnitReport) -> UnitGrant:
        """Once all that the report has led to is in the ledger."""
        self.turns.reported(report, NOW)
        self.settle()
        self.turns.update()
        since, word = self.turns.news_for(report)
        return UnitGrant(
            term=1,
            unit_term=1,
            heard_at=1.0,
            lease_s=3.0,
            orders_total=0,
            turns_at=since,
            standings=word.standings if word else None,
            docks=word.docks if word else {},
        )


def talk(squad: Squad, top: Top, rounds: int = 2) -> None:
    for _ in range(rounds):
        squad.wishes.granted(top.answer(squad.report()))
        squad.wishes.tick(NOW)
        squad.settle()


def test_robots_of_two_squads_take_turns() -> None:
    top, x, y = Top(), Squad('x'), Squad('y')
    x.wants_aisle()
    talk(x, top)
    y.wants_aisle()
    talk(y, top)
    assert (x.has_aisle, y.has_aisle) == (True, False)
    x.leaves_aisle()
    talk(x, top)
    talk(y, top)
    assert (x.has_aisle, y.has_aisle) == (False, True)


def test_what_is_known_is_not_said_again() -> None:
    top, x = Top(), Squad('x')
    x.wants_aisle()
    talk(x, top)
    report = x.report()
    assert report.wishes == report.through == ()
    assert top.answer(report).standings is None


def test_a_squad_that_was_lost_has_authority_only_when_its_robots_have_let_go() -> None:
    top, x, y = Top(), Squad('x'), Squad('y')
    x.wants_aisle()
    talk(x, top)
    assert x.wishes.are_in_order
    top.settle(LoseRobot('x', 1, 'silent', 5.0))
    y.wants_aisle()
    talk(y, top)
    assert y.has_aisle
    top.settle(JoinRobot('x', 1, 9.0))
    x.wishes.granted(top.answer(x.report()))
    assert not x.wishes.are_in_order
    x.wishes.tick(NOW)
    assert not x.wishes.are_in_order
    x.settle()
    assert x.wishes.are_in_order
    assert not x.has_aisle


def test_a_leader_that_knows_less_than_the_team_gives_nothing_back() -> None:
    """It was cut off before the robot asked; a later leader of its squad has told the team."""
    top, x, outdated = Top(), Squad('x'), Squad('x')
    x.wants_aisle()
    talk(x, top)
    outdated.wishes.granted(top.answer(outdated.report(term_above=0)))
    assert outdated.report().through == ()
    talk(outdated, top)
    assert top.replica.ledger.user_of('zone', 'aisle') == 'x1'


def test_a_new_leader_of_the_squad_goes_on_where_the_last_one_was() -> None:
    top, x = Top(), Squad('x')
    x.wants_aisle()
    talk(x, top)
    x.wishes = Wishes(x.replica)
    assert not x.wishes.are_in_order, 'it does not know yet what the team says'
    x.wishes.granted(top.answer(x.report(term_above=0)))
    assert x.wishes.are_in_order
    assert x.has_aisle


def test_a_report_that_comes_twice_does_not_keep_a_zone() -> None:
    top, x = Top(), Squad('x')
    x.wants_aisle()
    late = msgspec.structs.replace(x.report(), turns_seen=0)
    talk(x, top)
    x.leaves_aisle()
    talk(x, top)
    top.answer(late)
    assert top.replica.ledger.user_of('zone', 'aisle') == 'x1'
    talk(x, top)
    assert top.replica.ledger.reservations == {}
