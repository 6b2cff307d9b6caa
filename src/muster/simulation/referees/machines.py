# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I21: no machine has an open command while a robot works there.

A command opens when the ledger issues it, which is a decision. Once a link has taken it, the
machine may act until the link or a person reports otherwise, whatever the ledger says.

1. No skill works at a station, and no hands grasp or release there, while a command is open. The
   hands count whatever the order says, and also without a task. Only the robot of the command's
   own mission may use them.
2. No command opens while another robot whose work there was interrupted is within 1 m, unless a
   person has cleared that robot's floor.
3. No robot is within the reach of a machine that starts or runs, as `machine_reach` checks.
"""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.coordinator.base.config import STANDING_CLEAR
from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.execution.unloading import LET_GO
from muster.core.ledger.commands import Command
from muster.core.ledger.ledger import Ledger
from muster.core.loads import HANDLING
from muster.core.stations import StationCommand
from muster.core.types import (
    ClearFloor,
    Confirm,
    Outcome,
    ReportCommand,
    Request,
    RobotId,
    Stop,
    separation,
)
from muster.execution.skills import SkillStep
from muster.simulation.bodies.base import is_errand
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.parcels import TrueMove
from muster.simulation.referees.checker import (
    Checker,
    Report,
    Run,
    is_on_the_spot,
    place_at,
    poses_of,
)
from muster.simulation.referees.machine_reach import ReachChecker
from muster.simulation.referees.places import NEAR_M


class MachineChecker(Checker):
    """Compares the open commands with what skills truly do."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._reach = ReachChecker(run, report)
        self._open: dict[str, StationCommand] = {}
        self._newest: dict[str, int] = {}
        """The number of each station's newest command."""
        self._running: set[str] = set()
        """The stations whose command has reached the machine, with no word of its end."""
        self._stations: tuple[str, ...] = ()
        self._unfinished: dict[RobotId, tuple[str, StartTask | None]] = {}
        """By robot, the station at which it has begun work without finishing it or leaving."""

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        self._reach.decided(command, ledger)
        self._follow_commands(ledger)

    def _follow_commands(self, ledger: Ledger) -> None:
        self._stations = tuple(ledger.stations)
        for name, station in ledger.stations.items():
            if (command := station.command) is None:
                continue
            if command.number > self._newest.get(name, 0):
                self._newest[name], self._open[name] = command.number, command
                self._check_clearance(name, command, ledger)
                self._check_remaining(name, command)
            if name in self._open and command.state == 'sent' != self._open[name].state:
                self._open[name] = command
                self._running.add(name)
            if not command.is_open and name not in self._running:
                self._open.pop(name, None)

    def requested(self, request: Request) -> None:
        self._reach.requested(request)
        if isinstance(request, ReportCommand) and request.outcome not in ('sent', 'unknown'):
            self._running.discard(request.name)
        elif isinstance(request, Confirm):
            self._running -= {k for k, x in self._open.items() if x.task_id == request.task_id}
        elif isinstance(request, ClearFloor):
            self._unfinished.pop(request.robot, None)

    def skill_stepped(self, body: KinematicBody, work: StartTask, step: SkillStep) -> None:
        if body.robot in self._unfinished and not self._remains(body):
            del self._unfinished[body.robot]
        if work.task_id.startswith(LET_GO):  # Its hands may stay closed, so only a release counts.
            return
        if STANDING_CLEAR in work.spec.labels:
            return
        if self._stations and is_on_the_spot(step) and step.outcome in (None, Outcome.SUCCEEDED):
            for name in sorted({*self._stations_in_use(body, work)} & {*self._stations}):
                if work.spec.stops or work.spec.kind not in HANDLING:
                    self._unfinished[body.robot] = name, work
                if (command := self._open.get(name)) is not None:
                    what = f'{body.robot} works at {name} for {work.task_id}'
                    self._report(name, f'{what} while {command.name} of {command.task_id} is open')

    def work_ended(self, body: KinematicBody, work: StartTask, last: SkillStep) -> None:
        is_task = not (is_errand(work) or work.task_id.startswith(LET_GO))
        _, begun = self._unfinished.get(body.robot, ('', None))
        if is_task and begun is work and last.outcome is Outcome.SUCCEEDED:
            del self._unfinished[body.robot]

    def load_moved(self, move: TrueMove) -> None:
        body = self._bodies.get(move.robot)
        if body is None or move.how not in ('grasp', 'release') or not self._stations:
            return
        # A load in a container has the container's pose.
        name = place_at(self._run, move.before or self._run.terrain.parcels.poses[move.name])
        if name in self._stations:
            self._unfinished[body.robot] = name, body.work
        if (command := self._open.get(name)) is not None and self._robot_of(command) != body.robot:
            what = f'{body.robot} {move.how}s {move.name} at {name}'
            self._report(name, f'{what} while {command.name} of {command.task_id} is open')

    def _robot_of(self, command: StationCommand) -> RobotId:
        """Return the robot that has the command's mission, if one does."""
        task = self._run.ledger.tasks.get(command.task_id)
        return task.progress.robot if task and task.progress and task.is_held else ''

    def _remains(self, body: KinematicBody) -> bool:
        station = self._run.terrain.parcels.places.get(self._unfinished[body.robot][0])
        return station is not None and separation(body.pose, station) <= NEAR_M

    def _check_remaining(self, name: str, command: StationCommand) -> None:
        for robot, (station, work) in self._unfinished.items():
            body = self._bodies[robot]
            is_interrupted = station == name and (work is None or body.work is not work)
            if is_interrupted and self._remains(body) and robot != self._robot_of(command):
                who = f'{robot}, whose work there was interrupted'
                self._report(name, f'{name} gets {command.name} beside {who}')

    def _stations_in_use(self, body: KinematicBody, work: StartTask) -> Iterator[str]:
        """Walking to a station, or looking at it, is no use of it."""
        spec, task = work.spec, self._run.ledger.tasks.get(work.task_id)
        if task is not None and spec.first_step < len(task.spec.steps):
            yield task.spec.steps[spec.first_step].station
        stops = spec.stops or [Stop(place=name) for name in self._open]
        for stop in stops if spec.kind in HANDLING else ():
            if any(separation(body.pose, at) <= NEAR_M for at in poses_of([stop], body)):
                yield stop.place

    def _check_clearance(self, name: str, command: StationCommand, ledger: Ledger) -> None:
        """The mission's own robot is no nearer to the machine than its attempt has put it."""
        task = ledger.tasks.get(command.task_id)
        body = self._bodies.get(task.progress.robot) if task and task.progress else None
        if task is None or body is None or 0 < task.spec.first_step == command.step - 1:
            return
        spot = self._run.proper_spot(body.robot, command.task_id, command.step - 1)
        for machine in poses_of([Stop(place=name)], body):
            metres, asked = separation(body.pose, machine), separation(spot, machine)
            if metres < min(asked - NEAR_M, 2 * NEAR_M):
                where = f'{body.robot} {metres:.1f} m from it, not {asked:.1f} m'
                self._report(name, f'{name} gets {command.name} with {where}')
