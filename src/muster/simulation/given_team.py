# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team that somebody has configured, instead of one drawn from a seed. What it is asked for, and
what befalls it, is for the caller to say."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import StartTask
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.loads import capacity_of
from muster.core.types import WITNESS_REPORT, Pose2D, RobotId
from muster.execution.skills import SkillFactory, SkillStep
from muster.runtime.files.robots.handling import Handling, Mishaps
from muster.runtime.files.scenario_file import SimulatedCamera
from muster.runtime.files.vehicles.section import Vda5050Entry
from muster.runtime.files.world_file import World
from muster.simulation.bodies.base import SimulatedBody
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.executor_body import Setting
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.legs import Legs
from muster.simulation.bodies.odometry import Odometry
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.bodies.timed import TimedBody
from muster.simulation.clock import NODE_TIME_S, draw_clock
from muster.simulation.faults import Fault
from muster.simulation.no_body import NoBody
from muster.simulation.referees.checks import Checks
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.fairness import FairnessReferee
from muster.simulation.simulated_run import SimulatedRun
from muster.simulation.sites import world_of
from muster.simulation.vehicles.fleet import Fleet, VehicleSetup

SLOWNESS = (1.0, 1.0, 2.0, 4.0)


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


class GivenTeamRun(SimulatedRun):
    """Its run; the seed draws clocks, latencies, and the spread of durations.

    It ends at `seconds`, which the caller may move, or as soon as `is_over` says so.
    """

    is_given = True

    def __init__(
        self, team: GivenTeam, seed: int, seconds: float, faults: Sequence[Fault] = ()
    ) -> None:
        self._team = team
        self.on_ended: Callable[[StartTask, SkillStep], None] = lambda start, last: None
        """Called with the last step of every attempt."""
        self.on_located: Callable[[RobotId], None] = lambda robot: None
        self.has_crew = False
        """People carry bodies off the floor, so none vanishes when its robot leaves the team."""
        self.is_over: Callable[[], bool] = lambda: False
        first = next(iter(team.configs.values()))
        self.squads = len({one.squad for one in first.founders.values()})
        self.has_clients, self.pose_error_m = team.has_clients, team.pose_error_m
        super().__init__(seed, seconds, first.founders, faults, bool(first.zones))
        self.injector.fleet = self.fleet
        self.radios, self.stop_vehicle = self.injector.radios, self.injector.stop_vehicle
        self._bounds_s = [referee.bound_s for referee in self.progress]
        self._limits_waits = not team.has_clients
        self.follow_calm(False)
        self.checks = Checks(self)
        self.fairness = self.checks.judge(FairnessReferee)
        if self.traffic.crowd is not None:
            people, crowd = self.checks.people, self.traffic.crowd
            people.encounters.exemptions = crowd.exemptions
            crowd.is_behind_person = lambda way: people.holds_up(way, self.terrain.people.values())

    @property
    def leader(self) -> RobotId:
        """Of the whole team; empty when nobody leads."""
        up = (one for one in self.robots.values() if one.takes_part and one.has_radio)
        return next((one.name for one in up if one.host is not None and one.host.leads_team), '')

    def limit_waits(self, is_on: bool) -> None:
        """Have I4 and I10 checked all the time, or only while the run is calm."""
        self._limits_waits = is_on
        self.follow_calm(False)

    def follow_calm(self, is_calm: bool) -> bool:
        """Switch the checks of I4 and I10, and return whether they are on."""
        is_on = is_calm or self._limits_waits
        for referee, bound_s in zip(self.progress, self._bounds_s, strict=True):
            referee.bound_s = bound_s if is_on else math.inf
            referee.is_suspended = self.has_crew and not is_on
        if self.fleet is not None and self.has_crew:
            self.fleet.may_wait_for_ever = not is_on
        for body in self.terrain.bodies.values():
            if isinstance(body, KinematicBody):
                body.may_wait_for_ever = not is_on
        return is_on

    def draw_computers(self) -> None:
        """Give some robots a slow computer, on which planning takes several times as long."""
        rng = self._stream('computers')
        for robot in self.robots.values():
            robot.slowness = rng.choice(SLOWNESS)

    def _is_there(self, name: RobotId) -> bool:
        if self.has_crew or name not in self.robots:
            return True
        return name in self.shared.dismissed or super()._is_there(name)

    def _play(self) -> None:
        while self.agenda.now < self.seconds and not self.is_over():
            self.agenda.run(min(self.agenda.now + 1.0, self.seconds))
        self.check_ledger()

    def check_ledger(self) -> None:
        """Check that no task and no step of a mission has been lost so far."""
        if self.leader:  # without one, the robots that are up may all be behind
            self.checks.review(is_final=False)

    def _build(self, names: tuple[RobotId, ...]) -> None:
        rng = self._stream('team')
        self.groups = self._team.groups
        team, first = self._team, self._team.configs[names[0]]
        self._watch_traffic(first.skills, first.roadmap)
        if team.world is not None:
            self._watch_crowd()
        energy = EnergyReferee(self.agenda, first.roadmap, first.motion, first.skills, first.docks)
        world = team.world or world_of(first.roadmap)
        self.terrain = Terrain(
            world, self.agenda, team.spare_parcels, self._is_there, first.people
        )
        self.terrain.shows_neighbours = team.has_neighbours
        self.terrain.camera = team.camera
        parcels, configs = self.terrain.parcels, team.configs.items()
        parcels.mishaps = Mishaps(team.handling, self._stream('handling'), self.bites)
        parcels.capacities = {name: capacity_of(one.profile.quantities) for name, one in configs}
        judges = self.referee, energy, self.traffic
        setting = Setting(self.agenda, self.terrain, *judges, lambda *end: self.on_ended(*end))
        for name in names:
            config = team.configs[name]
            config = config if team.has_clients else replace(config, archive_s=0.0)
            config = config if team.world is not None else replace(config, floor=None)
            stated = config.own_motion
            truth = team.truths.get(name, stated)
            energy.own[name] = _thriftier(stated, truth)
            battery = Battery(
                self.agenda, truth.battery_j, team.batteries.get(name, 1.0), truth.idle_w
            )
            start = WITNESS_REPORT.pose if config.profile.is_witness else team.starts[name]
            parts = config, start, battery, setting, self._stream(f'body {name}')
            body: SimulatedBody
            if config.profile.is_witness:
                unused = Battery(self.agenda, truth.battery_j, 1.0, 0.0)
                body = NoBody(name, start, self.agenda, self.referee, energy, unused)
            elif team.world is None:
                body = TimedBody(*parts)
            else:
                flaws = team.pose_error_m, team.pose_lag_s
                odometry = Odometry(self._stream(f'pose {name}'), *flaws) if any(flaws) else None
                body = KinematicBody(*parts, team.skills, truth, team.legs.get(name), odometry)
                body.has_scanner = team.has_scanner
            # Wall clocks are set, as on one computer: a jump of the team's time after a restart
            # would count as missed deadlines.
            clock = replace(
                draw_clock(rng, config.membership.clock_drift), skew_s=team.start_s - NODE_TIME_S
            )
            self._add(config, clock, body)
        if first.vehicles:
            self._add_vehicles(first)

    def _add_vehicles(self, config: CoordinatorConfig) -> None:
        section, crowd = self._team.vda5050, self.traffic.crowd
        assert section is not None and crowd is not None, 'vehicles need their section and a world'
        self.fleet = Fleet(self.shared, config, section, self._team.vehicles, self.terrain, crowd)
        self.fleet.has_leader = lambda: bool(self.leader)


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
