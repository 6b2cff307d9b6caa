# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team of bench/awards.py in virtual time, with counts of what it sends and writes.

Five coordinators with every default feature are driven as the ROS node drives them. Messages,
writes and searches take a fixed time, so the counts do not depend on the computer.
"""

from __future__ import annotations

import heapq
import itertools
import random
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import asdict
from functools import partial

from muster.core.allocation.config import AuctionConfig, MotionProfile, SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Persist, Report, Search, Send
from muster.core.coordinator.base.events import (
    BodySensed,
    EnvelopeReceived,
    Event,
    Persisted,
    RequestReceived,
    SearchEnded,
)
from muster.core.coordinator.base.wire import envelope_bytes
from muster.core.hierarchy.host import Host
from muster.core.raft.config import RaftConfig
from muster.core.raft.timing import LAN
from muster.core.site.roadmap import Roadmap
from muster.core.types import Instant, Pose2D, RobotProfile, RobotReport, Stop, Submit, TaskSpec
from muster.extensions.table import EXTENSIONS

ROBOTS = ('r1', 'r2', 'r3', 'r4', 'r5')
SIDE, STEP_M = 5, 0.4
TICK_S, SENSE_S = 0.02, 0.1
LATENCY_S, SYNC_S = 0.001, 0.001
WALL_S = 1_800_000_000.0
LATER_S = 50.0
"""[s] from its request until a task may begin, so that the bodies have nothing to do."""


class MeteredTeam:
    """A team that has elected its leader, and whose robots have all joined."""

    def __init__(self) -> None:
        self.now = 0.0
        self.counts: Counter[str] = Counter()
        """Envelopes, their bytes, writes, and events by kind."""
        self._agenda: list[tuple[float, int, Callable[[], None]]] = []
        self._order = itertools.count()
        self._asked = 0
        self.hosts = {
            name: Host(_config(name), (), {}, random.Random(name), self._instant())
            for name in ROBOTS
        }
        for number, name in enumerate(ROBOTS):
            self._perform(name, self.hosts[name].start())
            phase_s = TICK_S * number / len(ROBOTS)
            self._after(phase_s, partial(self._tick, name))
            body = BodySensed(RobotReport(pose=Pose2D(STEP_M * number, 0.0)))
            self._after(phase_s, partial(self._sense, name, body))
        self.run(3.0)

    def submit(self, count: int) -> None:
        """Every robot hears so many requests at once."""
        for number in range(self._asked, self._asked + count):
            stop = Stop(place='p{}_{}'.format(*divmod(number * 7 % SIDE**2, SIDE)))
            spec = TaskSpec(
                kind='go_to',
                stops=(stop,),
                earliest_start_s=self._instant().node + LATER_S,
                requester='bench',
            )
            for name in ROBOTS:
                self._step(name, RequestReceived(Submit(f'request {number}', spec)))
        self._asked += count

    def run(self, seconds: float) -> None:
        """Let time pass."""
        until = self.now + seconds
        while self._agenda[0][0] <= until:
            self.now, _, action = heapq.heappop(self._agenda)
            action()
        self.now = until

    def meter(self, work: Callable[[MeteredTeam], object]) -> Counter[str]:
        """What some work adds to the counts."""
        before = self.counts.copy()
        work(self)
        return self.counts - before

    def _instant(self) -> Instant:
        return Instant(self.now, WALL_S + self.now)

    def _after(self, seconds: float, action: Callable[[], None]) -> None:
        heapq.heappush(self._agenda, (self.now + seconds, next(self._order), action))

    def _tick(self, name: str) -> None:
        self._after(TICK_S, partial(self._tick, name))
        if self.now >= self.hosts[name].next_tick():
            self._perform(name, self.hosts[name].tick(self._instant()))

    def _sense(self, name: str, body: BodySensed) -> None:
        self._after(SENSE_S, partial(self._sense, name, body))
        self._step(name, body)

    def _step(self, name: str, event: Event) -> None:
        self._perform(name, self.hosts[name].step(event, self._instant()))

    def _perform(self, name: str, effects: Iterable[Effect]) -> None:
        for effect in effects:
            match effect:
                case Send():
                    self._send(name, effect)
                case Persist():
                    self.counts['writes'] += 1
                    self._after(SYNC_S, partial(self._step, name, Persisted(effect.sequence)))
                case Search():  # it finds nothing better
                    self.counts['searches'] += 1
                    ended = SearchEnded(effect.number, effect.plan)
                    self._after(effect.budget_s, partial(self._step, name, ended))
                case Report():
                    self.counts[effect.kind] += 1

    def _send(self, name: str, effect: Send) -> None:
        kind, payload = effect.kind, effect.payload
        self.counts['envelopes'] += 1
        self.counts['bytes'] += envelope_bytes('five', name, effect.recipient, kind, len(payload))
        envelope = EnvelopeReceived(name, 1, self.counts['envelopes'], kind, payload)
        for other in ROBOTS:
            if other != name and effect.recipient in ('', other):
                self._after(LATENCY_S, partial(self._step, other, envelope))


def four_idle_seconds(team: MeteredTeam) -> None:
    team.run(4.0)


def single_requests(team: MeteredTeam) -> None:
    for _ in range(40):
        team.submit(1)
        team.run(0.035)


def bursts(team: MeteredTeam) -> None:
    for _ in range(6):
        team.submit(50)
        team.run(0.02)
    team.run(0.2)


def bursts_request_by_request(team: MeteredTeam) -> None:
    for _ in range(6):
        for _ in range(50):
            team.submit(1)
            team.run(0.002)
        team.run(0.1)


def _config(name: str) -> CoordinatorConfig:
    cells = list(itertools.product(range(SIDE), repeat=2))
    places = {f'p{r}_{c}': Pose2D(STEP_M * r, STEP_M * c) for r, c in cells}
    lanes = [
        (f'p{row}_{column}', f'p{r}_{c}')
        for row, column in cells
        for r, c in ((row, column + 1), (row + 1, column))
        if max(r, c) < SIDE
    ]
    return CoordinatorConfig(
        me=name,
        team='five',
        founders=dict.fromkeys(ROBOTS, RobotProfile(squad='alpha', capabilities=('walk',))),
        skills={'go_to': SkillProfile(requires=('walk',), max_stops=8)},
        roadmap=Roadmap(places, lanes),
        raft=RaftConfig(me=name, voters=ROBOTS, **asdict(LAN)),
        motion=MotionProfile(speed=0.55),
        auction=AuctionConfig(schedule_capacity=1000),
        archive_s=86400.0,
        learning=True,
        extensions=EXTENSIONS,
    )
