# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team that somebody has configured, instead of one drawn from a seed. What it is asked for, and
what befalls it, is for the caller to say."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import StartTask
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.ledger.commands import Command
from muster.core.ledger.ledger import Ledger
from muster.core.loads import capacity_of
from muster.core.raft.timing import Timing
from muster.core.types import WITNESS_REPORT, GroupId, Pose2D, RobotId, RobotProfile, TaskId
from muster.execution.skills import SkillFactory, SkillStep
from muster.runtime.files.robots.handling import Handling, Mishaps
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
from muster.simulation.referees.checker import bodies_of
from muster.simulation.referees.checks import Checks
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.fairness import FairnessReferee
from muster.simulation.referees.jobs import JobReferee
from muster.simulation.run import TeamRun
from muster.simulation.sites import world_of
from muster.simulation.vehicles.fleet import Fleet, VehicleSetup
from muster.simulation.vehicles.referee import VehicleReferee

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


class GivenTeamRun(TeamRun):
    """Its run; the seed draws clocks, latencies, and the spread of durations.

    It ends at `seconds`, which the caller may move, or as soon as `is_over` says so.
    """

    def __init__(
        self, team: GivenTeam, seed: int, seconds: float, faults: Sequence[Fault] = ()
    ) -> None:
        self._team = team
        self.fleet: Fleet | None = None
        """Of a team with vehicles."""
        self.on_ended: Callable[[StartTask, SkillStep], None] = lambda start, last: None
        """Called with the last step of every attempt."""
        self.on_located: Callable[[RobotId], None] = lambda robot: None
        self.worlds: dict[str, World] = {}
        """The versions of the site that robots have read, by the hash of their file."""
        self.has_crew = False
        """People carry bodies off the floor, so none vanishes when its robot leaves the team."""
        self.is_over: Callable[[], bool] = lambda: False
        first = next(iter(team.configs.values()))
        super().__init__(
            seed,
            len(team.configs),
            seconds,
            faults=faults,
            squads=len({one.squad for one in first.founders.values()}),
            has_operators=False,
            has_zones=bool(first.zones),
        )
        self.injector.fleet = self.fleet
        self.radios, self.stop_vehicle = self.injector.radios, self.injector.stop_vehicle
        self._bounds_s = [referee.bound_s for referee in self.progress]
        self._limits_waits = not team.has_clients
        self.follow_calm(False)
        self._mission_referee = JobReferee(self.shared, first.vehicles)
        self.fairness = FairnessReferee(self.shared)
        self.pose_error_m = team.pose_error_m
        self.checks = Checks(self)
        if self.traffic.crowd is not None:
            people, crowd = self.checks.people, self.traffic.crowd
            people.encounters.exemptions = crowd.exemptions
            crowd.is_behind_person = lambda way: people.holds_up(way, self.terrain.people.values())
        if team.has_clients:
            self.checks.unchecked['I4 and I10'] = 'while a fault or an order may block the work'
            self.shared.referee.on_stall = partial(self.checks.report, 'I4', '')
            if self.traffic.crowd is not None:
                self.traffic.crowd.on_stall = partial(self.checks.report, 'I10', '')
        self.referee.on_began = self._began
        self._check_commit, self.referee.on_committed = self.referee.on_committed, self._committed

    def _committed(self, group: GroupId, command: Command | None, ledger: Ledger) -> None:
        self._check_commit(group, command, ledger)
        if group == self._top and self.fleet is not None:
            self._vehicle_referee.committed(command, ledger)
        self._mission_referee.committed(command, ledger)
        if group == self._top:
            self.checks.committed(ledger)

    def proper_spot(self, robot: RobotId, task_id: TaskId, index: int) -> Pose2D:
        """Return where a robot's step without a stop belongs."""
        return self.checks.places.proper_spot(bodies_of(self)[robot], task_id, index)

    def _began(self, robot: RobotId, start: StartTask) -> None:
        self._mission_referee.began(robot, start)
        self.fairness.began(robot, start)

    @property
    def node_time(self) -> float:
        """[s] the team's time."""
        return self.operators.team_now

    @property
    def leader(self) -> RobotId:
        """Of the whole team; empty when nobody leads."""
        up = (one for one in self.robots.values() if one.takes_part and one.has_radio)
        return next((one.name for one in up if one.host is not None and one.host.leads_team), '')

    @property
    def ledger(self) -> Ledger:
        """The newest of the whole team."""
        return self._newest()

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

    def _omissions(self) -> tuple[str, ...]:
        return self.checks.omissions

    def _is_there(self, name: RobotId) -> bool:
        if self.has_crew or name not in self.robots:
            return True
        stays = name in self.shared.dismissed and self.robots[name].config.leave_keeps_floor
        return stays or super()._is_there(name)

    def _play(self) -> None:
        while self.agenda.now < self.seconds and not self.is_over():
            self.agenda.run(min(self.agenda.now + 1.0, self.seconds))
        self.check_ledger()

    def check_ledger(self) -> None:
        """Check that no task and no step of a mission has been lost so far."""
        if self.leader:  # without one, the robots that are up may all be behind
            self.referee.check_at_end(self._newest(), may_be_open=True)
            self._mission_referee.check_missions()
            self.checks.deliveries.check()

    def _choose_founders(self, robots: int) -> Mapping[RobotId, RobotProfile]:
        return next(iter(self._team.configs.values())).founders

    def _build(self, names: tuple[RobotId, ...], timing: Timing) -> None:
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
        self._vehicle_referee = VehicleReferee(self.shared, config, self.fleet)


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
