# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's seat in a group of units: it keeps the group's ledger with others, and directs the
group while it is elected.

To the parts of a coordinator it adds nothing but whom it speaks with: the other seats, and the
robots that lead units.
"""

from __future__ import annotations

import dataclasses
import random
from collections.abc import Callable, Iterable, Sequence
from typing import cast

from muster.core.allocation.messages import Prices
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.sites import SiteLibrary
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.base.views import TeamView
from muster.core.coordinator.base.wire import (
    HelpReport,
    PeerMessage,
    RaftMessage,
    RequestForwarded,
)
from muster.core.coordinator.leader.leader_role import LeaderRole
from muster.core.coordinator.planning.blocked_routes import route_waits
from muster.core.coordinator.planning.site_rules import barring_areas
from muster.core.coordinator.planning.unknown import UnknownWork
from muster.core.coordinator.status.explanation import Explanation, explain
from muster.core.coordinator.status.result_copies import ResultCopies
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.parent.directorate import Directorate
from muster.core.hierarchy.parent.portrait import draw_units
from muster.core.ledger.history import HistoryRecorder
from muster.core.ledger.ledger import Applied, Ledger
from muster.core.membership.clocks import ClockReport
from muster.core.membership.units import AskThere, HomeAsked, UnitReport
from muster.core.progress.obstructions import Obstructions
from muster.core.services.interface import NO_SERVICES, Services
from muster.core.types import GroupId, Instant, Request, RobotId, TaskId

PACE = 2.0
"""Groups above the squads take twice as long to replace a leader, and to say what is committed:
nobody's body waits for them."""
SIGNS_OF_LIFE = 4
"""In the time after which somebody may ask for an election. In a small team most robots have a
seat, so each more is much of what they say."""


