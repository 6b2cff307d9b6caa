# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One run of a team that is drawn from a seed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace

from muster.core.allocation.config import MotionProfile, SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.requests.company import is_beyond
from muster.core.floor.config import FloorConfig
from muster.core.hierarchy.base.plan import (
    MOST_UNITS,
    groups_above,
    plan_groups,
    squads_of,
)
from muster.core.membership.config import MembershipConfig
from muster.core.raft.config import RaftConfig
from muster.core.raft.timing import LAN, WIFI, Timing
from muster.core.site.zones import Zones
from muster.core.squads.sizes import SizeLimits
from muster.core.traffic.spots import Spots
from muster.core.types import (
    Pose2D,
    RobotId,
    RobotProfile,
    separation,
)
from muster.execution.skills import SkillFactory
from muster.runtime.site_traffic import floor_graph_of, spots_of
from muster.simulation.bodies.base import SimulatedBody
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.body import Body
from muster.simulation.bodies.executor_body import Setting
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.bodies.timed import TimedBody
from muster.simulation.clock import draw_clock
from muster.simulation.faults import Fault, draw_schedule
from muster.simulation.operators.jobs import EVERY_S, JobSystem
from muster.simulation.operators.releases import ReleaseManager
from muster.simulation.operators.workload import PLACES
from muster.simulation.referees.checks import Checks
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.referee import InvariantViolationError as InvariantViolationError
from muster.simulation.referees.referee import Referee as Referee
from muster.simulation.referees.traffic import LAMP, TOOLED, TROLLEY, draw_zones
from muster.simulation.result import RunResult as RunResult
from muster.simulation.result import Totals as Totals
from muster.simulation.simulated_run import BUSY_SHARE, SimulatedRun
from muster.simulation.sites import among_shelves, grid, world_of
from muster.skills.charge import Charge
from muster.skills.go_to import GoTo
from muster.skills.inspect import Inspect

SKILLS = {
    'go_to': SkillProfile(requires=('walk',), max_stops=8),
    'inspect': SkillProfile(requires=('walk', 'camera'), duration_s=3.0),
    'carry': SkillProfile(requires=('walk', 'arms'), min_stops=2, max_stops=2, duration_s=4.0),
    'charge': SkillProfile(requires=('walk',)),
}
REAL_SKILLS: Mapping[str, SkillFactory] = {'go_to': GoTo, 'inspect': Inspect, 'charge': Charge}
"""Of runs among shelves. They are not looked up, so that a seed means the same everywhere."""
MOTION = MotionProfile(battery_j=1e5, charge_w=5000.0, charge_below=0.35)
"""Small batteries that fill within 20 s, so that robots run low and queue within a run."""
QUICK = {'speed': 0.8, 'battery_j': 8e4, 'walking_w': 500.0, 'charge_w': 4000.0}
"""What robots of another kind have instead."""
MIXED = 0.3
"""Share of the runs in which there are some."""
GUEST = RobotProfile(squad='alpha', capabilities=('walk', 'camera', 'arms'))
DOCKS = ('place_00', 'place_22')
MORE_DOCKS = ('place_02', 'place_20')
"""For teams of several squads, which have more robots."""
CHARGED = (0.2, 1.0)
"""[0..1] between which batteries are at the start."""
ALONE_AFTER_S = 2.0
"""Sooner than robots do, so that partitions last long enough for it."""
SEAT_PATIENCE_S = 6.0
"""Sooner than robots do, so that votes change hands within a run."""
SQUAD_PATIENCE_S = (3.0, 15.0)
"""Of robots whose squad can decide nothing: some runs dissolve squads that would have come back,
and some hardly any."""
SQUAD_SIZES = (SizeLimits(), SizeLimits(3, 14, 4.0), SizeLimits(2, 3, 4.0))
"""Some runs keep all squads that could decide, some merge those that have lost a robot, and some
split those that have taken one in."""
ZONED = 0.4
"""Share of the runs in which parts of the roadmap have room for one robot."""
LEVELLED = 0.35
"""Share of those in which that part is a lift, on a site with one-way lanes and a speed limit."""
WITH_JOBS = 0.3
"""Share of the runs with missions and a schedule."""
PATIENCE_S = 60.0
"""[s] after which operators cancel what the team has no robots for any more."""
EXTRA_S = 120.0
"""What a run may last beyond its time, for tasks to end: with the faults over, they must."""
CROWDED_EXTRA_S = 480.0
"""The same among shelves, where an attempt may wait 75 s for its goal."""


