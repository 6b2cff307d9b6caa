# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lifts as timed transfers: when a cabin arrives, all that stands or lies in it is put into the
cabin's place on the new level, as it is. Half of a lift's waiting time is spent on each call."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.runtime.files.world_file import World

Array = NDArray[np.float64]

DOOR_S = 0.5
"""[s] from a cabin's arrival until it counts as open."""


@dataclass(frozen=True)
class Transfer:
    """A cabin has arrived: what is within `half_m` of `start` (2,) moves by `shift` (2,) [m]."""

    start: Array
    shift: Array
    half_m: float
    levels: tuple[str, str] = ('', '')
    """From which level, and to which."""

    def takes(self, positions: Array) -> list[int]:
        """The rows of positions (k, 2 or 3) that are in the cabin."""
        inside = np.hypot(*(positions[:, :2] - self.start).T) < self.half_m
        return list(np.flatnonzero(inside).tolist())


@dataclass
class _Cabin:
    stops: dict[str, Array]
    """(2,) [m] by level."""
    level: str
    goal: str
    next_goal: str
    remaining_s: float = 0.0


class Lifts:
    """All of a site, by name.

    Parameters
    ----------
    laid_out : the same places with the levels side by side, in a simulator that has one plane.
    """

    def __init__(self, site: World, laid_out: World | None = None) -> None:
        places = (laid_out or site).places
        self._lifts = site.lifts
        self._ranks = {level: rank for rank, level in enumerate(site.levels_upwards())}
        self._cabins: dict[str, _Cabin] = {}
        for name, lift in site.lifts.items():
            flat = {site.pose_of(stop).level: places[stop] for stop in lift.places}
            stops = {level: np.array((at.x, at.y)) for level, at in flat.items()}
            first = next(iter(stops))
            self._cabins[name] = _Cabin(stops, first, first, first)

    def open_at(self) -> tuple[str, ...]:
        """For each lift the level at which it stands open, or ''."""
        return tuple(
            '' if cabin.remaining_s > 0.0 or cabin.next_goal != cabin.level else cabin.level
            for cabin in self._cabins.values()
        )

    def call(self, lift: str, level: str) -> None:
        """Send a lift to a level, after the journey that it is on. Unknown names do nothing."""
        if lift in self._cabins and level in self._cabins[lift].stops:
            self._cabins[lift].next_goal = level

    def tick(self, period_s: float) -> Iterator[Transfer]:
        """Move the cabins on."""
        for name, cabin in self._cabins.items():
            lift = self._lifts[name]
            if cabin.remaining_s <= 0.0 and cabin.next_goal != cabin.level:
                cabin.goal = cabin.next_goal
                floors = abs(self._ranks[cabin.goal] - self._ranks[cabin.level])
                cabin.remaining_s = max(lift.wait_s / 2, DOOR_S) + floors * lift.travel_s
            cabin.remaining_s = max(0.0, cabin.remaining_s - period_s)
            if cabin.goal != cabin.level and cabin.remaining_s <= DOOR_S:
                levels = cabin.level, cabin.goal
                start, cabin.level = cabin.stops[cabin.level], cabin.goal
                yield Transfer(start, cabin.stops[cabin.goal] - start, lift.width / 2, levels)
