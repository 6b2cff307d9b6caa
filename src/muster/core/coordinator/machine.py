# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's coordinator: events in, effects out (sans-I/O; the driver owns clock, disk and
transport).

Every robot runs the same machine. It is a member of the Raft group that keeps the ledger
(`Replica`), it performs the tasks that the ledger gives to it (`Performer`), and it serves the
team while it is elected (`Leadership`). Nothing here blocks, and nothing but the arguments tells
it the time.
"""

from __future__ import annotations

import dataclasses
import math
import random
from collections.abc import Callable, Iterable, Sequence
from itertools import starmap

import msgspec

from muster.core.allocation.config import AUCTION
from muster.core.allocation.consensus_bundle import Standings
from muster.core.allocation.messages import Bids, Call, Offer, Prices, TradeAsk, TradeReply
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, SwitchSite, Warn
from muster.core.coordinator.base.events import (
    BodySensed,
    EnvelopeReceived,
    Event,
    ModelsSensed,
    ModelTrained,
    Persisted,
    RecordsRead,
    RequestReceived,
    SearchEnded,
    SkillEnded,
    SkillProgressed,
    StorageFailed,
)
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.base.running import Errand
from muster.core.coordinator.base.sites import SiteLibrary, SitePrepared
from muster.core.coordinator.base.team_time import SQUAD, TeamTime
from muster.core.coordinator.base.views import (
    DiskView,
    GroupView,
    RobotView,
    TalkView,
    TeamView,
)
from muster.core.coordinator.base.wire import (
    ClaimMade,
    HelpReport,
    PeerMessage,
    RaftMessage,
    RequestForwarded,
    decode_message,
    unpack,
)
from muster.core.coordinator.execution.forecast import Forecast
from muster.core.coordinator.execution.learning import OwnLearning
from muster.core.coordinator.execution.performer import Performer
from muster.core.coordinator.execution.position_alert import PositionAlert
from muster.core.coordinator.execution.right_of_way import urgency_of
from muster.core.coordinator.leader.leader_role import LeaderRole
from muster.core.coordinator.leader.leadership import Leadership
from muster.core.coordinator.peers.accord import Accord
from muster.core.coordinator.peers.clock_reporter import ClockReporter
from muster.core.coordinator.peers.disk_alert import DiskAlert
from muster.core.coordinator.peers.leader_alert import NO_LEADER_S, LeaderAlert
from muster.core.coordinator.peers.lookout import Lookout
from muster.core.coordinator.peers.name_watch import NameWatch
from muster.core.coordinator.peers.registrar import later_life
from muster.core.coordinator.peers.release_alert import ReleaseAlert
from muster.core.coordinator.peers.terms import terms_of
from muster.core.coordinator.planning.blocked_routes import route_waits
from muster.core.coordinator.planning.file_check import FileCheck
from muster.core.coordinator.planning.rerouting import Rerouting
from muster.core.coordinator.planning.site_alerts import SiteAlerts
from muster.core.coordinator.planning.site_rules import barring_areas
from muster.core.coordinator.planning.unknown import missing_capability
from muster.core.coordinator.requests.intake import flaw_in_form
from muster.core.coordinator.status.explanation import Explanation, explain
from muster.core.coordinator.status.learned import with_learned
from muster.core.coordinator.status.portrait import draw_group, draw_robot, draw_team
from muster.core.coordinator.status.result_copies import ResultCopies
from muster.core.floor.messages import Evacuee, FloorGrant, FloorRedirect, FloorReport
from muster.core.learning.learner import Memory
from muster.core.learning.model import Update
from muster.core.learning.own_models import Training
from muster.core.learning.status import Learning
from muster.core.ledger.features import shortfall
from muster.core.ledger.history import HistoryRecorder
from muster.core.ledger.ledger import Applied, Ledger
from muster.core.ledger.state import DOCK
from muster.core.ledger.task import Task
from muster.core.membership.accrual import LinkView
from muster.core.membership.admission import Farewell, JoinAnswered, JoinAsked, RollCall
from muster.core.membership.clocks import ClockReport, Reading, TimeTold
from muster.core.membership.messages import Grant, Heartbeat, Namesake
from muster.core.membership.swim import Ack, Ask, Nack, Ping
from muster.core.membership.units import (
    AskThere,
    HomeAsked,
    HomeGiven,
    SeatGiven,
    UnitGrant,
    UnitReport,
)
from muster.core.membership.watch import Watch
from muster.core.progress.obstructions import Obstructions
from muster.core.queues import KnownQueues, Urgency
from muster.core.radio import NO_ATTEMPT
from muster.core.raft.messages import Append, AppendReply
from muster.core.rollout.agent import ModelOrder, RolloutAgent
from muster.core.site.roadmap import Roadmap
from muster.core.stops.table import Stops
from muster.core.types import (
    ApplySite,
    Blocker,
    Instant,
    Outcome,
    Pose2D,
    ProtocolError,
    Request,
    RobotId,
    RobotReport,
    SetEvacuation,
    StrangerError,
    TaskId,
    TaskState,
)
from muster.core.vehicles.relay import LinkReport, SpeakFor
from muster.core.waits import Wait, WaitKind

WORK_S = 0.15
"""[s] after which a tick or a report of the body has the robot's work looked through, though
nothing has asked for that."""
TICK_S = 0.25
"""[s] between ticks at most: failure detection and alerts have no timers of their own."""
_ABOUT_NAMES = frozenset((Namesake, RollCall, JoinAsked))
_NOT_ABOUT_WORK = frozenset(
    (Append, AppendReply, Ping, Ask, Ack, Nack, Heartbeat, Grant, ClockReport)
)
"""Regular messages: they concern the robot's own work only if they bring news."""


