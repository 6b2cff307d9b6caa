# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hundreds of robots in virtual time: the real machines of each, and little around them.

The network delivers what it does not lose within milliseconds, disks sync in one, and bodies do
what they are told without mishap. Robots may crash. All other faults are for `muster simulate`;
this is for what grows with the team.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from muster.core.allocation.config import AuctionConfig, MotionProfile, SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Persist, Search, Send, StartTask, StopTask
from muster.core.coordinator.base.events import (
    BodySensed,
    EnvelopeReceived,
    Event,
    Persisted,
    RequestReceived,
    SearchEnded,
    SkillEnded,
    SkillProgressed,
)
from muster.core.coordinator.base.wire import envelope_bytes
from muster.core.coordinator.machine import Coordinator
from muster.core.hierarchy.base.plan import UpperGroup, plan_groups, squads_of
from muster.core.hierarchy.host import Host
from muster.core.membership.config import MembershipConfig
from muster.core.raft.config import RaftConfig
from muster.core.raft.timing import WIFI
from muster.core.site.roadmap import Roadmap
from muster.core.types import (
    GroupId,
    Instant,
    Outcome,
    Pose2D,
    RobotId,
    RobotProfile,
    RobotReport,
    Stop,
    Submit,
    TaskId,
    TaskSpec,
)
from muster.extensions.table import EXTENSIONS
from muster.simulation.agenda import Agenda

TEAM = 'fleet'
SQUAD = 4
LATENCY_S = (0.001, 0.004)
SYNC_S = 0.001
TASK_S = 8.0
SPACING_M = 5.0
SIDE = 16
"""Places in a row and in a column of the floor."""


class Fleet:
    """A team of squads of four, and the operators who give it work.

    Parameters
    ----------
    capacity : tasks that a robot may hold besides the one under way.
    """

    def __init__(self, robots: int, capacity: int = 8, seed: int = 0) -> None:
        self.agenda = Agenda()
        self.sent = self.sent_bytes = 0
        self.began: dict[TaskId, float] = {}
        self.asked = 0
        self.loss = 0.0
        """[0..1] of all envelopes, which the network loses from now on."""
        self.lost = 0
        self._rng = random.Random(seed)
        poses = {
            f'p{x}_{y}': Pose2D(SPACING_M * x, SPACING_M * y)
            for x in range(SIDE)
            for y in range(SIDE)
        }
        lanes = [(f'p{x}_{y}', f'p{x + 1}_{y}') for x in range(SIDE - 1) for y in range(SIDE)]
        lanes += [(f'p{x}_{y}', f'p{x}_{y + 1}') for x in range(SIDE) for y in range(SIDE - 1)]
        self._places = tuple(poses)
        roadmap = Roadmap(poses, lanes)
        founders = {
            f'r{number}': RobotProfile(squad=f's{number // SQUAD}', capabilities=('walk',))
            for number in range(robots)
        }
        membership = MembershipConfig()
        groups = plan_groups(
            TEAM,
            squads_of(founders),
            membership,
            replace(membership, report_s=0.5, detection_s=2.0),
        )
        self.members: dict[RobotId, _Member] = {}
        for number, name in enumerate(founders):
            config = CoordinatorConfig(
                me=name,
                team=TEAM,
                founders=founders,
                skills={'go_to': SkillProfile(requires=('walk',), duration_s=TASK_S)},
                roadmap=roadmap,
                raft=RaftConfig(
                    me=name,
                    voters=(name,),
                    heartbeat_s=WIFI.heartbeat_s,
                    election_min_s=WIFI.election_min_s,
                    election_max_s=WIFI.election_max_s,
                ),
                membership=membership,
                motion=MotionProfile(battery_j=1e9),
                auction=AuctionConfig(schedule_capacity=capacity),
                extensions=EXTENSIONS,
            )
            squad = number // SQUAD
            pose = poses[self._places[squad * 7 % len(self._places)]]
            self.members[name] = _Member(self, config, groups, pose)

    def run(self, until: float) -> None:
        self.agenda.run(until)

    def submit(self, count: int) -> None:
        """Ask for tasks anywhere on the floor. Every robot hears it, as on the team's topic; those
        that do not keep the team's ledger would ignore it."""
        hearers = [one for one in self.members.values() if TEAM in one.host.stations]
        for _ in range(count):
            self.asked += 1
            stop = Stop(place=self._rng.choice(self._places))
            request = Submit(f'q{self.asked}', TaskSpec(kind='go_to', stops=(stop,)))
            for member in hearers:
                self.agenda.after(0.001, partial(member.step, RequestReceived(request)))

    def awarded(self) -> int:
        """Tasks that a robot has, or has done."""
        return sum(
            bool(task.robot)
            for leader in self.leaders().values()
            for task in leader.ledger.tasks.values()
        )

    def crash(self, robot: RobotId) -> None:
        """It neither says nor does anything any more."""
        self.members[robot].is_up = False

    def leaders(self) -> dict[GroupId, Coordinator]:
        """Who leads each squad, as it sees it itself."""
        return {
            member.config.profile.squad: member.host.coordinator
            for member in self.members.values()
            if member.is_up and member.host.coordinator.watch is not None
        }

    def carry(self, envelope: EnvelopeReceived, recipient: RobotId) -> None:
        """Deliver an envelope, or lose it."""
        if self.loss and self._rng.random() < self.loss:
            self.lost += 1
            return
        delay_s = self._rng.uniform(*LATENCY_S)
        self.agenda.after(delay_s, partial(self.members[recipient].step, envelope))


