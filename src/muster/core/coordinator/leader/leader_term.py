# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The duties that the leader of any group has, whether its members are robots or squads.

An object lives from an election to its end. It starts from the ledger and from nothing else:
whatever a former leader had under way, and had not committed, is forgotten, and members and
operators repeat it.
"""

from __future__ import annotations

import abc
import math
from collections.abc import Collection, Iterator, Mapping
from typing import Any, ClassVar

from msgspec.structs import replace

from muster.core.catalogue.ledger_events import LEDGER_EVENTS
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.sites import SiteLibrary
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.leader.hidden_loads import HiddenLoadWatch
from muster.core.coordinator.leader.oblivion import Oblivion
from muster.core.coordinator.leader.round_planner import RoundPlanner
from muster.core.coordinator.leader.station_chooser import CHOICE_KEY, StationChooser
from muster.core.coordinator.leader.timekeeper import Timekeeper
from muster.core.coordinator.planning.hopeless import hopeless
from muster.core.coordinator.planning.planner import Planner
from muster.core.coordinator.planning.workers import Worker
from muster.core.coordinator.requests.reception import Reception
from muster.core.coordinator.requests.rescue import STAND_BY, Rescue
from muster.core.coordinator.requests.spelling import Spelling
from muster.core.coordinator.status.occurrences import due_occurrences
from muster.core.coordinator.status.stations import due_review, given_up_loads
from muster.core.ledger import safe_rules
from muster.core.ledger.commands import (
    EnableFeatures,
    EndClosure,
    NoteHelp,
    NoteStartUp,
    NoteStep,
    SetBlockers,
    SetIdleOrders,
)
from muster.core.ledger.controls import START_UP_S, Restarts, count_restarts
from muster.core.ledger.features import Feature
from muster.core.ledger.help_requests import is_help_news
from muster.core.ledger.ledger import Applied, Change
from muster.core.model_versions import ModelReport
from muster.core.services.interface import LeaderContext, build_services
from muster.core.types import (
    Blocker,
    GroupId,
    Instant,
    PlannedAbsence,
    Pose2D,
    Request,
    RobotId,
    Severity,
)

REVIEW_S = 0.25
"""Between looks at who should lead and vote."""
SEVERITIES = {kind: Severity[row.severity.upper()] for kind, row in LEDGER_EVENTS.items()} | {
    'steps_followed': Severity.DEBUG
}
"""By kind of ledger change; all others are INFO."""


class LeaderTerm(abc.ABC):
    """Answers requests, publishes ledger changes, and keeps house at a fixed period.

    Parameters
    ----------
    is_top : no group is above this one. Only there are rescues ordered, blockers decided and
        ended tasks forgotten; other groups report upward first (hierarchy/child/agent.py).
    group : its name, if it is above the squads.
    """

    HOUSEKEEPING_S: ClassVar[float]
    """How often members and deadlines are looked through."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        outbox: Outbox,
        time: TeamTime,
        is_top: bool,
        sites: SiteLibrary | None = None,
        group: GroupId = '',
    ) -> None:
        self._config = config
        self._replica = replica
        self._ledger = replica.ledger
        self._outbox = outbox
        self._time = time
        self._is_top = is_top
        self.timekeeper = Timekeeper(replica, outbox, time, is_top)
        self._has_caught_up = False
        self._spelling = Spelling(config)
        self._reception = Reception(
            replica,
            outbox,
            self._reason_to_refuse,
            lambda request: self._spelling.corrected(request),
            (config, sites or SiteLibrary()),
        )
        self._rescue = Rescue(replica.ledger) if STAND_BY in config.skills else None
        self._oblivion = Oblivion(replica.ledger, config.request_memory_s, outbox.warn)
        self._hidden_loads = HiddenLoadWatch(replica.ledger, config.load_kinds)
        self._rounds = RoundPlanner(replica.ledger)
        self._stations = StationChooser(config, replica.ledger, lambda: self._workers(time.now))
        self._house_kept_at = -math.inf
        self._planner = Planner(config, replica.ledger)
        parts = config, replica, outbox, self._planner, time.now, group, is_top
        self.services = build_services(LeaderContext(*parts, self._workers, self.model_reports))

    def requested(self, request: Request, now: Instant) -> None:
        """Answer an operator."""
        is_ready = self._is_ready()
        self._reception.requested(request, self._time.now, is_ready)

    def end(self) -> None:
        """Clear the alerts that last only for this term."""
        self._oblivion.clear_alert()

    def site_changed(self) -> None:
        """Judge and plan by the site that the configuration has now."""
        self._spelling = Spelling(self._config)
        self._planner.take_site()
        for service in self.services:
            service.site_changed()

    def applied(self, result: Applied) -> None:
        """A command took effect: publish its changes, and answer the operator."""
        for change, data in result.told():
            self._publish(change, data)
        if self._is_top:
            self._stations.applied(result)
        if result.response is not None:
            self._outbox.reply(result.response)

    def tick(self, now: Instant) -> None:
        """See to everything that depends on time or on what has just been committed."""
        if not self._is_ready():
            return
        now = self._time.now
        self._reception.tick(now)
        if now.steady - self._house_kept_at >= self.HOUSEKEEPING_S * self._config.poll_scale:
            self._house_kept_at = now.steady
            self._check_members(now)
            for one in hopeless(self._ledger, now.node) if self._time.fits(self._ledger) else ():
                self._replica.propose(f'fail {one.task_id} {one.attempt}', one)
            if self._is_top:
                self._keep_house_for_the_team(now)
        may_choose = self._is_top and not self._replica.is_under_way(CHOICE_KEY)
        if may_choose and (choices := self._stations.due()):
            self._replica.propose(CHOICE_KEY, choices)
        self._allocate(now)

    def _propose_step(self, key: str, note: NoteStep) -> None:
        """Record the step that a robot has reached, behind the choice of its station."""
        may_choose = self._is_top and not self._replica.is_under_way(key)
        if may_choose and (choices := self._stations.for_step(note)):
            self._replica.propose(f'{CHOICE_KEY} {key}', choices)
        self._replica.propose(key, note)

    def _is_ready(self) -> bool:
        """Whether this leader knows all that was committed before it, and the time."""
        replica = self._replica
        if not replica.is_settled:
            return False
        if not self._has_caught_up:
            if replica.applied_index < replica.raft.commit_index:
                return False
            self._has_caught_up = True
        self.timekeeper.tick(self._count_robots)
        return self.timekeeper.is_ready

    def _is_lost(self, robot: RobotId, now: Instant) -> bool:
        """Whether a robot is known to be silent, or to have left."""
        return not self._ledger.is_present(robot)

    def _keep_house_for_the_team(self, now: Instant) -> None:
        if added := self.common_features(now) & ~self._ledger.enabled:
            self._replica.propose('features', EnableFeatures(added, now.node))
        if entry := safe_rules.due(self._ledger, now.node):
            self._replica.propose('safe rules', entry)
        if self._ledger.duty.shutdown is not None:
            self._follow_start_up(self._ledger.duty.shutdown, now)
        if self._rescue is not None:
            fallen = self.fallen(now)
            standing = set(self._heard_robots(now)) - fallen.keys()
            for key, command in self._rescue.due(fallen, standing, now):
                self._replica.propose(key, command)
        for note in self.help_notes(now):
            if is_help_news(self._ledger, note):
                self._replica.propose(f'help {note.request.robot}', replace(note, at=now.node))
        blockers = self.blockers(now)
        if blockers != self._ledger.blockers:
            self._replica.propose('blockers', SetBlockers(blockers, now.node))
        if review := due_review(self._config, self._ledger, now.node, added):
            self._replica.propose('stations', review)
        for end in (one for one in self._ledger.closure_ends if one.opens_at <= now.node):
            self._replica.propose(f'closure {end.lane}', EndClosure(end, now.node))
        for load in given_up_loads(self._ledger, lambda robot: self._is_lost(robot, now)):
            self._replica.propose(f'load {load.cargo.name}', load)
        for one in due_occurrences(self._ledger, self._config, now.node):
            self._replica.propose(f'schedule {one.name} {one.after}', one)
        if (limits := self._hidden_loads.due()) and self._ledger.all_have(Feature.LOAD_KINDS):
            self._replica.propose('hidden loads', limits)
        for order in self._rounds.due(self._config.roadmap):
            self._replica.propose(f'round {order.task_id}', order)
        for service in self.services:
            service.lead(now)
        if self._ledger.duty.idle_orders and self._config.idle != 'forecast':
            self._replica.propose('idle orders', SetIdleOrders({}))  # The setting was turned off.
        if old := self._oblivion.due(now):
            self._replica.propose('forget tasks', old)

    def restarts(self, now: Instant) -> Restarts | None:
        """Count the group's robots that are on during a shutdown; None while that is unknown."""
        return count_restarts(self._ledger)

    def _follow_start_up(self, shutdown: PlannedAbsence, now: Instant) -> None:
        if not shutdown.is_starting:
            count = self.restarts(now)
            if count is None or count.restarted <= count.left_on:
                return
        back = tuple(sorted({*shutdown.back, *self._heard_robots(now)}))
        is_late = shutdown.is_starting and abs(now.node - shutdown.since) > START_UP_S
        is_over = is_late or len(back) >= self._count_robots()
        if is_over or back != shutdown.back:
            self._replica.propose('start up', NoteStartUp(shutdown.since, back, is_over, now.node))

    @abc.abstractmethod
    def common_features(self, now: Instant) -> int:
        """The ledger features that all the group's robots have, by the roster."""

    @abc.abstractmethod
    def _workers(self, now: Instant) -> Iterator[Worker]:
        """The group's robots that can take work."""

    @abc.abstractmethod
    def _count_robots(self) -> int:
        """How many robots belong to the group, or to those beneath it."""

    @abc.abstractmethod
    def fallen(self, now: Instant) -> Mapping[RobotId, Pose2D]:
        """The group's robots that lie on the floor, and where."""

    @abc.abstractmethod
    def blockers(self, now: Instant) -> tuple[Blocker, ...]:
        """Blockers that the group's robots are, or have met."""

    @abc.abstractmethod
    def model_reports(self, now: Instant) -> tuple[ModelReport, ...]:
        """What the group's robots that are heard say of the models that they run."""

    @abc.abstractmethod
    def help_notes(self, now: Instant) -> tuple[NoteHelp, ...]:
        """The requests for help that the group's robots make, and those that are over."""

    @abc.abstractmethod
    def _heard_robots(self, now: Instant) -> Collection[RobotId]:
        """The group's robots that are known to live."""

    @abc.abstractmethod
    def _reason_to_refuse(self, request: Request, now: Instant) -> str:
        """Empty for a request that the group can honour."""

    @abc.abstractmethod
    def _publish(self, change: Change, data: dict[str, Any]) -> None:
        """Report a ledger change as an event, if it is this group's to report."""

    @abc.abstractmethod
    def _check_members(self, now: Instant) -> None:
        """Keep the roster and the voters up to date."""

    @abc.abstractmethod
    def _allocate(self, now: Instant) -> None:
        """Give pending work to members."""
