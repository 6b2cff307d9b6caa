# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot and the controllers of doors and lifts tell each other, in any protocol.

A state is unknown for these causes.

- Never heard: No controller has named it since the robot started. A door with
  `has_controller: false` opens by itself until then.
- Silent: Its last state came more than 3 s ago.
- Stale: Its stamp has not changed for 3 s, or a state that opens it is older than the one before.
  A stamp of zero is not checked. The controller's clock is compared only with itself, so a steady
  delay is not noticed.
- Invalid: A door is listed as both open and shut, or as offline. A lift's level is missing or none
  of its stops.
- Contradictory: Within 1.2 s it is reported open, shut and open again, or open on two levels. It
  counts again when its states have agreed for 2 s.

A lift that Open-RMF reports in fire, emergency or offline mode is out of service. Its robot ends
the session, calls no more, and reports the lift as an obstacle, so that the team takes another.
Only a report of the human or the AGV mode ends that.

A robot in the cabin walks out as soon as the doors open on any level. One that waits outside gives
its task back after 30 s.

The robot leaves only on floor that it holds, so it stays where it is without a leader or under an
emergency stop. `/building/state` has no modes: with such a controller, a robot backs out of the
door of a lift that is no longer open for it, but goes on calling. A lift's mode starts no
evacuation.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

STATE_S = 3.0
"""[s] after which a door or a lift whose state has not been repeated counts as shut."""
FLIP_S = 1.2
"""[s] in which no door shuts and opens again, and no lift opens on two levels. It exceeds the
longest period of a controller, so two that disagree are noticed."""
DISPUTED_S = 2.0
"""[s] for which reports must agree after that."""
OPEN = 'open'

NEVER_HEARD = 'no controller has reported it'
SILENT = 'its controller is silent'
STALE = 'the stamps of its states do not advance'
INVALID = 'its state is invalid or unknown'
DISPUTED = 'its states contradict each other'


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


class Stamp(NamedTuple):
    """A report's time on its controller's clock, which is compared only with itself."""

    topic: str = ''
    seconds: float = 0.0
    """0 if the controller stamps nothing."""


NO_STAMP = Stamp()


class _Reports:
    """Those of one door or lift. A state says where it is open, and is empty while it is shut."""

    def __init__(self) -> None:
        self._state: str | None = None
        self._heard_at = self._fresh_at = self._open_at = self._disputed_until = -math.inf
        self._stamps: dict[str, tuple[float, float]] = {}
        """By topic: the last stamp, and when it came first."""

    def take(self, state: str | None, stamp: Stamp, now: float) -> None:
        """None stands for an invalid state."""
        last, came_at = self._stamps.get(stamp.topic, (-math.inf, now))
        self._heard_at = now
        self._fresh_at = came_at if stamp.seconds and stamp.seconds == last else now
        self._stamps[stamp.topic] = stamp.seconds, self._fresh_at
        if state != self._state:
            if now < self._disputed_until or (state and abs(now - self._open_at) < FLIP_S):
                self._disputed_until = now + DISPUTED_S
            if state and 0 < stamp.seconds < last:  # it came late, or its sender has restarted
                self._fresh_at = -math.inf
                self._stamps[stamp.topic] = stamp.seconds, -math.inf
        self._state, self._open_at = state, now if state else self._open_at

    def doubt(self, now: float) -> str:
        """Why the last state does not count; empty if it does."""
        if abs(now - self._heard_at) > STATE_S:
            return SILENT
        if self._state is None:
            return INVALID
        if now < self._disputed_until <= now + DISPUTED_S:
            return DISPUTED
        return STALE if abs(now - self._fresh_at) > STATE_S else ''

    def state(self, now: float) -> str:
        return self._state if self._state and not self.doubt(now) else ''


@dataclass
class BuildingStatus:
    """What controllers last told. A door or a lift whose reports are in doubt counts as shut."""

    is_door_open: dict[str, bool] = field(default_factory=dict)
    lift_open_at: dict[str, str] = field(default_factory=dict)
    """The level at which each lift stands open for this team; empty if at none."""
    out_of_service: set[str] = field(default_factory=set)
    """The lifts that take no calls, as in a fire. One that stands open is only to be left."""
    door_sessions: frozenset[DoorSession] = frozenset()
    lift_sessions: set[str] = field(default_factory=set)
    """What supervisors keep for this team. Controllers whose requests expire report none."""
    alert: str = field(default='', compare=False, init=False)
    """About the doors and lifts that have held the body up, for as long as they are in doubt."""
    doubts: dict[tuple[str, str], str] = field(default_factory=dict, compare=False, init=False)
    """The same for each of them, by its kind and name. Replaced as a whole."""
    _doors: dict[str, _Reports] = field(default_factory=dict, compare=False, init=False)
    _lifts: dict[str, _Reports] = field(default_factory=dict, compare=False, init=False)
    _out_at: dict[str, float] = field(default_factory=dict, compare=False, init=False)
    _now: float = field(default=-math.inf, compare=False, init=False)

    def hear(
        self,
        doors: Mapping[str, bool | None],
        lifts: Mapping[str, str | None],
        out_of_service: Collection[str] | None = None,
        stamp: Stamp = NO_STAMP,
    ) -> None:
        """Take a controller's report. It is dated to the last call of `expire`, so it never seems
        newer than it is.

        Parameters
        ----------
        doors, lifts : None for one whose state is invalid.
        out_of_service : None if the report says nothing about modes.
        """
        now = self._now
        for name, is_open in doors.items():
            reports = self._doors[name] = self._doors.get(name) or _Reports()
            reports.take(None if is_open is None else OPEN if is_open else '', stamp, now)
            self.is_door_open[name] = bool(reports.state(now))
        for name, level in lifts.items():
            reports = self._lifts[name] = self._lifts.get(name) or _Reports()
            reports.take(level, stamp, now)
            self.lift_open_at[name] = reports.state(now)
            if out_of_service is None:
                continue
            if name in out_of_service:
                self.out_of_service.add(name)
                self._out_at[name] = now
            elif not (reports.doubt(now) or abs(now - self._out_at.get(name, math.inf)) < FLIP_S):
                self.out_of_service.discard(name)

    def hear_lists(
        self,
        open_doors: Sequence[str],
        shut_doors: Sequence[str],
        lifts: Sequence[str],
        levels: Sequence[str],
        stamp: Stamp = NO_STAMP,
    ) -> None:
        """Take the fields of a `BuildingState`."""
        doors: dict[str, bool | None] = dict.fromkeys(open_doors, True)
        doors |= {name: None if name in doors else False for name in shut_doors}
        open_at: dict[str, str | None] = {}
        for index, name in enumerate(lifts):
            level = levels[index] if len(levels) == len(lifts) else None
            open_at[name] = level if open_at.get(name, level) == level else None
        self.hear(doors, open_at, None, stamp)

    def expire(self, now: float) -> None:
        """Take the doors and lifts whose reports have become too old to be shut."""
        self._now = now
        for door, reports in self._doors.items():
            if self.is_door_open[door] and reports.doubt(now):
                self.is_door_open[door] = False
        for lift, reports in self._lifts.items():
            if reports.doubt(now):
                self.lift_open_at[lift] = ''

    def doubt(self, name: str, is_lift: bool) -> str:
        """Why the state of a door or a lift is not known; empty if it is."""
        reports = (self._lifts if is_lift else self._doors).get(name)
        if reports is not None:
            return reports.doubt(self._now)
        return '' if name in (self.lift_open_at if is_lift else self.is_door_open) else NEVER_HEARD
