# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The run of a team in virtual time: robots, network, faults, judges and the verdict.

What the team is asked for, and what befalls it, is for the caller to say.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Sequence
from functools import partial

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Report, StartTask
from muster.core.hierarchy.base.plan import (
    logs_of,
)
from muster.core.ledger.ledger import Ledger
from muster.core.loads import capacity_of
from muster.core.types import (
    GroupId,
    Pose2D,
    Response,
    RobotId,
    TaskId,
)
from muster.execution.skills import SkillStep
from muster.extensions.vehicles.simulation.fleet import Fleet
from muster.runtime.files.robots.handling import Mishaps
from muster.runtime.files.world_file import World
from muster.simulation.bodies.base import SimulatedBody
from muster.simulation.bodies.executor_body import Setting
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.clock import Clock
from muster.simulation.disk import Disk
from muster.simulation.faults import BuildingFault, Fault, Visit
from muster.simulation.given_team import GivenTeam
from muster.simulation.injector import FaultInjector
from muster.simulation.network import Network
from muster.simulation.operators.workload import Operators
from muster.simulation.referees.absences import Absences
from muster.simulation.referees.checker import bodies_of
from muster.simulation.referees.checks import Checks
from muster.simulation.referees.crowd import Crowd
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.fairness import FairnessReferee
from muster.simulation.referees.judge import Judge
from muster.simulation.referees.links import TrueLinks
from muster.simulation.referees.progress import ProgressReferee
from muster.simulation.referees.referee import Referee
from muster.simulation.referees.route_referee import RouteReferee
from muster.simulation.referees.team_progress import AdoptionProgress, SquadProgress, TeamProgress
from muster.simulation.referees.traffic import TrafficReferee
from muster.simulation.referees.zone_progress import TeamZoneProgress, ZoneProgress
from muster.simulation.result import RunResult
from muster.simulation.robot import SimulatedRobot, Surroundings, replicas_of
from muster.simulation.seeded_run import SeededRun
from muster.simulation.sites import world_of

BUSY_SHARE = 0.6
"""Drawn work and faults begin within this share of a run's time."""
WAITED_S = 1.0
"""From here on, a wait for a dock is not just that for the ledger."""
SLOWNESS = (1.0, 1.0, 2.0, 4.0)
COUNTED_REPORTS = {
    'robot_adopted': 'robots adopted',
    'robot_moved': 'robots that changed squads',
    'squad_merges': 'squads merged',
    'squad_splits': 'squads split',
}


