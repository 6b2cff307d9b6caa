# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Alerts operators to robots that are refused because of their release."""

from __future__ import annotations

from muster.core.alerts import Cause, Subject
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.standstill import outdated_members
from muster.core.ledger.features import shortfall
from muster.core.ledger.ledger import Ledger
from muster.core.types import RobotId

CLEAR_S = 15.0
"""After the last refusal; a robot without a leader calls three times as often."""
MOST_NAMED = 8


class ReleaseAlert:
    """Keeps the alert `other_release` active while such robots are heard."""

    def __init__(self, outbox: Outbox) -> None:
        self._outbox = outbox
        self._refused: dict[RobotId, tuple[str, float]] = {}
        self._text = ''

    def refused(self, robot: RobotId, reason: str, now: float) -> None:
        """Note a refusal; `reason` names the cause and the remedy."""
        if robot in self._refused or len(self._refused) < MOST_NAMED:
            self._refused[robot] = (reason, now + CLEAR_S)

    def check_members(self, ledger: Ledger, me: RobotId, incarnation: int, now: float) -> None:
        """Name outdated members once a leader has recorded this start without refusing them.

        That leader has an older release. Until then, the ledger may be from before an upgrade.
        """
        own = ledger.roster.get(me)
        if own is not None and own.incarnation == incarnation:
            for robot in outdated_members(ledger):
                self.refused(robot, shortfall(ledger.enabled, ledger.features.get(robot, 0)), now)

    def tick(self, now: float) -> None:
        """Raise, change or clear the alert."""
        if not self._refused:
            return
        self._refused = {robot: one for robot, one in self._refused.items() if now < one[1]}
        causes = (
            Cause(Subject('robot', robot), f'{robot} is refused: {reason}')
            for robot, (reason, _) in self._refused.items()
        )
        warning = Warn.about('other_release', causes, 'no robot is refused')
        if warning.text != self._text:
            self._text = warning.text
            self._outbox.warn(warning)