class Coordinator:
    """The machine of one robot, from the start of its process to its end.

    Parameters
    ----------
    config : the robot and its team.
    records : all that earlier incarnations persisted, oldest first.
    rng : source of election timeouts; robots must not share a seed.
    now : the moment of the start.
    written : sequence of the newest write to the log, if the process has had another coordinator.
    time : of the team, if other machines of the robot go by it too.
    sites : the versions of the site that the robot has ready, likewise.

    Raises
    ------
    StorageError
        `records` are not those of this version of muster.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        records: Iterable[bytes],
        rng: random.Random,
        now: Instant,
        written: int = 0,
        time: TeamTime | None = None,
        sites: SiteLibrary | None = None,
    ) -> None:
        roadmap = config.roadmap.copy()
        # Each robot tells for itself by what constants it goes.
        terms = terms_of(config)
        own = msgspec.structs.replace(config.profile, terms=terms)
        founders = {**config.founders, config.me: own}
        self.obstructions = Obstructions()
        config = dataclasses.replace(
            config,
            roadmap=roadmap,
            founders=founders,
            obstructions=self.obstructions,
            team_queues=KnownQueues(),
        )
        self.config = config
        """With a roadmap of this robot's own: it follows the lanes that the ledger closes."""
        self.began_at = now.steady
        self._revision = 0
        self.has_authority: Callable[[float], bool] = lambda steady: True
        """Whether the squad may let its robots do exclusive work; a group above may say no."""
        self.time = time or TeamTime()
        """What all moments are judged by that are not this robot's alone."""
        self.time.read(now)
        self._outbox = Outbox(config.me)
        self.sites = sites or SiteLibrary()
        self._rerouting = Rerouting(config, self._outbox)
        self._history = HistoryRecorder()
        self.replica = Replica(
            config.raft,
            records,
            rng,
            now.steady,
            self._outbox,
            self._on_applied,
            written=written,
            features=config.features,
        )
        """For invariant checkers."""
        self.ledger: Ledger = self.replica.ledger
        """This robot's copy, to be read only."""
        self._peers: frozenset[RobotId] = frozenset()
        self._peers_basis: tuple[object, ...] = ()
        self._roster = Roster(config, self.replica.ledger)
        self._accord = Accord(terms, self.replica.ledger, self._outbox)
        self.file_check = FileCheck(config, self.replica.ledger, self._outbox)
        mine = self._rerouting.own_config
        self._performer = Performer(
            mine, self.replica, self._outbox, now.steady, self._accord, self.time
        )
        self.departure = self._performer.departure
        self.lease = self._performer.lease
        self.body_lease_s = self._performer.body_lease_s
        """For `Authority.renew`, where attempts are suspended."""
        self._name_watch = NameWatch(config.me, now.steady, self.replica, self._outbox)
        self._role = LeaderRole(config.me, self._outbox, self._begin_term)
        parts = (config, self.replica, self._outbox)
        self._lookout = Lookout(*parts, lambda: self.peers, rng, now.steady)
        self.leader_alert = LeaderAlert(*parts, self._lookout, now.steady)
        self._disk_alert = DiskAlert(self.replica.raft.state.durability, self._outbox, now.steady)
        self.release_alert = ReleaseAlert(self._outbox)
        self._models = RolloutAgent(config.me, config.profile.squad)
        self._forecast = Forecast(self._performer.state, self.departure)
        self._learning = OwnLearning(mine, self.ledger, self._outbox) if config.learning else None
        self._position_alert = PositionAlert(roadmap, self._outbox, config.poll_scale)
        self._site_alerts = SiteAlerts(config, self.ledger, self.sites, self._outbox)
        self.result_copies = ResultCopies(config.me, self.ledger)
        self._clock = ClockReporter(self._outbox, self.time)
        self._leader_in_way: dict[RobotId, Pose2D] = {}
        """Where the newest leader stood by its last grant, if that blocks a lane."""
        self._lives: dict[RobotId, int] = {}
        self._leader: RobotId = ''
        self._stops: Stops | None = None
        self._known: tuple[object, ...] = ()
        """Of ledger and leader, when the robot's work was last looked through."""
        self._worked_at = -math.inf
        self._work_due = math.inf
        """When that is next needed; -inf after an event that concerns it."""
        self._tick_due = now.steady + TICK_S

    @property
    def _leadership(self) -> Leadership | None:
        return self._role.term

    @property
    def leader_alerts(self) -> tuple[Warn, ...]:
        """The team's alerts that this robot finds while it leads."""
        return self._leadership.alerts if self._leadership is not None else ()

    # What drivers call

    @property
    def incarnation(self) -> int:
        return self.replica.incarnation

    @property
    def revision(self) -> int:
        """Grows whenever the ledger, the leader or who lives has changed, and so what is worth
        publishing."""
        return self._revision + self._lookout.revision

    @property
    def is_outdated(self) -> bool:
        """It had left before it was started, and has only now been told. Such a process never has
        a lease, although the leader may still send it log entries for a moment."""
        return self.replica.has_parted and self._performer.lease.expires_at() == -math.inf

    @property
    def watch(self) -> Watch | None:
        """What a leader knows of the robots; None unless this robot leads."""
        term = self._role.term
        return term.watch if term is not None else None

    @property
    def own_blockers(self) -> tuple[Blocker, ...]:
        """Blockers that this squad's robots are or have met; none unless this robot leads."""
        return self._leadership.blockers(self.time.now) if self._leadership is not None else ()

    @property
    def is_at_work(self) -> bool:
        """The body is at something."""
        return self._performer.state.running is not None

    @property
    def attempt(self) -> tuple[str, int]:
        """The task that the body is at, with its attempt. An errand is none."""
        running = self._performer.state.running
        return (
            NO_ATTEMPT if running is None or running.errand else (running.task_id, running.attempt)
        )

    @property
    def is_held_up(self) -> bool:
        """Its work overruns or waits without a bound, so it leaves tasks to others."""
        return self._performer.state.hold_up.is_any

    def awaits_turn(self, task: Task) -> bool:
        """Whether the traffic controller holds a task back from a dead end; for checkers."""
        return self._performer.departure.wait_s(task) > 0

    def finds_blocked(self, task: Task) -> bool:
        """Whether it leaves a task alone because a teammate blocks the way; for checkers."""
        state = self._performer.state
        return bool(state.reason_if_blocked(task.id, self.time.now.work))

    @property
    def can_make_room(self) -> bool:
        """The body has no work, and would walk away for a teammate."""
        return self._performer.can_make_room

    @property
    def urgency(self) -> Urgency:
        """What the body's work claims in the queues on the floor."""
        return urgency_of(self._performer.state.running, self.ledger)

    @property
    def evacuee(self) -> Evacuee | None:
        """The robot's part in an evacuation, for the traffic controller."""
        return self._performer.state.evacuation.evacuee

    @property
    def restarts(self) -> dict[TaskId, int]:
        """How often a lapsed lease has made this robot's work on a task start over."""
        return self._performer.state.suspension.restarts

    @property
    def is_making_room(self) -> bool:
        running = self._performer.state.running
        return running is not None and running.errand is Errand.MAKE_ROOM

    def overhear(self, request: Request, now: Instant) -> None:
        """A request to evacuate stops leaderless work, even if nobody can record it. One that
        names a world file has every robot get that ready."""
        if isinstance(request, ApplySite) and not flaw_in_form(request):
            self.sites.announce(request.file, now.steady)
        if isinstance(request, SetEvacuation) and request.is_evacuating:
            self._performer.state.evacuation.hear_alarm(now.steady)
            self._work_due = -math.inf

    def learn_stops(self, stops: Stops | None, now: float) -> None:
        """Take committed stops, before the lease or the floor that comes with them."""
        keeper = self.config.stops
        if keeper is not None and stops is not None and stops != self._stops:
            self._stops = stops
            keeper.learn(stops, now)

    def heed_traffic(self, grant: FloorGrant) -> None:
        """Take note of where an idle body is to go, when it may begin its next task, and whether a
        busy one is held up for good."""
        room, state, departure = self._performer.room, self._performer.state, self.departure
        departure.contender = grant.contender
        if grant.queues is not None:
            self.config.team_queues.newest = grant.queues
        if state.evacuation.is_on and grant.refuge != state.evacuation.refuge:
            state.evacuation.refuge, self._work_due = grant.refuge, -math.inf
        if departure.intent is not None and grant.turn != departure.turn:
            departure.turn, self._work_due = grant.turn, -math.inf
        if self._performer.waiting.heed(grant, self.time.now) or grant.make_room_at != room.spot:
            room.spot, self._work_due = grant.make_room_at, -math.inf

    def with_progress(self, report: FloorReport, now: float) -> FloorReport:
        """Add to a report what the monitor of progress is to know at a work time."""
        stall = self._performer.waiting.stall(report.can_make_room, now)
        failing = self._performer.waiting.failures.reported(now)
        if stall is None and failing is None and not self.obstructions.all:
            return report
        known = tuple(one.robot for one in self.obstructions.all)
        return msgspec.structs.replace(report, stall=stall, obstructions=known, failing=failing)

    @property
    def own_roadmap(self) -> Roadmap:
        """With the restrictions that refuse this robot; for invariant checkers."""
        return self._rerouting.own_config.roadmap

    @property
    def report(self) -> RobotReport:
        """What the body said last."""
        return self._performer.state.report

    @property
    def model_orders(self) -> tuple[ModelOrder, ...]:
        """Which versions of its ladders the robot is to run, as far as its ledger knows."""
        return self._models.orders(self.ledger.rollouts)

    def learning_status(self) -> Learning | None:
        """Stated against learned values; None if the robot does not learn."""
        return self._learning.status if self._learning is not None else None

    def learning_memory(self) -> Memory | None:
        """The robot's records, for its own disk; None until it has had some."""
        return self._learning.memory if self._learning is not None else None

    def training_due(self) -> list[Training]:
        """The work on users' models to do now. A robot trains only while idle or charging."""
        due = self._leadership.averagings if self._leadership is not None else []
        running = self._performer.state.running
        if self._learning is not None and (running is None or running.is_charging):
            due += filter(None, [self._learning.training.due(self.time.now.node)])
        return due

    def mean_update(self, now: Instant) -> Update | None:
        """The average of what the squad's robots have learned; None unless this robot leads."""
        return self._leadership.mean_update(now) if self._leadership is not None else None

    def clock_readings(self) -> tuple[Reading, ...]:
        """The wall clocks of the squad's robots; none unless this robot leads."""
        return self._leadership.timekeeper.readings() if self._leadership is not None else ()

    def lease_remaining_s(self, now: float) -> float:
        """[s] for which the body may still do exclusive work, at a steady time."""
        return self._performer.lease.remaining(now)

    def has_lease(self, now: float) -> bool:
        """Whether the robot may do exclusive work."""
        return now < self._performer.lease.expires_at()

    @property
    def peers(self) -> frozenset[RobotId]:
        """Other robots that it may have something to say to."""
        basis = (self._revision, self.replica.raft.membership)
        if basis != self._peers_basis:
            self._peers_basis = basis
            # Robots that were given up must be answered before they can elect a leader.
            former = self.ledger.roster if self.replica.recovery is not None else ()
            self._peers = frozenset((*self._roster, *basis[1].everyone, *former)) - {
                self.config.me
            }
        return self._peers

    def start(self) -> tuple[Effect, ...]:
        """Call once, before anything else."""
        self.replica.boot()
        self._rerouting.follow_rules(self.ledger, self.report, self.time.now.node)
        return self._outbox.drain(self.time.now.steady)

    def step(self, event: Event, now: Instant) -> tuple[Effect, ...]:
        """Take one event.

        Raises
        ------
        ProtocolError
            the envelope is not one that a correct peer sends; it has changed nothing. Count it.
        """
        now = self.time.read(now)
        if isinstance(event, EnvelopeReceived):
            self._on_envelope(event, now)
        elif isinstance(event, Persisted):
            self.replica.persisted(event.sequence, now.steady)
        elif isinstance(event, RequestReceived):
            self.overhear(event.request, now)
            self._role.requested(event.request, self.replica, now)
        elif isinstance(event, BodySensed):
            self._on_body_sensed(event, now)
        elif isinstance(event, SkillProgressed):
            if self._performer.progressed(event):
                self._work_due = -math.inf
        else:
            self._work_due = -math.inf
            self._on_own_event(event, now)
        return self._finish()

    def tick(self, now: Instant) -> tuple[Effect, ...]:
        """Let time pass. Early and repeated calls do no harm."""
        now = self.time.read(now)
        scale = self.config.poll_scale if self._role.term is None else 1.0
        self._tick_due = now.steady + scale * TICK_S
        if self._rerouting.has_rules:
            self._rerouting.follow_rules(self.ledger, self.report, now.node)
        self.replica.tick(now.steady)
        self._role.forward_due(self._leader, self.replica, now)
        self._lookout.tick(self.watch, self.slowdown, now.steady)
        self._name_watch.tick(now.steady, self.config.poll_scale)
        self.release_alert.tick(now.steady)
        if self.replica.is_awake:
            self._disk_alert.tick(now.steady)
        self.leader_alert.tick(self._leader, now.steady, self._performer.is_crossing(now.steady))
        if self._leader:
            if self.ledger.duty.sites or self.ledger.closed_lanes or self._site_alerts.raised:
                self._site_alerts.tick(now.steady)
            self.file_check.tick(now.steady)
            self._clock.tick(self._leader, self.ledger, self._clock.own_reading)
        self._poll_work(now.steady)
        return self._finish()

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed, if nothing else happens."""
        if not self.replica.is_awake:
            has_to_clear = self.replica.has_left and self.leader_alert.text
            patience_s = 0.0 if has_to_clear else NO_LEADER_S
            return min(self.time.now.steady + patience_s, self._performer.next_tick())
        return min(
            self.replica.next_tick(),
            self._work_due,
            self._tick_due,
            self._role.next_tick(self._leader) if self._leader else self._lookout.next_tick(),
            self._outbox.next_due(),
        )

    def rests_until(self) -> float:
        """Steady time up to which the robot neither works nor awards work, if nothing happens."""
        if self.is_at_work or not self.replica.leader:
            return -math.inf
        return self._leadership.next_auction() if self._leadership is not None else math.inf

    def robot_view(self, now: Instant) -> RobotView:
        """This robot's state."""
        return draw_robot(self.config, self.replica, self._performer, now)

    def group_views(self, now: Instant, disk: DiskView) -> tuple[GroupView, ...]:
        """How this robot fares in its consensus groups. Sorts some thousand durations: not for
        every tick."""
        return (draw_group(self.config, self.replica, disk, now),)

    def talk_views(self) -> tuple[TalkView, ...]:
        """What this robot has said to the others and heard from them, by kind."""
        return self._outbox.talk.views()

    def link_view(self, now: Instant) -> LinkView | None:
        """How this robot hears its leader; None while it leads, or has not heard one for long."""
        link = self._performer.heartbeats.link.view(now.steady)
        leader = self.replica.leader
        return link if link and link.leader == leader != self.config.me else None

    @property
    def slowdown(self) -> float:
        """How many times longer than usual to wait with whatever is said regularly, because the
        network has too much to carry. A leader's own answers never queue: it goes by those of its
        robots too."""
        own = self._performer.heartbeats.congestion.slowdown
        term = self._role.term
        return term.slowdown if term is not None and term.slowdown > own else own

    @property
    def namesake(self) -> str:
        """Why this process takes part in nothing: another one has the robot's name. Or empty."""
        return self._name_watch.trouble

    @property
    def goes_by_the_same(self) -> bool:
        """The robot has the constants that most have."""
        return not self._accord.trouble

    def team_view(self, now: Instant) -> TeamView | None:
        """The team's state; None unless this robot leads."""
        if self._leadership is None:
            return None
        return draw_team(self.config, self.replica, self._leadership.watch, self._lookout, now)

    def tasks(self) -> Sequence[Task]:
        """All tasks of the ledger, oldest first."""
        return tuple(self.ledger.tasks.values())

    def explain(self, task_id: TaskId) -> Explanation | None:
        """Why a task is with those who have it, or why nobody has it; None when there is no such
        task."""
        unplaced = self._leadership.unplaced(task_id) if self._leadership is not None else None
        task, missing = self.ledger.tasks.get(task_id), ''
        if task is not None:
            missing = self.file_check.unknown.of(task)
            missing = missing or missing_capability(task.spec, self.config, self.ledger)
        now = self.time.now.node
        barred = barring_areas(task, self.config, now) if task is not None else ''
        of_route: Iterable[Wait] = (
            route_waits(task, self.config, self.ledger, self.obstructions) if task else ()
        )
        if task is not None and (turn := self.departure.wait_of(task)):
            of_route = (*of_route, turn)
        is_awarded = task is not None and task.state is TaskState.AWARDED
        if task is not None and is_awarded and (errand := self._errand_of(task.robot)):
            of_route = (*of_route, Wait(WaitKind.QUEUE, task.robot, errand))
        is_mine = task is not None and is_awarded and task.robot == self.config.me
        if is_mine and (standby := self._performer.standby(self.time.now)):
            of_route = (*of_route, standby)
        found = explain(self.ledger, task_id, now, unplaced, missing, barred, of_route)
        if found is None or task is None or not self.config.learning:
            return found
        return with_learned(found, task.spec, self.config.skills, self.ledger.learned)

    def is_deferred(self, task_id: TaskId) -> bool:
        """Whether robots bid for a task that this leader's allocator plug-in holds back."""
        if self._leadership is None or self.config.auction.allocator == AUCTION:
            return False
        account = self._leadership.unplaced(task_id)
        return account is None or bool(account.offers)

    def _errand_of(self, robot: RobotId) -> str:
        """What a robot is doing that is neither a task nor a charge, if this robot can know."""
        running = self._performer.state.running
        if robot == self.config.me and running is not None and running.errand is Errand.MAKE_ROOM:
            return running.task_id  # Its outlook leaves out a walk that it may cut short.
        seen = self.watch.sighting(robot) if self.watch is not None else None
        if seen is None or self.ledger.reservation_of(robot, DOCK) is not None:
            return ''
        return '' if seen.outlook.task_id in self.ledger.tasks else seen.outlook.task_id

    # Events

    def _on_body_sensed(self, event: BodySensed, now: Instant) -> None:
        report = event.report
        of_site = self._site_alerts.unfit_reason or self.file_check.unfit_reason
        if trouble := self._name_watch.trouble or of_site:
            report = msgspec.structs.replace(report, is_fit=False, unfit_reason=trouble)
        if (rollouts := self.ledger.rollouts).number:
            self._models.body_sensed(report.has_fallen, rollouts)
            report = msgspec.structs.replace(report, models=self._models.reports(rollouts))
        if self._learning is not None:
            self._learning.sensed(report, event.cause)
            report = msgspec.structs.replace(report, pace=self._learning.pace)
        self._performer.waiting.body, self._performer.state.planner.floor = event, event.floor
        self._performer.state.suspension.follow(self._performer.state.running, event)
        is_news = self._performer.sensed(report, event.whereabouts)
        self._performer.carried(event.loads or ((event.cargo,) if event.cargo else ()))
        if is_news or event.cargo is not None:
            self._work_due = -math.inf
        self._poll_work(now.steady)
        # A robot that was dismissed while it was off learns that late, but gets no lease.
        is_member = self.lease.expires_at() > -math.inf and not self.replica.has_left
        self._position_alert.sensed(report, now.work, is_member)

    def _on_own_event(self, event: Event, now: Instant) -> None:
        match event:
            case ModelsSensed(statuses=statuses):
                self._models.sensed(statuses)
            case SitePrepared(file=file):
                self.sites.prepared[file.sha256] = event
                self._follow_site()
            case RecordsRead(memory=memory):
                if self._learning is not None:
                    self._learning.recall(memory)
            case ModelTrained(training=training, result=result) if training.fits:
                if self._leadership is not None:
                    self._leadership.averaged(training, result)
            case ModelTrained():
                if self._learning is not None:
                    self._learning.training.ended(event, now.node)
            case SkillEnded():
                has_failed = event.outcome in (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED)
                if has_failed and not event.is_impossible:
                    self._models.task_failed(self.ledger.rollouts)
                if self._learning is not None:
                    self._learning.ended(event, now)
                self._performer.ended(event, now.work)
            case SearchEnded():
                if self._leadership is not None:
                    self._leadership.searched(event, now)
            case StorageFailed(reason=reason):
                self.replica.leave('storage_failed', f'{reason}; mend the disk')

    def _on_envelope(self, event: EnvelopeReceived, now: Instant) -> None:
        letters = unpack(event.kind, event.payload)
        messages = list(starmap(decode_message, letters))
        kinds = set(map(type, messages))
        if not _ABOUT_NAMES.isdisjoint(kinds):
            self._hear_namesakes(event.sender, messages, now)
            if self.replica.is_awake and event.sender != self.config.me:
                self._hear_stranger(event.sender, event.incarnation, messages, now)
            if kinds == {Namesake}:
                self._work_due = -math.inf
                return
        if not self.replica.is_awake:
            return
        if self.replica.turns_away(event.sender, event.incarnation, messages):
            return
        if not self._is_peer(event.sender):
            self._hear_outsider(event.sender, event.incarnation, messages, now)
            return
        if event.incarnation < self._newest_life(event.sender):
            if self._leadership is not None:
                self._leadership.asked_who_belongs(event.sender, event.incarnation)
            return
        self._lookout.heard(event.sender, event.incarnation, now.steady)
        if not kinds <= _NOT_ABOUT_WORK:
            self._work_due = -math.inf
        self._outbox.talk.heard(letters)
        for message in messages:
            self._deliver(event.sender, event.incarnation, message, now)
        self._lives[event.sender] = event.incarnation

    def _hear_namesakes(
        self, sender: RobotId, messages: Sequence[PeerMessage], now: Instant
    ) -> None:
        for call in messages:
            if not isinstance(call, Namesake):
                continue
            if sender in (self.config.me, self._leader) or self.replica.doubt is not None:
                self._name_watch.heard(call)
            elif self._leadership is not None:
                self._leadership.asked_for_namesake(sender, call, now)

    def _is_peer(self, robot: RobotId) -> bool:
        """Also those who have the log, before and after the ledger names them."""
        is_known = robot in self._roster or robot in self.replica.raft.membership.everyone
        return is_known and robot != self.config.me

    def _hear_stranger(
        self, robot: RobotId, incarnation: int, messages: Sequence[PeerMessage], now: Instant
    ) -> None:
        """What a robot may say that does not belong to the group, or not any more."""
        for message in messages:
            if not isinstance(message, (RollCall, JoinAsked)):
                continue
            if reason := shortfall(self.ledger.enabled, message.features):
                self.release_alert.refused(robot, reason, now.steady)
            match message:
                case RollCall():
                    if self._leadership is not None:
                        self._leadership.asked_who_belongs(robot, incarnation)
                case JoinAsked(ticket=ticket):
                    if self._leadership is not None:
                        self._leadership.asked_to_admit(robot, message, now)
                    else:
                        answer = JoinAnswered(ticket=ticket, leader=self._leader)
                        self._outbox.send(robot, answer)

    def _hear_outsider(
        self, robot: RobotId, incarnation: int, messages: Sequence[PeerMessage], now: Instant
    ) -> None:
        """Follow a newcomer, and raise StrangerError for anything else that only members say."""
        if robot != self.config.me and (
            of_raft := self.replica.from_newcomer(robot, incarnation, messages)
        ):
            for message in of_raft:
                self._on_raft(robot, message, now)
            self._work_due = -math.inf
            return
        has_left = robot in self.ledger.roster and robot != self.config.me
        if not (has_left or all(isinstance(one, JoinAsked | RollCall) for one in messages)):
            raise StrangerError(f'{robot!r} is no other robot of this team')

    def _newest_life(self, robot: RobotId) -> int:
        """The newest incarnation that was heard, or that the ledger knows: a robot whose memory
        was wiped counts from 1 again, and knows nothing of what it has promised."""
        known = self.ledger.roster.get(robot)
        heard = self._lives.get(robot, 0)
        return known.incarnation if known and known.incarnation > heard else heard

    def _deliver(
        self, sender: RobotId, incarnation: int, message: PeerMessage, now: Instant
    ) -> None:
        leadership = self._role.term
        match message:
            case Append() | AppendReply():  # most frequent, so tried first
                self._on_raft(sender, message, now)
            case Heartbeat():
                if leadership is not None:
                    leadership.heard(sender, incarnation, message, now)
            case Grant():
                if sender == self._leader:
                    if self._performer.awaits_grant:
                        self._work_due = -math.inf
                    is_mine = self._performer.granted(message, now.steady)
                    if is_mine and sender != self.config.me:
                        self.time.told(SQUAD, message.at, message.heard_at)
                        at = message.leader_in_way_at
                        self._leader_in_way = {} if at is None else {sender: at}
            case Ping() | Ask() | Ack() | Nack():
                self._lookout.deliver(sender, incarnation, message, now.steady)
            case ClockReport():
                if leadership is not None:
                    leadership.timekeeper.heard(sender, message)
            case TimeTold():
                if sender == self._leader != self.config.me:
                    self.time.corrected(SQUAD, message)
            case Call():
                if sender == self._leader:
                    self._performer.bidding.called(message)
            case Bids():
                if leadership is not None:
                    leadership.bids(sender, message)
            case TradeAsk():
                if sender == self._leader:
                    self._performer.bidding.asked(message)
            case TradeReply():
                if leadership is not None:
                    leadership.trade_replied(sender, message, now)
            case Update():
                if leadership is not None:
                    leadership.heard_update(sender, message, now, most_robots=1)
            case Standings():
                self._performer.alone.heard(sender, message, now.steady)
            case ClaimMade(claim=claim):
                if leadership is not None:
                    leadership.claimed(sender, claim, now)
            case RequestForwarded(request=request):
                self._role.forwarded(request, now)
            case (
                UnitReport()
                | HelpReport()
                | UnitGrant()
                | AskThere()
                | SeatGiven()
                | HomeAsked()
                | HomeGiven()
                | Offer()
                | Prices()
            ):
                raise ProtocolError(f'{type(message).__name__} is not for a squad')
            case (
                FloorReport()
                | FloorGrant()
                | FloorRedirect()
                | LinkReport()
                | SpeakFor()
                | Stops()
            ):
                raise ProtocolError(f'{type(message).__name__} is not for a coordinator')
            case Farewell():
                # A member with a wiped or restored log goes on: see `Replica.accepts`.
                goes_on = message.newest_life and self.replica.may_succeed(message.newest_life)
                if message.incarnation == self.incarnation and not goes_on:
                    self.replica.part(message.reason, message.was_member)
                    self._performer.lease.give_up(now.steady)
            case JoinAsked() | JoinAnswered() | RollCall():
                pass  # for robots that do not belong to the group
            case Namesake():
                pass  # heard before it was asked who belongs to the group
            case _:
                self._on_raft(sender, message, now)

    def _on_raft(self, sender: RobotId, message: RaftMessage, now: Instant) -> None:
        if self.replica.is_awake and self.replica.accepts(sender, message, now):
            self.replica.step(sender, message, now.steady)
        elif self.replica.doubt is not None and isinstance(message, Append):
            self._outbox.send(sender, Namesake(self.began_at))
        if self.replica.leader != self._leader:
            self._note_leader(now)

    def _on_applied(self, result: Applied, is_news: bool) -> None:
        self._revision += 1
        self._follow_site()
        self._rerouting.follow(self.ledger)
        self._role.applied(result, is_news)
        self._part_if_told(result)
        self.result_copies.applied(result)
        if self.config.archive_s:
            index, is_top = self.replica.applied_index, not self.config.levels
            self._outbox.archive(self._history.record(self.ledger, result, index, is_top))

    def _follow_site(self) -> None:
        """Switch to the ledger's version of the site, if the robot has that ready."""
        history = self.ledger.duty.sites
        if history is None or (site := self.sites.switch(self.config, self.ledger)) is None:
            return
        self._outbox.switch_site(SwitchSite(site, history.former_names))
        self._rerouting.site_changed()
        self._rerouting.follow_rules(self.ledger, self.report, self.time.now.node)
        self._rerouting.follow(self.ledger)
        self._performer.site_changed(history.former_names)
        self._position_alert.roadmap = self.config.roadmap
        if self._leadership is not None:
            self._leadership.site_changed()
        self._work_due = -math.inf

    def _part_if_told(self, result: Applied) -> None:
        """The ledger says that this robot, not an earlier one of its name, has left; or it knows a
        later one."""
        me, known = self.config.me, self.ledger.roster.get(self.config.me)
        if known is not None and known.incarnation > self.incarnation:
            self.replica.part(later_life(me))
        for change in result.changes:
            is_me = change.kind == 'robot_left' and change.robot == me
            if is_me and change.data['incarnation'] == self.incarnation:
                self.replica.part(f'{me} has left the team')

    # The end of a step

    def _finish(self) -> tuple[Effect, ...]:
        """Follow up until nothing is left to do, then hand out the effects.

        Most messages of consensus change nothing for the robot's own work: it is looked through
        when they do, and when it is time.
        """
        replica, state, is_busy = self.replica, self.replica.raft.state, True
        while is_busy:
            now = self.time.now
            if replica.leader != self._leader:
                self._note_leader(now)
            if self._role.term is not None:
                self._role.term.tick(now)
            is_busy = replica.flush(now.steady)
            known = (replica.applied_index, state.term, state.leader, replica.is_awake)
            if known != self._known:
                self._known = known
                self.learn_stops(self.ledger.duty.stops, now.steady)
                self._follow_site()
                self._rerouting.follow(self.ledger)
                self._accord.look()
                self._work_due = -math.inf
            if now.steady >= self._work_due:
                self._work(now)
            if self._outbox.own:
                is_busy = True
                for message in self._outbox.take_own():
                    if type(message) not in _NOT_ABOUT_WORK:
                        self._work_due = -math.inf
                    self._deliver(self.config.me, replica.incarnation, message, now)
        return self._outbox.drain(now.steady)

    def _poll_work(self, now: float) -> None:
        if self._worked_at + WORK_S * self.config.poll_scale <= now < self._work_due:
            self._work_due = now

    def _work(self, now: Instant) -> None:
        self._performer.tick(now, has_news=self._work_due == -math.inf)
        if self._learning is not None:
            state = self._performer.state
            self._learning.tick(state.running, state.report, self._leader, now)
        self._forecast.tick(now, self._learning.margin if self._learning is not None else 1.0)
        self._worked_at = now.steady
        self._work_due = self._performer.next_tick()

    def _begin_term(self) -> Leadership:
        return Leadership(
            self.config,
            self.replica,
            self._outbox,
            self._lookout,
            self.time,
            self.has_authority,
            self._accord,
            self._leader_in_way,
            self.sites,
        )

    def _note_leader(self, now: Instant) -> None:
        """Another robot leads, or nobody."""
        replica = self.replica
        self._role.follow(replica, now)
        self.leader_alert.changed(self._leader, replica.leader)
        self._leader = replica.leader
        self._revision += 1
