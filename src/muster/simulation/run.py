# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One run of a team, from its seed to its verdict."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from functools import partial
from typing import TypeVar

import msgspec

from muster.core.allocation.config import MotionProfile, SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Report
from muster.core.coordinator.requests.company import is_beyond
from muster.core.floor.config import FloorConfig
from muster.core.hierarchy.base.plan import (
    MOST_UNITS,
    groups_above,
    logs_of,
    plan_groups,
    squads_of,
)
from muster.core.ledger.ledger import Ledger
from muster.core.membership.config import MembershipConfig
from muster.core.raft.config import RaftConfig
from muster.core.raft.timing import LAN, WIFI, Timing
from muster.core.site.roadmap import Roadmap
from muster.core.site.zones import Zones
from muster.core.squads.sizes import SizeLimits
from muster.core.traffic.spots import Spots
from muster.core.types import (
    GroupId,
    MusterError,
    Pose2D,
    Response,
    RobotId,
    RobotProfile,
    separation,
)
from muster.execution.skills import SkillFactory
from muster.runtime.site_traffic import floor_graph_of, spots_of
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.base import SimulatedBody
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.body import Body
from muster.simulation.bodies.executor_body import Setting
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.bodies.timed import TimedBody
from muster.simulation.clock import Clock, draw_clock
from muster.simulation.disk import Disk
from muster.simulation.faults import BuildingFault, Fault, Visit, draw_schedule
from muster.simulation.injector import FaultInjector
from muster.simulation.network import Network
from muster.simulation.operators.jobs import EVERY_S, JobSystem
from muster.simulation.operators.releases import ReleaseManager
from muster.simulation.operators.workload import PLACES, Operators
from muster.simulation.referees.absences import Absences
from muster.simulation.referees.crowd import Crowd
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.jobs import JobReferee
from muster.simulation.referees.links import TrueLinks
from muster.simulation.referees.progress import ProgressReferee
from muster.simulation.referees.referee import InvariantViolationError, Referee
from muster.simulation.referees.route_referee import RouteReferee
from muster.simulation.referees.team_progress import AdoptionProgress, SquadProgress, TeamProgress
from muster.simulation.referees.traffic import LAMP, TOOLED, TROLLEY, TrafficReferee, draw_zones
from muster.simulation.referees.zone_progress import TeamZoneProgress, ZoneProgress
from muster.simulation.robot import SimulatedRobot, Surroundings, replicas_of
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
WAITED_S = 1.0
"""From here on, a wait for a dock is not just that for the ledger."""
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
COUNTED_REPORTS = {
    'robot_adopted': 'robots adopted',
    'robot_moved': 'robots that changed squads',
    'squad_merges': 'squads merged',
    'squad_splits': 'squads split',
}
PATIENCE_S = 60.0
"""[s] after which operators cancel what the team has no robots for any more."""
EXTRA_S = 120.0
"""What a run may last beyond its time, for tasks to end: with the faults over, they must."""
CROWDED_EXTRA_S = 480.0
"""The same among shelves, where an attempt may wait 75 s for its goal."""


Disturbance = TypeVar('Disturbance')
"""Kept because earlier releases exported it."""


class Totals(msgspec.Struct, frozen=True, kw_only=True):
    """The figures that are added up over many runs."""

    events: int
    executions: int
    handovers: int
    elections: int
    charges: int
    """Visits to docks."""
    dock_waits: int
    """Those for which a robot had to wait until others had left."""
    passages: int = 0
    """Ways through, or into, parts of the roadmap with room for one robot."""
    tasks: dict[str, int]
    """Number of tasks by state, at the end."""
    bites: dict[str, int]
    """What the faults did."""
    exemptions: dict[str, int] = {}
    """How often each `Exemption` applied."""
    situations: dict[str, int] = {}
    """The number of shifts that reached each `Situation`."""
    worst_wait_s: float
    """Longest that a task stood still while the team could have moved it."""
    unchecked: tuple[str, ...] = ()
    """The invariants that a run did not check, or only in part."""


class RunResult(Totals, frozen=True, kw_only=True):
    """What a run came to."""

    seed: int
    robots: int
    seconds: float
    faults: tuple[Fault, ...]
    violation: str
    """Empty when every promise held."""
    trace: tuple[str, ...]
    squads: int = 1
    sent_per_robot_s: float = 0.0
    """Envelopes, over the whole run."""
    has_jobs: bool = False
    """It had missions and a schedule."""


