# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Runs the links of one member, or tries their equipment once.

One link serves each station, and is named in its value `_link`. It reads up to four times a
second. Its report replaces a state that an operator has set, and counts for the equipment file's
`valid_s`, which is 15 s by default.

- The link's robot dies or loses its radio: Another link takes over after half to three quarters of
  `valid_s`, and reads how an open command has ended.
- No link is left: The station becomes `unknown` after `valid_s`.
- The server restarts, or refuses the login: The station is `unknown`, with the reason, and all
  links keep trying.
- The controller goes to STOP, and keeps its values: With `life`, the station is `unknown`. Without
  it, a dropped load stays counted until `count` changes or a person reports the station, if the
  mapping has `senses_every_drop`, or if the controller has ceased to renew the stamp of `count`.
- A value has bad or uncertain quality: The state is `unknown`, an entry of `values` is `null`, and
  no command starts or ends on it.
- The server refuses a write, or a parameter does not fit: The step fails.
- A write gets no answer, or the link dies just before it: It is not repeated. After `timeout_s` an
  alert asks a person to decide, unless the equipment shows the end first.
"""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import Callable, Sequence

from muster.client import AsyncClient
from muster.core.stations import StationStatus
from muster.core.types import MusterError
from muster.extensions.equipment.device import Reading, UnreachableError
from muster.extensions.equipment.life import LifeWatch
from muster.extensions.equipment.link import StationLink
from muster.extensions.equipment.plant import Plant
from muster.extensions.equipment.workcells import SILENCE_S

PERIOD_S = 0.25
RETRY_S = 1.0
"""[s] after an error, because a refusal is a ledger entry too."""
_log = logging.getLogger(__name__)


class EquipmentService:
    """Steps each link in a task of its own, so that a silent server delays only its stations."""

    def __init__(
        self, client: AsyncClient, plant: Plant, name: str, members: Sequence[str]
    ) -> None:
        self._client, self._plant = client, plant
        self._links = {
            station: StationLink(
                client,
                device,
                name=name,
                rank=members.index(name) / len(members) if name in members else 0.0,
                valid_s=plant.equipment.valid_s,
                timeout_s=plant.equipment.stations[station].timeout_s,
            )
            for station, device in plant.devices.items()
        }
        self._steps: dict[str, asyncio.Task[None]] = {}
        self._problems: dict[str, str] = {}

    async def run(self, is_over: Callable[[], bool]) -> None:
        """Serve until `is_over`. The team and the equipment may come and go meanwhile."""
        try:
            while not is_over():
                await self._turn()
                await asyncio.sleep(PERIOD_S)
        finally:
            for step in self._steps.values():
                step.cancel()
            await asyncio.gather(*self._steps.values(), return_exceptions=True)

    async def _turn(self) -> None:
        for name in [name for name, step in self._steps.items() if step.done()]:
            self._steps.pop(name).result()
        await self._plant.maintain()
        try:
            stations = await self._client.stations()
        except MusterError as error:
            self._warn('the team', str(error))
            return
        self._warn('the team', '')
        for station in stations:
            if station.name in self._links and station.name not in self._steps:
                self._steps[station.name] = asyncio.create_task(self._step(station))

    async def _step(self, station: StationStatus) -> None:
        try:
            await self._links[station.name].step(station)
        except MusterError as error:
            self._warn(station.name, str(error))
            await asyncio.sleep(RETRY_S)
        else:
            self._warn(station.name, '')

    def _warn(self, subject: str, problem: str) -> None:
        if problem and problem != self._problems.get(subject):
            _log.warning('%s: %s', subject, problem)
        self._problems[subject] = problem


async def probe(plant: Plant, station: str) -> tuple[Reading, list[str]]:
    """Read a station, and list what is wrong with its mapping. Nothing is written."""
    must_listen = not plant.equipment.stations[station].server
    deadline = time.monotonic() + SILENCE_S * must_listen
    life = LifeWatch()
    while True:
        await plant.maintain()
        try:
            if reading := life.judge(await plant.devices[station].read(), time.monotonic()):
                return reading, await plant.mistakes(station)
        except UnreachableError as error:
            if time.monotonic() >= deadline:
                return Reading('unknown'), [str(error)]
        await asyncio.sleep(PERIOD_S)
