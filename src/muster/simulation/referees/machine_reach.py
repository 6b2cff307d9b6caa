# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the reach of machines, which is a part of I21, by true poses.

No robot's centre is within a machine's reach when its command is issued or sent, or while it runs.
The mission's own robot may be, if the command's step allows that. A robot is excused for as long
as the team cannot know where it is, and for the rest of that command.
"""

from __future__ import annotations

from muster.core.ledger.commands import Command
from muster.core.ledger.ledger import Ledger
from muster.core.stations import StationCommand, reach_of
from muster.core.types import ClearFloor, Pose2D, Request, RobotId, separation
from muster.execution.senses.inputs import ODOMETRY
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run
from muster.simulation.referees.exemptions import Exemption

WITHIN_REACH = 'within the reach of'
"""In the text of each violation."""
PERIOD_S = 0.5
CARRIED_M = 0.9
"""[m] between two looks, from which a body has not walked."""
REPORT_S = 3.0
"""[s] in touch with the team within which a robot reports where it is."""
MISPLACED_M = 0.3


class ReachChecker(Checker):
    """Begins to look once the ledger has a station with a reach."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._commands: dict[str, StationCommand] = {}
        self._allowed: dict[str, set[RobotId]] = {}
        """By station whose open command is judged, the robots that may be within its reach."""
        self._poses: dict[RobotId, Pose2D] = {}
        self._unknown_since: dict[RobotId, float] = {}
        """When each robot was last carried, or declared gone, unless it has reported since."""

    def requested(self, request: Request) -> None:
        if isinstance(request, ClearFloor):
            self._unknown_since[request.robot] = self._run.agenda.now

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        for name, station in ledger.stations.items():
            if station.config.reach and self._bodies and not self._poses:
                self._look()
            before, issued = self._commands.get(name), station.command
            if issued is None or issued == before:
                continue
            self._commands[name] = issued
            is_new = before is None or issued.number > before.number
            if is_new and station.config.reach and issued.state == 'pending':
                self._allowed[name] = _own_robot(issued, ledger)
            if not issued.is_open:
                self._allowed.pop(name, None)
            elif name in self._allowed and (is_new or issued.state == 'sent'):
                self._judge(name)

    def _look(self) -> None:
        self._run.agenda.after(PERIOD_S, self._look)
        for body in self._bodies.values():
            self._follow(body)
        for name in self._allowed:
            if self._commands[name].state != 'pending':
                self._judge(name)

    def _follow(self, body: KinematicBody) -> None:
        robot, now, links = body.robot, self._run.agenda.now, self._run.links
        is_carried = not separation(self._poses.get(robot, body.pose), body.pose) < CARRIED_M
        self._poses[robot] = body.pose
        if is_carried:
            self._unknown_since[robot] = now
        elif min(now - self._unknown_since.get(robot, now), links.linked_s(robot)) > REPORT_S:
            del self._unknown_since[robot]

    def _judge(self, name: str) -> None:
        places, allowed = self._run.terrain.parcels.places, self._allowed[name]
        stations = self._run.ledger.station_configs()
        reach = reach_of(name, stations).items() if name in stations else ()
        for body in (one for robot, one in self._bodies.items() if robot not in allowed):
            gaps = ((separation(body.pose, places[k]), m) for k, m in reach if k in places)
            metres = min((gap_m for gap_m, reach_m in gaps if gap_m < reach_m), default=None)
            if metres is None:
                continue
            if not self._is_excused(body):
                what = f'{name} during {self._commands[name].name}'
                self._report(name, f'{body.robot} is {WITHIN_REACH} {what}, at {metres:.1f} m')
            allowed.add(body.robot)
            if (crowd := self._run.traffic.crowd) is not None:
                crowd.exemptions[Exemption.UNKNOWN_IN_REACH] += 1

    def _is_excused(self, body: KinematicBody) -> bool:
        self._follow(body)
        if body.robot in self._unknown_since or body.inputs[ODOMETRY].faults:
            return True
        sensor = body.odometry
        reading = body.pose if sensor is None else sensor.read(body.pose, self._run.agenda.now)
        return separation(reading, body.pose) > MISPLACED_M


def _own_robot(command: StationCommand, ledger: Ledger) -> set[RobotId]:
    """Return the mission's robot, if the order lets it stay."""
    task = ledger.tasks[command.task_id]
    step = task.spec.steps[command.step - 1]
    is_transfer = step.transfer in ('to_robot', 'from_robot')
    may_stay = step.may_stay or is_transfer or step.command in ('dispense', 'ingest')
    return {task.progress.robot} if may_stay and task.progress else set()
