# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One goal sent to Nav2, and the velocities that come back while it is under way."""

from __future__ import annotations

import math
from typing import Any

from action_msgs.msg import GoalStatus
from geometry_msgs.msg import Twist, TwistStamped
from rclpy.lifecycle import LifecycleNode
from rclpy.task import Future

from muster.execution.piloted import Getting, Leg
from muster.execution.skills import Twist2D
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.skills.velocity_output import TYPES

PATIENCE_S = 5.0
"""[s] that a journey waits for a sign of Nav2."""
FRESH_S = 0.5
"""[s] for which a velocity counts."""


class Wheels:
    """What Nav2 wants of wheels or legs. It sends plain velocities or stamped ones, by release and
    configuration; which of the two shows once it is there."""

    def __init__(self, node: LifecycleNode, fuse: Fuse) -> None:
        self._node = node
        self._fuse = fuse
        self._topic = node.resolve_topic_name(names.NAV2_COMMAND)
        self._kind: Any = None
        self._subscription: Any = None
        self._velocity = Twist2D()
        self.heard_at = -math.inf
        """[s] steady time of the newest velocity."""

    @property
    def velocity(self) -> Twist2D:
        """The newest, or none when that is old."""
        return self._velocity if steady_now() - self.heard_at < FRESH_S else Twist2D()

    @property
    def are_told(self) -> bool:
        """Somebody has been there to tell them."""
        return self._subscription is not None

    def look(self) -> None:
        """Listen, once somebody is there to be listened to."""
        publishers = self._node.get_publishers_info_by_topic(self._topic)
        sent = [TYPES[one.topic_type] for one in publishers if one.topic_type in TYPES]
        if not sent or self._kind in sent:
            return
        if self._subscription is not None:
            self._node.destroy_subscription(self._subscription)
        self._kind = sent[0]
        hear: Any = self._hear_stamped if self._kind is TwistStamped else self._hear
        self._subscription = self._node.create_subscription(
            self._kind, names.NAV2_COMMAND, self._fuse.guard(hear), qos.SENSORS
        )

    def _hear_stamped(self, message: TwistStamped) -> None:
        self._hear(message.twist)

    def _hear(self, message: Twist) -> None:
        values = (message.linear.x, message.linear.y, message.angular.z)
        self._velocity = Twist2D(*values) if all(map(math.isfinite, values)) else Twist2D()
        self.heard_at = steady_now()


class Nav2Goal:
    """One goal of one of Nav2's actions."""

    def __init__(self, action: str, client: Any, request: Any, wheels: Wheels, fuse: Fuse) -> None:
        self.action = action
        self.error_code = 0
        self._client = client
        self._request = request
        self._wheels = wheels
        self._fuse = fuse
        self._handle: Any = None
        self._is_offered = False
        self._is_abandoned = False
        self._has_result = False
        self._accepted_at = math.inf
        self._heard_at = steady_now()
        self._remaining_m = 0.0
        self._end: Leg | None = None

    def step(self) -> Leg:
        """See `Journey`."""
        if not self._is_offered and self._client.server_is_ready():
            self._offer()
        flaw = self._flaw(steady_now()) if self._end is None else ''
        if flaw:
            self.abandon()
            self._finish(Getting.ADRIFT, flaw)
        if self._end is not None:
            return self._end
        wheels = self._wheels
        is_for_this = wheels.heard_at > self._accepted_at
        return Leg(
            command=wheels.velocity if is_for_this else Twist2D(),
            remaining_m=self._remaining_m,
        )

    def _flaw(self, now: float) -> str:
        """What keeps Nav2 from driving; empty when nothing is known to."""
        if now - self._accepted_at > PATIENCE_S and not self._wheels.are_told:
            return (
                f'Nav2 has the goal, but nobody sends velocities to {names.NAV2_COMMAND}: have '
                'Nav2 send its own there'
            )
        if now - self._heard_at <= PATIENCE_S:
            return ''
        if self._handle is None:
            return f'Nav2 does not answer on {self.action}'
        return '' if self._client.server_is_ready() else 'Nav2 is gone'

    def abandon(self) -> None:
        """Nobody wants to get there any more."""
        self._is_abandoned = True
        if self._handle is not None and not self._has_result:
            self._handle.cancel_goal_async()

    def _offer(self) -> None:
        self._is_offered = True
        guard = self._fuse.guard
        answer = self._client.send_goal_async(self._request, guard(self._hear))
        answer.add_done_callback(guard(self._answered))

    def _answered(self, answer: Future[Any]) -> None:
        handle = answer.result()
        if handle is None or not handle.accepted:
            self._finish(Getting.ADRIFT, 'Nav2 refuses goals: is it active, and localised?')
            return
        self._handle = handle
        self._accepted_at = self._heard_at = steady_now()
        handle.get_result_async().add_done_callback(self._fuse.guard(self._ended))
        if self._is_abandoned:
            self.abandon()

    def _hear(self, message: Any) -> None:
        self._heard_at = steady_now()
        remaining_m = float(getattr(message.feedback, 'distance_remaining', 0.0))
        self._remaining_m = remaining_m if math.isfinite(remaining_m) else 0.0

    def _ended(self, answer: Future[Any]) -> None:
        response = answer.result()
        self._has_result = True
        if response is None or self._end is not None:
            return
        result = response.result
        if response.status == GoalStatus.STATUS_SUCCEEDED and getattr(result, 'success', True):
            self._finish(Getting.THERE, '')
        elif response.status == GoalStatus.STATUS_CANCELED:
            self._finish(Getting.ADRIFT, "somebody else cancelled Nav2's goal")
        else:
            # Humble's result has neither field, and Iron's only the code.
            self.error_code = getattr(result, 'error_code', 0)
            unexplained = f'error {self.error_code}' if self.error_code else 'see its log'
            reason = getattr(result, 'error_msg', '') or unexplained
            self._finish(Getting.NOWHERE, f'Nav2 gave up: {reason}')

    def _finish(self, getting: Getting, detail: str) -> None:
        self._end = Leg(getting, detail=detail)
