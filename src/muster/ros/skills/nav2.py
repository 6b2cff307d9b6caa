# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Nav2 as the pilot of a robot: goals go to `navigate_to_pose`, velocities come back.

Nav2 does not move the body itself. Its velocities come to `nav2_cmd_vel`, and are passed on only
while the attempt for which it drives may go on. So an attempt that has lost its authority, or an
operator's stop, ends all motion at once, whether or not Nav2 has heard of it.
"""

from __future__ import annotations

import importlib
import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from action_msgs.msg import GoalStatus
from geometry_msgs.msg import PoseStamped, Twist, TwistStamped
from nav_msgs.msg import Path
from rclpy.action import ActionClient
from rclpy.lifecycle import LifecycleNode
from rclpy.task import Future

from muster.core.types import ConfigurationError, Pose2D
from muster.ros.base import names, qos
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.ros.skills.body import pose_from_msg
from muster.runtime.piloted import Getting, Leg
from muster.runtime.skills import Twist2D

PATIENCE_S = 5.0
"""[s] that a journey waits for a sign of Nav2."""
FRESH_S = 0.5
"""[s] for which a velocity counts."""
ABANDONED_S = 0.5
"""[s] without a step after which nobody wants a journey any more."""
LOOK_S = 0.2
"""[s] between two looks for such journeys."""
MOST_POINTS = 40
"""Of a way, as it is shown to others."""


@dataclass(frozen=True)
class Nav2Interfaces:
    """What muster uses of the packages that come with Nav2."""

    action: Any
    """`nav2_msgs.action.NavigateToPose`"""
    transforms: Any
    """`tf2_msgs.msg.TFMessage`"""


def nav2_interfaces() -> Nav2Interfaces:
    """Nav2's action, and the message of those who localise robots for it.

    Raises
    ------
    ConfigurationError
        they are not installed here.
    """
    try:
        return Nav2Interfaces(
            importlib.import_module('nav2_msgs.action').NavigateToPose,
            importlib.import_module('tf2_msgs.msg').TFMessage,
        )
    except ImportError as error:
        raise ConfigurationError(
            f'Nav2 is not installed here ({error}): install it '
            '(`apt install ros-$ROS_DISTRO-navigation2`) and source its setup file, or start the '
            'robot without --nav2'
        ) from error


class Wheels:
    """What Nav2 wants of wheels or legs. It sends plain velocities or stamped ones, by release and
    configuration; which of the two shows once it is there."""

    def __init__(self, node: LifecycleNode, fuse: Fuse) -> None:
        self._node = node
        self._fuse = fuse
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
        if self._subscription is not None:
            return
        for publisher in self._node.get_publishers_info_by_topic(names.NAV2_COMMAND):
            is_stamped = publisher.topic_type.endswith('TwistStamped')
            kind: Any = TwistStamped if is_stamped else Twist
            hear: Callable[[Any], None] = self._hear_stamped if is_stamped else self._hear
            self._subscription = self._node.create_subscription(
                kind, names.NAV2_COMMAND, self._fuse.guard(hear), qos.SENSORS
            )
            return

    def _hear_stamped(self, message: TwistStamped) -> None:
        self._hear(message.twist)

    def _hear(self, message: Twist) -> None:
        self._velocity = Twist2D(message.linear.x, message.linear.y, message.angular.z)
        self.heard_at = steady_now()


class Nav2Journey:
    """One goal of Nav2's. Its result counts for nothing once there is another journey."""

    def __init__(self, goal: Pose2D, pilot: Nav2) -> None:
        self.goal = goal
        self.stepped_at = steady_now()
        self._pilot = pilot
        self._handle: Any = None
        self._is_offered = False
        self._is_abandoned = False
        self._accepted_at = math.inf
        self._heard_at = self.stepped_at
        self._remaining_m = 0.0
        self._end: Leg | None = None

    @property
    def is_over(self) -> bool:
        return self._end is not None or self._is_abandoned

    def step(self) -> Leg:
        """See `Journey`."""
        self.stepped_at = steady_now()
        if not self._is_offered and self._pilot.client.server_is_ready():
            self._offer()
        flaw = self._flaw(self.stepped_at) if self._end is None else ''
        if flaw:
            self._finish(Getting.ADRIFT, flaw)
            self.abandon()
        if self._end is not None:
            return self._end
        wheels = self._pilot.wheels
        is_for_this = wheels.heard_at > self._accepted_at
        return Leg(
            command=wheels.velocity if is_for_this else Twist2D(),
            remaining_m=self._remaining_m,
            path=self._pilot.plan,
        )

    def _flaw(self, now: float) -> str:
        """What keeps Nav2 from driving; empty when nothing is known to."""
        if now - self._accepted_at > PATIENCE_S and not self._pilot.wheels.are_told:
            return (
                f'Nav2 has the goal, but nobody sends velocities to {names.NAV2_COMMAND}: have '
                'Nav2 send its own there'
            )
        if now - self._heard_at <= PATIENCE_S:
            return ''
        if self._handle is None:
            return f'Nav2 does not answer on {names.NAVIGATE_TO_POSE}'
        return '' if self._pilot.client.server_is_ready() else 'Nav2 is gone'

    def abandon(self) -> None:
        """Nobody wants to get there any more."""
        self._is_abandoned = True
        if self._handle is not None:
            self._handle.cancel_goal_async()

    def _offer(self) -> None:
        self._is_offered = True
        guard = self._pilot.fuse.guard
        goal = self._pilot.action.Goal(pose=_stamped(self.goal))
        answer = self._pilot.client.send_goal_async(goal, guard(self._hear))
        answer.add_done_callback(guard(self._answered))

    def _answered(self, answer: Future[Any]) -> None:
        handle = answer.result()
        if handle is None or not handle.accepted:
            self._finish(Getting.ADRIFT, 'Nav2 refuses goals: is it active, and localised?')
            return
        self._handle = handle
        self._accepted_at = self._heard_at = steady_now()
        handle.get_result_async().add_done_callback(self._pilot.fuse.guard(self._ended))
        if self._is_abandoned:
            self.abandon()

    def _hear(self, message: Any) -> None:
        self._heard_at = steady_now()
        remaining_m = float(message.feedback.distance_remaining)
        self._remaining_m = remaining_m if math.isfinite(remaining_m) else 0.0

    def _ended(self, answer: Future[Any]) -> None:
        response = answer.result()
        if response is None or self._end is not None:
            return
        if response.status == GoalStatus.STATUS_SUCCEEDED:
            self._finish(Getting.THERE, '')
        elif response.status == GoalStatus.STATUS_CANCELED:
            self._finish(Getting.ADRIFT, "somebody else cancelled Nav2's goal")
        else:
            result = response.result
            reason = result.error_msg or f'error {result.error_code}'
            self._finish(Getting.NOWHERE, f'Nav2 gave up: {reason}')

    def _finish(self, getting: Getting, detail: str) -> None:
        self._end = Leg(getting, detail=detail)


