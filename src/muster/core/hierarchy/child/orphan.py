# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's way out of a squad: out of one that is no more, or that has let it go.

A robot that has had no authority for long asks the group above whether its squad still exists; one
that its squad has let go, where it is to belong. Once it is told which squad takes it in, it
applies there like any robot that joins a team at work (`Applicant`), or begins that squad if it is
to be its first. Until then it stays what it is, a robot with nothing to do in its present squad;
so it can lose its way, or its life, at any step, and begin again.

A squad without a majority is dissolved in these steps:

1. A robot without authority asks the parent whether its squad still exists.
2. Once the squad is recorded as lost and its robots have asked for `dissolve_after_s`, the parent
   commits its dissolution. Silence alone never dissolves a squad, and another squad must be
   working.
3. The parent names the smallest squad, which the robot joins like any newcomer. After any failure
   on the way, it asks again.
4. With its body idle, the robot replaces its log by one checkpoint that names the new squad. It is
   silent until that write is durable, so after a crash it belongs to exactly one of the two
   squads.
"""

from __future__ import annotations

import dataclasses
import itertools
import math
import random
from collections.abc import Callable, Iterable

import msgspec

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Send
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import begin_squad
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.peers.applicant import Applicant
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.ledger.state import Parting
from muster.core.membership.units import AskThere, HomeAsked, HomeGiven
from muster.core.types import GroupId, Instant, RobotId

ASK_S = 1.0
"""Between questions."""
MOST_HOPS = 3
"""From one robot to the next that it names, before the next question is due: two that take each
other for the leader must not keep this one busy."""


class Orphan:
    """From the beginning of a robot's life in a squad to its end. Silent while all is well.

    Parameters
    ----------
    config : of the whole team.
    squad : to which the robot belongs.
    group : above that squad.
    outbox : for the group above.
    seats : tells which robots may keep its ledger.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        squad: GroupId,
        group: UpperGroup,
        outbox: Outbox,
        seats: Callable[[], Iterable[RobotId]],
        rng: random.Random,
        now: Instant,
    ) -> None:
        self.home: GroupId = ''
        """The squad that is to take the robot in; empty while its own exists, as far as is
        known."""
        self.is_seeking = False
        """It is in need of another squad, and talks to the group above."""
        self._config = config
        self._squad = squad
        self._outbox = outbox
        self._seats = seats
        self._rng = rng
        self.is_free = False
        """Its squad goes on without it."""
        self._applicant: Applicant | None = None
        self.beginning: tuple[bytes, ...] = ()
        """The first records of the robot's log in its new squad; empty until it is admitted."""
        self._admitter: RobotId = ''
        self._well_at = now.steady
        """When the robot had authority last."""
        self._due = -math.inf
        self._hops = 0
        others = [robot for unit, its in group.units.items() if unit != squad for robot in its]
        self._others = itertools.cycle(rng.sample(others, len(others)))
        self._seats_asked: set[RobotId] = set()

    @property
    def contacts(self) -> frozenset[RobotId]:
        """Robots of the new squad that it talks to."""
        return frozenset((self._admitter,) if self._admitter else ())

    # What comes in

    def sent_elsewhere(self, hint: AskThere, coordinator: Coordinator, now: Instant) -> None:
        """Another robot leads the group above, or knows better who does."""
        if hint.leader and self._is_in_need(now) and self._hops < MOST_HOPS:
            self._hops += 1
            self._ask(hint.leader, coordinator)

    def given(self, answer: HomeGiven, coordinator: Coordinator, now: Instant) -> None:
        """Another squad is to have this robot: apply to it, or begin it."""
        if answer.squad == self._squad and not answer.home:
            coordinator.replica.part(f'{self._config.me} has left the team')
            return
        is_known = (answer.home, answer.leader) == (self.home, self._admitter)
        if answer.squad != self._squad or is_known or self.beginning:
            return
        self.home, self._admitter = answer.home, answer.leader
        config = config_as_adopted(self._config, self.home)
        if answer.leader == config.me:
            self._applicant = None
            self.beginning = begin_squad(
                config.me, config.profile, coordinator.incarnation, coordinator.ledger
            )
            return
        self._applicant = Applicant(
            config,
            (answer.leader,),
            self._rng,
            now,
            coordinator.incarnation,
            coordinator.ledger.turns_taken,
        )

    def answered(self, event: EnvelopeReceived, now: Instant) -> tuple[Effect, ...]:
        """Somebody outside the squad says something: it can only be about the application."""
        if self._applicant is None:
            return ()
        effects = self._applicant.step(event, now)
        self.beginning = self._applicant.beginning
        return self._to_home(effects)

    # What follows from it

    def tick(self, coordinator: Coordinator, now: Instant) -> tuple[Effect, ...]:
        """Ask when it is time."""
        me, ledger = self._config.me, coordinator.ledger
        if me in ledger.duty.left and me in ledger.leaving and len(ledger.members) == 1:
            coordinator.replica.part(f'{me} has left the team')  # no ledger drops its last member
        if coordinator.has_lease(now.steady) or coordinator.replica.has_left:
            self._well_at = now.steady  # or of no use to any squad until it is started anew
            if not (self.is_seeking or self.home or coordinator.ledger.moving):
                return ()
        step = coordinator.ledger.moving.get(self._config.me)
        self.is_free = step is not None and step >= Parting.FREE
        self.is_seeking = self._is_in_need(now)
        if not self.is_seeking:
            self._stay()
            return ()
        if self.beginning:
            return ()
        if now.steady >= self._due:
            self._due = now.steady + ASK_S
            self._hops = 0
            self._ask(self._next_contact(), coordinator)
        return self._to_home(self._applicant.tick(now)) if self._applicant else ()

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed."""
        if self.beginning:
            return math.inf
        due = self._well_at + self._config.alone_after_s
        if self.is_free or due < self._due:
            due = self._due
        return min(due, self._applicant.next_tick()) if self._applicant is not None else due

    def _to_home(self, effects: tuple[Effect, ...]) -> tuple[Effect, ...]:
        """An application names the squad that it is for, or it would be taken for word within this
        robot's."""
        return tuple(
            msgspec.structs.replace(one, group=self.home) if isinstance(one, Send) else one
            for one in effects
        )

    def _stay(self) -> None:
        """Whatever was said of another squad came late: this one counts on the robot."""
        self.home = self._admitter = ''
        self._applicant, self.beginning = None, ()

    def _is_in_need(self, now: Instant) -> bool:
        return self.is_free or now.steady - self._well_at >= self._config.alone_after_s

    def _ask(self, contact: RobotId, coordinator: Coordinator) -> None:
        if not contact:
            return
        question = HomeAsked(self._squad, coordinator.report.pose, self.home, self.is_free)
        self._outbox.send(contact, question)

    def _next_contact(self) -> RobotId:
        """Seats first, each once. They may all have gone to others since this robot was last told:
        then any robot of another squad knows more, if there is one in the group."""
        for robot in sorted(self._seats()):
            if robot not in self._seats_asked:
                self._seats_asked.add(robot)
                return robot
        self._seats_asked.clear()
        return next(self._others, '')


def config_as_adopted(config: CoordinatorConfig, squad: GroupId) -> CoordinatorConfig:
    """What a team's configuration says of a squad, for a robot that the team file has in
    another."""
    me = config.me
    theirs = {robot: has for robot, has in config.founders.items() if has.squad == squad}
    theirs[me] = msgspec.structs.replace(config.profile, squad=squad)
    return dataclasses.replace(
        config,
        founders=theirs,
        raft=dataclasses.replace(config.raft, me=me, voters=tuple(theirs)),
    )
