# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parcels in the page's document: where each was last seen, or else where it starts."""

from __future__ import annotations

import math
from collections.abc import Iterable

from muster.core.allocation.mission_profile import kinds_of
from muster.core.ledger.cargo import FETCHERS
from muster.core.ledger.task import Task
from muster.core.types import LEVEL_MARK, Pose2D, separation
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.rows import point_of
from muster.runtime.files.world_file import World

STILL_M = 0.05
"""[m] that a parcel must move before the page is told."""


class Parcels:
    """Those of one world."""

    def __init__(self, world: World | None) -> None:
        self.shown: Document = {}
        self._seen_at: dict[str, Pose2D] = {}
        if world is not None:
            self.shown = {
                one.name: {'at': point_of(world.pose_of(one.place)), 'size': one.size[0]}
                for one in world.parcels
            }

    def with_world(self, world: World) -> Parcels:
        """Those of another version of the site; a parcel that was seen stays where it was."""
        parcels = Parcels(world)
        parcels.shown |= {
            name: self.shown[name] for name in self._seen_at if name in parcels.shown
        }
        return parcels

    def see(self, sightings: Iterable[tuple[str, float, float]], own_level: str) -> None:
        """Take in what a robot sees. An object on another level has it after its name."""
        for seen, x, y in sightings:
            name, _, level = (seen, '', '') if seen in self.shown else seen.rpartition(LEVEL_MARK)
            if name not in self.shown or not math.isfinite(x + y):
                continue
            at = Pose2D(x, y, 0.0, level or own_level)
            if name not in self._seen_at or separation(self._seen_at[name], at) > STILL_M:
                self._seen_at[name] = at
                row = {**self.shown[name], 'at': point_of(at), 'is_seen': True}
                self.shown = {**self.shown, name: row}


def moves_parcel(task: Task | None) -> bool:
    """Whether a task uses a skill that takes up a parcel."""
    return task is not None and not {*FETCHERS, 'carry_together'}.isdisjoint(kinds_of(task.spec))
