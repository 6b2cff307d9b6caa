# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sends a body its velocities, and reports another node that commands it too."""

from __future__ import annotations

import math
from collections.abc import Callable

from rclpy.node import Node

from muster.core.coordinator.base.effects import Warn
from muster.execution.motion_alerts import ALERT_AFTER_S
from muster.execution.skills import Twist2D
from muster.ros.base import names
from muster.ros.base.event_log import EventLog
from muster.ros.base.steady import steady_now
from muster.ros.skills.body import Body
from muster.ros.skills.velocity_output import VelocityOutput, other_commanders

MATCH_S = 0.5
"""[s] between looks at the subscribers while a driver listens."""
RIVAL_GONE = 'only muster commands the body'


class Drive:
    """One robot's `cmd_vel`, on its skills node's executor.

    Parameters
    ----------
    on_new_driver : called when a driver has begun to listen.
    """

    def __init__(
        self, node: Node, body: Body, event_log: EventLog, on_new_driver: Callable[[], None]
    ) -> None:
        self.rival = ''
        """Says which other nodes publish on the topic; empty if none does."""
        self._rival_since = math.inf
        self._told_rival = ''
        self._node = node
        self._body = body
        self._event_log = event_log
        self._on_new_driver = on_new_driver
        self._output = VelocityOutput(node, names.COMMAND)
        self._matched_at = -math.inf
        body.output_problem = self._output.problem

    def destroy(self) -> None:
        self._output.destroy()
        self._event_log.end(['second_commander'], 'the skill server has ended')

    def move(self, command: Twist2D, deadline: float = math.inf) -> None:
        """Command the body for one period. From the steady time `deadline` on, command it to
        stand."""
        self._match()
        if steady_now() >= deadline:
            command = Twist2D()
        self._output.send(command, self._body.base_frame)

    def stand(self) -> None:
        """Repeat the command to stand."""
        self._output.send(Twist2D(), self._body.base_frame)

    def _match(self) -> None:
        now, before = steady_now(), self._output.receivers
        if before and now - self._matched_at < MATCH_S:
            return
        self._matched_at = now
        self._output.match()
        self._body.output_problem = self._output.problem
        if self._output.receivers - before:
            self._on_new_driver()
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
