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

import msgspec

from muster.core.allocation.config import AUCTION
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, SwitchSite
from muster.core.coordinator.base.events import (
    BodySensed,
    EnvelopeReceived,
    Event,
    Persisted,
    RequestReceived,
    SearchEnded,
    SkillEnded,
    SkillProgressed,
    StorageFailed,
)
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.base.sites import SiteLibrary, SitePrepared
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.base.views import (
    DiskView,
    GroupView,
    RobotView,
    TalkView,
    TeamView,
)
from muster.core.coordinator.execution.area_alert import AreaAlert
from muster.core.coordinator.execution.floor_liaison import FloorLiaison
from muster.core.coordinator.execution.forecast import Forecast
from muster.core.coordinator.execution.performer import Performer
from muster.core.coordinator.execution.position_alert import PositionAlert
from muster.core.coordinator.inbox import Inbox
from muster.core.coordinator.leader.leader_role import LeaderRole
from muster.core.coordinator.leader.leadership import Leadership
from muster.core.coordinator.peers.accord import Accord
from muster.core.coordinator.peers.clock_reporter import ClockReporter
from muster.core.coordinator.peers.disk_alert import DiskAlert
from muster.core.coordinator.peers.leader_alert import NO_LEADER_S, LeaderAlert
from muster.core.coordinator.peers.lookout import Lookout
from muster.core.coordinator.peers.name_watch import NameWatch
from muster.core.coordinator.peers.registrar import part_if_told
from muster.core.coordinator.peers.release_alert import ReleaseAlert
from muster.core.coordinator.peers.terms import terms_of
from muster.core.coordinator.planning.file_check import FileCheck
from muster.core.coordinator.planning.rerouting import Rerouting
from muster.core.coordinator.planning.site_alerts import SiteAlerts
from muster.core.coordinator.requests.intake import flaw_in_form
from muster.core.coordinator.status.explanation import Explanation
from muster.core.coordinator.status.portrait import draw_group, draw_robot, draw_team
from muster.core.coordinator.status.result_copies import ResultCopies
from muster.core.coordinator.status.time_sheet import TimeSheet
from muster.core.coordinator.task_explainer import TaskExplainer
from muster.core.floor.messages import FloorGrant
from muster.core.ledger.history import HistoryRecorder
from muster.core.ledger.ledger import Applied, Ledger
from muster.core.ledger.task import Task
from muster.core.membership.accrual import LinkView
from muster.core.membership.clocks import Reading
from muster.core.membership.watch import Watch
from muster.core.progress.obstructions import Obstructions
from muster.core.queues import KnownQueues
from muster.core.services.interface import NO_SERVICES, MemberContext, Services, build_services
from muster.core.site.roadmap import Roadmap
from muster.core.stops.table import Stops
from muster.core.types import (
    ApplySite,
    Blocker,
    Instant,
    Request,
    RobotId,
    RobotReport,
    SetEvacuation,
    TaskId,
)