class TeamRun(SimulatedRun):
    """A team, its work and its faults, all drawn from a seed. Use once.

    What is None is drawn from the seed.
    """

    def __init__(
        self,
        seed: int,
        robots: int = 5,
        seconds: float = 60.0,
        faults: Sequence[Fault] | None = None,
        squads: int = 1,
        timing: Timing | None = None,
        has_operators: bool = True,
        has_zones: bool | None = None,
        has_levels: bool = False,
        has_jobs: bool | None = False,
        has_aisles: bool = False,
        has_rollouts: bool = False,
    ) -> None:
        self.seed, self.squads = seed, squads
        if has_aisles:
            has_zones = has_levels = False
        if has_zones is None:
            has_zones = self._stream('zoned').random() < ZONED
            has_levels |= has_zones and self._stream('levelled').random() < LEVELLED
        self._has_aisles, self._has_levels = has_aisles, has_levels
        self._timing = timing or self._stream('timing').choice((LAN, WIFI))
        founders, quiet_from = self._choose_founders(robots), seconds * BUSY_SHARE
        if faults is None:
            names = tuple(founders)
            faults = draw_schedule(self._stream('faults'), names, quiet_from, seconds, squads)
        super().__init__(seed, seconds, founders, faults, has_zones or has_levels)
        if has_operators:
            self.operators.begin()
        if has_jobs is None:
            has_jobs = self._stream('with jobs').random() < WITH_JOBS
        if has_jobs:
            self.schedule_s = EVERY_S
            JobSystem(self.shared, self.operators)
        self.releases = ReleaseManager(self.shared, self.operators) if has_rollouts else None
        self.checks = Checks(self)

    def _play(self) -> None:
        """Let the time pass, and judge the end."""
        self.agenda.run(self.seconds)
        extra_s = CROWDED_EXTRA_S if self._has_aisles else EXTRA_S
        while self.agenda.now < self.seconds + extra_s and not (
            self._is_finished() and (self.releases is None or self.releases.is_finished)
        ):
            self._locate_doubted()
            self.agenda.run(self.agenda.now + 1.0)
            if self.agenda.now > self.seconds + PATIENCE_S:
                self._give_up_the_hopeless()
        self.checks.review(is_final=True)
        self.injector.maintenance.check_at_end()
        self.injector.repairs.check_at_end()
        self.injector.clocks.check_at_end()

    def _locate_doubted(self) -> None:
        """Do what the alert `pose_doubted` asks of an operator."""
        for body in (one.body for one in self.robots.values()):
            if (
                isinstance(body, KinematicBody)
                and body.executor
                and body.executor.pose_check.problem
            ):
                self.bites['robots located'] += 1
                body.locate()

    def _give_up_the_hopeless(self) -> None:
        """Cancel tasks whose robots have left for good, and tasks that begin much later because
        team time has jumped back, as docs/reference/guarantees.md allows."""
        ledger = self._newest()
        config = self.robots[min(self._founders)].config
        for task in list(ledger.waiting_tasks()):
            is_early = task.spec.earliest_start_s > self.operators.team_now
            if is_early or (not self.groups and is_beyond(task.id, config, ledger)):
                self.operators.give_up(task.id)

    # Building

    def _choose_founders(self, robots: int) -> Mapping[RobotId, RobotProfile]:
        """Every other robot has arms; in some runs every third is of a quicker kind."""
        is_mixed = self._stream('kinds').random() < MIXED
        return {
            f'robot_{number + 1}': RobotProfile(
                squad='alpha'
                if self.squads == 1
                else f'squad_{number * self.squads // robots + 1}',
                capabilities=('walk', 'camera', 'arms') if number % 2 == 0 else ('walk', 'camera'),
                motion=QUICK if is_mixed and number % 3 == 1 else {},
            )
            for number in range(robots)
        }

    def _build(self, names: tuple[RobotId, ...]) -> None:
        rng, timing = self._stream('team'), self._timing
        docks = DOCKS if self.squads == 1 else (*DOCKS, *MORE_DOCKS)
        shelves = among_shelves(docks) if self._has_aisles else None
        roadmap = shelves.roadmap() if shelves else grid(self._has_levels)
        spots = spots_of(shelves) if shelves else None
        poses = roadmap.places
        batteries = self._stream('batteries')
        zones = Zones(poses, roadmap.lanes, rules=roadmap.rules)
        if self.has_zones and not zones:
            zones = draw_zones(self._stream('zones'), roadmap, docks)
        skills = dict(SKILLS)
        if zones:
            for kind, tooled in TOOLED.items():
                skills[kind] = replace(skills[kind], tools=tooled.tools)
        energy = EnergyReferee(self.agenda, roadmap, MOTION, SKILLS, docks)
        membership = MembershipConfig(seat_patience_s=SEAT_PATIENCE_S)
        self.groups = plan_groups(
            'simulated',
            squads_of(self._founders),
            membership,
            replace(
                membership,
                report_s=0.5,
                detection_s=2.0,
                dissolve_after_s=self._stream('patience').choice(SQUAD_PATIENCE_S),
            ),
            self._stream('levels').choice((2, MOST_UNITS)) if self.squads > 3 else MOST_UNITS,
            sizes=self._stream('sizes').choice(SQUAD_SIZES),
        )
        founders = tuple(self._founders)
        self._watch_traffic(TOOLED if zones else {}, roadmap)
        if shelves:
            self._watch_crowd()
        terrain = Terrain(shelves or world_of(roadmap), self.agenda, is_there=self._is_there)
        self.terrain = terrain
        setting = Setting(self.agenda, terrain, self.referee, energy, self.traffic)
        home = next(pose for pose in poses.values() if not zones.at(pose))
        for name in names:
            is_guest = name not in self._founders
            if is_guest:
                rng = batteries = self._stream(f'guest {name}')
            config = CoordinatorConfig(
                me=name,
                team='simulated',
                founders={name: GUEST} if is_guest else self._founders,
                skills=skills,
                roadmap=roadmap,
                raft=RaftConfig(
                    me=name, voters=founders, compact_every=40, chunk_bytes=512, **asdict(timing)
                ),
                membership=membership,
                alone_after_s=ALONE_AFTER_S,
                motion=MOTION,
                docks=docks,
                zones=zones,
                tools=(LAMP, TROLLEY) if zones else (),
                levels=len(groups_above(name, self.groups)),
                home=home,
                spots=spots,
                floor=floor_graph_of(shelves, FloorConfig()) if shelves else None,
            )
            motion = energy.own[name] = config.own_motion
            clock = draw_clock(rng, config.membership.clock_drift)
            pose = _clear_of(terrain, poses[rng.choice(PLACES)], poses, spots)
            battery = Battery(
                self.agenda, motion.battery_j, batteries.uniform(*CHARGED), motion.idle_w
            )
            chance = self._stream(f'body {name}')
            body: SimulatedBody
            if shelves:
                body = KinematicBody(config, pose, battery, setting, chance, REAL_SKILLS)
            elif zones:
                body = TimedBody(config, pose, battery, setting, chance, is_random=True)
            else:
                judges = self.referee, energy
                body = Body(name, pose, roadmap, self.agenda, chance, *judges, battery)
            self._add(config, clock, body)
            if is_guest:
                self.robots[name].contacts = founders

    def _is_finished(self) -> bool:
        ledger = self._newest()
        return not (
            self.injector.maintenance.recovering() or self.injector.repairs.missing
        ) and all(
            ledger.has_forgotten(answer.task_id)
            or (answer.task_id in ledger.tasks and ledger.tasks[answer.task_id].state.is_final)
            for answer in self.referee.acknowledged()
        )


def _clear_of(
    terrain: Terrain, place: Pose2D, places: Mapping[str, Pose2D], spots: Spots | None
) -> Pose2D:
    """A start at a place; where bodies take up room and it is taken, one off the lanes."""
    if spots is None:
        return place
    taken = [body.pose for body in terrain.bodies.values()]
    aside = (at for one in places.values() for at in spots.near(one))
    free = (at for at in (place, *aside) if all(separation(at, x) > 0.8 for x in taken))
    return next(free, place)
