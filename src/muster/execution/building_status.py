# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot and the controllers of doors and lifts tell each other, in any protocol."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

STATE_S = 3.0
"""[s] after which a door or a lift whose state has not been repeated counts as shut."""


class DoorSession(NamedTuple):
    """A robot's request for an open door, which a supervisor keeps until it is withdrawn."""

    door: str
    requester: str
    stamp_ns: int
    """Of its newest repetition, on the requester's clock."""


@dataclass(frozen=True)
class Needs:
    """What a robot needs of the building at this moment."""

    doors: frozenset[str] = frozenset()
    lift: str = ''
    level: str = ''
    """Where the lift is to stand with open doors."""
    abandoned_doors: frozenset[DoorSession] = frozenset()
    abandoned_lifts: frozenset[str] = frozenset()
    """Sessions of the team that nobody uses any more, and that are safe to end."""


@dataclass
class BuildingStatus:
    """What controllers last told. A door that none has named is taken to open by itself."""

    is_door_open: dict[str, bool] = field(default_factory=dict)
    lift_open_at: dict[str, str] = field(default_factory=dict)
    """The level at which each lift stands open for this team; empty if at none."""
    out_of_service: set[str] = field(default_factory=set)
    """The lifts that take no calls, as in a fire. One that stands open is only to be left."""
    door_sessions: frozenset[DoorSession] = frozenset()
    lift_sessions: set[str] = field(default_factory=set)
    """What supervisors keep for this team. Controllers whose requests expire report none."""
    _doors_heard_at: dict[str, float] = field(default_factory=dict, compare=False, init=False)
    _lifts_heard_at: dict[str, float] = field(default_factory=dict, compare=False, init=False)
    _now: float = field(default=-math.inf, compare=False, init=False)

    def hear(
        self,
        doors: Mapping[str, bool],
        lifts: Mapping[str, str],
        out_of_service: Iterable[str] = (),
    ) -> None:
        """Take a controller's report. It is dated to the last call of `expire`, so it never seems
        newer than it is."""
        self.is_door_open.update(doors)
        self.lift_open_at.update(lifts)
        self.out_of_service = self.out_of_service.difference(lifts).union(out_of_service)
        self._doors_heard_at.update(dict.fromkeys(doors, self._now))
        self._lifts_heard_at.update(dict.fromkeys(lifts, self._now))

    def expire(self, now: float) -> None:
        """Take the doors and lifts whose controllers have fallen silent to be shut."""
        self._now = now
        for door, heard_at in self._doors_heard_at.items():
            if abs(now - heard_at) > STATE_S:
                self.is_door_open[door] = False
        for lift, heard_at in self._lifts_heard_at.items():
            if abs(now - heard_at) > STATE_S:
                self.lift_open_at[lift] = ''
