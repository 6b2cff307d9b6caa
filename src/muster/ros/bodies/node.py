# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""The ROS side of a body node: `cmd_vel` goes to the link, and its readings become topics."""

from __future__ import annotations

import importlib
import math
from collections import deque
from typing import Any

from geometry_msgs.msg import TransformStamped, Twist
from muster_msgs.msg import BodyLimits
from nav_msgs.msg import Odometry
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.task import Future
from sensor_msgs.msg import BatteryState
from std_msgs.msg import Bool
from std_srvs.srv import SetBool, Trigger

from muster.core.types import Pose2D
from muster.ros.base import names, qos
from muster.ros.base.nodes import BaseNode
from muster.ros.base.parameters import declare, number, switch
from muster.ros.base.robot_parameters import (
    BY_NODE,
    MAX_SPEED,
    MAX_TURN_RATE,
    ORIGIN_IS_START,
    PUBLISH_TF,
)
from muster.ros.base.steady_timer import steady_timer
from muster.ros.bodies.maker import GET_UP, RISE, SIT, STANDING
from muster.runtime.processes.companion import Channel, machine_time

PARAMETERS = BY_NODE[names.BODY_NODE]
PERIOD_S = 0.02
STATE_S = 0.2
"""[s] between repetitions of `is_fallen` and `limits`."""
VELOCITY_WINDOW_S = 0.2
"""[s] of poses from which the velocity is computed."""


