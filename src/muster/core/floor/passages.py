# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots need to know of each other before they call a lift, or release a lift or a door.

Zones, lifts and docks have their own queues in the ledger, which say whose turn it is. Robots wait
for them beside the lanes too. A robot that waits gives back floor that leads into the zone, so
that the rider can get out. Nobody gets floor into a lift while another robot may be stuck in its
doorway on any level, because the rider could then neither leave the cabin nor return the lift.
"""

from __future__ import annotations

from collections.abc import Iterable

from muster.core.floor.config import LAPSE_S
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Strip
from muster.core.floor.walker import Walker
from muster.core.types import RobotId


class PassageUse:
    """The state at one moment. A robot that is heard is where it says; any other may be anywhere
    on its floor, until an operator clears that."""

    def __init__(self, graph: FloorGraph, walkers: Iterable[Walker], now: float) -> None:
        self._lifts: list[tuple[str, RobotId]] = []
        self._unheard: list[Strip] = []
        heard = []
        for walker in walkers:
            request = walker.request
            if request.number >= 0 and now - walker.heard_at <= LAPSE_S:
                heard.append(walker.name)
                if not graph.has_lifts:
                    continue
                shapes = [(walker.line[:1], 0.0)]
            else:
                strips = (request.held, *walker.granted, *walker.kept)
                self._unheard += strips
                shapes = [(graph.line(strip), strip.room_m) for strip in strips]
            zone = '' if walker.is_silent else request.zone
            self._lifts += ((lift, walker.name) for lift in graph.lifts_used(zone, shapes))
        self._releaser = min(heard, default='')

    def lifts_in_use(self, robot: RobotId) -> tuple[str, ...]:
        """See `FloorGrant.lifts_in_use`."""
        return tuple(sorted({lift for lift, user in self._lifts if user != robot}))

    def unheard(self, robot: RobotId) -> tuple[Strip, ...] | None:
        """See `FloorGrant.unheard`."""
        return tuple(self._unheard) if robot == self._releaser else None