class _Member:
    """One robot."""

    def __init__(
        self,
        fleet: Fleet,
        config: CoordinatorConfig,
        groups: tuple[UpperGroup, ...],
        pose: Pose2D,
    ) -> None:
        self.config = config
        self.is_up = True
        self._fleet = fleet
        self._agenda = fleet.agenda
        self._report = RobotReport(pose=pose)
        self._alarm = 0.0
        self._sent = 0
        rng = random.Random(config.me)
        self.host = Host(config, groups, {}, rng, self._now())
        self._hands: dict[type, Callable[..., object]] = {
            Send: self._send,
            Persist: self._persist,
            StartTask: self._start,
            StopTask: lambda effect: self._later(
                0.05, SkillEnded(effect.task_id, effect.attempt, Outcome.STOPPED, effect.reason)
            ),
            Search: lambda effect: self._later(effect.budget_s, SearchEnded(effect.number, None)),
        }
        self._perform(self.host.start())
        self._later(0.001, BodySensed(self._report))

    def step(self, event: Event) -> None:
        if not self.is_up:
            return
        self._perform(self.host.step(event, self._now()))
        self._set_alarm()

    def _now(self) -> Instant:
        return Instant(self._agenda.now, 1000.0 + self._agenda.now)

    def _later(self, delay: float, event: Event) -> None:
        self._agenda.after(delay, partial(self.step, event))

    def _set_alarm(self) -> None:
        due = max(self.host.next_tick(), self._agenda.now + 0.001)
        if self._alarm <= self._agenda.now or due < self._alarm - 1e-9:
            self._alarm = due
            self._agenda.at(due, partial(self._ring, due))

    def _ring(self, due: float) -> None:
        if due == self._alarm and self.is_up:
            self._alarm = 0.0
            self._perform(self.host.tick(self._now()))
            self._set_alarm()

    def _perform(self, effects: Iterable[Effect]) -> None:
        for effect in effects:
            hand = self._hands.get(type(effect))
            if hand is not None:
                hand(effect)

    def _send(self, effect: Send) -> None:
        fleet, me = self._fleet, self.config.me
        self._sent += 1
        fleet.sent += 1
        kind = f'{effect.group}/{effect.kind}' if effect.group else effect.kind
        fleet.sent_bytes += envelope_bytes(TEAM, me, effect.recipient, kind, len(effect.payload))
        envelope = EnvelopeReceived(me, 1, self._sent, effect.kind, effect.payload, effect.group)
        if effect.recipient:
            fleet.carry(envelope, effect.recipient)

    def _persist(self, effect: Persist) -> None:
        self._later(SYNC_S, Persisted(effect.sequence, effect.group))

    def _start(self, effect: StartTask) -> None:
        task_id, attempt = effect.task_id, effect.attempt
        self._fleet.began.setdefault(task_id, self._agenda.now)
        self._later(0.02, SkillProgressed(task_id, attempt, 0.1, 'at work'))
        self._later(TASK_S, SkillEnded(task_id, attempt, Outcome.SUCCEEDED, ''))
