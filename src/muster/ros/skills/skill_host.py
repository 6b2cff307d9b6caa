# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Drives the skill executor on ROS 2: goals go in, and commands go to the body and the building.

Without an execution the body is commanded to keep its place. The events `execution_started` and
`execution_ended` enclose every command that is sent for an attempt, and none is sent between
`execution_suspended` and `execution_resumed`. Invariant I1 is checked on these events.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from typing import Protocol

from muster_msgs.action import ExecuteTask
from rclpy.lifecycle import LifecycleNode

from muster.core.coordinator.base.effects import Report, Warn
from muster.core.floor.config import FloorConfig
from muster.core.floor.people import PeopleConfig
from muster.core.remedies import Remedy
from muster.core.site.zones import Zones
from muster.core.types import Outcome, Pose2D, separation
from muster.execution.authority import Authority
from muster.execution.execution import Execution, Limits
from muster.execution.executor import SkillExecutor
from muster.execution.pilot import STANDING
from muster.execution.piloted import Piloting
from muster.execution.policy_link import JointCommand, PolicyLink
from muster.execution.skills import SkillFactory, SkillStep
from muster.ros.base import names
from muster.ros.base.conversions import spec_from_msg
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import WakeTimer
from muster.ros.skills.body import Body
from muster.ros.skills.building_link import BuildingLink
from muster.ros.skills.drive import Drive
from muster.ros.skills.level_change import LevelChange
from muster.ros.skills.skill_server import SkillServer
from muster.ros.skills.switch import Gripper, Switch
from muster.runtime.files.world_file import World

RESTS_S = 0.125
"""[s] after a step for which an idle body is commanded to stand without another."""
DRIFTED_M = 0.25
"""[m] of drift under an emergency stop after which the robot says where it is, each time."""


class Policies(Protocol):
    """A robot's policies, and the topics of their joints."""

    links: Mapping[str, PolicyLink]

    def send(self, command: JointCommand) -> None:
        """Publish a step that the executor has allowed."""

    def release(self) -> None:
        """The attempt has ended."""