class BodyNode(BaseNode):
    """Node `body` of one robot. Set `link` before spinning it.

    Parameters
    ----------
    start : the robot's, in the team file.
    hold_s : how long a command lasts.
    may_sit : the team file lets the robot go down to the floor.
    gives_pose : False where another driver publishes `odom` and tf. The legs' odometry is then
        on `step_odom`.
    """

    link: Channel

    def __init__(
        self,
        robot: str,
        start: Pose2D,
        hold_s: float,
        may_sit: bool = False,
        gives_pose: bool = True,
    ) -> None:
        super().__init__(names.BODY_NODE, namespace=f'/{robot}')
        declare(self, *PARAMETERS)
        self._origin = start if switch(self, ORIGIN_IS_START) else None
        self._hold_s = hold_s
        self._fault = 'the body node has not reached the robot yet'
        self._is_fallen = self._is_sitting = False
        self._poses: deque[tuple[float, Pose2D]] = deque()
        self._polled_at = machine_time()
        self._deaf_until = self._state_due = -math.inf
        # Reliable publishers serve subscribers of either kind, such as a localiser.
        topic = names.ODOMETRY if gives_pose else 'step_odom'
        self._odometry = self.create_publisher(Odometry, topic, 10)
        self._battery = self.create_publisher(BatteryState, names.BATTERY, 10)
        self._fallen = self.create_publisher(Bool, names.IS_FALLEN, 10)
        self._limits = self.create_publisher(BodyLimits, names.LIMITS, 10)
        has_tf = gives_pose and switch(self, PUBLISH_TF) and not self._origin
        self._tf = self._tf_publisher() if has_tf else None
        self.create_subscription(Twist, names.COMMAND, self._on_command, qos.COMMANDS)
        self._asked: dict[str, Future[str]] = {}
        # In a group of its own, so that the timer runs while a call waits for the link.
        serve: Any = self._on_get_up
        self.create_service(Trigger, names.GET_UP, serve, callback_group=ReentrantCallbackGroup())
        self._sitting = self.create_publisher(Bool, names.IS_SITTING, 10) if may_sit else None
        if may_sit:
            serve = self._on_sit
            self.create_service(SetBool, names.SIT, serve, callback_group=ReentrantCallbackGroup())
        steady_timer(self, PERIOD_S, self._poll)

    def _tf_publisher(self) -> Any:
        try:
            kind = importlib.import_module('tf2_msgs.msg').TFMessage
        except ImportError:
            self.get_logger().warning(
                'tf2_msgs is not installed, so no localiser can place the robot in the map; '
                'install it, or use `muster locate`'
            )
            return None
        return self.create_publisher(kind, names.TRANSFORMS, 10)

    def _on_command(self, command: Twist) -> None:
        now = machine_time()
        vx, vy, wz = command.linear.x, command.linear.y, command.angular.z
        velocity = STANDING
        # After a pause of this process, a command may have waited in the queue for any time.
        is_fresh = now - self._polled_at < self._hold_s and now >= self._deaf_until
        if is_fresh and math.isfinite(vx + vy + wz) and not (self._is_fallen or self._fault):
            pairs = ((math.hypot(vx, vy), MAX_SPEED), (abs(wz), MAX_TURN_RATE))
            scale = min([1.0, *(number(self, most) / value for value, most in pairs if value)])
            velocity = (scale * vx, scale * vy, scale * wz)
        self.link.send([velocity, now + self._hold_s])

    async def _on_get_up(self, _: Trigger.Request, response: Trigger.Response) -> Trigger.Response:
        is_sensed = bool(self._poses) and machine_time() - self._poses[-1][0] < self._hold_s
        if not ((self._is_fallen or self._is_sitting) and is_sensed):
            response.message = 'the robot does not report that it lies on the floor'
        else:
            response.message = await self._ask(GET_UP if self._is_fallen else RISE)
        response.success = not response.message
        return response

    async def _on_sit(self, wish: SetBool.Request, response: SetBool.Response) -> SetBool.Response:
        if not wish.data:
            response.message = 'only `muster get-up` raises this robot' if self._is_sitting else ''
        elif self._is_fallen:
            response.message = 'the robot has fallen'
        else:
            response.message = await self._ask(SIT)
        response.success = not response.message
        return response

    async def _ask(self, routine: str) -> str:
        """Have the link start a routine. Returns the refusal, or nothing."""
        if self._asked:
            return 'the robot has just been told to get up or to sit down'
        answer = self._asked[routine] = Future(executor=self.executor)
        self.link.send([routine, machine_time() + self._hold_s])
        return await answer or ''

    def _poll(self) -> None:
        now = machine_time()
        if now - self._polled_at >= self._hold_s:
            self._deaf_until = now + STATE_S
        self._polled_at = now
        readings = {name: one for batch in self.link.receive() for name, one in batch.items()}
        for routine in self._asked.keys() & readings.keys():
            self._asked.pop(routine).set_result(readings[routine][1])
        self._is_sitting = readings.get('is_sitting', (now, self._is_sitting))[1]
        if 'pose' in readings:
            self._publish_pose(readings['pose'][0], Pose2D(*readings['pose'][1]))
        if 'battery' in readings:
            self._publish_battery(*readings['battery'][1])
        fault = readings.get('fault', (now, self._fault))[1]
        is_fallen = bool(readings.get('is_fallen', (now, self._is_fallen))[1])
        if fault and fault != self._fault:
            self.get_logger().warning(fault)
        if (fault, is_fallen) != (self._fault, self._is_fallen) or now >= self._state_due:
            self._fault, self._is_fallen, self._state_due = fault, is_fallen, now + STATE_S
            qos.try_publish(self._fallen, Bool(data=is_fallen))
            if self._sitting is not None:
                qos.try_publish(self._sitting, Bool(data=self._is_sitting))
            limits = BodyLimits(source='body', speed_factor=float(not fault), reason=fault)
            qos.try_publish(self._limits, limits)

    def _publish_pose(self, sensed_at: float, pose: Pose2D) -> None:
        if not math.isfinite(pose.x + pose.y + pose.yaw):
            return
        message = Odometry(child_frame_id='base_link')
        message.twist.twist = self._velocity(sensed_at, pose)
        message.header.stamp = self.get_clock().now().to_msg()
        message.header.frame_id = 'map' if self._origin else 'odom'
        if self._origin:
            x, y = _rotated(pose.x, pose.y, self._origin.yaw)
            pose = Pose2D(self._origin.x + x, self._origin.y + y, self._origin.yaw + pose.yaw)
        position, rotation = message.pose.pose.position, message.pose.pose.orientation
        position.x, position.y = float(pose.x), float(pose.y)
        rotation.z, rotation.w = math.sin(pose.yaw / 2), math.cos(pose.yaw / 2)
        qos.try_publish(self._odometry, message)
        if self._tf is not None:
            link = TransformStamped(header=message.header, child_frame_id=message.child_frame_id)
            link.transform.translation.x, link.transform.translation.y = position.x, position.y
            link.transform.rotation = rotation
            qos.try_publish(self._tf, self._tf.msg_type(transforms=[link]))

    def _velocity(self, sensed_at: float, pose: Pose2D) -> Twist:
        """In base_link, from the poses: the T1 reports no velocity."""
        self._poses.append((sensed_at, pose))
        while len(self._poses) > 2 and sensed_at - self._poses[1][0] >= VELOCITY_WINDOW_S:
            self._poses.popleft()
        then, before = self._poses[0]
        twist = Twist()
        if (seconds := sensed_at - then) > 0.0:
            x, y = _rotated(pose.x - before.x, pose.y - before.y, -pose.yaw)
            twist.linear.x, twist.linear.y = x / seconds, y / seconds
            twist.angular.z = math.remainder(pose.yaw - before.yaw, math.tau) / seconds
        return twist

    def _publish_battery(self, percent: float, temperature_c: float) -> None:
        unmeasured = ('voltage', 'current', 'charge', 'capacity', 'design_capacity')
        values: dict[str, Any] = dict.fromkeys(unmeasured, math.nan)
        message = BatteryState(
            percentage=percent / 100.0, temperature=float(temperature_c), present=True, **values
        )
        message.header.stamp = self.get_clock().now().to_msg()
        qos.try_publish(self._battery, message)


def _rotated(x: float, y: float, yaw: float) -> tuple[float, float]:
    cos, sin = math.cos(yaw), math.sin(yaw)
    return cos * x - sin * y, sin * x + cos * y
