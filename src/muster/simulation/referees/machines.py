# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I21: no machine has an open command while a robot works there.

A command opens when the ledger issues it, which is a decision. Once a link has taken it, the
machine may act until the link or a person reports otherwise, whatever the ledger says.
"""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.commands import Command
from muster.core.ledger.ledger import Ledger
from muster.core.loads import HANDLING
from muster.core.stations import StationCommand
from muster.core.types import Confirm, Outcome, ReportCommand, Request, Stop, separation
from muster.execution.skills import SkillStep
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run, is_on_the_spot, poses_of
from muster.simulation.referees.places import NEAR_M


class MachineChecker(Checker):
    """Compares the open commands with what skills truly do."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._open: dict[str, StationCommand] = {}
        self._newest: dict[str, int] = {}
        """The number of each station's newest command."""
        self._running: set[str] = set()
        """The stations whose command has reached the machine, with no word of its end."""

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        self._follow_commands(ledger)

    def _follow_commands(self, ledger: Ledger) -> None:
        for name, station in ledger.stations.items():
            if (command := station.command) is None:
                continue
            if command.number > self._newest.get(name, 0):
                self._newest[name], self._open[name] = command.number, command
                self._check_clearance(name, command, ledger)
            if name in self._open and command.state == 'sent' != self._open[name].state:
                self._open[name] = command
                self._running.add(name)
            if not command.is_open and name not in self._running:
                self._open.pop(name, None)

    def requested(self, request: Request) -> None:
        if isinstance(request, ReportCommand) and request.outcome not in ('sent', 'unknown'):
            self._running.discard(request.name)
        elif isinstance(request, Confirm):
            self._running -= {k for k, x in self._open.items() if x.task_id == request.task_id}

    def skill_stepped(self, body: KinematicBody, work: StartTask, step: SkillStep) -> None:
        if self._open and is_on_the_spot(step) and step.outcome in (None, Outcome.SUCCEEDED):
            for name in self._open.keys() & self._stations_in_use(body, work):
                command = self._open[name]
                what = f'{body.robot} works at {name} for {work.task_id}'
                self._report(name, f'{what} while {command.name} of {command.task_id} is open')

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
        """The mission's own robot is no nearer to the machine than the mission has put it."""
        task = ledger.tasks.get(command.task_id)
        body = self._bodies.get(task.progress.robot) if task and task.progress else None
        if body is None:
            return
        spot = self._run.proper_spot(body.robot, command.task_id, command.step - 1)
        for machine in poses_of([Stop(place=name)], body):
            metres, asked = separation(body.pose, machine), separation(spot, machine)
            if metres < min(asked - NEAR_M, 2 * NEAR_M):
                where = f'{body.robot} {metres:.1f} m from it, not {asked:.1f} m'
                self._report(name, f'{name} gets {command.name} with {where}')
