# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the leader's alerts in the ledger, so that they outlast a change of leader.

A new leader inherits the open alerts, but its detectors begin to count anew. An inherited alert
therefore stays until the leader has found its cause again, has ruled it out, or would have found
it by now.

The leader's alerts and their acknowledgements survive a change of leader. One whose cause has
ended meanwhile may linger for up to 3 minutes.
"""

from __future__ import annotations

import math
from collections.abc import Iterable

from msgspec.structs import replace

from muster.core.alerts import OF_THE_LEADER, Condition, OpenAlert, Subject, renewed
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.replica import Replica
from muster.core.ledger.commands import SetAlerts
from muster.core.types import Instant, RobotId

SETTLES_S = 15.0
"""[s] in which a new leader hears everybody, and notices who is silent."""
UNDECIDED_S = 180.0
"""[s] after which it ends an inherited alert that it can neither confirm nor rule out."""
MOST_PER_ENTRY = 16
PROPOSAL = 'alerts'


class TeamAlerts:
    """One robot's. It acts while that robot leads the team."""

    def __init__(self, me: RobotId) -> None:
        self._me = me
        self._found: dict[str, Warn] = {}
        self._open: dict[str, OpenAlert] = {}
        self._inherited: set[str] = set()
        self._term, self._began_at = -1, math.inf

    def hear(self, warnings: Iterable[Warn]) -> None:
        """Take what this robot's detectors find now."""
        self._found.update((one.code, one) for one in warnings if one.code in OF_THE_LEADER)

    def forget(self) -> None:
        """What a robot has found as a leader says nothing about a later term."""
        self._found.clear()

    def tick(self, top: Replica, now: Instant) -> bool:
        """Propose what has changed, at a team time; returns whether anything has."""
        recorded = {one.id: one for one in top.ledger.alerts}
        if top.raft.term != self._term:
            self._term, self._began_at = top.raft.term, now.work
            self._open, self._inherited = recorded, set(recorded)
        before, self._open = self._open, {}
        for warning in (one for one in self._found.values() if one.is_active):
            found = renewed(before.values(), warning.alerts(self._me, now.node))
            self._open.update((one.id, one) for one in found)
        for key in sorted(self._inherited):
            old, new = before[key], self._open.get(key)
            if new is None and self._is_undecided(old, now.work - self._began_at):
                self._open[key] = old
                continue
            self._inherited.remove(key)
            if new is not None and new.cause.remedies == old.cause.remedies:
                self._open[key] = replace(new, at=old.at)  # It may word the same cause otherwise.
        if self._open == recorded:
            return False
        changed = tuple(one for key, one in self._open.items() if one != recorded.get(key))
        ended = tuple(key for key in recorded if key not in self._open)
        top.propose(PROPOSAL, SetAlerts(changed[:MOST_PER_ENTRY], ended), concerns_followers=False)
        return True

    def _is_undecided(self, alert: OpenAlert, led_s: float) -> bool:
        subject, warning = alert.cause.subject, self._found.get(alert.code)
        condition = Condition.__members__.get(alert.cause.condition.upper())
        if warning and (subject.name, condition) in warning.ruled_out:
            return False
        is_possible = warning and warning.undecided & {subject, Subject(subject.kind, '')}
        return led_s < (UNDECIDED_S if is_possible else SETTLES_S)
