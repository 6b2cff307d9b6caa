# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of loads: one row for each, with the indexes that make its questions cheap."""

from __future__ import annotations

from collections.abc import Iterable

import msgspec
from msgspec.structs import replace

from muster.core.loads import UNDER_WAY, LoadEvent, in_words
from muster.core.types import Cargo, Pose2D, RobotId, Stop, TaskId

MOST_ENTRIES = 20
"""That a load's history keeps."""
REMEMBERED_CONTAINERS = 200


class Location:
    """Where a load can be. These are strings, so that a later release can add more."""

    PLACE, STATION, ROBOT, VEHICLE, LOAD = 'place', 'station', 'robot', 'vehicle', 'load'
    HANDED_OVER = 'handed_over'
    """A person or a machine has taken it from a robot."""
    GONE = 'gone'
    """Its station no longer has it, or an operator has taken it off the site."""
    UNKNOWN = 'unknown'
    OFF_SITE = (HANDED_OVER, GONE)


_WORDS = {
    Location.PLACE: ('', 'at'),
    Location.STATION: ('', 'in'),
    Location.LOAD: ('', 'inside'),
    Location.ROBOT: ('', 'on'),
    Location.VEHICLE: ('', 'on'),
    Location.HANDED_OVER: ('handed over', 'handed over at'),
    Location.GONE: ('off the site', 'gone from'),
    Location.UNKNOWN: ('unknown', 'unknown, last near'),
}


class LoadEntry(msgspec.Struct, frozen=True, omit_defaults=True):
    """One thing that has happened to a load."""

    event: str
    """picked, lost, left, missing, delivered, released, found, removed or reported."""
    time: float
    """[s] team time."""
    task_id: TaskId
    robot: RobotId = ''
    """Empty if an operator has reported it."""
    where: str = ''
    """The place, or else the position as `x,y` or `x,y@level`."""
    is_assumed: bool = False
    """The robot has not seen which load it was."""

    @classmethod
    def of(cls, task_id: TaskId, report: Cargo) -> LoadEntry:
        """Return the entry for a report."""
        where = in_words(report)
        return cls(report.event, report.time, task_id, report.robot, where, report.is_assumed)


class LoadRecord(msgspec.Struct, frozen=True):
    """A load that the team knows."""

    name: str
    history: tuple[LoadEntry, ...]
    """Oldest first, so the last entry has its last known place."""
    at: Pose2D | None = None
    """The position of that entry, if a robot has reported it."""
    location: str = ''
    """place, station, robot, vehicle, load, handed_over, gone or unknown."""
    holder: str = ''
    """The name of that place, station, robot, vehicle or load. Otherwise, where it was last."""
    contents: tuple[str, ...] = ()
    """The loads that are in it."""
    is_assumed: bool = False
    """Nobody has seen that it is there, or something has cast doubt on it since."""

    @property
    def whereabouts(self) -> str:
        """Where it is and what it holds, in words."""
        alone, before_holder = _WORDS.get(self.location, (self.location, self.location))
        words = f'{before_holder} {self.holder}' if self.holder else alone
        return f'{words}, with {", ".join(self.contents)}' if self.contents else words

    @property
    def summary(self) -> str:
        """The same for people, which also says if it is only assumed."""
        return self.whereabouts + ' (assumed)' * (self.is_assumed and bool(self.whereabouts))


class LoadRow(msgspec.Struct, frozen=True, omit_defaults=True):
    """All that the ledger knows of one load."""

    location: str
    holder: str
    """The name of the place, station, robot, vehicle or load. Otherwise, where it was last."""
    report: Cargo
    """The newest word of a robot or an operator. A station may have moved it since."""
    task_id: TaskId = ''
    history: tuple[LoadEntry, ...] = ()
    at: Pose2D | None = None
    """The position of the history's last entry."""

    @property
    def name(self) -> str:
        return self.report.name

    @property
    def was_moved(self) -> bool:
        """A robot or an operator has reported it."""
        return self.report.event != LoadEvent.REPORTED


Move = tuple[LoadRow | None, LoadRow | None]
"""A load's row before and after a change."""


