# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Alerts operators to a robot that does not leave a keep-out area which a schedule closes.

A stop wins over the area, and a robot may be shut in, so only a person can prevent the harm. The
robot raises the alert itself, and needs no leader for that.
"""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.planning.site_rules import own_body_of
from muster.core.site.local_rules import Rule, in_words
from muster.core.types import Instant, Pose2D, RobotReport, separation

PERIOD_S = 0.5
NOTICE_S = 300.0
"""[s] before an area closes from which a robot that cannot walk is reported."""
PATIENCE_S, MOVED_M = 4.0, 0.3
"""[s] in which a robot that should leave must get so far [m]. It is below any `clearing_s`."""


class AreaAlert:
    """Watches one robot's reported pose."""

    def __init__(self, config: CoordinatorConfig, outbox: Outbox) -> None:
        self._config, self._outbox = config, outbox
        self._due = -math.inf
        self._stands: tuple[Pose2D, float] | None = None
        """Where it has stood since when, while it should leave."""
        self._text = ''

    def sensed(self, report: RobotReport, now: Instant) -> None:
        """Check the report of a body that knows where it is."""
        if now.steady < self._due:
            return
        self._due, pose = now.steady + PERIOD_S, report.pose
        around = self._timed_areas_at(pose)
        notice_s = 0.0 if report.is_fit else NOTICE_S
        due = [x for x in around if self._is_closed(x, now, max(x.clearing_s, notice_s))]
        closed = [x for x in due if self._is_closed(x, now, 0.0)]
        if self._stands is None or not due or separation(self._stands[0], pose) > MOVED_M:
            self._stands = pose, now.work
        text = ''
        if closed or (due and (self._text or now.work - self._stands[1] >= PATIENCE_S)):
            state = 'has closed' if closed else 'closes soon'
            why = f' ({report.unfit_reason})' if report.unfit_reason else ''
            text = (
                f'{self._config.me}{why} has not left {in_words(closed or due)}, which {state}; '
                'hold back what happens there, and let the robot walk out or carry it out'
            )
        if text != self._text:
            self._text = text
            told = text or 'it is in no area that closes'
            self._outbox.warn(Warn('caught_in_area', bool(text), told, is_critical=bool(text)))

    def _timed_areas_at(self, pose: Pose2D) -> list[Rule]:
        roadmap, radius_m = self._config.roadmap, own_body_of(self._config).radius_m
        timed = [x for x in roadmap.rules.local.areas if x.period.cron and not x.speed]
        if not timed:
            return []
        at, level = complex(pose.x, pose.y), roadmap.on_level(pose).level
        return [
            x for x in timed if level in x.regions and x.regions[level].distance(at) < radius_m
        ]

    def _is_closed(self, area: Rule, now: Instant, within_s: float) -> bool:
        return area.period.at(self._config.date_at(now.node), self._config.next_cron, within_s)[0]
