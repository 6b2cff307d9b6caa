# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The robot's skill server on ROS 2: the lifecycle and the clockwork around a `SkillHost`.

It performs one attempt at a time and holds the body still in every other case. It trusts the
coordinator no further than the `Authority` that both share goes.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from rclpy.lifecycle import LifecycleState, TransitionCallbackReturn
from rclpy.node import Node

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import BodySensed
from muster.core.floor.config import FloorConfig
from muster.core.floor.people import PeopleConfig
from muster.core.health.fault_tree import FaultTree
from muster.core.health.handicaps import Handicap
from muster.core.ledger.history import Archive
from muster.core.loads import capacity_of
from muster.core.site.zones import Zones
from muster.core.types import RobotId, RobotReport
from muster.execution.authority import Authority
from muster.execution.controller import BodyController, Settings
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.piloted import Piloting, piloted_skills
from muster.execution.skills import SkillFactory
from muster.ros.base import names
from muster.ros.base import robot_parameters as parameters
from muster.ros.base.action_client import ActionClient
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.parameters import declare, number, switch, text, texts
from muster.ros.base.polling import PollingNode, deliver_newest
from muster.ros.base.publisher_check import PublisherCheck
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.ros.base.transitions import guarded_transition, wind_down
from muster.ros.skills.body import Body
from muster.ros.skills.estop_server import EstopServer
from muster.ros.skills.health_watch import PERIOD_S, HealthWatch
from muster.ros.skills.input_watch import InputWatch
from muster.ros.skills.nav2 import Nav2, Nav2Interfaces
from muster.ros.skills.operation_server import OperationServer
from muster.ros.skills.range_sensors import (
    RangeSensors,
)
from muster.ros.skills.skill_host import Policies, SkillHost
from muster.ros.skills.transform_tree import from_angles
from muster.runtime.access.signers import Verifier
from muster.runtime.brake import STOPPED, Brake
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.runtime.limits_file import LimitsFile
from muster.runtime.stop_file import StopFile

PARAMETERS = parameters.BY_NODE[names.SKILLS_NODE]
STALL_S = 1.0
"""[s] without a step, after which the skill server counts as inactive."""


