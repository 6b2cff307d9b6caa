# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells operators who leads a squad, and raises an alert while nobody does."""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.peers.lookout import Lookout
from muster.core.membership.admission import RollCall
from muster.core.types import RobotId, Severity

NO_LEADER_S = 5.0
"""Without a leader for this long, operators are alerted."""


class LeaderAlert:
    """Of one robot. Without a leader it also asks the squad whether it is still a member."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        outbox: Outbox,
        lookout: Lookout,
        now: float,
    ) -> None:
        self.text = ''
        """Of the alert; empty while there is none."""
        self._config = config
        self._replica = replica
        self._outbox = outbox
        self._lookout = lookout
        self._led_at = now
        self._roll_call_due = -math.inf

    def changed(self, before: RobotId, after: RobotId) -> None:
        """Report this robot's election, or the loss of its leader."""
        me, term = self._config.me, self._replica.raft.term
        if after == me:
            self._outbox.report(
                'leader_elected', subject=after, detail=f'leads term {term}', data={'term': term}
            )
        elif not after:
            cause = 'is silent'
            if self._replica.has_left:
                cause = f'is followed no more: {me} has left the team'
            elif before == me:
                cause = f'stepped down: {self._replica.raft.stepped_down_because}'
            self._outbox.report(
                'leader_lost',
                severity=Severity.WARNING,
                subject=before,
                detail=f'{before} {cause}',
                data={'term': term},
            )

    def tick(self, leader: RobotId, now: float, is_crossing: bool = False) -> None:
        """Raise, update or clear the alert."""
        if leader or is_crossing:
            self._led_at = now
            if not self.text:
                return
        has_left = self._replica.has_left
        is_missing = not has_left and now - self._led_at > NO_LEADER_S
        if is_missing and now >= self._roll_call_due:
            self._roll_call_due = now + NO_LEADER_S
            self._outbox.send('', RollCall(now - self._led_at, self._config.features))
        text = self._describe_loss() if is_missing else ''
        if text != self.text:
            self.text = text
            is_over = 'it has left the team' if has_left else 'led again'
            self._outbox.warn(Warn('no_leader', is_missing, text or is_over))

    def _describe_loss(self) -> str:
        membership = self._replica.raft.membership
        quorum, size = membership.quorum, len(membership.voters)
        text = f'no leader: {quorum} of the {size} robots must be able to talk to each other'
        missing = [robot for robot in membership.voters if not self._lookout.answers(robot)]
        return f'{text}; nothing is heard of {", ".join(missing)}' if missing else text
