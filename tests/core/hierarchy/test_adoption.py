# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When the leader above dissolves a squad, and where it sends the robots that are left."""

from __future__ import annotations

import random

from muster.core.coordinator.base.effects import Persist, Send
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.wire import decode_message
from muster.core.hierarchy.base.plan import plan_groups
from muster.core.hierarchy.parent.adoption import GAP_S, Adoption
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.membership.config import MembershipConfig
from muster.core.membership.units import HomeAsked, HomeGiven, Summary, UnitReport
from muster.core.raft.config import RaftConfig
from muster.core.types import Instant, Pose2D

SQUADS = {'a': ('a1', 'a2', 'a3'), 'b': ('b1',), 'c': ('c1',), 'd': ('d1',)}
SUMMARIES = {
    'b': Summary(robots=5, at=Pose2D(0.0, 0.0)),
    'c': Summary(robots=3, at=Pose2D(20.0, 0.0)),
    'd': Summary(robots=3, at=Pose2D(10.0, 0.0)),
}
LOST = HomeAsked('a', Pose2D(0.0, 0.0))
PATIENCE_S = 5.0
WORKING = frozenset('bcd')


class Top:
    """The leader above four squads, which keeps their ledger on its own."""

    def __init__(self) -> None:
        times = MembershipConfig(dissolve_after_s=PATIENCE_S)
        (group,) = plan_groups('team', SQUADS, MembershipConfig(), times)
        self.now = 0.0
        self.outbox = Outbox('b1', 'team')
        raft = RaftConfig(me='b1', voters=('b1',))
        rng = random.Random(1)
        self.replica = Replica(raft, (), rng, 0.0, self.outbox, lambda *_: None, is_of_units=True)
        self.answers: list[HomeGiven] = []
        self.replica.boot()
        self._perform()
        while not self.replica.is_leader:
            self._pass_time()
        self.attendance = Attendance(group, self.replica, Instant(self.now, self.now))
        self.adoption = Adoption(group, self.replica, self.attendance, self.outbox)

    def run(self, seconds: float, working: frozenset[str], *questions: HomeAsked) -> None:
        """Let time pass, with reports of some squads, and with questions every second."""
        for step in range(round(10 * seconds)):
            self._pass_time()
            now = Instant(self.now, self.now)
            for unit in sorted(working):
                summary = SUMMARIES.get(unit, Summary())
                report = UnitReport(unit=unit, term=1, sent_at=self.now, summary=summary)
                self.attendance.heard(f'{unit}1', report, now)
            for question in questions:
                if step % 10 == 0:
                    self.adoption.asked('a1', question, now)
            self.attendance.tick(now)

    def _pass_time(self) -> None:
        self.now += 0.1
        self.replica.tick(self.now)
        while self.replica.flush(self.now):
            pass
        self._perform()

    def _perform(self) -> None:
        for effect in self.outbox.drain(self.now):
            if isinstance(effect, Persist):
                self.replica.persisted(effect.sequence, self.now)
            elif isinstance(effect, Send):
                answer = decode_message(effect.kind, effect.payload)
                assert isinstance(answer, HomeGiven)
                self.answers.append(answer)

    @property
    def has_dissolved(self) -> bool:
        return self.replica.ledger.is_dissolved('a')


def top_that_lost_a_squad() -> Top:
    top = Top()
    top.run(3.0, WORKING | {'a'})
    assert top.replica.ledger.is_present('a')
    top.run(15.0, WORKING)
    assert not top.replica.ledger.is_present('a')
    return top


def test_a_lost_squad_is_dissolved_once_a_robot_has_asked_for_long() -> None:
    top = top_that_lost_a_squad()
    top.run(PATIENCE_S - 1.0, WORKING, LOST)
    assert not top.has_dissolved
    top.run(4.0, WORKING, LOST)
    assert top.has_dissolved
    assert set(top.answers) == {HomeGiven('a', 'd', 'd1')}, 'the smallest, and then the nearest'


def test_it_does_not_come_back() -> None:
    top = top_that_lost_a_squad()
    top.run(PATIENCE_S + 2.0, WORKING, LOST)
    top.run(3.0, WORKING | {'a'})
    assert not top.replica.ledger.is_present('a')
    assert 'a' not in top.attendance.present(Instant(top.now, top.now))


def test_a_squad_that_is_heard_again_begins_anew() -> None:
    top = top_that_lost_a_squad()
    top.run(PATIENCE_S - 1.0, WORKING, LOST)
    top.run(2.0, WORKING | {'a'}, LOST)
    assert top.replica.ledger.is_present('a')
    top.run(10.0, WORKING, LOST)
    assert not top.has_dissolved


def test_questions_with_a_long_pause_between_them_do_not_add_up() -> None:
    top = top_that_lost_a_squad()
    for _ in range(3):
        top.run(1.0, WORKING, LOST)
        top.run(GAP_S + 1.0, WORKING)
    assert not top.has_dissolved


def test_nothing_is_dissolved_where_nobody_could_take_robots_in() -> None:
    top = top_that_lost_a_squad()
    top.run(20.0, frozenset(), LOST)
    assert not top.has_dissolved


def test_who_was_sent_somewhere_is_sent_elsewhere_only_if_that_squad_is_lost() -> None:
    top = top_that_lost_a_squad()
    top.run(PATIENCE_S + 2.0, WORKING, LOST)
    top.answers.clear()
    sent = HomeAsked('a', LOST.at, home='c')
    top.run(1.0, WORKING, sent)
    assert {one.home for one in top.answers} == {'c'}
    top.run(4.0, WORKING - {'c'})
    top.answers.clear()
    top.run(1.0, WORKING - {'c'}, sent)
    assert {one.home for one in top.answers} == {'d'}


def test_who_led_a_squad_itself_before_is_not_told_to_begin_it_anew() -> None:
    top = top_that_lost_a_squad()
    top.run(PATIENCE_S + 2.0, WORKING, LOST)
    top.answers.clear()
    last = UnitReport(unit='d', term=2, sent_at=top.now, summary=Summary())
    top.attendance.heard('a1', last, Instant(top.now, top.now))
    sent = HomeAsked('a', LOST.at, home='d')
    top.run(0.5, WORKING - {'d'}, sent)
    assert 'd' in top.attendance.present(Instant(top.now, top.now))
    assert top.answers == []
    top.run(4.0, WORKING - {'d'}, sent)
    assert set(top.answers) == {HomeGiven('a', 'c', 'c1')}
