# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team that a run takes, whether somebody has configured it or a seed has drawn it."""

from __future__ import annotations

import random
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.types import WITNESS_REPORT, Pose2D, RobotId
from muster.execution.skills import SkillFactory
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.runtime.files.robots.handling import Handling
from muster.runtime.files.scenario_file import SimulatedCamera
from muster.runtime.files.vehicles.section import Vda5050Entry
from muster.runtime.files.world_file import World
from muster.simulation.bodies.base import SimulatedBody
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.executor_body import Setting
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.legs import Legs
from muster.simulation.bodies.odometry import Odometry
from muster.simulation.bodies.timed import TimedBody
from muster.simulation.clock import NODE_TIME_S, Clock, draw_clock
from muster.simulation.no_body import NoBody
from muster.simulation.seeded_run import stream_of

BodyFactory = Callable[[CoordinatorConfig, Pose2D, Battery, Setting, random.Random], SimulatedBody]


@dataclass(frozen=True)
class GivenTeam:
    """Whom it is made of, and where they begin."""

    configs: Mapping[RobotId, CoordinatorConfig]
    groups: tuple[UpperGroup, ...]
    """Above the squads."""
    starts: Mapping[RobotId, Pose2D]
    """Of all but witnesses."""
    batteries: Mapping[RobotId, float] = field(default_factory=dict)
    """[0..1] charge at the start; full unless given."""
    world: World | None = None
    """With a world, bodies take up room and run real skills. Without one, they are `TimedBody`s
    on the roadmap of their configuration."""
    skills: Mapping[str, SkillFactory] = field(default_factory=dict)
    """Of bodies in a world, by task kind. Other kinds get a stand-in."""
    truths: Mapping[RobotId, MotionProfile] = field(default_factory=dict)
    """True speeds and powers of bodies in a world that differ from their configuration."""
    spare_parcels: tuple[str, ...] = ()
    """Parcels of the world that appear where a task needs one."""
    has_neighbours: bool = True
    """Bodies in a world sense each other."""
    has_scanner: bool = field(default=False, kw_only=True)
    """They have a laser scanner."""
    camera: SimulatedCamera | None = field(default=None, kw_only=True)
    """By which alone they sense people."""
    pose_error_m: float = 0.0
    pose_lag_s: float = 0.0
    legs: Mapping[RobotId, Legs] = field(default_factory=dict)
    """What moves bodies in a world, in place of `KinematicLegs`."""
    vehicles: Mapping[RobotId, VehicleSetup] = field(default_factory=dict)
    """Vehicles of the configuration that do not start at home, full and as it describes them."""
    vda5050: Vda5050Entry | None = None
    """The section of the team file, if the team has vehicles."""
    has_clients: bool = False
    """Robots hand their history to `Surroundings.on_published`. I4 and I10 hold only while the run
    is calm, because a client may close the only lane, or stop a robot in a doorway."""
    start_s: float = NODE_TIME_S
    """[s] since 1970 that the wall clocks show at the start."""
    handling: Handling = field(default_factory=Handling)
    clocks: Mapping[RobotId, Clock] = field(default_factory=dict)
    """Other robots get a drawn offset and rate, and a wall clock that shows `start_s`."""
    timed_body: BodyFactory = TimedBody
    """Makes the bodies of a team without a world."""

    def config_of(self, name: RobotId) -> CoordinatorConfig:
        """Return a robot's configuration, without the parts that this team does not simulate."""
        config = self.configs[name]
        config = config if self.has_clients else replace(config, archive_s=0.0)
        return config if self.world is not None else replace(config, floor=None)

    def clock_of(self, name: RobotId, rng: random.Random) -> Clock:
        """Wall clocks are set, as on one computer: a jump of the team's time after a restart
        would count as missed deadlines."""
        drawn = draw_clock(rng, self.configs[name].membership.clock_drift)
        return self.clocks.get(name) or replace(drawn, skew_s=self.start_s - NODE_TIME_S)

    def body_of(self, config: CoordinatorConfig, setting: Setting, seed: int) -> SimulatedBody:
        """Make a robot's body, and tell the referee of energy how little it may need."""
        name, stated, agenda = config.me, config.own_motion, setting.agenda
        truth = self.truths.get(name, stated)
        setting.energy.own[name] = _thriftier(stated, truth)
        if config.profile.is_witness:
            judges, unused = (
                (setting.referee, setting.energy),
                Battery(agenda, truth.battery_j, 1.0, 0.0),
            )
            return NoBody(name, WITNESS_REPORT.pose, agenda, *judges, unused)
        battery = Battery(agenda, truth.battery_j, self.batteries.get(name, 1.0), truth.idle_w)
        parts = config, self.starts[name], battery, setting, stream_of(seed, f'body {name}')
        if self.world is None:
            return self.timed_body(*parts)
        flaws = self.pose_error_m, self.pose_lag_s
        odometry = Odometry(stream_of(seed, f'pose {name}'), *flaws) if any(flaws) else None
        body = KinematicBody(*parts, self.skills, truth, self.legs.get(name), odometry)
        body.has_scanner = self.has_scanner
        return body


def _thriftier(stated: MotionProfile, truth: MotionProfile) -> MotionProfile:
    """The least need of energy that a robot may plan with: it starts from the stated values, and
    learns the true ones."""
    return replace(
        stated,
        speed=max(stated.speed, truth.speed),
        battery_j=max(stated.battery_j, truth.battery_j),
        idle_w=min(stated.idle_w, truth.idle_w),
        walking_w=min(stated.walking_w, truth.walking_w),
    )
