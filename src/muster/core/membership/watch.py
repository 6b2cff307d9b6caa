# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The leader's side of liveness: who has been heard, for how long each has been silent.

Only the leader listens, so a robot's talk does not grow with the team. A new leader has heard
nobody before its election, and does not know what a former one has granted. But it knows until
when that one can have had a quorum behind it, and leases are over `lease_s` after that.

After a long time without a leader all leases have expired. A new leader still waits half of
`release_wait_s`, and at least `detection_s`, for robots to report.

A leader may wait longer than `release_wait_s`, so that a robot keeps its task through a gap in the
radio. A robot asks for that in its heartbeats, and a squad in its reports. Each ledger records the
request for later leaders. A request that is lost, or unknown to a leader of an older release,
costs work but not safety. The same goes for a wrong notice that a process has ended.
"""

from __future__ import annotations

import math

import msgspec

from muster.core.membership.config import MembershipConfig
from muster.core.membership.messages import Heartbeat
from muster.core.model_versions import ModelReport
from muster.core.types import HelpRequest, Outlook, RobotId, RobotReport, TaskId

FRESH_REPORTS = 3
"""Heartbeats that may be due before the last one is too old to bid by."""


class Sighting(msgspec.Struct, frozen=True):
    """The newest heartbeat of a robot."""

    heard_at: float
    """[s] the leader's steady clock."""
    incarnation: int
    sent_at: float
    """[s] the robot's steady clock."""
    report: RobotReport
    outlook: Outlook
    slowdown: float = 1.0
    is_predictable: bool = False
    began_at: float = 0.0
    features: int = 0
    waits: dict[TaskId, float] = {}
    follows_crash: bool = False


class Watch:
    """Kept by a leader from its election to its end.

    Parameters
    ----------
    others_until : since when no former leader can have had a quorum behind it [s, steady].
    """

    def __init__(self, config: MembershipConfig, now: float, others_until: float) -> None:
        self._config = config
        self._since = now
        self._others_until = others_until
        self._sightings: dict[RobotId, Sighting] = {}
        self.asking: dict[RobotId, HelpRequest] = {}
        """The requests for help in the newest heartbeats."""

    def heard(self, robot: RobotId, incarnation: int, beat: Heartbeat, now: float) -> bool:
        """Take a heartbeat; returns False for one that is doubled or late: it is no sign of life,
        and what it reports is out of date."""
        last = self._sightings.get(robot)
        if last and (incarnation, beat.sent_at) <= (last.incarnation, last.sent_at):
            return False
        if beat.report.help is not None and beat.report.help.robot == robot:
            self.asking[robot] = beat.report.help
        elif robot in self.asking:
            del self.asking[robot]
        self._sightings[robot] = Sighting(
            now,
            incarnation,
            beat.sent_at,
            beat.report,
            beat.outlook,
            beat.slowdown,
            beat.is_predictable,
            beat.began_at,
            beat.features,
            beat.waits,
            follows_crash=beat.follows_crash,
        )
        return True

    def namesake(self, robot: RobotId, incarnation: int, beat: Heartbeat) -> float | None:
        """`began_at` of the process that was heard first, if another one counts the same life of
        the robot: that cannot be the robot restarted."""
        seen = self._sightings.get(robot)
        if seen is None or seen.incarnation != incarnation or seen.began_at == beat.began_at:
            return None
        return seen.began_at

    def sighting(self, robot: RobotId) -> Sighting | None:
        return self._sightings.get(robot)

    def model_reports(self, now: float) -> tuple[ModelReport, ...]:
        """What the robots that are heard say of roll-outs."""
        return tuple(
            one
            for robot, seen in self._sightings.items()
            for one in seen.report.models
            if one.robot == robot and self.is_alive(robot, now)
        )

    def silence(self, robot: RobotId, now: float) -> float:
        """[s] since the robot was heard, or since the watch began."""
        seen = self._sightings.get(robot)
        return now - (seen.heard_at if seen else self._since)

    def is_overdue(self, robot: RobotId, now: float) -> bool:
        """Whether a robot has been silent for the detection time, all of it under this watch."""
        return self.silence(robot, now) > self._config.detection_s

    def is_foreseeable(self, robot: RobotId, now: float) -> bool:
        """The newest heartbeat tells how the robot would bid, and none is overdue."""
        seen = self._sightings.get(robot)
        if seen is None or not seen.is_predictable:
            return False
        return now - seen.heard_at <= FRESH_REPORTS * self._config.report_s

    def is_alive(self, robot: RobotId, now: float) -> bool:
        """Heard within the detection time."""
        seen = self._sightings.get(robot)
        return seen is not None and now - seen.heard_at <= self._config.detection_s

    def may_be_released(self, robot: RobotId, now: float, least_s: float = 0.0) -> bool:
        """Whether the robot's authority has certainly ended, whoever gave it.

        Parameters
        ----------
        least_s : to wait in any case, for a robot whose leases may be longer than usual.
        """
        config, seen = self._config, self._sightings.get(robot)
        if seen is None and now - self._since <= config.hearing_s:
            return False
        newest_word = max(seen.heard_at if seen else -math.inf, self._others_until)
        return now - newest_word > max(config.release_wait_s, least_s)