class SkillsNode(PollingNode):
    """Lifecycle node `skills` of one robot, spun by a thread of its own.

    Parameters
    ----------
    skills : by task kind.
    authority : what the robot's coordinator lets it do.
    faults : what is watched on the robot.
    zones : where the body may walk only when the coordinator says so.
    brake : whether an operator has stopped the robot.
    level : on which it starts.
    roster : the members of the team that the robot knows. Called on this node's thread.
    verifier : of operators' signatures, if the team requires them.
    archive : queues records for the robot's archive.
    floor : the bounds on the body, for the floor that it holds.
    max_speed : [m/s] that no command exceeds.
    fix_file : keeps where an operator has located the robot, for its next process.
    stops : the emergency stops that the process knows.
    people : None for a team that does not tell people from other obstacles.
    """

    def __init__(
        self,
        robot: str,
        world: World,
        skills: Mapping[str, SkillFactory],
        authority: Authority,
        event_log: EventLog,
        fuse: Fuse,
        faults: FaultTree,
        zones: Zones | None = None,
        brake: Brake | None = None,
        level: str = '',
        roster: Callable[[], Collection[RobotId]] = tuple,
        verifier: Verifier | None = None,
        archive: Callable[[Archive], None] = lambda records: None,
        floor: FloorConfig | None = None,
        max_speed: float | None = None,
        fix_file: Path | None = None,
        stops: StopFile | None = None,
        people: PeopleConfig | None = None,
    ) -> None:
        self.fuse = fuse
        super().__init__(names.SKILLS_NODE, namespace=f'/{robot}')
        declare(self, *PARAMETERS)
        self._world = world
        self._floor = floor
        self._max_speed = max_speed
        self._people = people
        self._skills = dict(skills)
        self._authority = authority
        self._event_log = event_log
        self._zones = zones or Zones()
        self._brake = brake or Brake()
        self._estop = EstopServer(
            self,
            robot,
            self._brake,
            event_log,
            self._follow_brake,
            roster,
            verifier,
            archive,
            lambda: self._body.odometry.motion(),
            self._why_stop_is_unsure,
            stops,
            self.site_time,
        )
        self._body = Body(
            self,
            fuse,
            world.level_of(level),
            tuple(world.levels),
            text(self, parameters.MAP_FRAME),
            lambda: number(self, parameters.TRANSFORM_TIMEOUT),
            lambda: number(self, parameters.BATTERY_SCALE),
            fix_file,
            lambda: number(self, parameters.SENSING_TIMEOUT),
        )
        self._limits_file = LimitsFile(fix_file.parent) if fix_file is not None else None
        if self._limits_file is not None:
            self._body.restore_limits(self._limits_file.load())
        self._sensors = RangeSensors(
            self,
            self._body,
            fuse.guard,
            texts(self, parameters.REQUIRED_SENSORS),
            {name: text(self, one) for name, one in parameters.MOUNTS.items()},
            lambda: number(self, parameters.SENSING_TIMEOUT),
            (floor or FloorConfig()).radius_m,
            texts(self, parameters.OWN_PARTS),
            fix_file.parent if fix_file is not None else None,
        )
        self._inputs = InputWatch(self, self._body, self._sensors, event_log.warn)
        self._body.expect_people(people, world)
        self._operations = OperationServer(
            self,
            robot,
            self._body,
            world,
            self._brake,
            event_log,
            lambda: self._host.executor if self._host is not None else None,
            verifier,
            fuse.guard,
            text(self, parameters.CAMERA_TOPIC),
        )
        devices = texts(self, parameters.HARDWARE_IDS)
        self._health = HealthWatch(
            self, robot, faults, self._body, event_log, fuse, devices, roster
        )
        self._piloting: Piloting | None = None
        self._policies: Policies | None = None
        self._host: SkillHost | None = None

    @property
    def skills(self) -> Mapping[str, SkillFactory]:
        """The skills that it has been given so far, by task kind."""
        return self._skills

    def teach(self, skills: Mapping[str, SkillFactory]) -> None:
        """Have tasks of these kinds done this way from the next configuration on."""
        self._skills |= skills

    def expect_inputs(self, team: Team, team_file: Path, robot: str, *nodes: Node) -> None:
        """Require the sensors and ladders of the team file, and watch other nodes' inputs too."""
        self._inputs.require(team.robot(robot).sensors)
        if (mount := team.robot(robot).odometry_mount) is not None:
            self._body.frame.odometry_mount = from_angles(**mount.model_dump())
        are_own = any(one.ros and one.ros.manages_loads for one in team.skills.values())
        self._body.describe_hands(capacity_of(team.robot(robot).quantities), are_own)
        self._inputs.expect_ladders(team.ladders_of(robot), team_file.parent)
        self._inputs.publishers += map(PublisherCheck, nodes)

    def keep_unfit(self, reason: str) -> None:
        """Take no work until the process is restarted, and raise an alert."""
        self._body.setting_problem = reason
        self._event_log.warn(Warn('setting_ignored', True, reason))

    def keep_restricted(self, handicap: Handicap) -> None:
        """Obey a restriction until the process is restarted."""
        if not handicap.speed_factor:
            self.keep_unfit(handicap.reason)
        elif handicap.restricts:
            self.get_logger().warning(f'{handicap.reason}. Until then, it walks slowly')
            self._body.handicaps.note('team file', handicap, math.inf)  # It is never silent.

    def use_nav2(
        self, interfaces: Nav2Interfaces, connect: Callable[..., Any] = ActionClient
    ) -> None:
        """Have every skill walk by Nav2 from the next configuration on."""
        if not switch(self, parameters.NAV2_DOCKING):
            interfaces = replace(interfaces, dock=None, undock=None)
        pilot = Nav2(self, self.fuse, interfaces, self._body, self._event_log, connect)
        self._piloting = Piloting(pilot, self._world)
        self.teach(piloted_skills(pilot))

    def use_policies(self, policies: Policies) -> None:
        """Let skills play these policies from the next configuration on."""
        self._policies = policies

    def site_time(self) -> float:
        """[s] on a clock that does not jump, and passes as fast as the site's time."""
        return self._body.time()

    def report(self) -> RobotReport:
        """What the coordinator is told of the body. Any thread."""
        if self._brake.is_pulled:
            return self._body.report(STOPPED)
        host = self._host
        if host is None or steady_now() - host.stepped_at > STALL_S:
            return self._body.report('the skill server is not active')
        return self._body.report(host.controller.flaw())

    def sense(self) -> BodySensed:
        """The same, and where the body is among the zones. Any thread."""
        host = self._host
        if host is None:
            return BodySensed(self.report())
        executor = host.executor
        return executor.sensed(self.report())

    def halt(self, reason: str) -> None:
        """Stop what is under way and hold still, at once."""
        if self._host is not None:
            self._host.close(reason)

    def _step(self) -> None:
        assert self._host is not None
        self._estop.follow()
        if (switch := self._authority.site) is not None and switch.site.world is not self._world:
            assert isinstance(switch.site.world, World)
            self._world = self._operations.world = switch.site.world
            if self._piloting is not None:
                self._piloting.world = self._world
        if self._body.odometry_subscription in self.polled:
            if self._host.stand_on():
                return
            deliver_newest(self._body.odometry_subscription)
        self._operations.step()
        self._host.step()
        # Work and the proof of a stop need each pose at the time of its arrival.
        is_idle = self._host.executor.execution is None and not self._brake.is_pulled
        self.set_polled(self._body.odometry_subscription, is_idle)

    def _look(self) -> None:
        self._health.look(lambda: self.report().unfit_reason)
        self._inputs.look(self._host is not None and self._host.executor.waits_unseeing)
        try:
            if self._limits_file is not None:
                self._limits_file.save(self._body.stated_limits)
        except OSError as error:
            text = f'{error}: a restart would lift the restrictions of silent sources'
            self.get_logger().warning(text, throttle_duration_sec=60.0)

    def _why_stop_is_unsure(self) -> str:
        rival = self._host.drive.rival if self._host is not None else ''
        return rival or self._body.odometry.stop_doubt()

    def _follow_brake(self) -> None:
        if self._host is None:
            return
        if self._brake.is_pulled:
            self._host.freeze(STOPPED)
        else:
            self._host.thaw()

    @guarded_transition
    def on_configure(self, state: LifecycleState) -> TransitionCallbackReturn:
        executor = SkillExecutor(
            self._world,
            self._skills,
            self._authority,
            self._zones,
            self._piloting,
            floor=self._floor,
            max_speed=self._max_speed,
            people=self._people,
        )
        settings = Settings(
            lambda: Limits(
                number(self, parameters.SENSING_TIMEOUT),
                number(self, parameters.COORDINATOR_TIMEOUT),
            ),
            lambda: number(self, parameters.LEAST_BATTERY),
            lambda: number(self, parameters.MOTION_TIMEOUT),
        )
        self._body.follow_site(self._world)
        controller = BodyController(self._event_log.robot, executor, self._body, settings)
        take_picture = self._operations.camera.any_picture
        self._host = SkillHost(
            self, controller, self._body, self._event_log, self.fuse, take_picture, self._policies
        )
        if self._brake.is_pulled:
            self._host.freeze(STOPPED)
        return TransitionCallbackReturn.SUCCESS

    @guarded_transition
    def on_activate(self, state: LifecycleState) -> TransitionCallbackReturn:
        assert self._host is not None
        step = self.fuse.guard(self._step)
        look = self.fuse.guard(self._look)
        self._clockwork = (
            steady_timer(self, 1.0 / number(self, parameters.RATE), step),
            steady_timer(self, PERIOD_S, look),
        )
        self._host.controller.open()
        return super().on_activate(state)

    @guarded_transition
    def on_deactivate(self, state: LifecycleState) -> TransitionCallbackReturn:
        for timer in self._clockwork:
            self.destroy_timer(timer)
        self.set_polled(self._body.odometry_subscription, False)
        self.halt('the skill server was deactivated')
        return super().on_deactivate(state)

    @guarded_transition
    def on_cleanup(self, state: LifecycleState) -> TransitionCallbackReturn:
        assert self._host is not None
        self._host.destroy()
        self._host = None
        return TransitionCallbackReturn.SUCCESS

    @guarded_transition
    def on_shutdown(self, state: LifecycleState) -> TransitionCallbackReturn:
        return wind_down(self, state)
