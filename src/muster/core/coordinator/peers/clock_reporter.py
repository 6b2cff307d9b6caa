# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a leader what wall clocks show, and alerts operators to one that differs from team
time."""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.ledger.ledger import Ledger
from muster.core.membership.clocks import TOLERANCE_S, ClockReport, Reading
from muster.core.time_steps import duration_text
from muster.core.types import RobotId

REPORT_S, ASK_S = 5.0, 0.25
"""[s] between two reports, and between those of a member that needs to be told the time."""


class ClockReporter:
    """For one member of one group: a robot, or the leader of a unit."""

    def __init__(self, outbox: Outbox, time: TeamTime) -> None:
        self._outbox, self._time = outbox, time
        self._leader: RobotId = ''
        self._sent_at = -math.inf
        self._is_alerting = False
        self._epoch = time.epoch

    def tick(
        self, leader: RobotId, ledger: Ledger, readings: Callable[[], tuple[Reading, ...]]
    ) -> None:
        """Report if that is due. The ledger is the member's own."""
        time, now = self._time, self._time.now
        if not time.is_checked(ledger):
            return
        is_calm = time.fits(ledger) and not time.is_in_doubt
        if leader != self._leader or now.steady >= self._sent_at + (
            REPORT_S if is_calm else ASK_S
        ):
            self._leader, self._sent_at, time.is_in_doubt = leader, now.steady, False
            report = ClockReport(now.steady, now.node, time.epoch, ledger.time_epoch, readings())
            self._outbox.send(leader, report)

    def follow_correction(self, ledger: Ledger) -> None:
        """Judge this robot's clock as soon as it or team time has been corrected. Until its next
        report the alert would depend on the leader alone, and end if that is lost."""
        time = self._time
        is_due = self._is_alerting or time.epoch != self._epoch
        if is_due and time.is_checked(ledger) and time.fits(ledger):
            self._epoch = time.epoch
            self.own_reading()

    def own_reading(self) -> tuple[Reading, ...]:
        """The wall clock of this robot. Also raises or ends the alert about it."""
        time = self._time
        ahead_s = time.wall - time.now.node
        differs = abs(ahead_s) > TOLERANCE_S
        if differs != self._is_alerting and time.epoch is not None:
            self._is_alerting = differs
            text = (
                f"this robot's wall clock is {duration_text(ahead_s)} "
                f'{"ahead of" if ahead_s > 0 else "behind"} team time; set that clock or, if it '
                'is right, correct team time with `muster clock set`'
            )
            self._outbox.warn(
                Warn('clock_differs', differs, text if differs else 'it agrees again')
            )
        return ((time.wall, 1),)
