# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When the leader above has squads split, and when it gives up a squad that nobody begins."""

from __future__ import annotations

import random

import pytest

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.effects import Persist
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.hierarchy.base.plan import plan_groups
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.hierarchy.parent.sizing import BEGINS_S, Sizing
from muster.core.ledger.commands import SubmitTask
from muster.core.membership.config import MembershipConfig
from muster.core.membership.units import Headcount, Summary, UnitReport
from muster.core.raft.config import RaftConfig
from muster.core.squads.sizes import SizeLimits
from muster.core.types import Instant, RobotProfile, TaskSpec

CREWS = {squad: {f'{squad}{number}': RobotProfile() for number in range(4)} for squad in 'ab'}
LARGE = {squad: Headcount(robots=4, surplus=(f'{squad}2', f'{squad}3')) for squad in 'ab'}
RESIZE_S = 5.0


class Top:
    """The leader above two squads of four, of which three are enough."""

    def __init__(self) -> None:
        times, sizes = MembershipConfig(), SizeLimits(2, 3, RESIZE_S)
        squads = {squad: tuple(crew) for squad, crew in CREWS.items()}
        (group,) = plan_groups('team', squads, times, times, sizes=sizes)
        self.now = 0.0
        self.outbox = Outbox('a0', 'team')
        raft = RaftConfig(me='a0', voters=('a0',))
        rng = random.Random(1)
        self.replica = Replica(raft, (), rng, 0.0, self.outbox, lambda *_: None, is_of_units=True)
        self.replica.boot()
        self.attendance = Attendance(group, self.replica, Instant(0.0, 0.0))
        skills = {'lift': SkillProfile()}
        self.sizing = Sizing(group, self.replica, self.attendance, lambda: CREWS, skills)

    def run(self, seconds: float, counts: dict[str, Headcount]) -> None:
        """Let time pass, with reports of all squads."""
        for _ in range(round(10 * seconds)):
            self.now += 0.1
            now = Instant(self.now, self.now)
            for unit, count in counts.items():
                report = UnitReport(
                    unit=unit, term=1, sent_at=self.now, summary=Summary(), headcount=count
                )
                self.attendance.heard(f'{unit}0', report, now)
                self.sizing.heard(report, now)
            self.attendance.tick(now)
            if self.replica.raft.is_settled:
                self.sizing.tick(now)
            self.replica.tick(self.now)
            while self.replica.flush(self.now):
                pass
            for effect in self.outbox.drain(self.now):
                if isinstance(effect, Persist):
                    self.replica.persisted(effect.sequence, self.now)

    def submit(self, robots: int) -> None:
        spec = TaskSpec(kind='lift', robots_needed=robots)
        self.replica.propose('submit', SubmitTask('q1', spec, self.now))

    @property
    def new_squads(self) -> set[str]:
        """That are to be, or have been."""
        return set(self.replica.ledger.homes.founders)


@pytest.fixture
def top() -> Top:
    return Top()


def test_large_squads_are_split_after_a_while(top: Top) -> None:
    top.run(RESIZE_S - 1.0, LARGE)
    assert not top.new_squads
    top.run(5.0, LARGE)
    assert top.new_squads == {'a_S2', 'b_S2'}


def test_of_two_squads_that_could_do_a_task_one_stays_whole_for_it(top: Top) -> None:
    top.run(2.0, LARGE)
    top.submit(robots=3)
    top.run(3 * RESIZE_S, LARGE)
    assert top.new_squads == {'a_S2'}


def test_a_new_squad_is_waited_for_while_its_first_robot_ends_its_work(top: Top) -> None:
    top.run(RESIZE_S + 3.0, LARGE)
    busy = {squad: Headcount(3, 1, leaving=(f'{squad}2',)) for squad in 'ab'}
    top.run(2 * BEGINS_S, busy)
    assert not top.replica.ledger.is_dissolved('a_S2')
    dead = {squad: Headcount(3, 0, leaving=(f'{squad}2',)) for squad in 'ab'}
    top.run(BEGINS_S + 2.0, dead)
    assert top.replica.ledger.is_dissolved('a_S2')