class Station:
    """From the start of the robot's process to its end.

    Parameters
    ----------
    squads : the configuration of each squad of the team, for what operators ask of it; empty
        unless this is the group at the top.
    has_authority : whether the group above lets this one act; always, at the top.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        group: UpperGroup,
        squads: Sequence[CoordinatorConfig],
        records: Iterable[bytes],
        rng: random.Random,
        now: Instant,
        outbox: Outbox,
        has_authority: Callable[[float], bool],
        time: TeamTime,
        sites: SiteLibrary | None = None,
    ) -> None:
        config, *squads = map(dataclasses.replace, (config, *squads))
        self._squads, self._sites = squads, sites or SiteLibrary()
        self.group = group
        self.revision = 0
        self.config = config
        """It has the site of this group's ledger."""
        self._outbox = outbox
        self._archives = bool(squads and config.archive_s)
        self._history = HistoryRecorder()
        self._role = LeaderRole(
            config.me,
            outbox,
            lambda: Directorate(
                config, group, self.replica, outbox, has_authority, squads, time, self._sites
            ),
        )
        election_min_s = config.raft.election_min_s
        raft = dataclasses.replace(
            config.raft,
            voters=group.seats,
            heartbeat_s=PACE * max(config.raft.heartbeat_s, election_min_s / SIGNS_OF_LIFE),
            commit_notice_s=PACE * config.raft.heartbeat_s,
            election_min_s=PACE * election_min_s,
            election_max_s=PACE * config.raft.election_max_s,
        )
        self.replica = Replica(
            raft,
            records,
            rng,
            now.steady,
            outbox,
            self._on_applied,
            is_of_units=True,
            features=config.features,
        )
        self.result_copies = ResultCopies(config.me, self.ledger)

    @property
    def ledger(self) -> Ledger:
        return self.replica.ledger

    @property
    def directorate(self) -> Directorate | None:
        """None unless this robot leads the group."""
        return self._role.term

    @property
    def services(self) -> Services:
        """Those of its term; none unless this robot leads the group."""
        return self.directorate.services if self.directorate is not None else NO_SERVICES

    def requested(self, request: Request, now: Instant) -> None:
        """An operator asks something of the whole team."""
        self._role.requested(request, self.replica, now)

    def deliver(self, sender: RobotId, message: PeerMessage, now: Instant) -> None:
        """Take a message to this group; ProtocolError when no correct peer sends it."""
        if not self.replica.is_awake:
            return
        match message:
            case UnitReport():
                if self.directorate is not None:
                    self.directorate.reported(sender, message, now)
                else:
                    self._outbox.send(sender, AskThere(self.replica.leader))
            case HomeAsked():
                if self.directorate is not None:
                    self.directorate.adoption.asked(sender, message, now)
                else:
                    self._outbox.send(sender, AskThere(self.replica.leader))
            case ClockReport():
                if self.directorate is not None:
                    self.directorate.timekeeper.heard(sender, message)
            case HelpReport(notes=notes):
                if self.directorate is not None:
                    self.directorate.heard_help(notes)
            case Prices():
                if self.directorate is not None:
                    self.directorate.priced(message)
            case RequestForwarded(request=request):
                self._role.forwarded(request, now)
            case _:
                of_raft = cast(RaftMessage, message)
                if self.replica.accepts(sender, of_raft, now):
                    self.replica.step(sender, of_raft, now.steady)

    def tick(self, now: Instant, slowdown: float) -> bool:
        """Follow up; returns whether anything was done that may have more to follow.

        Parameters
        ----------
        slowdown : how many times longer than usual to wait with signs of life.
        """
        self._follow_site()
        self.replica.raft.slow_down(slowdown)
        self.replica.tick(now.steady)
        if (self.replica.leader == self.config.me) != (self._role.term is not None):
            self._note_leader(now)
        self._role.forward_due(self.replica.leader, self.replica, now)
        if self._role.term is not None:
            self._role.term.tick(now)
        return self.replica.flush(now.steady)

    def next_tick(self) -> float:
        return min(self.replica.next_tick(), self._role.next_tick(self.replica.leader))

    def team_view(self, now: Instant) -> TeamView | None:
        """The group as its leader sees it; None unless this robot is that."""
        if self.directorate is None:
            return None
        attendance = self.directorate.attendance
        return draw_units(self.config, self.group, self.replica, attendance, now)

    def explain(
        self, task_id: TaskId, now: Instant, obstructions: Obstructions | None = None
    ) -> Explanation | None:
        """Why a task is with the squad that has it, or with none."""
        task, at, leading = self.ledger.tasks.get(task_id), now.node, self.directorate
        missing = UnknownWork(self.config).of(task) if task is not None else ''
        barred = barring_areas(task, self.config, at) if task is not None else ''
        known = obstructions or Obstructions()
        of_route = route_waits(task, self.config, self.ledger, known) if task else ()
        refused = next(filter(None, (one.account(task_id) for one in self.services)), None)

        def is_overdue(unit: GroupId) -> bool:
            return leading is not None and leading.attendance.is_overdue(unit, now)

        return explain(self.ledger, task_id, at, refused, missing, barred, of_route, is_overdue)

    def _note_leader(self, now: Instant) -> None:
        if self._role.follow(self.replica, now):
            self._outbox.report(
                'group_leader_elected',
                subject=self.config.me,
                detail=f'leads {self.group.name} in term {self.replica.raft.term}',
                data={'group': self.group.name, 'term': self.replica.raft.term},
            )

    def _follow_site(self) -> None:
        if self._sites.switch(self.config, self.replica.sites) is not None:
            for config in self._squads:
                self._sites.switch(config, self.replica.sites)
            if self.directorate is not None:
                self.directorate.site_changed()

    def _on_applied(self, result: Applied, is_news: bool) -> None:
        self.revision += 1
        self._follow_site()
        self._role.applied(result, is_news)
        self.result_copies.applied(result)
        if self._archives:
            index = self.replica.applied_index
            self._outbox.archive(self._history.record(self.ledger, result, index, is_top=True))
