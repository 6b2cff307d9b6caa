# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays a scenario's `machines`, which answer the commands of stations in place of equipment."""

from __future__ import annotations

from collections.abc import Callable, Coroutine, Mapping
from contextlib import suppress
from typing import Any

from muster.client import AsyncClient
from muster.core.stations import LINK, StationStatus
from muster.core.types import MusterError
from muster.runtime.files.scenario_file import MachineEntry

LOOK_S = 0.5


class MachinePlayer:
    """An ordinary client of the team. `start` has a coroutine run beside the caller."""

    def __init__(
        self,
        machines: Mapping[str, MachineEntry],
        client: AsyncClient,
        start: Callable[[Coroutine[Any, Any, None]], object],
    ) -> None:
        self._machines, self._client, self._start = machines, client, start
        self._unseen = set(machines)
        self._started_at: dict[int, float] = {}
        self._is_looking, self._due = False, 0.0

    def step(self, now: float) -> None:
        """Look at the stations if that is due, at a time of the scenario."""
        if self._machines and not self._is_looking and now >= self._due:
            self._is_looking, self._due = True, now + LOOK_S
            self._start(self._look(now))

    async def _look(self, now: float) -> None:
        with suppress(MusterError):  # The team has no leader, so the next look tries again.
            for station in await self._client.stations():
                if station.name in self._machines and not station.values.get(LINK):
                    await self._serve(station, now)
        self._is_looking = False

    async def _serve(self, station: StationStatus, now: float) -> None:
        name, command, machine = station.name, station.command, self._machines[station.name]
        if name in self._unseen and station.state == 'unknown':
            await self._client.report_station(name, 'empty')
        self._unseen.discard(name)
        if command is None or not command.is_open or station.state in ('faulty', 'unknown'):
            return
        if command.state == 'pending':
            await self._client.report_command(name, command.number, 'sent')
        elif (
            command.is_abandoned
            and command.state == 'unknown'
            and command.number not in self._started_at
        ):
            await self._client.report_command(name, command.number, 'failed', detail='withdrawn')
        elif now - self._started_at.setdefault(command.number, now) >= machine.cycle_s:
            await self._client.report_command(name, command.number, 'done', values=machine.values)