class SkillHost:
    """Connects one robot's executor to its topics and services, on its skills node's thread.

    Parameters
    ----------
    skills : by task kind.
    limits : what the next attempt will put up with.
    zones : where the body may walk only when the coordinator says so.
    motion_timeout_s : [s] of ignored commands after which the body is unfit.
    piloting : how skills walk on a robot that has a pilot.
    floor : the bounds on the body, for the floor that it holds.
    max_speed : [m/s] that no command exceeds.
    policies : those that skills may play.
    people : None for a team that does not tell people from other obstacles.
    """

    def __init__(
        self,
        node: LifecycleNode,
        body: Body,
        world: World,
        skills: Mapping[str, SkillFactory],
        authority: Authority,
        limits: Callable[[], Limits],
        event_log: EventLog,
        fuse: Fuse,
        zones: Zones,
        motion_timeout_s: Callable[[], float],
        piloting: Piloting | None = None,
        floor: FloorConfig | None = None,
        max_speed: float | None = None,
        policies: Policies | None = None,
        people: PeopleConfig | None = None,
    ) -> None:
        self.stepped_at = 0.0
        """Steady time of the newest step."""
        self.executor = SkillExecutor(
            world,
            skills,
            authority,
            zones,
            piloting,
            floor=floor,
            max_speed=max_speed,
            people=people,
        )
        self.take_picture: Callable[[], bytes] = bytes
        """Gives the camera's newest picture, or nothing."""
        self._node = node
        self._body = body
        self._policies = policies
        self._wake = WakeTimer(node, fuse.guard(self.step))
        self._level_change = LevelChange(node, body, world)
        self._stopped_at: tuple[Pose2D, Pose2D] | None = None
        """Where the body came to rest under an emergency stop, and its last reported pose."""
        self._limits = limits
        self._event_log = event_log
        self._commanded_at = 0.0
        self._rests_until = -math.inf
        self._stepped = 0.0, 0.0
        """The steady time and the site's time of the last step."""
        self._is_open = False
        self._is_frozen = False
        self._is_suspended = False
        self._owed_grip: bool | None = None
        self.drive = Drive(node, body, event_log, motion_timeout_s)
        self._gripper = Gripper(node)
        self._seat = Switch(node, names.SIT)
        self._fuse = fuse
        self._building: BuildingLink | None = None
        self._link_building()
        self._server = SkillServer(node, fuse, self.executor, self._begin)

    def _link_building(self) -> None:
        """A site may get its first door or lift while the robot works."""
        if self._building is None and (status := self.executor.building) is not None:
            self._building = BuildingLink(self._node, self._fuse, status, self._event_log.warn)

    def destroy(self) -> None:
        self._wake.destroy()
        self._server.destroy()
        self._gripper.destroy()
        self._seat.destroy()
        self._level_change.close()
        if self._building is not None:
            self._building.destroy()
        self.drive.destroy()

    def open(self) -> None:
        """Take goals from now on, unless frozen."""
        self._is_open = True
        self.drive.retry()
        self._server.is_open = not self._is_frozen

    def close(self, reason: str) -> None:
        """Take no more goals, stop what is under way and hold still, at once."""
        self._is_open = False
        self._halt(reason)

    def freeze(self, reason: str) -> None:
        """Stop at once, and move neither body nor hands until `thaw`, whether open or not."""
        self._is_frozen = True
        self._halt(reason)

    def thaw(self) -> None:
        """Go on as before."""
        self._is_frozen, self._stopped_at = False, None
        self._event_log.end(['drifted'], 'the robot was released')
        self.drive.retry()
        self._server.is_open = self._is_open
        self._gripper.want(self._owed_grip)
        self._owed_grip = None

    def _halt(self, reason: str) -> None:
        self._server.is_open = False
        self.executor.stop(reason)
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
        self.stepped_at = steady_now()
        node_time, body = self._node_time(), self._body
        self._level_change.step()
        attempt = self.executor.execution
        body.picture = self.take_picture() if attempt and attempt.last.takes_picture else b''
        if self._policies is not None:
            body.policies = self._policies.links
        view = body.view(node_time)
        self.executor.keeps_place = self._is_open and not self._is_frozen
        self.executor.handicap = body.handicap()
        self.executor.pose_check.is_lost = bool(body.lost)
        output = self.executor.step(view, self.stepped_at, body.time())
        step, execution = output.step, output.execution
        if self.executor.world is not self._level_change.world:
            self._level_change.world = self.executor.world
            body.levels = tuple(self.executor.world.levels)
            self._link_building()
        if execution is not None and step.outcome is None:
            self._tell_suspension(execution)
        # The process may have been frozen, or the skill may have blocked, since the step began.
        deadline = math.inf if execution is None else execution.deadline
        if self._policies is not None and step.joints is not None and steady_now() < deadline:
            self._policies.send(step.joints)
        if self._policies is not None and step.outcome is not None:
            self._policies.release()
        self._wake.set(step.wake_s if step.outcome is None else None)
        if output.level:
            self._level_change.begin(output.level)
        if self._is_frozen and body.is_localised:
            self._watch_drift(body.pose)
        body.obstacles = self.executor.obstacles
        if self._building is not None:
            self._building.ask(output.needs, body.time())
        self.drive.move(step.command, deadline)
        self._plan_rest(execution is None and step.command == STANDING, view.sensed_age_s)
        self._gripper.aim(step.grip, step.grip_target, view.is_holding)
        if execution is None:
            body.look(False)
            if not self._is_frozen:
                self._gripper.want(step.grip)
                self._gripper.insist()
            elif step.grip is not None:
                self._owed_grip = step.grip
            return
        if step.outcome is not None:
            self._tell_end(execution, step.outcome, step)
        elif not self._is_suspended:
            self._commanded_at = node_time
        self._body.look(step.looks)
        if self._is_frozen:
            self._owed_grip = step.grip
        else:
            self._gripper.want(step.grip)
            self._seat.want(step.sit)
        self._server.tell(execution, step)

    def _plan_rest(self, is_at_rest: bool, sensed_age_s: float) -> None:
        (steady, site), self._stepped = self._stepped, (self.stepped_at, self._body.time())
        # Simulated time may pass more quickly, and the odometry ages by it.
        rate = max(1.0, (self._stepped[1] - site) / max(self.stepped_at - steady, 1e-3))
        spare_s = min(RESTS_S, self._limits().sensing_timeout_s / 4) - sensed_age_s
        may_rest = is_at_rest and not self._is_frozen
        self._rests_until = self.stepped_at + spare_s / rate if may_rest else -math.inf

    def _watch_drift(self, here: Pose2D) -> None:
        if self._stopped_at is None:
            self._stopped_at = None if self._body.odometry.motion() else (here, here)
            return
        rest, told = self._stopped_at
        if separation(told, here) > DRIFTED_M and here.level == rest.level:
            self._stopped_at = (rest, here)
            text = (
                f'it is stopped, but has moved {separation(rest, here):.1f} m, to '
                f'({here.x:.1f}, {here.y:.1f}): secure it, or release it to keep its place'
            )
            release = Remedy('Release the stop', 'release_estop', {'robot': self._event_log.robot})
            self._event_log.warn(Warn('drifted', True, text, remedies=(release,)))

    def _begin(self, goal: ExecuteTask.Goal) -> None:
        """Begin an attempt. Its event is published before it can send its first command."""
        self.executor.begin(goal.task_id, goal.attempt, spec_from_msg(goal.spec), self._limits())
        self._is_suspended = False
        self._gripper.forget()
        self._seat.forget()
        self._commanded_at = self._node_time()
        self._event_log.tell(
            Report('execution_started', task_id=goal.task_id, attempt=goal.attempt)
        )

    def _tell_suspension(self, execution: Execution) -> None:
        """An attempt counts as executing for as long as a server works for it."""
        is_suspended = execution.is_suspended and not execution.running
        if is_suspended == self._is_suspended:
            return
        self._is_suspended = is_suspended
        task_id, attempt = execution.task_id, execution.attempt
        data = {'last_command_s': round(self._commanded_at, 3)}
        self._event_log.tell(
            Report('execution_suspended', task_id=task_id, attempt=attempt, data=data)
            if is_suspended
            else Report('execution_resumed', task_id=task_id, attempt=attempt)
        )

    def _tell_end(self, execution: Execution, outcome: Outcome, last: SkillStep) -> None:
        """A process that was paused tells this late: `last_command_s` is when the body was last
        moved."""
        self._event_log.tell(
            Report(
                'execution_ended',
                task_id=execution.task_id,
                attempt=execution.attempt,
                detail=last.detail,
                data={
                    'outcome': outcome.name,
                    'trouble': int(last.trouble),
                    'last_command_s': round(self._commanded_at, 3),
                },
            )
        )

    def _node_time(self) -> float:
        return self._node.get_clock().now().nanoseconds * 1e-9


Workplace = SkillHost
"""The name in release 0.2.0."""
