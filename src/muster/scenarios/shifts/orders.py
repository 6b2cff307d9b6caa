# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The crew's own record of its standing orders, against which the ledger's word is checked."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from muster.core.types import Pose2D, RobotId
from muster.simulation.given_team import GivenTeamRun

ENDS = {
    'resume': ('pause', 'hold'),
    'end_evacuation': ('evacuate',),
    'resume_robot': ('pause_robot',),
    'call_back': ('send_home',),
    'open_lane': ('close_lane',),
    'resume_task': ('interrupt',),
}
"""The orders that each operation ends."""


def lane_name(a: str, b: str) -> str:
    """The name of the lane between two places, in either direction."""
    return '~'.join(sorted((a, b)))


class Orders:
    """An order may be in force from when it is sent until its end has been accepted."""

    def __init__(self) -> None:
        self._standing: set[tuple[str, str]] = set()

    def note(self, operation: str, arguments: Mapping[str, Any], is_accepted: bool) -> None:
        """Call it when a request is sent, and again if it is accepted."""
        subject = arguments.get('robot') or arguments.get('task_id', '')
        if 'a' in arguments:
            subject = lane_name(arguments['a'], arguments['b'])
        self._standing.add((operation, subject))
        if is_accepted:
            self._standing -= {(ended, subject) for ended in ENDS.get(operation, ())}

    def has(self, operation: str, subject: str = '') -> bool:
        """Whether an order about a robot, a task or a lane may be in force."""
        return (operation, subject) in self._standing


class CrewRecord:
    """What people have done to a team and its site."""

    def __init__(self, run: GivenTeamRun) -> None:
        world = run.terrain.world
        self.in_workshop: set[RobotId] = set()
        self.orders = Orders()
        self.cleared_loads: set[str] = set()
        """The stray loads that they have taken off the site."""
        self.taken_from: dict[RobotId, list[Pose2D]] = {}
        """Where they have picked each robot up, until they have told the team where it is."""
        self.outlines = {
            name: (world.level_of(one.level), list(one.polygon))
            for name, one in sorted(world.areas.items())
            if one.speed is None
        }
        """Of every keep-out area that the site has ever had."""
        self.possible_keep_outs = set(self.outlines)
        """Those that are drawn, or whose removal the team has not accepted yet."""
        self._run = run
        self._site_changes = 0

    @property
    def has_changed_site(self) -> bool:
        return self._site_changes > 0

    @property
    def areas(self) -> set[str]:
        """The names of all areas of the site."""
        return set(self._run.terrain.world.areas)

    def is_dismissed(self, robot: RobotId) -> bool:
        """Whether the team has accepted that a robot leaves, and it has not joined again."""
        ledger = self._run.ledger
        is_gone = not ledger.is_of_units and bool(ledger.members) and robot not in ledger.members
        return is_gone or robot in {*ledger.leaving, *ledger.duty.leaving, *ledger.duty.left}