class Nav2:
    """The pilot of one robot; everything happens on its node's executor.

    Parameters
    ----------
    action : `nav2_msgs.action.NavigateToPose`.
    connect : makes the client of an action.
    """

    def __init__(
        self,
        node: LifecycleNode,
        fuse: Fuse,
        action: Any,
        connect: Callable[[LifecycleNode, Any, str], Any] = ActionClient,
    ) -> None:
        self.fuse = fuse
        self.action = action
        self.client = connect(node, action, names.NAVIGATE_TO_POSE)
        self.wheels = Wheels(node, fuse)
        self.plan: tuple[Pose2D, ...] = ()
        """The way ahead, as Nav2 last planned it."""
        self._journey: Nav2Journey | None = None
        node.create_subscription(Path, names.PLAN, fuse.guard(self._hear_plan), qos.SENSORS)
        steady_timer(node, LOOK_S, fuse.guard(self._look))

    def set_out(self, goal: Pose2D) -> Nav2Journey:
        """See `Pilot`. Nav2 itself gives up an old goal for a new one."""
        self.plan = ()
        self._journey = Nav2Journey(goal, self)
        return self._journey

    def _look(self) -> None:
        self.wheels.look()
        journey = self._journey
        if journey is None or journey.is_over:
            return
        if steady_now() - journey.stepped_at > ABANDONED_S:
            journey.abandon()

    def _hear_plan(self, message: Path) -> None:
        every = max(1, math.ceil(len(message.poses) / MOST_POINTS))
        poses = map(pose_from_msg, (one.pose for one in message.poses[::every]))
        self.plan = tuple(pose for pose in poses if pose is not None)


def _stamped(pose: Pose2D) -> PoseStamped:
    """In the map frame; without a stamp, which asks for the newest transform."""
    message = PoseStamped()
    message.header.frame_id = 'map'
    message.pose.position.x, message.pose.position.y = float(pose.x), float(pose.y)
    message.pose.orientation.z = math.sin(pose.yaw / 2)
    message.pose.orientation.w = math.cos(pose.yaw / 2)
    return message
