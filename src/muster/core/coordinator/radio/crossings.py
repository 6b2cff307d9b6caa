# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The leader's side of crossings: who gets a record in the ledger, and when that is removed.

No group takes the task that such a record names from its robot. A record is removed only when its
robot has given it up or has restarted, or when the lease has certainly ended
(docs/design/leases.md).
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from muster.core.floor.coverage import Coverage
from muster.core.floor.messages import FloorReport
from muster.core.floor.walker import Walker
from muster.core.membership.config import MembershipConfig
from muster.core.radio import NO_ATTEMPT, RadioReport
from muster.core.types import Crossing, RobotId

RENEW_S = 5.0
"""[s] after which a robot that is still heard gets a new record, so that waiting uses no lease."""
TOO_FEW = 'the other voters would be no majority'
IS_PAIR = 'two robots with one load do not enter it'


class CrossingRecords:
    """Every replica of the team's ledger times the records, so that an election delays no end."""

    def __init__(self) -> None:
        self.ending: dict[RobotId, Crossing] = {}
        """The records that robots are asked to give up."""
        self._seen_at: dict[Crossing, float] = {}

    def watch(self, recorded: Mapping[RobotId, Crossing], now: float) -> None:
        """Take the ledger's records at a steady time."""
        if recorded or self._seen_at:
            self._seen_at = {one: self._seen_at.get(one, now) for one in recorded.values()}
            self.ending = {k: one for k, one in self.ending.items() if recorded.get(k) == one}

    def ready(
        self, recorded: Mapping[RobotId, Crossing], reports: Mapping[RobotId, FloorReport]
    ) -> dict[RobotId, str]:
        """Return the area that each robot may be granted floor in."""
        return {
            robot: one.area
            for robot, one in recorded.items()
            if robot in reports and robot not in self.ending
            if (radio := reports[robot].radio) is not None and radio.ready == one.since
        }

    def open(
        self,
        recorded: Mapping[RobotId, Crossing],
        reports: Mapping[RobotId, FloorReport],
        times: MembershipConfig,
        now: float,
    ) -> dict[RobotId, Crossing]:
        """Return the records on which a robot may still rely."""
        self.watch(recorded, now)
        return {
            robot: one
            for robot, one in recorded.items()
            if now - self._seen_at[one] <= times.outlasting(one.seconds)
            and not (robot in reports and _is_given_up(one, reports[robot]))
        }

    def renewed(
        self,
        crossings: Mapping[RobotId, Crossing],
        reports: Mapping[RobotId, FloorReport],
        heard: Collection[Walker],
        absent: Collection[RobotId],
        coverage: Coverage,
        team_now: float,
    ) -> dict[RobotId, Crossing]:
        """Add and renew the records of the robots that are heard, in the order of the queue."""
        records, coverage.refusals = dict(crossings), {}
        for walker in sorted(heard, key=lambda one: one.rank):
            name, area = walker.name, coverage.area_needed(walker)
            report, old = reports[name], records.get(name)
            if report.radio is None or name in self.ending:
                continue
            if area is None:
                if old is not None and old.life == report.life and walker.is_acknowledged:
                    self.ending[name] = old
            elif old is None and (walker.pair or not _can_spare(report.radio, absent)):
                coverage.refusals[name] = area.name, IS_PAIR if walker.pair else TOO_FEW
                walker.lacks_voter = '' if walker.pair else min(absent, default='')
            elif old is None and not _can_spare(report.radio, {*absent, *records}):
                walker.wait_for(min(records))
            elif old is None or (
                (old.life, old.groups) == (report.life, report.radio.groups)
                and report.sent_at - old.since
                > (RENEW_S if _fits(old, area.name, report.radio) else 0.0)
            ):
                # The robot may never learn of this record, so it must outlast the old one.
                left_s = old.since + old.seconds - report.sent_at if old else 0.0
                process = report.life, report.radio.incarnation, report.radio.groups
                seconds = max(area.silence_s, left_s)
                records[name] = Crossing(
                    area.name,
                    area.speed,
                    report.sent_at,
                    seconds,
                    *process,
                    team_now + seconds,
                    work=report.radio.work,
                )
        return records


def _fits(record: Crossing, area: str, radio: RadioReport) -> bool:
    return record.area == area and radio.work in (NO_ATTEMPT, record.work)


def _is_given_up(record: Crossing, report: FloorReport) -> bool:
    if (radio := report.radio) is None:
        return False
    if report.life != record.life:
        return radio.incarnation > record.incarnation
    return radio.ended is not None and radio.ended >= record.since


def _can_spare(radio: RadioReport, absent: Collection[RobotId]) -> bool:
    return all(len(set(one.others).difference(absent)) >= one.needed for one in radio.quorums)
