# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I4 for zones and tools: whoever waits for one gets on within a bounded time. So robots that wait
for each other are found."""

from __future__ import annotations

from collections.abc import Hashable

from muster.core.ledger.ledger import Ledger
from muster.core.ledger.resources import awaited_by
from muster.core.ledger.state import DOCK
from muster.core.types import RobotId
from muster.simulation.referees.progress import ProgressReferee
from muster.simulation.referees.team_progress import TeamProgress


class ZoneProgress(ProgressReferee):
    """Nobody waits for what is not in use."""

    def _standstills(
        self, ledger: Ledger, group: frozenset[RobotId], fit: frozenset[RobotId]
    ) -> dict[Hashable, str]:
        found: dict[Hashable, str] = {}
        for one in ledger.reservations.values():
            if one.is_granted or one.robot not in fit or one.kind == DOCK:
                continue
            awaited = sorted(set(awaited_by(ledger, one)))
            if not any(self._gets_on(robot, ledger, fit, {one.robot}) for robot in awaited):
                found[one.number] = (
                    f'{one.robot} waits for {" and ".join(one.names)}, and '
                    f'{" and ".join(awaited) or "nobody"} with it,'
                )
        return found

    def _gets_on(
        self, robot: RobotId, ledger: Ledger, fit: frozenset[RobotId], seen: set[RobotId]
    ) -> bool:
        """It moves, or nobody could expect it to, or it waits for somebody of whom that is
        true."""
        if robot not in fit or self._shared.robots[robot].body.is_getting_on:
            return True
        if robot in seen:
            return False
        return any(
            self._gets_on(other, ledger, fit, seen | {robot})
            for one in ledger.reservations.values()
            if one.robot == robot and not one.is_granted and one.kind != DOCK
            for other in awaited_by(ledger, one)
        )


class TeamZoneProgress(ZoneProgress, TeamProgress):
    """Nobody waits for what is not in use in any squad, and the team hears of everybody that
    waits."""

    def _standstills(
        self, ledger: Ledger, group: frozenset[RobotId], fit: frozenset[RobotId]
    ) -> dict[Hashable, str]:
        found = super()._standstills(ledger, group, fit)
        heard = {(one.robot, one.names) for one in ledger.reservations.values()}
        for squad, (talking, well) in self._able_squads(group):
            for one in self._newest_of(squad, talking).reservations.values():
                is_unheard = one.is_waiting and (one.robot, one.names) not in heard
                if is_unheard and one.robot in well:
                    names = ' and '.join(one.names)
                    found[squad, one.number] = f'{one.robot} waits for {names} and is not heard'
        return found
