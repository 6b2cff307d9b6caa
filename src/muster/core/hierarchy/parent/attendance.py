# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which units are there, who speaks for each, and how they fare; kept by the leader of a group.

A unit does not forget: its ledger outlives all of its robots' processes. So it has one life in the
roster, whoever leads it.
"""

from __future__ import annotations

from collections.abc import Container

from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.peers.absences import lose_key, record_waits, release
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.ledger.commands import JoinRobot
from muster.core.ledger.features import UNHEARD_S, common
from muster.core.ledger.ledger import RosterEntry
from muster.core.membership.messages import Heartbeat
from muster.core.membership.units import Summary, UnitReport
from muster.core.membership.watch import Watch
from muster.core.types import GroupId, Instant, RobotId, RobotReport

_HERE = RosterEntry(1, is_present=True)


class Attendance:
    """From an election to its end: the silence of units counts from the election at the
    earliest."""

    def __init__(self, group: UpperGroup, replica: Replica, now: Instant) -> None:
        self.summaries: dict[GroupId, Summary] = {}
        self.contacts: dict[GroupId, RobotId] = {}
        """Who leads each unit."""
        self._group = group
        self._replica = replica
        self._watch = Watch(group.membership, now.steady, replica.raft.others_until)

    @property
    def units(self) -> tuple[GroupId, ...]:
        """All that the group ever had, by its plan and by its ledger."""
        return (*self._group.units, *self._replica.ledger.homes.founders)

    def heard(self, sender: RobotId, report: UnitReport, now: Instant) -> bool:
        """Take a report; returns False for one that is late, doubled or of a former leader."""
        beat = Heartbeat(sent_at=report.sent_at, report=RobotReport(), features=report.features)
        if not self._watch.heard(report.unit, report.term, beat, now.steady):
            return False
        self.summaries[report.unit] = report.summary
        self.contacts[report.unit] = sender
        return True

    def present(self, now: Instant) -> tuple[GroupId, ...]:
        """Units that can be given work."""
        return tuple(
            unit
            for unit in self.units
            if self._replica.ledger.is_present(unit) and self._watch.is_alive(unit, now.steady)
        )

    def common_features(self, now: Instant) -> int:
        """The ledger features that all robots have, in the units that have ever been heard."""
        ledger, units = self._replica.ledger, self._counted(now)
        return ledger.enabled | common(ledger.features.get(unit, 0) for unit in units)

    def _counted(self, now: Instant) -> list[GroupId]:
        """Return the units, but after a short wait only those that have ever been heard."""
        ledger = self._replica.ledger
        units = [unit for unit in self.units if not ledger.is_dissolved(unit)]
        if (
            now.steady - self._replica.raft.elected_at
            >= UNHEARD_S + self._group.membership.detection_s
        ):
            units = [unit for unit in units if unit in ledger.roster] or units
        return units

    def is_alive(self, unit: GroupId, now: Instant) -> bool:
        return self._watch.is_alive(unit, now.steady)

    def is_overdue(self, unit: GroupId, now: Instant) -> bool:
        return self._watch.is_overdue(unit, now.steady)

    def silence(self, unit: GroupId, now: Instant) -> float:
        """[s] since the unit was heard, or since the election."""
        return self._watch.silence(unit, now.steady)

    def may_be_granted(self, unit: GroupId) -> bool:
        """Whether a unit may rely on the ledger for another lease (invariants I1 and I6)."""
        return (
            self._replica.is_settled
            and self._replica.ledger.roster.get(unit) == _HERE
            and not self._replica.is_under_way(lose_key(unit))
        )

    def tick(self, now: Instant, may_lose: bool = True, ended: Container[RobotId] = ()) -> None:
        """Bring the roster in line with who is heard; with who is not, only if that is for this
        leader to say. `ended` are the robots whose process is known to have ended."""
        for unit in self.units:
            if self._replica.ledger.is_dissolved(unit):
                continue
            is_present = self._replica.ledger.is_present(unit)
            seen = self._watch.sighting(unit)
            if seen is not None and self.is_alive(unit, now):
                if not is_present or self._replica.ledger.features.get(unit, 0) != seen.features:
                    join = JoinRobot(unit, 1, now.node, seen.features)
                    self._replica.propose(f'join {unit}', join)
                record_waits(self._replica, unit, self.summaries[unit].waits)
            elif may_lose and self._watch.may_be_released(unit, now.steady):
                may_return = self.contacts.get(unit, '') not in ended
                release(self._replica, self._watch, unit, may_return, now)
