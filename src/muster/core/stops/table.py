# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of emergency stops, which members merge in any order and any number of times.

It is an observed-remove set: a release ends particular stops, named by their keys. No order of
arrival can therefore make it end another stop, or bring back one that it has ended.
"""

from __future__ import annotations

import hashlib
import heapq
from collections.abc import Collection, Iterable
from typing import Annotated, TypeAlias

import msgspec
from msgspec.structs import replace

from muster.core.stops.requests import FOR_ALL

KEPT_ENDS = 2048
"""Ended stops and releases that a member remembers."""
RECENT = 8
"""The newest of them, which go into every message and into the ledger."""
LAST_NUMBER = 2**53

Key: TypeAlias = str
Number: TypeAlias = Annotated[int, msgspec.Meta(ge=0, le=LAST_NUMBER)]
"""A logical clock. It decides only what is forgotten first."""


def key_of(*parts: str) -> Key:
    """Return a short name that every member derives alike."""
    return hashlib.blake2b(ascii(parts).encode(), digest_size=8).hexdigest()


class OpenStop(msgspec.Struct, frozen=True):
    """A stop that still holds at least one robot or vehicle."""

    request_id: str
    robots: tuple[str, ...]
    is_for_all: bool = False
    """It also holds robots that are not named, such as one that joins."""
    released: tuple[str, ...] = ()

    @property
    def is_by_name(self) -> bool:
        """Only a release by name ends it. A late copy of a stop of all names robots too."""
        return not (self.is_for_all or self.request_id.endswith(FOR_ALL))

    def holds(self, robot: str) -> bool:
        return (self.is_for_all or robot in self.robots) and robot not in self.released

    def merge(self, other: OpenStop) -> OpenStop:
        """Combine two copies of the same stop."""
        return OpenStop(
            max(self.request_id, other.request_id),
            tuple(sorted({*self.robots, *other.robots})),
            self.is_for_all or other.is_for_all,
            tuple(sorted({*self.released, *other.released})),
        )


class Release(msgspec.Struct, frozen=True, order=True, array_like=True):
    """Tells a robot who released it, for its record. No robots means all."""

    number: Number
    request_id: str
    robots: tuple[str, ...]


class Stops(msgspec.Struct, frozen=True):
    """All that one member, one message or the ledger says about stops."""

    open: dict[Key, OpenStop]
    ended: dict[Key, Number] = {}
    """The keys of stops that hold nobody any more, and of releases."""
    releases: tuple[Release, ...] = ()

    def holds(self, robot: str) -> bool:
        """Return whether a robot or vehicle is stopped."""
        return any(stop.holds(robot) for stop in self.open.values())

    def held_by_name(self) -> set[str]:
        """Return the robots and vehicles that a release of all does not free."""
        stops = (stop for stop in self.open.values() if stop.is_by_name)
        return {robot for stop in stops for robot in stop.robots if stop.holds(robot)}

    def knows(self, key: Key) -> bool:
        return key in self.open or key in self.ended

    def merge(self, other: Stops) -> Stops:
        """Return all that either table knows."""
        ended = self.ended | {k: max(n, self.ended.get(k, 0)) for k, n in other.ended.items()}
        stops = {}
        for key in sorted((self.open.keys() | other.open.keys()) - ended.keys()):
            copies = [table.open[key] for table in (self, other) if key in table.open]
            stop = copies[0].merge(copies[-1])
            if any(map(stop.holds, stop.robots)):
                stops[key] = stop
            else:
                ended[key] = self._next_number()
        releases = sorted({*self.releases, *other.releases})[-RECENT:]
        return Stops(stops, _newest(ended, KEPT_ENDS), tuple(releases))

    def release(self, request_id: str, keys: Iterable[Key], robots: Collection[str]) -> Stops:
        """Return the table after some open stops were ended for these robots, or else for all."""
        number, key = self._next_number(), key_of(request_id)
        stops = {}
        for one in keys:
            stop = self.open[one]
            stops[one] = replace(stop, released=tuple(filter(stop.holds, robots or stop.robots)))
        is_news = any(stop.released for stop in stops.values())
        notes = (Release(number, request_id, tuple(sorted(robots))),) if is_news else ()
        ended = {key: self.ended.get(key, number)} if request_id else {}
        return self.merge(Stops(stops, ended, notes))

    def lost_by_name(self, other: Stops, me: str) -> dict[Key, OpenStop]:
        """Return new stops for the robots that `other` would free without a release by name.

        A member of release 0.7.0 ends stops by name with a release of all. An end has the number
        of its release. If `other` no longer lists that far back, `me` stays stopped.
        """
        news = [one for one in other.releases if one not in self.releases]
        of_all = {one.number for one in other.releases if not one.robots}
        unlisted = other.releases[0].number if len(other.releases) >= RECENT else -1

        def is_lost(key: Key, robot: str) -> bool:
            if (number := other.ended.get(key)) is None:
                return False
            is_in_doubt = number in of_all or (robot == me and number <= unlisted)
            return is_in_doubt and not any(robot in x.robots and x.number >= number for x in news)

        stops = {}
        for old, stop in self.open.items():
            for robot in filter(stop.holds, stop.robots if stop.is_by_name else ()):
                key = old
                while is_lost(key, robot):
                    key = key_of(key, robot)  # Every member derives the same stop.
                if key != old:
                    stops[key] = OpenStop(stop.request_id, (robot,))
        return stops

    def folded(self) -> Stops:
        """Return the table with one new stop of each kind in place of all open ones."""
        stops = {}
        for is_by_name in {stop.is_by_name for stop in self.open.values()}:
            kind = Stops({k: x for k, x in self.open.items() if x.is_by_name == is_by_name})
            named = sorted({x for one in kind.open.values() for x in (*one.robots, *one.released)})
            stop = OpenStop(
                max(one.request_id for one in kind.open.values()),
                tuple(filter(kind.holds, named)),
                any(one.is_for_all for one in kind.open.values()),
                tuple(robot for robot in named if not kind.holds(robot)),
            )
            stops[key_of(repr(stop), *kind.open)] = stop
        return self.merge(Stops(stops, dict.fromkeys(self.open, self._next_number())))

    def summary(self, asked: Iterable[Key] = ()) -> Stops:
        """Return the open stops, the newest ends, and the ends of the stops that are asked for."""
        ends = {key: self.ended[key] for key in asked if key in self.ended}
        return replace(self, ended=_newest(self.ended, RECENT) | ends)

    def _next_number(self) -> int:
        return min(max(self.ended.values(), default=0) + 1, LAST_NUMBER)


NO_STOPS = Stops({})


def _newest(ended: dict[Key, int], count: int) -> dict[Key, int]:
    if len(ended) <= count:
        return ended
    return dict(heapq.nlargest(count, ended.items(), key=lambda item: item[::-1]))
