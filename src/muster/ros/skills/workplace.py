# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a robot's work is done: goals become executions, executions become commands to the body.

Without an execution the body is commanded to hold still. The events `execution_started` and
`execution_ended` enclose every command that is sent for an attempt: invariant I1 is checked on
them.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace

from muster_msgs.action import ExecuteTask
from rclpy.lifecycle import LifecycleNode

from muster.core.coordinator.base.effects import Report
from muster.core.site.zones import Zones
from muster.core.types import Cargo, ConfigurationError, Outcome, TaskId, TaskSpec
from muster.execution.authority import Authority
from muster.execution.building_access import BuildingAccess
from muster.execution.execution import Execution, Limits
from muster.execution.gate import Gate
from muster.execution.piloted import Piloting
from muster.execution.skills import Skill, SkillFactory, SkillStep, Trouble, Twist2D
from muster.execution.speed_limit import within_speed_limit
from muster.ros.base import names
from muster.ros.base.conversions import spec_from_msg
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.skills.body import Body
from muster.ros.skills.building_link import BuildingLink
from muster.ros.skills.drive import Drive
from muster.ros.skills.skill_server import NotHereError, SkillServer
from muster.ros.skills.switch import Switch
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import traffic_of


class Workplace:
    """One robot's, on its skills node's executor.

    Parameters
    ----------
    skills : by task kind.
    limits : what the next attempt will put up with.
    zones : where the body may walk only when the coordinator says so.
    motion_timeout_s : [s] of ignored commands after which the body is unfit.
    piloting : how skills walk on a robot that has a pilot.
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
    ) -> None:
        self.stepped_at = 0.0
        """Steady time of the newest step."""
        self.gate = Gate(zones, *traffic_of(world))
        self.cargo: tuple[TaskId, Cargo] | None = None
        """The newest parcel that was taken up. Replaced as a whole: any thread may read it."""
        self._places = {name: world.pose_of(name) for name in world.places}
        self._node = node
        self._body = body
        self._world = world
        self._roadmap = world.roadmap() if world.speed_limits else None
        self._skills = skills
        self._authority = authority
        self._limits = limits
        self._event_log = event_log
        self._commanded_at = 0.0
        self._is_open = False
        self._is_frozen = False
        self._owed_grip: bool | None = None
        self._piloting = piloting
        self.drive = Drive(node, body, event_log, motion_timeout_s)
        self._gripper = Switch(node, names.GRIP)
        self._seat = Switch(node, names.SIT)
        self._access = BuildingAccess(world, zones)
        self._building = BuildingLink(node, fuse, self._access.status) if self._access else None
        self._server = SkillServer(node, fuse, self._begin)

    def destroy(self) -> None:
        self._server.destroy()
        self._gripper.destroy()
        self._seat.destroy()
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
        self._is_frozen = False
        self.drive.retry()
        self._server.is_open = self._is_open
        self._gripper.want(self._owed_grip)
        self._owed_grip = None

    def _halt(self, reason: str) -> None:
        self._server.is_open = False
        if self._server.execution is not None:
            self._server.execution.stop_reason = reason
        self.step()

    def step(self) -> None:
        """One period of work, or of holding still."""
        self.stepped_at = steady_now()
        execution = self._server.execution
        cleared = self._authority.cleared(self.stepped_at)
        if level := self._access.arrival():
            self._body.change_level(level)
        if execution is None:
            if self._body.is_localised:
                self.gate.stand(self._body.pose, cleared)
                self._body.obstacles.update(self._body.pose, None, self._body.time())
                self._use_building(SkillStep(), cleared.zone)
            self.drive.move(Twist2D())
            self._body.look(False)
            if not self._is_frozen:
                self._gripper.insist()
            return
        node_time = self._node_time()
        view = self._body.view(
            node_time,
            self.gate.wait_at,
            self.gate.conditions(self._authority.conditions, self._body.pose),
            self._access.is_held,
        )
        if self._piloting is not None:
            view = replace(view, piloting=self._piloting)
        step = execution.step(view, self.stepped_at)
        if self._piloting is not None:
            step = replace(step, command=self._piloting.pilot.screen(step.command))
        step = self.gate.let(step, view.pose, cleared, view)
        step = self._use_building(step, cleared.zone)
        if self._roadmap is not None:
            step = within_speed_limit(step, view.pose, self._roadmap)
        self._body.obstacles.update(view.pose, step.obstacle, self._body.time())
        if execution.cargo is not None:
            self.cargo = (execution.task_id, execution.cargo)
        if step.outcome is None:
            self.drive.move(step.command)
            self._commanded_at = node_time
        else:
            self.drive.move(Twist2D())
            self._tell_end(execution, step.outcome, step)
        self._body.look(step.looks)
        if self._is_frozen:
            self._owed_grip = step.grip
        else:
            self._gripper.want(step.grip)
            self._seat.want(step.sit)
        self._server.tell(step)

    def _use_building(self, step: SkillStep, zone: str) -> SkillStep:
        """Ask for the doors and the lift on a step's path, and hold the body until they come."""
        if self._building is not None:
            step = self._access.let(step, self._body.pose, zone, self._body.time())
            self._building.ask(self._access.needs, self._body.time())
        return step

    def _begin(self, goal: ExecuteTask.Goal) -> Execution:
        """The execution of an attempt; it is told before it can send its first command."""
        spec = spec_from_msg(goal.spec)
        skill = self._skill(spec)
        self._gripper.forget()
        self._seat.forget()
        self._commanded_at = self._node_time()
        self._event_log.tell(
            Report('execution_started', task_id=goal.task_id, attempt=goal.attempt)
        )
        return Execution(
            goal.task_id, goal.attempt, spec, skill, self._authority, self._limits(), self._places
        )

    def _skill(self, spec: TaskSpec) -> Skill:
        """The skill that performs a task; ConfigurationError when nobody could perform it, and
        NotHereError when this robot cannot."""
        factory = self._skills.get(spec.kind)
        if factory is None:
            known = ', '.join(sorted(self._skills)) or 'none'
            detail = f'no skill {spec.kind!r} is installed here; there is: {known}'
            raise NotHereError(detail, Trouble.OTHER)
        try:
            return factory(spec, self._world)
        except ConfigurationError:
            raise
        except Exception as error:  # foreign code: it must not end one robot after another
            detail = f'skill {spec.kind} broke: {type(error).__name__}: {error}'
            raise NotHereError(detail, Trouble.SKILL_BROKE) from error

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
