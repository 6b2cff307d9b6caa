# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The parcels in the page's document: where each was last seen, or else where it starts."""

from __future__ import annotations

import math
from collections.abc import Iterable

import msgspec

from muster.core.allocation.mission_profile import kinds_of
from muster.core.coordinator.status.loads import LoadRecord
from muster.core.ledger.cargo import FETCHERS
from muster.core.ledger.task import Task
from muster.core.loads import UNDER_WAY
from muster.core.types import LEVEL_MARK, Pose2D, separation
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.rows import point_of
from muster.runtime.files.world_file import World

STILL_M = 0.05
"""[m] that a parcel must move before the page is told."""
USUAL_M = 0.25
"""[m] at which a load is drawn that the world file does not list."""


class Parcels:
    """Those of one world."""

    def __init__(self, world: World | None) -> None:
        self.shown: Document = {}
        self.histories: Document = {}
        self._loads: tuple[LoadRecord, ...] = ()
        self._listed = {one.name for one in world.parcels} if world is not None else set()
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

    def hear(self, loads: tuple[LoadRecord, ...]) -> None:
        """Take in the team's records. The map has an unlisted load only while it is under way."""
        if loads is self._loads:
            return
        known, self._loads = set(self._loads), loads
        self.histories = {
            f'#{one.name}': {
                'name': one.name,
                'history': msgspec.to_builtins(list(one.history)),
                'now': one.summary,
            }
            for one in loads
        }
        wanted = self._listed | {one.name for one in loads if one.history[-1].event in UNDER_WAY}
        shown = {name: row for name, row in self.shown.items() if name in wanted}
        self._seen_at = {name: at for name, at in self._seen_at.items() if name in wanted}
        for one in loads:
            if one.name in wanted and one.at is not None and one not in known:
                row = shown.get(one.name, {'size': USUAL_M})
                shown[one.name] = {**row, 'at': point_of(one.at), 'is_seen': True}
        self.shown = shown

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
