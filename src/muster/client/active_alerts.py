# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The alerts that are active, as one client can tell from what it hears.

An alert belongs to the process that raised it. It ends when that process clears it, when another
process of the robot begins, or when the robot falls silent. In the last case it returns if the
same process is heard again. Every change is told as a record, so that listeners need no rules of
their own.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from msgspec.structs import replace

from muster.core.alerts import OpenAlert
from muster.core.remedies import Remedy
from muster.core.remedy_lists import RemedyList
from muster.core.types import RobotId
from muster.invariants.record import ALERT_CLEARED, ALERT_RAISED, Record

SILENT_S = 10.0
"""[s] after which a robot's alerts end with it. A congested robot reports every 2 s."""
RESTARTED = 'the process that raised it has ended'
SILENT = 'its robot is no longer heard'


@dataclass
class _Source:
    """What is known of one robot's process."""

    alerts: dict[str, Record] = field(default_factory=dict)
    process: object = None
    reported_at: float = float('-inf')
    heard_at: float = float('-inf')
    """[s] steady times of its newest status, list of active alerts, and message of any kind."""
    is_silent: bool = False


class ActiveAlerts:
    """Kept by a `TeamState`.

    Parameters
    ----------
    tell : is given each alert that begins, changes or ends.
    is_running : whether the middleware knows a process of a robot.
    """

    def __init__(
        self, tell: Callable[[Record], None], is_running: Callable[[RobotId], bool]
    ) -> None:
        self.active: dict[tuple[RobotId, str], Record] = {}
        """By robot and code. The robot is empty for those that the client raises itself."""
        self._remedy_lists: dict[RobotId, RemedyList] = {}
        self._tell = tell
        self._is_running = is_running
        self._sources: dict[RobotId, _Source] = {}
        self._at = 0.0
        """[s] the newest team time that was heard, for the ends that no robot tells of."""

    @property
    def heard(self) -> list[RobotId]:
        """The robots that have reported or have an alert, and have not fallen silent."""
        return sorted(
            robot
            for robot, one in self._sources.items()
            if not one.is_silent and (one.process is not None or one.alerts)
        )

    def hear(self, record: Record) -> None:
        """Take in a robot's alert. One without a code lists all that are active."""
        source, code = self._source(record.robot), record.data['code']
        if not code:
            for ended in sorted(source.alerts.keys() - set(record.detail.split())):
                self._end(source.alerts.pop(ended), RESTARTED, record.steady)
        elif record.kind == ALERT_RAISED:
            source.alerts[code] = record
            self.show(record)
        else:
            source.alerts.pop(code, None)
            self.show(record)
        self._note_life(source, record.steady)

    def hear_remedies(self, listed: RemedyList) -> None:
        """Take in a robot's remedies, which may arrive before or after their alerts."""
        self._remedy_lists[listed.robot] = listed

    def remedies(self, robot: RobotId, code: str) -> tuple[Remedy, ...]:
        """What an operator can do about an active alert."""
        alert, listed = self.active.get((robot, code)), self._remedy_lists.get(robot)
        entry = listed.alerts.get(code) if listed is not None else None
        return entry.remedies if alert and entry and entry.at == alert.at else ()

    def by_subject(self, robot: RobotId, code: str) -> tuple[OpenAlert, ...]:
        """The alerts for which an active message stands, if its robot has listed them."""
        listed = self._remedy_lists.get(robot)
        return listed.alerts[code].by_subject if listed and code in listed.alerts else ()

    def hear_status(self, robot: RobotId, process: object, at: float, steady: float) -> None:
        """Take in that a robot has reported; `process` tells its processes apart."""
        source, self._at = self._source(robot), at
        source.process, source.reported_at = process, steady
        self._note_life(source, steady)

    def tick(self, steady: float) -> None:
        """End the alerts of silent robots. One that waits to join a team reports nothing, so it
        counts for as long as its process runs."""
        for robot, source in self._sources.items():
            if source.is_silent or steady - source.heard_at <= SILENT_S:
                continue
            if source.heard_at > source.reported_at and self._is_running(robot):
                continue
            source.is_silent = True
            for alert in source.alerts.values():
                self._end(alert, SILENT, steady)

    def show(self, record: Record) -> None:
        """Begin, change or end an alert. A repetition changes nothing."""
        key = record.robot, record.data['code']
        known = self.active.get(key)
        if record.kind != ALERT_RAISED:
            self.active.pop(key, None)
        elif known is not None and (known.at, known.detail) == (record.at, record.detail):
            return
        else:
            self.active[key] = record
        self._tell(record)

    def _source(self, robot: RobotId) -> _Source:
        return self._sources.setdefault(robot, _Source())

    def _note_life(self, source: _Source, steady: float) -> None:
        source.heard_at = steady
        if source.is_silent:
            source.is_silent = False
            for alert in source.alerts.values():
                self.show(replace(alert, steady=steady))

    def _end(self, alert: Record, why: str, steady: float) -> None:
        if (alert.robot, alert.data['code']) in self.active:
            at = max(self._at, alert.at)
            self.show(replace(alert, kind=ALERT_CLEARED, detail=why, at=at, steady=steady))