class TeamRun:
    """A team, its surroundings and its faults. Use once.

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
        self._has_aisles = has_aisles
        self.seed, self.seconds, self.squads = seed, seconds, squads
        self._founders = self._choose_founders(robots)
        names = tuple(self._founders)
        quiet_from = seconds * 0.6
        self.faults = tuple(
            draw_schedule(self._stream('faults'), names, quiet_from, seconds, squads)
            if faults is None
            else faults
        )
        self.trace: list[str] = []
        self.agenda = Agenda()
        self.referee = Referee(self.agenda)
        self.bites: Counter[str] = Counter()
        self.robots: dict[RobotId, SimulatedRobot] = {}
        network = Network(self.agenda, self._stream('network'), self.bites)
        self.shared = Surroundings(
            self.agenda,
            network,
            self.referee,
            self.robots,
            self.bites,
            self._on_response,
            self._on_report,
            self.note,
            self._newest,
            self._stream,
        )
        if has_aisles:
            has_zones = has_levels = False
        if has_zones is None:
            has_zones = self._stream('zoned').random() < ZONED
            has_levels |= has_zones and self._stream('levelled').random() < LEVELLED
        self._elections = self._charges = self._dock_waits = 0
        guests = tuple(fault.robot for fault in self.faults if isinstance(fault, Visit))
        timing = timing or self._stream('timing').choice((LAN, WIFI))
        self._has_zones, self._has_levels = has_zones or has_levels, has_levels
        self._build((*names, *guests), timing)
        if self.traffic.crowd is not None:
            self.absences = Absences(self.shared, self.links, self.terrain)
            self.links.marks, self.links.on_look = self.terrain.marks, self.absences.look
            self.shared.longer_wait_s = self.absences.wait_s
            self.traffic.crowd.is_held_up = self.absences.hold_up
        self.progress = self._progress_referees()
        self.operators = Operators(self.shared, names, quiet_from)
        self.injector = FaultInjector(self.shared, self.terrain, self.faults, self.operators)
        if has_operators:
            self.operators.begin()
        if has_jobs is None:
            has_jobs = self._stream('with jobs').random() < WITH_JOBS
        self._jobs = JobReferee(self.shared) if has_jobs else None
        if self._jobs is not None:
            self.referee.on_began = self._jobs.began
            JobSystem(self.shared, self.operators)
        self._releases = ReleaseManager(self.shared, self.operators) if has_rollouts else None

    def run(self) -> RunResult:
        """Run to the end, or to the first violation."""
        violation = ''
        try:
            self._run()
        except InvariantViolationError as error:
            violation = str(error)
        except (MusterError, AssertionError) as error:
            violation = f'{type(error).__name__} at {self.agenda.now:.3f} s: {error}'
        return self.result(violation)

    def result(self, violation: str) -> RunResult:
        """Return what the run has come to, with a verdict."""
        if violation:
            self.note(violation)
        ends = self._newest().count_tasks()
        states = Counter({state.name: count for state, count in ends.items()})
        exemptions = self.traffic.crowd.exemptions if self.traffic.crowd else Counter()
        return RunResult(
            seed=self.seed,
            robots=len(self._founders),
            squads=self.squads,
            seconds=self.seconds,
            faults=self.faults,
            violation=violation,
            trace=tuple(self.trace),
            events=self.agenda.count,
            executions=self.referee.executions,
            handovers=self.referee.handovers,
            elections=self._elections,
            charges=self._charges,
            dock_waits=self._dock_waits,
            tasks=dict(sorted(states.items())),
            bites=dict(sorted(self.bites.items())),
            sent_per_robot_s=round(
                self.shared.sent / len(self.robots) / max(self.agenda.now, 1.0), 2
            ),
            worst_wait_s=round(max(one.worst_s for one in self.progress), 3),
            passages=self.traffic.passages,
            has_jobs=self._jobs is not None,
            unchecked=self._omissions(),
            exemptions={one.value: count for one, count in exemptions.items() if count},
        )

    def _omissions(self) -> tuple[str, ...]:
        return 'I7', 'I9 and I10 in runs whose bodies take up no room', 'I14 to I22'

    def _run(self) -> None:
        self.begin()
        self._play()

    def begin(self) -> None:
        """Start robots, faults and checkers, for a caller that runs the agenda itself."""
        for fault in self.faults:
            self.agenda.at(fault.at, partial(self.inflict, fault))
        for name in self._founders:
            self.agenda.at(0.0, self.robots[name].boot)
        for robot in self.robots.values():
            self.agenda.at(0.1, robot.body.sense)
        for referee in self.progress:
            self.agenda.at(1.0, referee.check)

    def inflict(self, fault: Fault | BuildingFault) -> None:
        """Have a fault begin now, whatever its time."""
        self.injector.inject(fault)

    def _play(self) -> None:
        """Let the time pass, and judge the end."""
        self.agenda.run(self.seconds)
        extra_s = CROWDED_EXTRA_S if self._has_aisles else EXTRA_S
        while self.agenda.now < self.seconds + extra_s and not (
            self._is_finished() and (self._releases is None or self._releases.is_finished)
        ):
            self._locate_doubted()
            self.agenda.run(self.agenda.now + 1.0)
            if self.agenda.now > self.seconds + PATIENCE_S:
                self._give_up_the_hopeless()
        self.referee.check_at_end(self._newest())
        self.injector.maintenance.check_at_end()
        self.injector.repairs.check_at_end()
        self.injector.clocks.check_at_end()
        if self._jobs is not None:
            self._jobs.check_at_end(EVERY_S)
        if self._releases is not None:
            self._releases.check_at_end()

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
        team time has jumped back, as docs/guarantees.md allows."""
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

    def _stream(self, name: str) -> random.Random:
        """Random numbers for one purpose: leaving out a fault must not change the rest of a
        run."""
        return random.Random(f'{self.seed}/{name}')

    def _build(self, names: tuple[RobotId, ...], timing: Timing) -> None:
        rng = self._stream('team')
        docks = DOCKS if self.squads == 1 else (*DOCKS, *MORE_DOCKS)
        shelves = among_shelves(docks) if self._has_aisles else None
        roadmap = shelves.roadmap() if shelves else grid(self._has_levels)
        spots = spots_of(shelves) if shelves else None
        poses = roadmap.places
        batteries = self._stream('batteries')
        zones = Zones(poses, roadmap.lanes, rules=roadmap.rules)
        if self._has_zones and not zones:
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

    def _watch_traffic(self, skills: Mapping[str, SkillProfile], roadmap: Roadmap) -> None:
        """Check zones, tools and routes."""
        first = next(iter(self._founders.values()))
        self._top = self.groups[-1].name if self.groups else first.squad
        self.traffic = TrafficReferee(self.agenda, self._top, skills)
        self.traffic.routes = RouteReferee(self.agenda, roadmap)
        if self._has_zones:
            self.referee.on_committed = self.traffic.committed

    def _watch_crowd(self) -> None:
        """Check bodies that take up room for contacts and standstills."""
        self.links = TrueLinks(self.shared)
        self.traffic.crowd = Crowd(self.agenda, self._is_there, self.links.linked_s)
        self.referee.on_committed = self.traffic.committed

    def _is_there(self, name: RobotId) -> bool:
        """A body is on the floor from when its robot joins until an operator takes it away. They
        do that once a robot that they have dismissed, or given up as lost, has left the team."""
        robot, is_lost = self.robots[name], name in self.injector.repairs.missing
        if is_lost and (robot.host is None or name not in self._newest().members):
            return False
        if robot.host is None:
            return name in self._founders or bool(robot.disks[''].records)
        is_given_up = is_lost or name in self.shared.dismissed
        return not (is_given_up and robot.host.coordinator.replica.has_left)

    def _add(self, config: CoordinatorConfig, clock: Clock, body: SimulatedBody) -> None:
        """One more robot, with disks of its own."""
        disks: dict[GroupId, Disk[bytes]] = {
            group: Disk(self.agenda, self._stream(f'disk {config.me}{group}'), self.bites)
            for group in logs_of(config.me, self.groups)
        }
        self.robots[config.me] = SimulatedRobot(
            config, str(self.seed), clock, disks, body, self.shared, self.groups
        )

    def _progress_referees(self) -> tuple[ProgressReferee, ...]:
        if not self.groups:
            referee = ProgressReferee(self.shared)
            return (referee, ZoneProgress(self.shared)) if self._has_zones else (referee,)
        squads = self.groups[0].units if len(self.groups) == 1 else ()
        return (
            TeamProgress(self.shared, self.groups),
            AdoptionProgress(self.shared, self.groups),
            *(SquadProgress(self.shared, self.groups, squad) for squad in squads),
            *((TeamZoneProgress(self.shared, self.groups),) if self._has_zones else ()),
        )

    # Watching

    def _on_response(self, robot: RobotId, response: Response) -> None:
        self.referee.answered(response)
        verdict = response.task_id if response.accepted else f'refused: {response.reason}'
        self.note(f'{robot} answers {response.request_id}: {verdict}')
        self.operators.answered(response)
        self.shared.answers[response.request_id] = response
        self.injector.mistakes.answered(response)

    def _on_report(self, robot: RobotId, report: Report) -> None:
        self._elections += report.kind == 'leader_elected'
        if report.kind == 'charging_began':
            self._charges += 1
            self._dock_waits += report.data['waited_s'] > WAITED_S
        if report.kind == 'task_ended_alone':
            self.bites[f'attempts alone: {report.data["outcome"].lower()}'] += 1
        if report.kind in COUNTED_REPORTS:
            self.bites[COUNTED_REPORTS[report.kind]] += 1
        words = [report.kind, report.task_id, report.subject, report.detail]
        if report.attempt:
            words.insert(2, f'attempt {report.attempt}')
        self.note(f'{robot} {" ".join(filter(None, words))}')

    def note(self, text: str) -> None:
        """Add a line to the trace."""
        self.trace.append(f'{self.agenda.now:9.4f} {text}')

    def _newest(self) -> Ledger:
        """Of the whole team."""
        replicas = replicas_of(self._top, self.robots.values())
        return max(replicas, key=lambda one: one.applied_index).ledger if replicas else Ledger()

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
