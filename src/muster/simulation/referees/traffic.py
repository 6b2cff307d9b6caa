# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The referee of zones and tools: one robot at a time walks in a zone or uses a tool, the one that
the ledger gives it to, and who gives a zone back has left it.

In a team of several squads a robot gives back in its squad's ledger, and the ledger at the top
says who has what."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.ledger.commands import Command, FreeResources, SetFloor
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import Reservation
from muster.core.site.rules import RouteConditions
from muster.core.types import GroupId, Pose2D, RobotId, TaskSpec
from muster.simulation.agenda import Agenda
from muster.simulation.referees.crowd import Crowd
from muster.simulation.referees.judge import Judge
from muster.simulation.referees.referee import InvariantViolationError
from muster.simulation.referees.route_referee import RouteReferee


class TrafficReferee(Judge):
    """Judges one run. Robots that stand in a zone without having it are told apart from those that
    walk in it: they were started there, or have lost it.

    Parameters
    ----------
    top : the group whose ledger says whose turn it is.
    skills : what tasks take, by kind.
    """

    def __init__(self, agenda: Agenda, top: GroupId, skills: Mapping[str, SkillProfile]) -> None:
        self.passages = 0
        """Ways through a zone, or into one."""
        self.routes: RouteReferee | None = None
        self.crowd: Crowd | None = None
        """Where bodies take up room."""
        self._agenda = agenda
        self._top = top
        self._skills = skills
        self._walking: dict[str, RobotId] = {}
        self._last_walker: dict[str, RobotId] = {}
        self._retreating: set[RobotId] = set()
        self._inside: dict[RobotId, str] = {}
        self._recorded: dict[RobotId, int] = {}
        """The highest number of a grant that is committed for each robot."""
        self._tools: dict[str, RobotId] = {}
        """Those in use."""
        self._reservations: dict[GroupId, dict[int, Reservation]] = {}
        """By the newest ledger of each squad, and of the top."""

    # Called by bodies

    def comes_to(self, robot: RobotId, zone: str) -> None:
        """A robot's body is in a zone from now on; empty: in none."""
        self._inside[robot] = zone

    def walks(self, robot: RobotId, zone: str, is_retreating: bool = False) -> None:
        """A body is commanded to move in a zone. One that retreats may have lost the zone in the
        ledger, provided that no other robot has walked there since it did."""
        self._retreating.discard(robot)
        if is_retreating and self._last_walker.get(zone) == robot:
            self._retreating.add(robot)
        self._last_walker[zone] = robot
        self.passages += self._inside[robot] != zone
        self._inside[robot] = zone
        other = self._walking.setdefault(zone, robot)
        if other != robot:
            self._fail(f'{robot} walks in {zone} while {other} does')

    def granted(self, robot: RobotId, number: int) -> None:
        """A body has got a grant of floor. Its commit is seen only after the leader's effects."""

        def check() -> None:
            if number > self._recorded.get(robot, 0):
                text = f'{robot} gets grant {number}, which the ledger has not recorded'
                raise InvariantViolationError('I9', self._agenda.now, text)

        if number > self._recorded.get(robot, 0):
            self._agenda.after(0.0, check)

    def told(self, robot: RobotId, conditions: RouteConditions) -> None:
        """A body has been told of closed and blocked lanes."""
        if self.routes is not None:
            self.routes.told(robot, conditions)

    def appears(self, robot: RobotId, at: Pose2D) -> None:
        """A body that takes up room is put on the floor."""
        if self.crowd is not None:
            self.crowd.appears(robot, at)

    def moved(self, robot: RobotId, at: Pose2D) -> None:
        """A body has come to a pose."""
        if self.routes is not None:
            self.routes.moved(robot, at)
        if self.crowd is not None:
            self.crowd.moved(robot, at)

    def stands(self, robot: RobotId) -> None:
        if robot in self._walking.values():
            self._walking = {zone: one for zone, one in self._walking.items() if one != robot}

    def takes(self, robot: RobotId, spec: TaskSpec) -> None:
        """A body begins work. Who of several has the tools is not told."""
        for tool in tools_for(spec, self._skills) if spec.robots_needed == 1 else ():
            other = self._tools.setdefault(tool, robot)
            if other != robot:
                self._fail(f'{robot} takes the {tool}, which {other} is using')

    def lays_down(self, robot: RobotId) -> None:
        """A body has ended its work."""
        self._tools = {tool: one for tool, one in self._tools.items() if one != robot}

    # Called by the run

    def agreed(self, group: GroupId, command: Command | None, ledger: Ledger) -> None:
        """An entry has been agreed on."""
        for robot, hold in command.holds.items() if isinstance(command, SetFloor) else ():
            self._recorded[robot] = max(hold.number, self._recorded.get(robot, 0))
        if isinstance(command, FreeResources) and not ledger.is_of_units:
            former = self._reservations.get(group, {}).get(command.number)
            if former is not None and self._inside[former.robot] in former.names:
                self._fail(f'{former.robot} gives {former.names[0]} back, and is in it')
        self._reservations[group] = dict(ledger.reservations)
        self.check()

    def check(self) -> None:
        """Whoever walks in a zone or uses a tool has it."""
        users = {
            name: one.robot
            for one in self._reservations.get(self._top, {}).values()
            if one.is_granted
            for name in one.names
        }
        walking = (one for one in self._walking.items() if one[1] not in self._retreating)
        for name, robot in (*walking, *self._tools.items()):
            if users.get(name) != robot:
                self._fail(f'{robot} uses {name}, which {users.get(name, "nobody")} has')

    def _fail(self, text: str) -> None:
        raise InvariantViolationError('zones', self._agenda.now, text)
