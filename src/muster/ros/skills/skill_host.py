# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Drives the body controller on ROS 2: goals go in, and commands go to body and building."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping
from typing import Protocol

from muster_msgs.action import ExecuteTask
from rclpy.lifecycle import LifecycleNode

from muster.core.coordinator.base.effects import Report, Warn
from muster.execution import motion_alerts
from muster.execution.controller import BodyController, Commands
from muster.execution.pilot import STANDING
from muster.execution.policy_link import JointCommand, PolicyLink
from muster.ros.base import names
from muster.ros.base.conversions import spec_from_msg
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import WakeTimer
from muster.ros.skills.body import Body
from muster.ros.skills.building_link import BuildingLink
from muster.ros.skills.drive import Drive
from muster.ros.skills.map_client import MapClient
from muster.ros.skills.skill_server import SkillServer
from muster.ros.skills.switch import Gripper, Switch

RESTS_S = 0.125
"""[s] after a step for which an idle body is commanded to stand without another."""


class Policies(Protocol):
    """A robot's policies, and the topics of their joints."""

    links: Mapping[str, PolicyLink]

    def send(self, command: JointCommand) -> None:
        """Publish a step that the executor has allowed."""

    def release(self) -> None:
        """The attempt has ended."""


class SkillHost:
    """Connects one robot's controller to its topics and services, on its skills node's thread.

    Parameters
    ----------
    body : the senses of that controller.
    take_picture : gives the camera's newest picture, which may be empty, and its age [s].
    policies : those that skills may play.
    """

    def __init__(
        self,
        node: LifecycleNode,
        controller: BodyController,
        body: Body,
        event_log: EventLog,
        fuse: Fuse,
        take_picture: Callable[[], tuple[bytes, float]],
        policies: Policies | None = None,
    ) -> None:
        self.stepped_at = 0.0
        """Steady time of the newest step."""
        self.controller, self.executor = controller, controller.executor
        self._node = node
        self._body = body
        self._take_picture = take_picture
        self._policies = policies
        body.policies = policies.links if policies is not None else {}
        self._wake = WakeTimer(node, fuse.guard(self.step))
        self._maps = controller.level_change.server = MapClient(node)
        self._event_log = event_log
        self._rests_until = -math.inf
        self._stepped = 0.0, 0.0
        """The steady time and the site's time of the last step."""
        self.drive = Drive(node, body, event_log, controller.retry)
        self._gripper = Gripper(node)
        self._seat = Switch(node, names.SIT)
        self._fuse = fuse
        self._building: BuildingLink | None = None
        self._link_building()
        self._server = SkillServer(node, fuse, controller, self._begin)

    def _link_building(self) -> None:
        """A site may get its first door or lift while the robot works."""
        if self._building is None and (status := self.executor.building) is not None:
            self._building = BuildingLink(self._node, self._fuse, status, self._event_log.warn)

    def destroy(self) -> None:
        self._wake.destroy()
        self._server.destroy()
        self._gripper.destroy()
        self._seat.destroy()
        self._maps.close()
        if self._building is not None:
            self._building.destroy()
        self.drive.destroy()
        self._event_log.end(motion_alerts.CODES, 'the skill server has ended')

    def close(self, reason: str) -> None:
        """Take no more goals, and hold still at once."""
        self.controller.close(reason)
        self.step()

    def freeze(self, reason: str) -> None:
        """Begin an emergency stop at once."""
        self.controller.freeze(reason)
        self.step()

    def thaw(self) -> None:
        """End it. The step tells the hands what they owe before a new goal can come."""
        self.controller.thaw()
        self.step()

    def stand_on(self) -> bool:
        """In place of a step, only repeat the command of an idle body that has just been sensed.
        Returns False if a step is needed."""
        if self.executor.execution is not None or steady_now() > self._rests_until:
            return False
        self.drive.stand()
        return True

    def step(self) -> None:
        """One period of work, or of holding still."""
        self.stepped_at, body = steady_now(), self._body
        if self.controller.wants_picture:
            body.hear_picture(*self._take_picture())
        commands = self.controller.step(self.stepped_at, body.time())
        step, execution = commands.output.step, commands.output.execution
        self._publish(commands.before)
        self._command_building(commands)
        self._command_body(commands)
        self._publish(commands.after)
        self._wake.set(step.wake_s if step.outcome is None else None)
        self._plan_rest(execution is None and step.command == STANDING)
        if execution is not None:
            self._server.tell(execution, step)

    def _publish(self, news: Iterable[Report | Warn]) -> None:
        for one in news:
            if isinstance(one, Warn):
                self._event_log.warn(one)
            else:
                self._event_log.tell(one)

    def _command_building(self, commands: Commands) -> None:
        self._link_building()
        if self._building is not None:
            self._building.ask(commands.output.needs, self._body.time())

    def _command_body(self, commands: Commands) -> None:
        step, policies = commands.output.step, self._policies
        if policies is not None and step.joints is not None and steady_now() < commands.deadline:
            policies.send(step.joints)
        if policies is not None and step.outcome is not None:
            policies.release()
        self.drive.move(step.command, commands.deadline)
        self._gripper.aim(step.grip, step.grip_target, self._body.posture.is_holding)
        self._gripper.want(step.grip)
        self._seat.want(step.sit)
        if commands.finishes_release:
            self._gripper.insist()

    def _plan_rest(self, is_at_rest: bool) -> None:
        (steady, site), self._stepped = self._stepped, (self.stepped_at, self._body.time())
        # Simulated time may pass more quickly, and the odometry ages by it.
        rate = max(1.0, (self._stepped[1] - site) / max(self.stepped_at - steady, 1e-3))
        spare_s = min(RESTS_S, self._body.setup.timeout_s() / 4) - self._body.odometry.age_s()
        may_rest = is_at_rest and not self.controller.frozen_by
        self._rests_until = self.stepped_at + spare_s / rate if may_rest else -math.inf

    def _begin(self, goal: ExecuteTask.Goal) -> None:
        started = self.controller.begin(goal.task_id, goal.attempt, spec_from_msg(goal.spec))
        self._gripper.forget()
        self._seat.forget()
        self._event_log.tell(started)