class SimulatedRun(SeededRun):
    """One run. The seed draws clocks, latencies, and the spread of durations.

    It ends at `seconds`, which the caller may move, or as soon as `is_over` says so.
    """

    is_given = True
    """Somebody has configured the team."""
    schedule_s: float | None = None
    """The interval of the schedule in a drawn run with missions."""
    releases: Judge | None = None
    fleet: Fleet | None = None
    """Of a team with vehicles."""

    def __init__(
        self, team: GivenTeam, seed: int, seconds: float, faults: Sequence[Fault] = ()
    ) -> None:
        super().__init__(seed)
        first = next(iter(team.configs.values()))
        self.seconds, self.faults = seconds, tuple(faults)
        self.groups, self.has_zones = team.groups, bool(first.zones)
        self.squads = len({one.squad for one in first.founders.values()})
        self.has_clients, self.pose_error_m = team.has_clients, team.pose_error_m
        self.on_ended: Callable[[StartTask, SkillStep], None] = lambda start, last: None
        """Called with the last step of every attempt."""
        self.on_located: Callable[[RobotId], None] = lambda robot: None
        self.has_crew = False
        """People carry bodies off the floor, so none vanishes when its robot leaves the team."""
        self.is_over: Callable[[], bool] = lambda: False
        self.referee = Referee(self.agenda)
        self.robots: dict[RobotId, SimulatedRobot] = {}
        self.worlds: dict[str, World] = {}
        """The versions of the site that robots have read, by the hash of their file."""
        self.shared = Surroundings(
            self.agenda,
            Network(self.agenda, self.stream('network'), self.bites),
            self.referee,
            self.robots,
            self.bites,
            self._on_response,
            self._on_report,
            self.note,
            self._newest,
            self.stream,
        )
        self._founders = first.founders
        self._elections = self._charges = self._dock_waits = 0
        self._build(team)
        self.progress = self._progress_referees()
        self.operators = Operators(self.shared, tuple(self._founders), seconds * BUSY_SHARE)
        self.injector = FaultInjector(self.shared, self.terrain, self.faults, self.fleet)
        self.radios, self.stop_vehicle = self.injector.radios, self.injector.stop_vehicle
        self._bounds_s = [referee.bound_s for referee in self.progress]
        self.limit_waits(not team.has_clients)
        self._add_work()
        self.checks = Checks(self)
        if self.is_given and self.traffic.crowd is not None:
            people, crowd = self.checks.people, self.traffic.crowd
            people.encounters.exemptions = crowd.exemptions
            crowd.is_behind_person = lambda way: people.holds_up(way, self.terrain.people.values())

    @property
    def fairness(self) -> FairnessReferee:
        return self.checks.judge(FairnessReferee)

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
        rng = self.stream('computers')
        for robot in self.robots.values():
            robot.slowness = rng.choice(SLOWNESS)

    def run(self) -> RunResult:
        """Run to the end, or to the first violation."""
        return self.result(self._violation_in(self._play))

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
            has_jobs=self.schedule_s is not None,
            unchecked=self.checks.omissions,
            exemptions={one.value: count for one, count in exemptions.items() if count},
        )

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
        self.begin()
        while self.agenda.now < self.seconds and not self.is_over():
            self.agenda.run(min(self.agenda.now + 1.0, self.seconds))
        self.check_ledger()

    def check_ledger(self) -> None:
        """Check that no task and no step of a mission has been lost so far."""
        if self.leader:  # without one, the robots that are up may all be behind
            self.checks.review(is_final=False)

    # Building

    def _add_work(self) -> None:
        """For a subclass with work of its own, which the judges must know of."""

    def _build(self, team: GivenTeam) -> None:
        first = team.configs[next(iter(self._founders))]
        self.top = self.groups[-1].name if self.groups else first.profile.squad
        self.traffic = TrafficReferee(self.agenda, self.top, first.skills)
        self.traffic.routes = RouteReferee(self.agenda, first.roadmap)
        if team.world is not None:
            self.links = TrueLinks(self.shared)
            self.traffic.crowd = Crowd(self.agenda, self._is_there, self.links.linked_s)
        self.terrain = self._terrain_of(team, first)
        energy = EnergyReferee(self.agenda, first.roadmap, first.motion, first.skills, first.docks)
        judges = self.referee, energy, self.traffic
        setting = Setting(self.agenda, self.terrain, *judges, lambda *end: self.on_ended(*end))
        guests = (fault.robot for fault in self.faults if isinstance(fault, Visit))
        rng = self.stream('team')
        for config in map(team.config_of, (*self._founders, *guests)):
            body = team.body_of(config, setting, self.seed)
            self._add(config, team.clock_of(config.me, rng), body)
        crowd = self.traffic.crowd
        if first.vehicles:
            assert team.vda5050 and crowd, 'vehicles need their section and a world'
            self.fleet = Fleet(
                self.shared, first, team.vda5050, team.vehicles, self.terrain, crowd
            )
            self.fleet.has_leader = lambda: bool(self.leader)
        if crowd is not None:
            self.absences = Absences(self.shared, self.links, self.terrain)
            self.links.marks, self.links.on_look = self.terrain.marks, self.absences.look
            self.shared.longer_wait_s = self.absences.wait_s
            crowd.is_held_up = self.absences.hold_up

    def _terrain_of(self, team: GivenTeam, first: CoordinatorConfig) -> Terrain:
        world = team.world or world_of(first.roadmap)
        terrain = Terrain(world, self.agenda, team.spare_parcels, self._is_there, first.people)
        terrain.shows_neighbours, terrain.camera = team.has_neighbours, team.camera
        parcels, configs = terrain.parcels, team.configs.items()
        parcels.mishaps = Mishaps(team.handling, self.stream('handling'), self.bites)
        parcels.steps_of = lambda x: task.spec.steps if (task := self.ledger.tasks.get(x)) else ()
        parcels.capacities = {name: capacity_of(one.profile.quantities) for name, one in configs}
        return terrain

    def _is_there(self, name: RobotId) -> bool:
        """A body is on the floor from when its robot joins until an operator takes it away. They
        do that once a robot that they have dismissed, or given up as lost, has left the team."""
        if self.has_crew or name not in self.robots:
            return True
        if self.is_given and name in self.shared.dismissed:
            return True
        robot, is_lost = self.robots[name], name in self.shared.missing
        if is_lost and (robot.host is None or name not in self._newest().members):
            return False
        if robot.host is None:
            return name in self._founders or bool(robot.disks[''].records)
        is_given_up = is_lost or name in self.shared.dismissed
        return not (is_given_up and robot.host.coordinator.replica.has_left)

    def _add(self, config: CoordinatorConfig, clock: Clock, body: SimulatedBody) -> None:
        """One more robot, with disks of its own."""
        disks: dict[GroupId, Disk[bytes]] = {
            group: Disk(self.agenda, self.stream(f'disk {config.me}{group}'), self.bites)
            for group in logs_of(config.me, self.groups)
        }
        self.robots[config.me] = SimulatedRobot(
            config, str(self.seed), clock, disks, body, self.shared, self.groups
        )
        if config.me not in self._founders:
            self.robots[config.me].contacts = tuple(self._founders)

    def _progress_referees(self) -> tuple[ProgressReferee, ...]:
        if not self.groups:
            referee = ProgressReferee(self.shared)
            return (referee, ZoneProgress(self.shared)) if self.has_zones else (referee,)
        squads = self.groups[0].units if len(self.groups) == 1 else ()
        return (
            TeamProgress(self.shared, self.groups),
            AdoptionProgress(self.shared, self.groups),
            *(SquadProgress(self.shared, self.groups, squad) for squad in squads),
            *((TeamZoneProgress(self.shared, self.groups),) if self.has_zones else ()),
        )

    # Watching

    def _on_response(self, robot: RobotId, response: Response) -> None:
        self.referee.answered(response)
        verdict = response.task_id if response.accepted else f'refused: {response.reason}'
        self.note(f'{robot} answers {response.request_id}: {verdict}')
        self.operators.answered(response)
        self.shared.answers[response.request_id] = response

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

    @property
    def ledger(self) -> Ledger:
        """The newest ledger of the whole team."""
        return self._newest()

    @property
    def node_time(self) -> float:
        """[s] the team's time."""
        return self.operators.team_now

    def proper_spot(self, robot: RobotId, task_id: TaskId, index: int) -> Pose2D:
        """Return where a robot's step without a stop belongs."""
        return self.checks.places.proper_spot(bodies_of(self)[robot], task_id, index)

    def _newest(self) -> Ledger:
        """Of the whole team."""
        replicas = replicas_of(self.top, self.robots.values())
        return max(replicas, key=lambda one: one.applied_index).ledger if replicas else Ledger()
