# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells operators who leads a squad, and raises an alert while nobody does.

The alert `no_leader` names the robots to switch on. A robot knows only the voters of the time when
it last ran, so that list may change as more robots start.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import NamedTuple

from muster.core.alerts import NO_LEADER, SHUT_DOWN, Cause, Subject
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.peers.disk_alert import SLOW_S
from muster.core.coordinator.peers.lookout import Lookout
from muster.core.ledger.controls import START_UP_S
from muster.core.membership.admission import RollCall
from muster.core.raft.membership import Membership
from muster.core.types import RobotId, Severity

NO_LEADER_S = 5.0
"""Without a leader for this long, operators are alerted."""


class Loss(NamedTuple):
    """Why a group has no leader."""

    text: str
    missing: tuple[RobotId, ...] = ()
    """The members that a majority lacks."""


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
        self.above: Loss | None = None
        """That of a group above the squad; None while all have a leader."""
        self._code = NO_LEADER
        self._planned_until = now + START_UP_S
        """A robot switched on after a shutdown waits so long. One left on waits all night."""
        self._config = config
        self._replica = replica
        self._outbox = outbox
        self._lookout = lookout
        self._term = 0
        """In which the leader last changed."""
        self._led_at = now
        self._roll_call_due = -math.inf

    def changed(self, before: RobotId, after: RobotId) -> None:
        """Report this robot's election, or the loss of its leader."""
        me, term = self._config.me, self._replica.raft.term
        is_replaced, self._term = term > self._term, term
        if after == me:
            self._outbox.report(
                'leader_elected', subject=after, detail=f'leads term {term}', data={'term': term}
            )
        elif not after:
            cause = 'is followed no more: an election has begun' if is_replaced else 'is silent'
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
        has_left = self._replica.has_left
        loss = None if has_left or is_crossing else self.above
        if not has_left and now - self._led_at > NO_LEADER_S:
            if now >= self._roll_call_due:
                self._roll_call_due = now + NO_LEADER_S
                self._outbox.send('', RollCall(now - self._led_at, self._config.features))
            raft = self._replica.raft
            is_slow = raft.state.durability.delay_s(now) > SLOW_S
            loss = describe_loss(raft.membership, self._lookout.answers, is_slow)
        text, missing = loss or Loss('')
        if text and self._replica.ledger.duty.is_evacuating:
            text = f'the evacuation cannot go on, because there is {text}'
        if not self._replica.is_shut_down:
            self._planned_until = math.inf
        code = NO_LEADER
        if text and self._replica.is_shut_down and now < self._planned_until:
            code, text = SHUT_DOWN, f'the team was shut down, and has {text}'
        if text == self.text:
            return
        if self.text and not (text and code == self._code):
            is_over = 'it has left the team' if has_left else 'led again'
            self._outbox.warn(Warn(self._code, False, text or is_over))
        if text:
            cause = Cause(Subject('robot', self._config.me), text, involved=missing)
            self._outbox.warn(Warn.about(code, [cause]))
        self.text, self._code = text, code


def describe_loss(
    group: Membership, is_heard: Callable[[RobotId], bool], has_slow_disk: bool = False
) -> Loss:
    """Say why a group has no leader, and whom to switch on."""
    missing = [robot for robot in group.voters if not is_heard(robot)]
    quorum, size = group.quorum, len(group.voters)
    text = f'no leader: {quorum} of the {size} robots must be able to talk to each other'
    if size - len(missing) >= quorum:
        if has_slow_disk:
            return Loss('no leader: a majority is heard, but slow disks delay the election')
        # A robot that was off does not know where the votes have gone since.
        if missing := [robot for robot in group.everyone if not is_heard(robot)]:
            text = 'no leader: the votes may have moved to robots that ran for longer'
    if missing:
        names = ', '.join(sorted(missing))
        text += f'; switch on or reconnect what is missing: nothing is heard of {names}'
    return Loss(text, tuple(sorted(missing)))
