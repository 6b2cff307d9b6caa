# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One run of a team that is drawn from a seed."""

from __future__ import annotations

import random
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, replace
from functools import partial

from muster.core.allocation.config import MotionProfile, SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.requests.company import is_beyond
from muster.core.floor.config import FloorConfig
from muster.core.hierarchy.base.plan import (
    MOST_UNITS,
    UpperGroup,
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
from muster.extensions.table import EXTENSIONS
from muster.runtime.site_traffic import floor_graph_of, spots_of
from muster.selftest.operators.drawn_work import PLACES, Workload
from muster.selftest.operators.jobs import EVERY_S, JobSystem
from muster.selftest.operators.releases import ReleaseManager
from muster.selftest.operators.staff import Staff
from muster.selftest.teams.body import Body
from muster.selftest.teams.schedule import draw_schedule
from muster.selftest.teams.sites import LAMP, TOOLED, TROLLEY, among_shelves, draw_zones, grid
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.executor_body import Setting
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.timed import TimedBody
from muster.simulation.clock import draw_clock
from muster.simulation.faults import Fault, Visit
from muster.simulation.given_team import BodyFactory, GivenTeam
from muster.simulation.seeded_run import stream_of
from muster.simulation.simulated_run import BUSY_SHARE, SimulatedRun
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

    is_given = False
    releases: ReleaseManager | None = None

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
        if has_aisles:
            has_zones = has_levels = False
        if has_zones is None:
            has_zones = stream_of(seed, 'zoned').random() < ZONED
            has_levels |= has_zones and stream_of(seed, 'levelled').random() < LEVELLED
        if has_jobs is None:
            has_jobs = stream_of(seed, 'with jobs').random() < WITH_JOBS
        self._has_operators, self._has_rollouts = has_operators, has_rollouts
        self.schedule_s = EVERY_S if has_jobs else None
        self._extra_s = CROWDED_EXTRA_S if has_aisles else EXTRA_S
        founders = _draw_founders(seed, robots, squads)
        if faults is None:
            rng = stream_of(seed, 'faults')
            faults = draw_schedule(rng, tuple(founders), seconds * BUSY_SHARE, seconds, squads)
        timing = timing or stream_of(seed, 'timing').choice((LAN, WIFI))
        guests = [fault.robot for fault in faults if isinstance(fault, Visit)]
        team = _draw_team(seed, founders, guests, timing, has_zones, has_levels, has_aisles)
        super().__init__(team, seed, seconds, faults)

    def _add_work(self) -> None:
        self._staff, self._workload = Staff(self), Workload(self.shared, self.operators)
        if self._has_operators:
            self._workload.begin()
        if self.schedule_s:
            JobSystem(self.shared, self.operators)
        if self._has_rollouts:
            self.releases = ReleaseManager(self.shared, self.operators)

    def _play(self) -> None:
        self.begin()
        self.agenda.run(self.seconds)
        while self.agenda.now < self.seconds + self._extra_s and not self._is_finished():
            self._locate_doubted()
            self.agenda.run(self.agenda.now + 1.0)
            if self.agenda.now > self.seconds + PATIENCE_S:
                self._give_up_the_hopeless()
        self.checks.review(is_final=True)
        self._staff.check_at_end()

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
                self._workload.give_up(task.id)

    def _is_finished(self) -> bool:
        if not self._staff.is_finished or (self.releases and not self.releases.is_finished):
            return False
        ledger = self._newest()
        return all(
            ledger.has_forgotten(answer.task_id)
            or (answer.task_id in ledger.tasks and ledger.tasks[answer.task_id].state.is_final)
            for answer in self.referee.acknowledged()
        )


def _draw_founders(seed: int, robots: int, squads: int) -> Mapping[RobotId, RobotProfile]:
    """Every other robot has arms; in some runs every third is of a quicker kind."""
    is_mixed = stream_of(seed, 'kinds').random() < MIXED
    return {
        f'robot_{number + 1}': RobotProfile(
            squad='alpha' if squads == 1 else f'squad_{number * squads // robots + 1}',
            capabilities=('walk', 'camera', 'arms') if number % 2 == 0 else ('walk', 'camera'),
            motion=QUICK if is_mixed and number % 3 == 1 else {},
        )
        for number in range(robots)
    }


def _draw_groups(
    seed: int, founders: Mapping[RobotId, RobotProfile], membership: MembershipConfig
) -> tuple[UpperGroup, ...]:
    squads = squads_of(founders)
    patience_s = stream_of(seed, 'patience').choice(SQUAD_PATIENCE_S)
    return plan_groups(
        'simulated',
        squads,
        membership,
        replace(membership, report_s=0.5, detection_s=2.0, dissolve_after_s=patience_s),
        stream_of(seed, 'levels').choice((2, MOST_UNITS)) if len(squads) > 3 else MOST_UNITS,
        sizes=stream_of(seed, 'sizes').choice(SQUAD_SIZES),
    )


def _draw_team(
    seed: int,
    founders: Mapping[RobotId, RobotProfile],
    guests: Sequence[RobotId],
    timing: Timing,
    has_zones: bool,
    has_levels: bool,
    has_aisles: bool,
) -> GivenTeam:
    membership = MembershipConfig(seat_patience_s=SEAT_PATIENCE_S)
    groups = _draw_groups(seed, founders, membership)
    docks = (*DOCKS, *MORE_DOCKS) if groups else DOCKS
    shelves = among_shelves(docks) if has_aisles else None
    roadmap = shelves.roadmap() if shelves else grid(has_levels)
    spots = spots_of(shelves) if shelves else None
    poses = roadmap.places
    zones = Zones(poses, roadmap.lanes, rules=roadmap.rules)
    if has_zones and not zones:
        zones = draw_zones(stream_of(seed, 'zones'), roadmap, docks)
    skills = dict(SKILLS)
    if zones:
        for kind, tooled in TOOLED.items():
            skills[kind] = replace(skills[kind], tools=tooled.tools)
    home = next(pose for pose in poses.values() if not zones.at(pose))
    rng, batteries = stream_of(seed, 'team'), stream_of(seed, 'batteries')
    configs, clocks, charges, starts = {}, {}, {}, dict[RobotId, Pose2D]()
    for name in (*founders, *guests):
        if name in guests:
            rng = batteries = stream_of(seed, f'guest {name}')
        configs[name] = CoordinatorConfig(
            me=name,
            team='simulated',
            founders={name: GUEST} if name in guests else founders,
            skills=skills,
            roadmap=roadmap,
            raft=RaftConfig(
                me=name,
                voters=tuple(founders),
                compact_every=40,
                chunk_bytes=512,
                **asdict(timing),
            ),
            membership=membership,
            alone_after_s=ALONE_AFTER_S,
            motion=MOTION,
            docks=docks,
            zones=zones,
            tools=(LAMP, TROLLEY) if zones else (),
            levels=len(groups_above(name, groups)),
            home=home,
            spots=spots,
            floor=floor_graph_of(shelves, FloorConfig()) if shelves else None,
            extensions=EXTENSIONS,
        )
        clocks[name] = draw_clock(rng, membership.clock_drift)
        starts[name] = _clear_of(starts.values(), poses[rng.choice(PLACES)], poses, spots)
        charges[name] = batteries.uniform(*CHARGED)
    body: BodyFactory = partial(TimedBody, is_random=True) if zones else _abstract_body
    return GivenTeam(
        configs, groups, starts, charges, shelves, REAL_SKILLS, clocks=clocks, timed_body=body
    )


def _abstract_body(
    config: CoordinatorConfig, pose: Pose2D, battery: Battery, setting: Setting, rng: random.Random
) -> Body:
    judges = setting.referee, setting.energy
    return Body(config.me, pose, config.roadmap, setting.agenda, rng, *judges, battery)


def _clear_of(
    taken: Collection[Pose2D], place: Pose2D, places: Mapping[str, Pose2D], spots: Spots | None
) -> Pose2D:
    """A start at a place; where bodies take up room and it is taken, one off the lanes."""
    if spots is None:
        return place
    aside = (at for one in places.values() for at in spots.near(one))
    free = (at for at in (place, *aside) if all(separation(at, x) > 0.8 for x in taken))
    return next(free, place)