WORK_S = 0.15
"""[s] after which a tick or a report of the body has the robot's work looked through, though
nothing has asked for that."""
TICK_S = 0.25
"""[s] between ticks at most: failure detection and alerts have no timers of their own."""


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
        self._forecast = Forecast(self._performer.state, self.departure)
        context = MemberContext(mine, self.replica, self._outbox, self._performer.state)
        self.services = build_services(context)
        self.floor = FloorLiaison(config, self.ledger, self._performer)
        self._explainer = TaskExplainer(config, self.ledger, self._performer, self.file_check)
        self._position_alert = PositionAlert(roadmap, self._outbox, config.poll_scale)
        self._area_alert = AreaAlert(config, self._outbox)
        self._site_alerts = SiteAlerts(config, self.ledger, self.sites, self._outbox)
        self.result_copies = ResultCopies(config.me, self.ledger, config.result_room)
        self._time_sheet = TimeSheet(config, self.ledger, self._performer, self.time)
        self._clock = ClockReporter(self._outbox, self.time)
        self._inbox = Inbox(
            config.me,
            self.began_at,
            self.replica,
            self._outbox,
            self.time,
            self._roster,
            self._role,
            self._performer,
            self._lookout,
            self._name_watch,
            self.release_alert,
            self._wake,
            self._note_leader,
        )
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
    def leader_services(self) -> Services:
        """Those of its term; none unless this robot leads."""
        return self._leadership.services if self._leadership is not None else NO_SERVICES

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
    def is_held_up(self) -> bool:
        """Its work overruns or waits without a bound, so it leaves tasks to others."""
        return self._performer.state.hold_up.is_any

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
        """Take what a grant of floor means for the robot's work."""
        if self.floor.heed(grant, self.time.now):
            self._wake()

    @property
    def own_roadmap(self) -> Roadmap:
        """With the restrictions that refuse this robot; for invariant checkers."""
        return self._rerouting.own_config.roadmap

    @property
    def report(self) -> RobotReport:
        """What the body said last."""
        return self._performer.state.report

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
            everyone = frozenset((*self._roster, *basis[1].everyone, *former))
            self._peers = everyone - {self.config.me}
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
            self._inbox.receive(event, now)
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
        now, leader = self.time.read(now), self._inbox.leader
        scale = self.config.poll_scale if self._role.term is None else 1.0
        self._tick_due = now.steady + scale * TICK_S
        if self._rerouting.has_rules:
            self._rerouting.follow_rules(self.ledger, self.report, now.node)
        self.replica.tick(now.steady)
        self._role.forward_due(leader, self.replica, now)
        self._lookout.tick(self.watch, self.slowdown, now.steady)
        self._name_watch.tick(now.steady, self.config.poll_scale)
        self.release_alert.check_members(self.ledger, self.config.me, self.incarnation, now.steady)
        self.release_alert.tick(now.steady)
        if self.replica.is_awake:
            self._disk_alert.tick(now.steady)
        self.leader_alert.tick(leader, now.steady, self._performer.is_crossing(now.steady))
        if leader:
            if self.ledger.duty.sites or self.ledger.closed_lanes or self._site_alerts.raised:
                self._site_alerts.tick(now.steady)
            self.file_check.tick(now.steady)
            self._clock.tick(leader, self.ledger, self._clock.own_reading)
        self._clock.follow_correction(self.ledger)
        self._poll_work(now.steady)
        return self._finish()

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed, if nothing else happens."""
        if not self.replica.is_awake:
            has_to_clear = self.replica.has_left and self.leader_alert.text
            patience_s = 0.0 if has_to_clear else NO_LEADER_S
            return min(self.time.now.steady + patience_s, self._performer.next_tick())
        leader = self._inbox.leader
        return min(
            self.replica.next_tick(),
            self._work_due,
            self._tick_due,
            self._role.next_tick(leader) if leader else self._lookout.next_tick(),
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
        found = self._explainer.explain(task_id, self._leadership, self.time.now)
        if found is not None and (task := self.ledger.tasks.get(task_id)) is not None:
            for service in self.services:
                found = service.explain(found, task)
        return found

    def is_deferred(self, task_id: TaskId) -> bool:
        """Whether robots bid for a task that this leader's allocator plug-in holds back."""
        if self._leadership is None or self.config.auction.allocator == AUCTION:
            return False
        account = self._leadership.unplaced(task_id)
        return account is None or bool(account.offers)

    # Events

    def _on_body_sensed(self, event: BodySensed, now: Instant) -> None:
        report = event.report
        of_site = self._site_alerts.unfit_reason or self.file_check.unfit_reason
        if trouble := self._name_watch.trouble or of_site:
            report = msgspec.structs.replace(report, is_fit=False, unfit_reason=trouble)
        for service in self.services:
            report = service.sensed(report, event)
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
        sites = self.replica.sites
        has_site = sites is None or sites.current.number == self.config.site_version
        if event.floor is not None and has_site:
            self._area_alert.sensed(report, now)
        if self.config.archive_s:
            self._outbox.archive(self._time_sheet.sensed(event))

    def _on_own_event(self, event: Event, now: Instant) -> None:
        self.services.step(event, now)
        self.leader_services.step(event, now)
        match event:
            case SitePrepared(file=file):
                self.sites.prepared[file.sha256] = event
                self._follow_site()
            case SkillEnded():
                self._performer.ended(event, now.work)
            case SearchEnded():
                if self._leadership is not None:
                    self._leadership.searched(event, now)
            case StorageFailed(reason=reason):
                self.replica.leave('storage_failed', f'{reason}; mend the disk')

    def _on_applied(self, result: Applied, is_news: bool) -> None:
        self._revision += 1
        self._follow_site()
        self._rerouting.follow(self.ledger)
        self._role.applied(result, is_news)
        part_if_told(self.config.me, self.replica, result)
        self.result_copies.applied(result)
        if self.config.archive_s:
            index, is_top = self.replica.applied_index, not self.config.levels
            self._outbox.archive(self._history.record(self.ledger, result, index, is_top))

    def _follow_site(self) -> None:
        """Switch to the team's version of the site, if the robot has that ready."""
        history = self.replica.sites
        if history is None or (site := self.sites.switch(self.config, history)) is None:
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

    # The end of a step

    def _finish(self) -> tuple[Effect, ...]:
        """Follow up until nothing is left to do, then hand out the effects.

        Most messages of consensus change nothing for the robot's own work: it is looked through
        when they do, and when it is time.
        """
        replica, state, is_busy = self.replica, self.replica.raft.state, True
        while is_busy:
            now = self.time.now
            if replica.leader != self._inbox.leader:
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
                self._inbox.deliver_own(now)
        return self._outbox.drain(now.steady)

    def _wake(self) -> None:
        self._work_due = -math.inf

    def _poll_work(self, now: float) -> None:
        if self._worked_at + WORK_S * self.config.poll_scale <= now < self._work_due:
            self._work_due = now

    def _work(self, now: Instant) -> None:
        self._performer.tick(now, has_news=self._work_due == -math.inf)
        margin = 1.0
        for service in self.services:
            service.tick(self._inbox.leader, now)
            margin *= service.walk_margin
        self._forecast.tick(now, margin)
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
            self._inbox.leader_in_way,
            self.sites,
        )

    def _note_leader(self, now: Instant) -> None:
        """Another robot leads, or nobody."""
        replica = self.replica
        self._role.follow(replica, now)
        self.leader_alert.changed(self._inbox.leader, replica.leader)
        self._inbox.leader = replica.leader
        self._revision += 1
