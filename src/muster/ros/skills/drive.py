# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sends a body its velocities, and reports a driver that does not hear or follow them, or that
another node commands too."""

from __future__ import annotations

import math
from collections.abc import Callable

from rclpy.node import Node

from muster.core.coordinator.base.effects import Warn
from muster.execution.motion_monitor import MotionMonitor
from muster.execution.skills import Twist2D
from muster.ros.base import names
from muster.ros.base.event_log import EventLog
from muster.ros.base.steady import steady_now
from muster.ros.skills.body import Body
from muster.ros.skills.velocity_output import VelocityOutput, other_commanders

MATCH_S = 0.5
"""[s] between looks at the subscribers while a driver listens."""
ALERT_AFTER_S = 3.0
"""[s] that a problem lasts before the alert: drivers and localisers take time to be discovered."""
FRESH_S = 0.5
"""[s] age of the odometry up to which it shows whether the body moves."""
RIVAL_GONE = 'only muster commands the body'


class Drive:
    """One robot's `cmd_vel`, on its skills node's executor.

    Parameters
    ----------
    timeout_s : [s] of ignored commands after which the body is unfit.
    """

    def __init__(
        self, node: Node, body: Body, event_log: EventLog, timeout_s: Callable[[], float]
    ) -> None:
        self.rival = ''
        """Says which other nodes publish on the topic; empty if none does."""
        self._rival_since = math.inf
        self._told_rival = ''
        self._node = node
        self._body = body
        self._event_log = event_log
        self._timeout_s = timeout_s
        self._output = VelocityOutput(node, names.COMMAND)
        self._monitor = MotionMonitor()
        self._matched_at = -math.inf
        self._problem_since = math.inf
        self._alert = ''

    @property
    def flaw(self) -> str:
        """Why the robot can take no work; empty if it can. Any thread."""
        return self._output.problem or (self._monitor.problem if self._monitor.is_stalled else '')

    def destroy(self) -> None:
        self._output.destroy()
        self._show('')
        self._event_log.end(['second_commander'], 'the skill server has ended')

    def retry(self) -> None:
        """Give a body that did not move another try."""
        self._monitor.retry()

    def move(self, command: Twist2D, deadline: float = math.inf) -> None:
        """Command the body for one period. From the steady time `deadline` on, command it to
        stand."""
        body = self._body
        self._match()
        if steady_now() >= deadline:
            command = Twist2D()
        self._output.send(command, body.base_frame)
        is_sensed = body.odometry.age_s() < FRESH_S
        if body.is_localised:
            can_follow = is_sensed and body.is_upright and not self._output.problem
            expected = command if can_follow else Twist2D()
            self._monitor.update(expected, body.pose, body.time(), self._timeout_s())
        # A body that is absent altogether shows as one without odometry.
        unheard = self._output.problem if is_sensed else ''
        self._report(body.odometry.problem or unheard or self._monitor.problem)

    def stand(self) -> None:
        """Repeat the command to stand."""
        self._output.send(Twist2D(), self._body.base_frame)

    def _match(self) -> None:
        now, before = steady_now(), self._output.receivers
        if before and now - self._matched_at < MATCH_S:
            return
        self._matched_at = now
        self._output.match()
        if self._output.receivers - before:
            self.retry()
        self._look_for_rivals(now)

    def _look_for_rivals(self, now: float) -> None:
        topic = self._output.topic
        others = other_commanders(self._node, topic, self._node.get_namespace())
        self.rival = others and f'{others} can move it by {topic}, past every stop and limit'
        self._rival_since = min(self._rival_since, now) if others else math.inf
        if self.rival == self._told_rival or (others and now - self._rival_since < ALERT_AFTER_S):
            return
        self._told_rival = self.rival
        text = f'{self.rival}: end that node, or remap its output' if others else RIVAL_GONE
        self._event_log.warn(
            Warn('second_commander', bool(others), text, is_critical=bool(others))
        )

    def _report(self, problem: str) -> None:
        now = steady_now()
        self._problem_since = min(self._problem_since, now) if problem else math.inf
        if not problem or self._monitor.is_stalled or now - self._problem_since > ALERT_AFTER_S:
            self._show(problem)

    def _show(self, problem: str) -> None:
        if problem != self._alert:
            self._alert = problem
            text = problem or 'the driver works again'
            self._event_log.warn(Warn('driver_fault', bool(problem), text))
