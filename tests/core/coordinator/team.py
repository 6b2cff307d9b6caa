# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team of real coordinators in memory, with a test in charge of time, mail, disks and bodies.

Unlike `muster.simulation`, nothing here happens by chance: messages take no time unless `loses`
drops them, disks answer at once unless told to wait, and bodies do only what the test says.
"""

from __future__ import annotations

import random
from collections import deque
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any, TypeVar

import msgspec

from muster.core import kernel
from muster.core.allocation.config import AuctionConfig, SkillProfile
from muster.core.allocation.search import Plan, improve
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import (
    ClearZone,
    Effect,
    Persist,
    Reply,
    Report,
    Search,
    Send,
    StartTask,
    StopTask,
)
from muster.core.coordinator.base.events import (
    BodySensed,
    EnvelopeReceived,
    Event,
    Persisted,
    RequestReceived,
    SearchEnded,
    SkillEnded,
    SkillProgressed,
    Whereabouts,
)
from muster.core.coordinator.base.wire import unpack
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.peers.applicant import Applicant
from muster.core.ledger.task import Task
from muster.core.membership.config import MembershipConfig
from muster.core.raft.config import RaftConfig
from muster.core.raft.timing import WIFI
from muster.core.site.roadmap import Roadmap
from muster.core.types import (
    Instant,
    Outcome,
    Pose2D,
    Request,
    Response,
    RobotProfile,
    RobotReport,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
)
from muster.extensions.table import EXTENSIONS

STEP_S = 0.02
WALL_S = 1000.0
"""What the node clock shows at the start."""

PLACES = {
    'dock': Pose2D(0.0, 0.0),
    'shelf': Pose2D(10.0, 0.0),
    'bench': Pose2D(20.0, 0.0),
    'island': Pose2D(100.0, 0.0),
}
LANES = (('dock', 'shelf'), ('shelf', 'bench'))
SKILLS = {
    'go_to': SkillProfile(requires=('walk',), max_stops=3),
    'carry': SkillProfile(requires=('walk', 'arms'), min_stops=2, max_stops=2, duration_s=4.0),
    'fly': SkillProfile(requires=('wings',)),
    'stand_by': SkillProfile(requires=('walk',)),
}

ASKING = AuctionConfig(foreseen_bids=0)
"""The leader calls for bids, also where it could tell them itself."""

OneEffect = TypeVar('OneEffect', bound=Effect)


@dataclass
class Robot:
    """One robot: its process, its disk, and what its coordinator has asked for."""

    config: CoordinatorConfig
    report: RobotReport | None = field(default_factory=RobotReport)
    """What its body says of itself; None: nothing."""
    whereabouts: Whereabouts = field(default_factory=Whereabouts)
    """Among zones."""
    is_body_slow: bool = False
    """It does not yet go by what it is told of zones."""
    coordinator: Coordinator | None = None
    applicant: Applicant | None = None
    """While it belongs to no team."""
    disk: list[bytes] = field(default_factory=list)
    writes: deque[Persist] = field(default_factory=deque)
    is_disk_slow: bool = False
    effects: list[Effect] = field(default_factory=list)
    """Of all its lives."""
    sensed_at: float = -1.0
    sent: int = 0
    lives: int = 0
    ahead_s: float = 0.0
    """By which its steady clock is ahead of those of the others."""

    @property
    def machine(self) -> Coordinator:
        assert self.coordinator is not None, f'{self.config.me} is down'
        return self.coordinator

    def asked_for(self, kind: type[OneEffect]) -> list[OneEffect]:
        return [effect for effect in self.effects if isinstance(effect, kind)]

    def reports(self, kind: str) -> list[Report]:
        return [one for one in self.asked_for(Report) if one.kind == kind]

    @property
    def started(self) -> list[tuple[str, int]]:
        return [(one.task_id, one.attempt) for one in self.asked_for(StartTask)]

    @property
    def stopped(self) -> list[tuple[str, int]]:
        return [(one.task_id, one.attempt) for one in self.asked_for(StopTask)]


class Team:
    """Robots r1, r2, ..., or of another prefix; those in `with_arms` can carry."""

    def __init__(
        self,
        count: int = 3,
        with_arms: tuple[str, ...] = ('r1', 'r2', 'r3'),
        auction: AuctionConfig | None = None,
        membership: MembershipConfig | None = None,
        prefix: str = 'r',
        wall_ahead_s: Mapping[str, float] | None = None,
    ) -> None:
        self.now = 0.0
        self.wall_ahead_s = wall_ahead_s or {}
        """By which wall clocks are ahead, where they are."""
        self.mail: deque[tuple[str, str, EnvelopeReceived]] = deque()
        self.searches: deque[tuple[str, int, Search]] = deque()
        self.are_searches_slow = False
        """They do not come back."""
        self.loses: Callable[[str, str, str], bool] = lambda sender, recipient, kind: False
        """Decides which messages are lost: sender, recipient, kind."""
        self.carried: list[tuple[str, str, EnvelopeReceived]] = []
        names = tuple(f'{prefix}{number}' for number in range(1, count + 1))
        roadmap = Roadmap(PLACES, LANES)
        self.robots = {
            name: Robot(
                CoordinatorConfig(
                    me=name,
                    team='tests',
                    founders={
                        one: RobotProfile(
                            squad='alpha',
                            capabilities=('walk', 'arms') if one in with_arms else ('walk',),
                        )
                        for one in names
                    },
                    skills=SKILLS,
                    roadmap=roadmap,
                    raft=RaftConfig(me=name, voters=names, **asdict(WIFI)),
                    auction=auction or AuctionConfig(),
                    membership=membership or MembershipConfig(),
                    extensions=EXTENSIONS,
                )
            )
            for name in names
        }

    def __getitem__(self, name: str) -> Robot:
        return self.robots[name]

    # Looking

    @property
    def leader(self) -> str:
        """The leader whom a quorum follows."""
        names = [
            name
            for name, robot in self.robots.items()
            if robot.coordinator is not None and robot.machine.team_view(self.instant) is not None
        ]
        assert names, 'nobody leads'
        return max(names, key=lambda name: self[name].machine.replica.raft.term)

    @property
    def instant(self) -> Instant:
        return Instant(self.now, WALL_S + self.now)

    def others(self, *names: str) -> list[str]:
        return [name for name in self.robots if name not in names]

    def task(self, task_id: str, seen_by: str = '') -> Task:
        return self[seen_by or self.leader].machine.ledger.tasks[task_id]

    def replies(self, request_id: str) -> list[Response]:
        return [
            one.response
            for robot in self.robots.values()
            for one in robot.asked_for(Reply)
            if one.response.request_id == request_id
        ]

    def reply(self, request_id: str) -> Response:
        """The one answer that everybody gives."""
        replies = self.replies(request_id)
        assert replies, f'{request_id} is not answered'
        assert len(set(map(repr, replies))) == 1, replies
        return replies[0]

    # Processes

    def now_of(self, name: str) -> Instant:
        """What the clocks of a robot show."""
        wall = WALL_S + self.now + self.wall_ahead_s.get(name, 0.0)
        return Instant(self.now + self[name].ahead_s, wall)

    def boot_twin(self, name: str) -> str:
        """Start a second machine under the name of a robot; what the test calls it."""
        twin = f'{name} again'
        self.robots[twin] = Robot(self[name].config, ahead_s=self.now + 1000.0)
        self.boot(twin)
        return twin

    def boot(self, name: str) -> None:
        robot = self[name]
        robot.whereabouts = msgspec.structs.replace(robot.whereabouts, heard=0)
        incarnations = random.Random(f'{name} {len(robot.disk)}')
        robot.lives += 1
        robot.coordinator = Coordinator(
            robot.config, tuple(robot.disk), incarnations, self.now_of(name)
        )
        self._perform(name, robot.machine.start())
        robot.sensed_at = -1.0

    def arrive(self, name: str, contact: str, *, arms: bool = True, **config: Any) -> None:
        """Start a robot that nobody knows, and that knows one of the others."""
        known = next(iter(self.robots.values())).config
        profile = RobotProfile(squad='alpha', capabilities=('walk', 'arms')[: 1 + arms])
        raft = RaftConfig(me=name, voters=(contact,), **asdict(WIFI))
        own: dict[str, Any] = {'me': name, 'founders': {name: profile}, 'raft': raft}
        lives = self[name].lives if name in self.robots else 0
        self.robots[name] = robot = Robot(replace(known, **own | config), lives=lives + 1)
        robot.applicant = Applicant(
            robot.config, (contact,), random.Random(f'{name} {lives}'), self.instant
        )

    def _apply(self, name: str, effects: tuple[Effect, ...]) -> None:
        """See an applicant through, to its first boot."""
        robot = self[name]
        self._perform(name, effects)
        if robot.applicant is not None and robot.applicant.beginning:
            robot.disk = list(robot.applicant.beginning)
            robot.applicant = None
            self.boot(name)

    def kill(self, name: str) -> None:
        """kill -9: what was not synced is lost."""
        self[name].coordinator = self[name].applicant = None
        self[name].writes.clear()

    def sync(self, name: str) -> None:
        robot = self[name]
        while robot.writes and robot.coordinator is not None:
            write = robot.writes.popleft()
            robot.disk += write.records
            self.step(name, Persisted(write.sequence))

    # Events

    def step(self, name: str, event: Event) -> None:
        self._perform(name, self[name].machine.step(event, self.now_of(name)))

    def ask(self, request: Request, *names: str) -> None:
        for name in names or tuple(self.robots):
            if self[name].coordinator is not None:
                self.step(name, RequestReceived(request))

    def submit(self, request_id: str, *names: str, **spec: Any) -> None:
        fields: dict[str, Any] = {'kind': 'go_to', 'stops': (Stop(place='shelf'),)}
        self.ask(Submit(request_id, TaskSpec(**(fields | spec))), *names)

    def work(self, name: str, task_id: str, attempt: int) -> None:
        """The body says that it is at work."""
        self.step(name, SkillProgressed(task_id, attempt, 0.5, 'walking'))

    def end(
        self, name: str, task_id: str, attempt: int, outcome: Outcome = Outcome.SUCCEEDED
    ) -> None:
        """The body says that it has stopped."""
        self.step(name, SkillEnded(task_id, attempt, outcome, f'outcome {outcome.name}'))

    def tick(self, name: str) -> None:
        self._perform(name, self[name].machine.tick(self.now_of(name)))

    # Time

    def run(self, seconds: float) -> None:
        until = self.now + seconds
        while self.now < until:
            self.now += STEP_S
            for name, robot in list(self.robots.items()):
                if robot.applicant is not None:
                    self._apply(name, robot.applicant.tick(self.instant))
                if robot.coordinator is None:
                    continue
                if robot.report is not None and self.now - robot.sensed_at >= 0.1:
                    robot.sensed_at = self.now
                    self.step(name, BodySensed(robot.report, robot.whereabouts))
                if self.now + robot.ahead_s >= robot.machine.next_tick():
                    self.tick(name)
            self.settle()

    def run_until(self, is_so: Callable[[], bool], within_s: float = 20.0) -> None:
        """Let time pass until something is the case; fail when it takes longer."""
        deadline = self.now + within_s
        while not is_so():
            assert self.now < deadline, f'not so within {within_s} s'
            self.run(STEP_S)

    def settle(self) -> None:
        """Carry mail and answer for disks until nothing moves."""
        while True:
            while self.searches and not self.are_searches_slow:
                name, life, search = self.searches.popleft()
                if self[name].coordinator is not None and self[name].lives == life:
                    self.step(name, SearchEnded(search.number, look_for_better(search)))
            for name, robot in self.robots.items():
                if not robot.is_disk_slow:
                    self.sync(name)
            if not self.mail:
                return
            sender, recipient, envelope = self.mail.popleft()
            if not self.loses(sender, recipient, envelope.kind):
                self.carried.append((sender, recipient, envelope))
                applicant = self[recipient].applicant
                if applicant is not None:
                    self._apply(recipient, applicant.step(envelope, self.instant))
                elif self[recipient].coordinator is not None:
                    self.step(recipient, envelope)

    def _perform(self, name: str, effects: tuple[Effect, ...]) -> None:
        robot = self[name]
        robot.effects += effects
        for effect in effects:
            if isinstance(effect, Persist):
                robot.writes.append(effect)
            elif isinstance(effect, ClearZone) and not robot.is_body_slow:
                robot.whereabouts = msgspec.structs.replace(robot.whereabouts, heard=effect.order)
            elif isinstance(effect, Search):
                self.searches.append((name, robot.lives, effect))
            elif isinstance(effect, Send):
                incarnation = robot.coordinator.incarnation if robot.coordinator else 0
                for kind, payload in unpack(effect.kind, effect.payload):
                    robot.sent += 1
                    me = robot.config.me
                    envelope = EnvelopeReceived(me, incarnation, robot.sent, kind, payload)
                    for hearer, other in self.robots.items():
                        is_meant = effect.recipient in ('', other.config.me)
                        # A robot's own words reach it only from a namesake.
                        is_own = other.config.me == me and kind != 'team.namesake'
                        if is_meant and hearer != name and not is_own:
                            self.mail.append((name, hearer, envelope))


@kernel.quickened()
def look_for_better(search: Search) -> Plan:
    """What a driver does for a search, in so many steps that any team of a test is done."""
    return improve(
        search.problem,
        search.plan,
        seed=search.number,
        is_over=lambda: False,
        movable=search.movable,
        iterations=50,
    )


def team_at_work(count: int = 3, **options: Any) -> Team:
    """A team whose robots have all joined."""
    team = Team(count, **options)
    for name in team.robots:
        team.boot(name)
    team.run(2.5)
    assert all(team[team.leader].machine.ledger.is_present(name) for name in team.robots)
    return team


def with_task(team: Team, request_id: str = 'q1', **spec: Any) -> tuple[str, str]:
    """Submit a task and have it started; its id and its robot."""
    team.submit(request_id, **spec)
    team.run(0.3)
    task_id = team.reply(request_id).task_id
    task = team.task(task_id)
    assert task.state is TaskState.AWARDED, task
    assert (task_id, task.attempt) in team[task.robot].started
    return task_id, task.robot


def cut_off(*names: str) -> Callable[[str, str, str], bool]:
    """Loses all messages between these robots and the others."""
    return lambda sender, recipient, kind: (sender in names) != (recipient in names)
