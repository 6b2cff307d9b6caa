# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One body as a process of its own, beside its robot's: it outlives it, and stops when it is told
nothing more. Prints the steady time of each change between standing (0) and moving (1), and
keeps its true pose in a file. With GRIP_LOG in its environment it has hands."""

from __future__ import annotations

import json
import math
import os
import sys
import time
from pathlib import Path

import rclpy
from geometry_msgs.msg import Twist
from muster_msgs.msg import SensedObject, SensedObjects
from nav_msgs.msg import Odometry
from rclpy.experimental import EventsExecutor
from rclpy.node import Node
from std_msgs.msg import Bool
from std_srvs.srv import SetBool

from muster.core.types import Pose2D
from muster.ros.base import names, qos

BODY_PERIOD_S = 0.05
COMMAND_TIMEOUT_S = 0.5
"""[s] after which a body stops that is told nothing more."""


class Body:
    """A body without dynamics: it does at once what it is told, and says where it is."""

    def __init__(self, node: Node, robot: str, start: Pose2D) -> None:
        self.pose = start
        self.is_moving = False
        self.commands: list[Twist] = []
        self._obeyed = 0
        self._commanded_at = 0.0
        self._odometry = node.create_publisher(
            Odometry, names.of_team(node, f'/{robot}/{names.ODOMETRY}'), qos.SENSORS
        )
        command = names.of_team(node, f'/{robot}/{names.COMMAND}')
        node.create_subscription(Twist, command, self.commands.append, qos.COMMANDS)
        self._timer = node.create_timer(BODY_PERIOD_S, self._move)

    def cut_sensors(self) -> None:
        self._timer.cancel()

    def _move(self) -> None:
        if len(self.commands) > self._obeyed:
            self._obeyed = len(self.commands)
            self._commanded_at = time.monotonic()
        self.is_moving = False
        if time.monotonic() - self._commanded_at < COMMAND_TIMEOUT_S:
            twist, pose = self.commands[-1], self.pose
            self.is_moving = any((twist.linear.x, twist.linear.y, twist.angular.z))
            cos, sin = math.cos(pose.yaw), math.sin(pose.yaw)
            vx, vy = twist.linear.x, twist.linear.y
            self.pose = Pose2D(
                pose.x + BODY_PERIOD_S * (vx * cos - vy * sin),
                pose.y + BODY_PERIOD_S * (vx * sin + vy * cos),
                pose.yaw + BODY_PERIOD_S * twist.angular.z,
            )
        message = Odometry()
        message.pose.pose.position.x = self.pose.x
        message.pose.pose.position.y = self.pose.y
        message.pose.pose.orientation.z = math.sin(self.pose.yaw / 2)
        message.pose.pose.orientation.w = math.cos(self.pose.yaw / 2)
        self._odometry.publish(message)


class Hands:
    """They see and carry one parcel, which lies in front of the body. Each change is logged."""

    def __init__(self, node: Node, robot: str, body: Body, log: Path) -> None:
        self._body, self._log, self._is_holding = body, log, False
        self._parcel = SensedObject(name=f'parcel_{robot}', x=body.pose.x + 0.5, y=body.pose.y)
        self._seen = node.create_publisher(SensedObjects, f'/{robot}/{names.OBJECTS}', qos.SENSORS)
        self._holding = node.create_publisher(Bool, f'/{robot}/{names.IS_HOLDING}', qos.SENSORS)
        node.create_service(SetBool, f'/{robot}/{names.GRIP}', self._grip)
        node.create_timer(2 * BODY_PERIOD_S, self._sense)

    def _grip(self, request: SetBool.Request, _: object) -> SetBool.Response:
        if request.data != self._is_holding:
            self._is_holding = request.data
            with self._log.open('a') as log:
                print(json.dumps([request.data, self._body.pose.x]), file=log)
        return SetBool.Response(success=True)

    def _sense(self) -> None:
        if self._is_holding:
            pose = self._body.pose
            self._parcel.x = pose.x + 0.5 * math.cos(pose.yaw)
            self._parcel.y = pose.y + 0.5 * math.sin(pose.yaw)
        self._seen.publish(SensedObjects(objects=[self._parcel]))
        self._holding.publish(Bool(data=self._is_holding))


def main(robot: str, pose_file: str, *start: str) -> None:
    rclpy.init()
    node = rclpy.create_node(f'{robot}_body', enable_rosout=False, start_parameter_services=False)
    body = Body(node, robot, Pose2D(*map(float, start)))
    if log := os.environ.get('GRIP_LOG'):
        Hands(node, robot, body, Path(log))
    executor = EventsExecutor()
    executor.add_node(node)
    was_moving = None
    record = os.open(pose_file, os.O_WRONLY | os.O_CREAT)
    while True:
        executor.spin_once(timeout_sec=BODY_PERIOD_S)
        os.pwrite(record, f'{body.pose.x} {body.pose.y} {body.pose.yaw}'.ljust(80).encode(), 0)
        if body.is_moving != was_moving:
            was_moving = body.is_moving
            print(time.monotonic(), int(was_moving), flush=True)


if __name__ == '__main__':
    main(*sys.argv[1:])
