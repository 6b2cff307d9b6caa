# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The time of a simulator that somebody else has started, which may run slowly or stand still.

In virtual time, areas and schedules go by team time, which begins at the scenario's `date`, or
else at the present. With physics, team time counts from 0, and the `until` and `cron` of areas and
schedules go by the computer's clock, however fast the simulator runs.
"""

from __future__ import annotations

import math
import time

from rosgraph_msgs.msg import Clock

from muster.client.exits import RefusedError
from muster.client.ros.readings import seconds
from muster.client.ros.ros_session import RosSession
from muster.ros.base import qos


class SimulatedTime:
    """Follows `/clock` while the session is spun.

    Raises
    ------
    RefusedError
        if it is not heard within `patience_s`.
    """

    def __init__(self, session: RosSession, patience_s: float) -> None:
        self.now = 0.0
        """[s]"""
        self._heard_at = -math.inf
        session.node.create_subscription(Clock, '/clock', self._hear, qos.SENSORS)
        if not session.spin_until(lambda: math.isfinite(self.silence), patience_s):
            raise RefusedError(f'no /clock within {patience_s:g} s: is the simulator paused?')

    @property
    def silence(self) -> float:
        """[s] of wall time since it was last heard."""
        return time.monotonic() - self._heard_at

    def _hear(self, message: Clock) -> None:
        self.now, self._heard_at = seconds(message.clock), time.monotonic()
