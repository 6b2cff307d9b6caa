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
from typing import Any

from muster.core.allocation.messages import Prices
from muster.core.coordinator.config import CoordinatorConfig
from muster.core.coordinator.explanation import Explanation, explain
from muster.core.coordinator.mailroom import Mailroom
from muster.core.coordinator.outbox import Outbox
from muster.core.coordinator.reception import Reception
from muster.core.coordinator.replica import Replica
from muster.core.coordinator.team_time import TeamTime
from muster.core.coordinator.views import TeamView
from muster.core.coordinator.wire import PeerMessage, RequestForwarded
from muster.core.hierarchy.directorate import Directorate
from muster.core.hierarchy.intake import as_they_are, reason_to_refuse_team
from muster.core.hierarchy.plan import UpperGroup
from muster.core.hierarchy.portrait import draw_units
from muster.core.hierarchy.together import Crews
from muster.core.ledger.ledger import Applied, Change, Ledger
from muster.core.membership.units import AskThere, HomeAsked, UnitReport
from muster.core.types import Instant, Request, RobotId, Severity, TaskId

PACE = 2.0
"""Groups above the squads take twice as long to replace a leader, and to say what is committed:
nobody's body waits for them."""
SIGNS_OF_LIFE = 4
"""In the time after which somebody may ask for an election. In a small team most robots have a
seat, so each more is much of what they say."""
TOLD = {
    'robot_joined': (Change('squad_joined'), Severity.INFO),
    'robot_lost': (Change('squad_lost'), Severity.WARNING),
    'squad_dissolved': (Change('squad_dissolved'), Severity.WARNING),
    'squad_merges': (Change('squad_merges'), Severity.INFO),
    'squad_splits': (Change('squad_splits'), Severity.INFO),
    'task_awarded': (Change('task_given'), Severity.INFO),
    'task_released': (Change('task_given_back'), Severity.WARNING),
}
"""What becomes of units and their work, and what it is called."""
TOLD_AT_THE_TOP = {
    'task_submitted': Severity.INFO,
    'task_failed': Severity.ERROR,
    'task_cancelled': Severity.INFO,
    'task_amended': Severity.INFO,
    'task_taken_back': Severity.INFO,
    'request_refused': Severity.WARNING,
    'lane_closed': Severity.WARNING,
    'lane_blocked': Severity.WARNING,
    'lane_opened': Severity.INFO,
    'membership_pinned': Severity.INFO,
    'membership_unpinned': Severity.INFO,
    'team_paused': Severity.WARNING,
    'team_resumed': Severity.INFO,
    'robot_sent_home': Severity.INFO,
    'robot_called_back': Severity.INFO,
    'team_recovered': Severity.WARNING,
}
"""What concerns operators. That a task is done, its squad has told."""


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
    ) -> None:
        self._time = time
        self.group = group
        self.directorate: Directorate | None = None
        self.revision = 0
        self._config = config
        self._squads = squads
        self._outbox = outbox
        self._has_authority = has_authority
        self._mailroom = Mailroom(config.me, outbox)
        self._reception: Reception | None = None
        self._judged_by: tuple[Crews, tuple[CoordinatorConfig, ...]] | None = None
        """Who belongs to the squads, and their configurations with these robots."""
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
            raft, records, rng, now.steady, outbox, self._on_applied, is_of_units=True
        )

    @property
    def ledger(self) -> Ledger:
        return self.replica.ledger

    def requested(self, request: Request, now: Instant) -> None:
        """An operator asks something of the whole team."""
        self._mailroom.keep(request, self.ledger, now.steady)
        if self._reception is not None:
            self._reception.requested(request, now)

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
            case Prices():
                if self.directorate is not None:
                    self.directorate.priced(message)
            case RequestForwarded(request=request):
                if self._reception is not None:
                    self._reception.requested(request, now)
            case _:
                self.replica.step(sender, message, now.steady)  # type: ignore[arg-type]

    def tick(self, now: Instant, slowdown: float) -> bool:
        """Follow up; returns whether anything was done that may have more to follow.

        Parameters
        ----------
        slowdown : how many times longer than usual to wait with signs of life.
        """
        self.replica.raft.slow_down(slowdown)
        self.replica.tick(now.steady)
        self._note_leader(now)
        self._mailroom.tick(self.replica.leader, self.ledger, now.steady)
        if self.directorate is not None and self._reception is not None:
            if self.replica.is_settled:
                self._reception.tick(now)
            self.directorate.tick(now)
        return self.replica.flush(now.steady)

    def next_tick(self) -> float:
        return min(self.replica.next_tick(), self._mailroom.next_tick(self.replica.leader))

    def team_view(self, now: Instant) -> TeamView | None:
        """The group as its leader sees it; None unless this robot is that."""
        if self.directorate is None:
            return None
        attendance = self.directorate.attendance
        return draw_units(self._config, self.group, self.replica, attendance, now)

    def explain(self, task_id: TaskId, at: float) -> Explanation | None:
        """Why a task is with the squad that has it, or with none.

        Parameters
        ----------
        at : [s] node time.
        """
        return explain(self.ledger, task_id, at, None)

    def _note_leader(self, now: Instant) -> None:
        if not self.replica.is_leader:
            self.directorate = self._reception = None
        elif self.directorate is None:
            self.directorate = Directorate(
                self._config,
                self.group,
                self.replica,
                self._outbox,
                self._has_authority,
                bool(self._squads),
                self._time,
            )
            self._reception = Reception(self.replica, self._outbox, self._reason_to_refuse)
            for request in self._mailroom.kept():
                self._reception.requested(request, now)
            self._outbox.report(
                'group_leader_elected',
                subject=self._config.me,
                detail=f'leads {self.group.name} in term {self.replica.raft.term}',
                data={'group': self.group.name, 'term': self.replica.raft.term},
            )

    def _reason_to_refuse(self, request: Request, now: Instant) -> str:
        crews = self.directorate.crews() if self.directorate is not None else {}
        if self._judged_by is None or self._judged_by[0] is not crews:
            self._judged_by = (crews, as_they_are(self._squads, crews))
        return reason_to_refuse_team(request, self._judged_by[1], self.ledger, now)

    def _on_applied(self, result: Applied, is_news: bool) -> None:
        self.revision += 1
        if result.response is not None:
            self._mailroom.settled(result.response.request_id)
        if self.directorate is None or not is_news:
            return
        self.directorate.applied(result)
        for change, data in result.told():
            self._tell(change, data)
        if result.response is not None and self._squads:
            self._outbox.reply(result.response)

    def _tell(self, change: Change, data: dict[str, Any]) -> None:
        if change.kind in TOLD:
            (told, severity) = TOLD[change.kind]
            kind = told.kind
            data = {'entry': data['entry'], 'group': self.group.name}
        elif self._squads and change.kind in TOLD_AT_THE_TOP:
            kind, severity = change.kind, TOLD_AT_THE_TOP[change.kind]
        else:
            return
        self._outbox.report(
            kind,
            severity=severity,
            task_id=change.task_id,
            attempt=change.attempt,
            subject=change.robot if change.kind in TOLD or not change.task_id else '',
            detail=change.detail,
            data=data,
        )
