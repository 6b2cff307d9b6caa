# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whether an attempt can go on after the site has changed.

A skill keeps the world with which it was built. It goes on until its path comes near something
that has changed. The attempt then stops without using a retry, and the task is awarded again.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import groupby

import numpy as np
from msgspec.structs import replace

from muster.core.coordinator.base.config import AFTER_DRIVING, DRIVE, STANDING_CLEAR
from muster.core.floor import geometry
from muster.core.site.renames import renamed_blocker, renamed_lane
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D, TaskId, TaskSpec, separation
from muster.runtime.files.world_file import World
from muster.runtime.world_difference import changed_floor, has_moved

NEAR_M = 0.5
"""[m] from a change within which a path is affected: a body's radius and a margin."""
MOVED_M = 0.25
"""[m] from a place within which a body counts as being at it."""


class OutdatedAttempt:
    """Watches one attempt that began in the `old` world."""

    def __init__(
        self, spec: TaskSpec, old: World, new: World, former_names: Mapping[str, str]
    ) -> None:
        renames = {name: former_names[name] for name in old.places if name in former_names}
        self._old = old
        self._old_names = {name: was for was, name in renames.items()}
        outlines = changed_floor(old, new, renames)
        self._is_everywhere = not all(one.line for one in outlines)
        sides: dict[str, list[geometry.Segment]] = {}
        for level, line in () if self._is_everywhere else outlines:
            sides.setdefault(level, []).extend(geometry.segments(line))
        self._sides = {level: np.array(one, np.complex128).T for level, one in sides.items()}
        places = (stop.place for stop in spec.stops if stop.place in old.places)
        self._has_moved_stop = any(has_moved(one, old, new, renames) for one in places)
        self._checked: Sequence[Pose2D] | None = None

    def in_old_names(self, conditions: RouteConditions) -> RouteConditions:
        """Return closed and blocked lanes by the names that the skill knows."""
        names = self._old_names
        if not names:
            return conditions
        return replace(
            conditions,
            closed=frozenset(renamed_lane(ends, names) for ends in conditions.closed),
            blockers=tuple(renamed_blocker(one, names) for one in conditions.blockers),
        )

    def is_affected(self, here: Pose2D, path: Sequence[Pose2D]) -> bool:
        """Whether the attempt must stop, given the path that its skill reports."""
        if self._has_moved_stop:
            return True
        if not path or path == self._checked:
            return False
        self._checked = path
        for level, poses in groupby((here, *path), lambda at: self._old.level_of(at.level)):
            if level not in self._sides:
                continue
            c, d = self._sides[level]
            middles, reach_m = (c + d) / 2, np.abs(d - c) / 2 + NEAR_M
            for a, b in geometry.segments([complex(at.x, at.y) for at in poses]):
                near = np.abs(middles - a) <= reach_m + abs(b - a)
                if near.any() and geometry.between_all(a, b, c[near], d[near]).min() < NEAR_M:
                    return True
        return self._is_everywhere


class InheritedPlace:
    """Remembers the last stop of an attempt, at which its steps without a stop belong."""

    def __init__(self) -> None:
        self._attempt: tuple[TaskId, int] | None = None
        self._place: tuple[str, Pose2D] | None = None
        self._before_driving: tuple[str, Pose2D] | None = None

    def begin(self, attempt: tuple[TaskId, int], spec: TaskSpec, world: World) -> None:
        """Take a new step or attempt."""
        if STANDING_CLEAR in spec.labels and attempt == self._attempt:
            return
        if AFTER_DRIVING in spec.labels and not spec.stops[-1].place:
            self._place = self._before_driving
        elif spec.stops or attempt != self._attempt or spec.kind == DRIVE:
            is_driven = spec.kind == DRIVE and attempt == self._attempt
            self._before_driving = (self._place or self._before_driving) if is_driven else None
            name = spec.stops[-1].place if spec.stops else ''
            self._place = (name, world.pose_of(name)) if name in world.places else None
        self._attempt = attempt

    def has_moved(self, world: World, former_names: Mapping[str, str]) -> bool:
        """Return whether a later version of the site has that stop elsewhere."""
        if self._place is None:
            return False
        name, was = self._place
        name = former_names.get(name, name)
        return name not in world.places or separation(was, world.pose_of(name)) > MOVED_M
