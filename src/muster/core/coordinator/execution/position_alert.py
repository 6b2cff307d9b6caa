# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Alerts operators to a robot that is off the roadmap, where no task can be awarded to it."""

from __future__ import annotations

import math

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.remedies import Remedy
from muster.core.site.roadmap import Roadmap
from muster.core.types import RobotReport

PERIOD_S = 1.0
PATIENCE_S = 3.0
"""[s] off the roadmap before the alert: a robot may only be stepping around somebody."""


class PositionAlert:
    """Watches one robot's reported pose."""

    def __init__(self, roadmap: Roadmap, outbox: Outbox, poll_scale: float = 1.0) -> None:
        self._period_s = poll_scale * PERIOD_S
        self.roadmap = roadmap
        self._outbox = outbox
        self._due = -math.inf
        self._off_since = math.inf
        self._is_raised = False

    def sensed(self, report: RobotReport, now: float, is_member: bool = True) -> None:
        """Check a report. An unfit robot may not know where it is, and is not judged. One that the
        team does not count on may be anywhere, such as in a workshop."""
        if now < self._due or not report.is_fit or not self.roadmap.lanes:
            return
        self._due = now + self._period_s
        pose = report.pose
        is_on = not is_member or self.roadmap.is_reachable(pose)
        self._off_since = math.inf if is_on else min(self._off_since, now)
        is_off = now - self._off_since >= PATIENCE_S
        if is_off == self._is_raised:
            return
        self._is_raised = is_off
        level = f' on {pose.level}' if pose.level else ''
        text = (
            f'at ({pose.x:.1f}, {pose.y:.1f}){level} it can reach no lane within '
            f'{self.roadmap.access_m:g} m, and gets no work: check its localisation, or move it '
            'to a lane'
        )
        locate = Remedy('Tell it where it stands', 'locate', {'robot': self._outbox.robot})
        raised = Warn('off_roadmap', True, text, remedies=(locate,))
        self._outbox.warn(raised if is_off else Warn('off_roadmap', False, 'on the roadmap again'))
