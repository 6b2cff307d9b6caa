# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The equipment of `totes.py`. It is never the limit: it refills and clears within a second."""

from __future__ import annotations

import itertools
from collections.abc import Callable
from functools import partial
from typing import Any

from parts.totes.sites import Project

from muster.skills.carry_parcel import LIFT_S
from muster.testing import VirtualTeam

LATER_S = 1.0
"""[s] after a robot is done with a station, at which that is refilled or cleared."""
CYCLE_S, TICK_S = 20.0, 0.1


class Plant:
    """Gives a team its standing orders or kits, and notes when each piece is finished."""

    def __init__(self, project: Project, team: VirtualTeam) -> None:
        self.finished: list[float] = []
        self._project, self._team, self._client = project, team, team.client
        self._numbers = itertools.count()
        self._lying: dict[str, str] = {}
        """The place of each load that waits to be taken."""
        self._carried: set[str] = set()
        self._commands: set[int] = set()
        self._due: list[tuple[float, Callable[[], object]]] = []
        for name in project.sources:
            self._refill(name)
        if project.job == 'totes':
            for name in project.sources:
                self._order(name, [_step('pick', name), _step('drop', self._sink)])
        elif project.job == 'machines':
            self._start_machines()
        else:
            for name in project.middles:
                self._refill(name)

    def run_until(self, end: float) -> None:
        """Let the team work up to a team time."""
        while self._team.now < end:
            self._team.run(TICK_S)
            self._watch_loads()
            if self._project.job == 'machines':
                self._watch_commands()
            for one in [x for x in self._due if x[0] <= self._team.now]:
                self._due.remove(one)
                one[1]()

    @property
    def _sink(self) -> str:
        return self._project.groups.get(self._project.sinks[0], self._project.sinks[0])

    def _order(self, whenever: str, steps: list[dict[str, Any]]) -> None:
        self._client.set_schedule(whenever, {'steps': steps}, whenever=whenever)

    def _start_machines(self) -> None:
        first = self._project.middles[0]
        press = self._project.groups.get(first, first)
        for name in self._project.middles:
            self._client.report_station(name, 'empty')
        cycle = {'kind': 'command', 'station': press, 'command': 'cycle', 'duration_s': CYCLE_S}
        loading = [_step('pick', 'blanks'), _step('drop', press)]
        self._order('blanks', [*loading, cycle, _step('pick', press), _step('drop', self._sink)])

    def _refill(self, place: str) -> None:
        project = self._project
        name = f'{"box" if place in project.middles else "part"}_{next(self._numbers)}'
        self._team.add_load(name, place)
        self._lying[name] = place
        if project.job != 'kits' or place in project.middles:
            self._client.report_station(place, 'ready', loads=[name])
        if place in project.middles:
            parts = (
                (_step('pick', one), _step('drop', place) | {'into': name})
                for one in project.bins_for(place)
            )
            ends = _step('pick', place), _step('drop', self._sink)
            self._client.submit_mission([*itertools.chain(*parts), *ends])

    def _watch_loads(self) -> None:
        team, is_kit = self._team, self._project.job == 'kits'
        for name, place in list(self._lying.items()):
            if team.locate_load(name).carrier:
                del self._lying[name]
                self._after(LIFT_S + LATER_S, partial(self._refill, place))
                if not is_kit or place in self._project.middles:
                    self._carried.add(name)
        for name in sorted(self._carried):
            if (place := team.locate_load(name).place) in self._project.sinks:
                self._carried.remove(name)
                self.finished.append(team.now)
                self._after(LATER_S, partial(self._clear, name, place))

    def _clear(self, load: str, place: str) -> None:
        self._team.remove_load(load)
        if place in self._project.groups:
            self._client.report_station(place, 'empty')

    def _watch_commands(self) -> None:
        for station in self._client.stations():
            command = station.command
            if command and command.number not in self._commands and station.may_start:
                self._commands.add(command.number)
                report = partial(self._client.report_command, station.name, command.number)
                report('sent')
                self._after(CYCLE_S, partial(report, 'done'))

    def _after(self, seconds: float, action: Callable[[], object]) -> None:
        self._due.append((self._team.now + seconds, action))


def _step(kind: str, stop: str) -> dict[str, Any]:
    return {'kind': kind, 'stops': [stop]}