class LoadTable:
    """The rows are in the order of their last change, and so is each index."""

    def __init__(self, rows: Iterable[LoadRow] = ()) -> None:
        self.rows: dict[str, LoadRow] = {}
        self.under_way: dict[str, LoadRow] = {}
        self.filled: set[str] = set()
        """The names of the loads that have contents."""
        self.version = 0
        """Grows with each change in this process."""
        self._by_holder: dict[tuple[str, str], dict[str, LoadRow]] = {}
        self._moves: list[Move] = []
        for row in rows:
            self._add(row)

    @property
    def has_moves(self) -> bool:
        return bool(self._moves)

    def take_moves(self) -> list[Move]:
        """Return the changes since the last call. Each command of the ledger ends with one."""
        moves, self._moves = self._moves, []
        return moves

    def count_at(self, station: str) -> int:
        return len(self._by_holder.get((Location.STATION, station), ()))

    def stored(self) -> tuple[LoadRow, ...]:
        return tuple(self.rows.values())

    def held_by(self, location: str, holder: str) -> list[LoadRow]:
        return list(self._by_holder.get((location, holder), {}).values())

    def containers_of(self, row: LoadRow) -> list[LoadRow]:
        """Return a load, the load that it is in, and so on outwards."""
        chain = [row]
        while (
            row.location == Location.LOAD and (row := self.rows.get(row.holder, row)) not in chain
        ):
            chain.append(row)
        return chain

    def outermost(self, name: str) -> LoadRow | None:
        """Return the row that says where on the site a load is."""
        return self.containers_of(self.rows[name])[-1] if name in self.rows else None

    def contents_of(self, name: str) -> list[LoadRow]:
        """Return the loads in a load, at any depth."""
        found = self.held_by(Location.LOAD, name)
        for row in found:
            found.extend(self.held_by(Location.LOAD, row.name) if row.name != name else ())
        return found

    def put(self, row: LoadRow, former_name: str = '') -> None:
        """Replace a load's row. With `former_name`, the load was known by another name."""
        before = self.discard(former_name or row.name)
        if former_name and (namesake := self.discard(row.name)) is not None:
            self._moves.append((namesake, None))
        self._moves.append((before, row))
        self._add(row)

    def _add(self, row: LoadRow) -> None:
        self.rows[row.name] = row
        self._by_holder.setdefault((row.location, row.holder), {})[row.name] = row
        if row.location == Location.LOAD:
            self.filled.add(row.holder)
        if row.report.event in UNDER_WAY:
            self.under_way[row.name] = row

    def locate(
        self, name: str, location: str, holder: str, at: float, is_assumed: bool = False
    ) -> None:
        """Record where a load is by the word of something that is no robot or operator."""
        row = self.rows.get(name)
        if row is not None and row.was_moved:
            self.put(replace(row, location=location, holder=holder))
        elif location in Location.OFF_SITE and (Location.LOAD, name) not in self._by_holder:
            self.remove(name)
        else:
            place = holder if location in (Location.PLACE, Location.STATION) else ''
            report = Cargo(name, '', 0, Stop(), event=LoadEvent.REPORTED, time=at, place=place)
            self.put(LoadRow(location, holder, replace(report, is_assumed=is_assumed)))

    def pass_on(self, names: Iterable[str], task_id: TaskId, heir: TaskId) -> None:
        """Make a task's loads those of another task. That is no move."""
        for row in filter(None, map(self.rows.get, names)):
            if row.task_id == task_id:
                self.discard(row.name)
                self._add(replace(row, task_id=heir))

    def remove(self, name: str) -> None:
        """Record that a load has left, and keep nothing of it."""
        self._moves.append((self.discard(name), None))

    def discard(self, name: str) -> LoadRow | None:
        """Return a load's row and forget it. That is no move."""
        self.version += 1
        self.under_way.pop(name, None)
        if (row := self.rows.pop(name, None)) is not None:
            others = self._by_holder[row.location, row.holder]
            del others[name]
            if not others:
                del self._by_holder[row.location, row.holder]
                if row.location == Location.LOAD:
                    self.filled.remove(row.holder)
        return row
