# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parts that every run in virtual time has: robots, network, faults, judges and the verdict.

`TeamRun` draws its team and its work from a seed. `GivenTeamRun` takes them from its caller.
"""

from __future__ import annotations

import abc
import random
from collections import Counter
from collections.abc import Mapping, Sequence
from functools import partial

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Report
from muster.core.hierarchy.base.plan import (
    UpperGroup,
    logs_of,
)
from muster.core.ledger.ledger import Ledger
from muster.core.site.roadmap import Roadmap
from muster.core.types import (
    GroupId,
    MusterError,
    Pose2D,
    Response,
    RobotId,
    RobotProfile,
    TaskId,
)
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.base import SimulatedBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.clock import Clock
from muster.simulation.disk import Disk
from muster.simulation.faults import BuildingFault, Fault, Visit
from muster.simulation.injector import FaultInjector
from muster.simulation.network import Network
from muster.simulation.operators.releases import ReleaseManager
from muster.simulation.operators.workload import Operators
from muster.simulation.referees.absences import Absences
from muster.simulation.referees.checker import bodies_of
from muster.simulation.referees.checks import Checks
from muster.simulation.referees.crowd import Crowd
from muster.simulation.referees.links import TrueLinks
from muster.simulation.referees.progress import ProgressReferee
from muster.simulation.referees.referee import InvariantViolationError, Referee
from muster.simulation.referees.route_referee import RouteReferee
from muster.simulation.referees.team_progress import AdoptionProgress, SquadProgress, TeamProgress
from muster.simulation.referees.traffic import TrafficReferee
from muster.simulation.referees.zone_progress import TeamZoneProgress, ZoneProgress
from muster.simulation.result import RunResult
from muster.simulation.robot import SimulatedRobot, Surroundings, replicas_of
from muster.simulation.vehicles.fleet import Fleet

BUSY_SHARE = 0.6
"""Drawn work and faults begin within this share of a run's time."""
WAITED_S = 1.0
"""From here on, a wait for a dock is not just that for the ledger."""
COUNTED_REPORTS = {
    'robot_adopted': 'robots adopted',
    'robot_moved': 'robots that changed squads',
    'squad_merges': 'squads merged',
    'squad_splits': 'squads split',
}


class SimulatedRun(abc.ABC):
    """One run. A subclass builds the robots, and sets `checks` once all its parts exist."""

    is_given = False
    """Somebody has configured the team."""
    has_clients = False
    pose_error_m = 0.0
    schedule_s: float | None = None
    """The interval of the schedule in a drawn run with missions."""
    releases: ReleaseManager | None = None
    fleet: Fleet | None = None
    """Of a team with vehicles."""
    squads: int
    groups: tuple[UpperGroup, ...]
    terrain: Terrain
    checks: Checks

    def __init__(
        self,
        seed: int,
        seconds: float,
        founders: Mapping[RobotId, RobotProfile],
        faults: Sequence[Fault],
        has_zones: bool,
    ) -> None:
        self.seed, self.seconds, self.has_zones = seed, seconds, has_zones
        self.faults = tuple(faults)
        self.trace: list[str] = []
        self.agenda = Agenda()
        self.referee = Referee(self.agenda)
        self.bites: Counter[str] = Counter()
        self.robots: dict[RobotId, SimulatedRobot] = {}
        self.worlds: dict[str, World] = {}
        """The versions of the site that robots have read, by the hash of their file."""
        self.shared = Surroundings(
            self.agenda,
            Network(self.agenda, self._stream('network'), self.bites),
            self.referee,
            self.robots,
            self.bites,
            self._on_response,
            self._on_report,
            self.note,
            self._newest,
            self._stream,
        )
        self._founders = founders
        self._elections = self._charges = self._dock_waits = 0
        guests = tuple(fault.robot for fault in self.faults if isinstance(fault, Visit))
        self._build((*founders, *guests))
        if self.traffic.crowd is not None:
            self.absences = Absences(self.shared, self.links, self.terrain)
            self.links.marks, self.links.on_look = self.terrain.marks, self.absences.look
            self.shared.longer_wait_s = self.absences.wait_s
            self.traffic.crowd.is_held_up = self.absences.hold_up
        self.progress = self._progress_referees()
        self.operators = Operators(self.shared, tuple(founders), seconds * BUSY_SHARE)
        self.injector = FaultInjector(self.shared, self.terrain, self.faults, self.operators)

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
            has_jobs=self.schedule_s is not None,
            unchecked=self.checks.omissions,
            exemptions={one.value: count for one, count in exemptions.items() if count},
        )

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

    @abc.abstractmethod
    def _play(self) -> None:
        """Let the time pass, and judge the end."""

    # Building

    @abc.abstractmethod
    def _build(self, names: tuple[RobotId, ...]) -> None:
        """Set `groups` and `terrain`, call `_watch_traffic`, and `_add` each robot."""

    def _stream(self, name: str) -> random.Random:
        """Random numbers for one purpose: leaving out a fault must not change the rest of a
        run."""
        return random.Random(f'{self.seed}/{name}')

    def _watch_traffic(self, skills: Mapping[str, SkillProfile], roadmap: Roadmap) -> None:
        """Check zones, tools and routes."""
        first = next(iter(self._founders.values()))
        self.top = self.groups[-1].name if self.groups else first.squad
        self.traffic = TrafficReferee(self.agenda, self.top, skills)
        self.traffic.routes = RouteReferee(self.agenda, roadmap)

    def _watch_crowd(self) -> None:
        """Check bodies that take up room for contacts and standstills."""
        self.links = TrueLinks(self.shared)
        self.traffic.crowd = Crowd(self.agenda, self._is_there, self.links.linked_s)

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
