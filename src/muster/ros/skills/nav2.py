# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Nav2 as the pilot of a robot: goals go to `navigate_to_pose`, velocities come back.

Nav2 does not move the body itself. Its velocities come to `nav2_cmd_vel`, and are passed on only
while the attempt for which it drives may go on. So an attempt that has lost its authority, or an
operator's stop, ends all motion at once, whether or not Nav2 has heard of it. The same holds
for its docking server.

Nav2 plans freely on a site without rules. With one-way lanes, speed limits, doors, lifts, or
closed or blocked lanes, it gets the waypoints of the team's route one by one.

muster reserves the floor and the zones on Nav2's `plan`, and stops a body that it leads onto a
closed lane or against a one-way lane. If Nav2 aborts, the attempt fails and uses a retry. If it is
absent, inactive or wired to the motors, the robot gives its task back.

To dock, `charge` walks to the place before the dock and sends `dock_robot` with the dock's name,
or with its pose if the server does not know the name. The next walk begins with `undock_robot`,
unless muster has restarted meanwhile. Without a usable docking server, the robot walks onto the
dock with `navigate_to_pose`.
"""

from __future__ import annotations

import importlib
import math
from collections.abc import Callable, Generator
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from geometry_msgs.msg import PoseStamped
from nav_msgs.msg import Path
from rclpy.lifecycle import LifecycleNode
from rclpy.node import Node

from muster.core.coordinator.base.effects import Warn
from muster.core.types import ConfigurationError, Pose2D
from muster.execution.piloted import Getting, Leg
from muster.execution.skills import Twist2D
from muster.ros.base import names, qos
from muster.ros.base.action_client import ActionClient
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.nodes import also_publishes
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.ros.skills.body import Body
from muster.ros.skills.localisation import pose_from_msg
from muster.ros.skills.nav2_goal import Nav2Goal, Wheels
from muster.ros.skills.velocity_output import VelocityOutput

ABANDONED_S = 0.5
"""[s] without a step after which nobody wants a journey any more."""
LOOK_S = 0.2
"""[s] between two looks for such journeys."""
MOST_POINTS = 40
"""Of a way, as it is shown to others."""
DOCK_NOT_IN_DB = 901
"""The error code of `DockRobot` for an unknown `dock_id`."""


@dataclass(frozen=True)
class Nav2Interfaces:
    """What muster uses of the packages that come with Nav2."""

    action: Any
    """`nav2_msgs.action.NavigateToPose`"""
    dock: Any = None
    """`DockRobot`, where it is installed."""
    undock: Any = None
    """`UndockRobot`, likewise."""


def nav2_interfaces() -> Nav2Interfaces:
    """Nav2's actions. On Humble, docking is in a package of its own.

    Raises
    ------
    ConfigurationError
        they are not installed here.
    """
    try:
        navigate = importlib.import_module('nav2_msgs.action').NavigateToPose
    except ImportError as error:
        raise ConfigurationError(
            f'Nav2 is not installed here ({error}): install it '
            '(`apt install ros-$ROS_DISTRO-navigation2`) and source its setup file, or start the '
            'robot without --nav2'
        ) from error
    for package in ('nav2_msgs', 'opennav_docking_msgs'):
        with suppress(ImportError, AttributeError):
            actions = importlib.import_module(f'{package}.action')
            return Nav2Interfaces(navigate, actions.DockRobot, actions.UndockRobot)
    return Nav2Interfaces(navigate)


Plan = Generator[Nav2Goal, Leg, Leg]
"""Yields goals one after the other, is sent the end of each, and returns the end of all."""


class Nav2Journey:
    """The goals that lead to one place. It starts again if it is stepped after a pause."""

    def __init__(self, goal: Pose2D, pilot: Nav2, plan: Callable[[], Plan]) -> None:
        self.goal = goal
        self.stepped_at = steady_now()
        self.current: Nav2Goal | None = None
        self._pilot = pilot
        self._begin = plan
        self._plan = plan()
        self._end: Leg | None = None

    def step(self) -> Leg:
        """See `Journey`."""
        self.stepped_at = steady_now()
        if self._end is not None:
            return self._end
        self.current = self.current or next(self._plan)
        self._pilot.take_turn(self, self.current.action)
        leg = self.current.step()
        if leg.getting is Getting.UNDER_WAY:
            return replace(leg, path=self._pilot.plan)
        try:
            self.current = self._plan.send(leg)
        except StopIteration as end:
            self.current, self._end = None, end.value
        return self._end or Leg()

    def abandon(self, *, cancel: bool = True) -> None:
        """Give up the goal that is under way."""
        if self.current is not None:
            if cancel:
                self.current.abandon()
            self.current, self._plan = None, self._begin()


class Nav2:
    """The pilot of one robot; everything happens on its node's executor.

    Parameters
    ----------
    connect : makes the client of an action.
    """

    def __init__(
        self,
        node: LifecycleNode,
        fuse: Fuse,
        interfaces: Nav2Interfaces,
        body: Body,
        event_log: EventLog,
        connect: Callable[[LifecycleNode, Any, str], Any] = ActionClient,
    ) -> None:
        self.fuse = fuse
        actions = {
            names.NAVIGATE_TO_POSE: interfaces.action,
            names.DOCK_ROBOT: interfaces.dock,
            names.UNDOCK_ROBOT: interfaces.undock,
        }
        self.clients = {name: connect(node, one, name) for name, one in actions.items() if one}
        self.wheels = Wheels(node, fuse)
        self.plan: tuple[Pose2D, ...] = ()
        """The way ahead, as Nav2 last planned it."""
        self._node = node
        self._interfaces = interfaces
        self._body = body
        self._event_log = event_log
        self._input = VelocityOutput(node, names.NAV2_INPUT)
        self._journey: Nav2Journey | None = None
        self._has_driven = False
        self._screens_since = math.inf
        self._is_docked = False
        self._bypass = ''
        node.create_subscription(Path, names.PLAN, fuse.guard(self._hear_plan), qos.SENSORS)
        steady_timer(node, LOOK_S, fuse.guard(self._look))

    def set_out(self, goal: Pose2D) -> Nav2Journey:
        """See `Pilot`."""
        return Nav2Journey(goal, self, lambda: self._navigate(goal))

    def can_dock(self) -> bool:
        """See `DockingPilot`. Alerts while the docking server is wired to the motors."""
        client = self.clients.get(names.DOCK_ROBOT)
        is_there = client is not None and client.server_is_ready()
        resolve = self._node.resolve_topic_name
        bypass = docking_bypass(self._node, resolve(names.DOCK_ROBOT), resolve(names.COMMAND))
        if bypass != self._bypass:
            self._bypass = bypass
            text = bypass or 'the docking server no longer commands the motors'
            self._event_log.warn(Warn('docking_ungated', bool(bypass), text))
        return is_there and not bypass

    def dock(self, name: str, pose: Pose2D) -> Nav2Journey:
        """See `DockingPilot`."""
        return Nav2Journey(pose, self, lambda: self._dock(name, pose))

    def screen(self, command: Twist2D) -> Twist2D:
        """See `DockingPilot`. A command that a skill computed itself, such as a turn on the spot,
        goes through Nav2's velocity smoother and collision monitor, if they listen."""
        is_from_nav2, self._has_driven = self._has_driven, False
        if is_from_nav2 or command == Twist2D() or not self._input.receivers:
            self._end_screening()
            return command
        if self._journey is not None:
            self._journey.abandon()
        self._screens_since = min(self._screens_since, steady_now())
        self._input.send(command, self._body.base_frame)
        return self.wheels.velocity if self.wheels.heard_at > self._screens_since else Twist2D()

    def take_turn(self, journey: Nav2Journey, action: str) -> None:
        """This journey drives in the present period, and any other is over."""
        self._has_driven = True
        before, self._journey = self._journey, journey
        if before is journey:
            return
        self.plan = ()
        if before is not None and before.current is not None:
            # Nav2 replaces one navigation goal by the next without stopping.
            before.abandon(cancel={before.current.action, action} != {names.NAVIGATE_TO_POSE})

    def _goal(self, action: str, request: Any) -> Nav2Goal:
        return Nav2Goal(action, self.clients[action], request, self.wheels, self.fuse)

    def _end_screening(self) -> None:
        if math.isfinite(self._screens_since):
            self._screens_since = math.inf
            self._input.send(Twist2D(), self._body.base_frame)

    def _navigate(self, goal: Pose2D) -> Plan:
        if self._is_docked:
            undock = self._goal(names.UNDOCK_ROBOT, self._interfaces.undock.Goal())
            end = yield undock
            self._is_docked = False
            # The server aborts without a code when the robot has left the dock already.
            if end.getting is Getting.ADRIFT or undock.error_code:
                return Leg(Getting.ADRIFT, detail=f'undocking failed: {end.detail}')
        request = self._interfaces.action.Goal(pose=self._stamped(goal))
        return (yield self._goal(names.NAVIGATE_TO_POSE, request))

    def _dock(self, name: str, pose: Pose2D) -> Plan:
        request = self._interfaces.dock.Goal
        by_name = self._goal(names.DOCK_ROBOT, request(use_dock_id=True, dock_id=name))
        end = yield by_name
        if by_name.error_code == DOCK_NOT_IN_DB:
            by_pose = request(use_dock_id=False, dock_pose=self._stamped(pose))
            end = yield self._goal(names.DOCK_ROBOT, by_pose)
        self._is_docked = end.getting is Getting.THERE
        return end

    def _look(self) -> None:
        self.wheels.look()
        self._input.match()
        if self._bypass:
            self.can_dock()
        journey = self._journey
        if journey is not None and steady_now() - journey.stepped_at > ABANDONED_S:
            journey.abandon()

    def _hear_plan(self, message: Path) -> None:
        every = max(1, math.ceil(len(message.poses) / MOST_POINTS))
        poses = map(pose_from_msg, (one.pose for one in message.poses[::every]))
        self.plan = tuple(pose for pose in poses if pose is not None)

    def _stamped(self, pose: Pose2D) -> PoseStamped:
        """In the map frame; without a stamp, which asks for the newest transform."""
        message = PoseStamped()
        message.header.frame_id = self._body.localisation.map_frame
        message.pose.position.x, message.pose.position.y = float(pose.x), float(pose.y)
        message.pose.orientation.z = math.sin(pose.yaw / 2)
        message.pose.orientation.w = math.cos(pose.yaw / 2)
        return message


def docking_bypass(node: Node, action: str, motors: str) -> str:
    """A complaint if the server of a docking action publishes on the motors' topic; else empty."""
    for one in node.get_publishers_info_by_topic(motors):
        if also_publishes(node, one, f'{action}/_action/status'):
            return (
                f'{one.node_name} publishes on {motors}, where muster cannot stop it, and gets no '
                f'goals: remap its cmd_vel to {names.NAV2_COMMAND}'
            )
    return ''
