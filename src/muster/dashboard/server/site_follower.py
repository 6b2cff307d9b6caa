# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fetches the world file that the team works with, whenever the team has another."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Hashable

from muster.client.sites import world_of
from muster.client.transport import Transport
from muster.core.types import MusterError
from muster.runtime.files.world_file import World

LOOK_S = 0.1
RETRY_S = 3.0
"""[s] after a failure. Robots of release 0.2 and recordings never give their file."""


class SiteFollower:
    """`take` is called on the transport's thread, and `follow` runs on the event loop."""

    def __init__(self, team: Transport) -> None:
        self._team = team
        self._wanted: Hashable = None
        self._fetched: tuple[Hashable, World] | None = None
        self._taken: Hashable = None

    def take(self, version: Hashable) -> World | None:
        """Return the world of the team's present version once, as soon as it has been fetched."""
        self._wanted, fetched = version, self._fetched
        if fetched is None or fetched[0] != version or version == self._taken:
            return None
        self._taken = version
        return fetched[1]

    async def follow(self) -> None:
        """Until it is cancelled."""
        had, failed, retry_at = None, None, 0.0
        while True:
            await asyncio.sleep(LOOK_S)
            wanted = self._wanted
            if wanted in (None, had) or (wanted == failed and time.monotonic() < retry_at):
                continue
            try:
                file = await self._team.site_file(0)
                self._fetched = wanted, await asyncio.to_thread(world_of, file.text, file.name)
                had = wanted
            except MusterError:
                failed, retry_at = wanted, time.monotonic() + RETRY_S
