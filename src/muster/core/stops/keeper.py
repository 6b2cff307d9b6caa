# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One member's copy of the table of stops, and the rules by which requests change it.

The keeper needs no coordinator, so a robot stops even if that hangs. After each call, and after
each step of the `Host`, a driver must

1. hold the body while `is_stopped`, before the body uses any new lease or floor;
2. store `known` if it is another object than before, and start the next process with it;
3. record what `take_notes` returns.

A stop by name and a stop of all are two facts. A release of all ends only the second, and a
release by name frees its robots from both.

Where the order of a stop and a release is in doubt, the stop wins, and you release once more:

- A release ends no stop that none of its hearers knew, such as one from the other side of a
  partition.
- A released robot stops again if it hears the operator's own stop again. End a waiting `muster
  estop` before you release.
- A member remembers 2,048 ended stops and releases. A robot that was switched off while stopped,
  and has missed more than that, brings its stop back. For a stop by name, missing 8 releases
  after its own can be enough.
- When very many stops are open, they are folded into one new stop of each kind.
- A robot whose `stops.json` is damaged starts stopped.

In a team with `operators`, a robot enters a release when it has verified the signature. It
releases itself, or ends the stop of all if the signed request was for all. Teammates believe it
because of the team key, which such a team must have.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable
from contextlib import AbstractContextManager, nullcontext
from typing import NamedTuple

from msgspec.structs import replace

from muster.core.stops.requests import (
    FOR_ALL,
    age_in,
    earliest_in,
    is_for_all,
    reading_text,
    still_stopped_text,
)
from muster.core.stops.table import NO_STOPS, Key, OpenStop, Stops, key_of
from muster.core.types import RequestId, RobotId

SPARE_STOPS = 32
"""Open stops, beyond one for each member, from which they are folded into one."""
REMEMBERED = 256
"""Requests whose repetitions are not recorded again."""
STOPPED_AGAIN = 'it was stopped again since, or has only now heard of a stop: release it again'
STALE_SIGNATURE = 'it was stopped or restarted after this release was signed: release it again'


class Note(NamedTuple):
    """A stop or a release of this robot, for its events and its archive."""

    request_id: RequestId
    is_release: bool


class StopKeeper:
    """Keeps the stops that a process knows. All times are of its steady clock.

    Parameters
    ----------
    members : the robots and vehicles that can be stopped, as far as is known at the start.
    secret : differs for each process, and cannot be guessed.
    stored : `known` of the previous process.
    lock : a reentrant one, if several threads call.
    stored_at : no stop of `stored` became known later than this.
    team : the name by which a driver tells the releases of other teams from its own.
    """

    def __init__(
        self,
        me: RobotId,
        members: Iterable[RobotId],
        secret: str,
        stored: Stops = NO_STOPS,
        lock: AbstractContextManager[object] | None = None,
        stored_at: float = -math.inf,
        team: str = '',
    ) -> None:
        self.me, self.team = me, team
        self.known = stored
        self.committed = NO_STOPS
        """The table of the highest ledger that this member has."""
        self._members = frozenset(members)
        self._absent: frozenset[RobotId] = frozenset()
        self._has_body = me in self._members
        self.is_stopped = self._has_body and stored.holds(me)
        self._secret, self._lock = secret, lock or nullcontext()
        self._heard_at = dict.fromkeys(stored.ended, -math.inf)
        """When each stop and release first became known here."""
        self._heard_at |= dict.fromkeys(stored.open, stored_at)
        self._now = -math.inf
        self._stops_heard = 0
        self._notes: list[Note] = []
        self._noted: dict[Note, None] = {}

    # Operators' requests

    def stop(self, request_id: RequestId, robots: Collection[RobotId], now: float) -> None:
        """Take a stop of these robots, or else of all. It need not concern this member."""
        with self._lock:
            if len(self.known.open) > SPARE_STOPS + len(self._members):
                self._become(self.known.folded(), now)
            name = request_id or self._nonce()
            is_copy = request_id.endswith(FOR_ALL) or self.known.knows(key_of(name, ''))
            self._add(name, request_id, () if is_copy else robots, now)
            is_of_all = is_for_all(request_id, robots) or key_of(name, '') in self.known.open
            if self._is_among(robots) and not self._is_held(by_name=not is_of_all):
                # The operator still asks for a stop that was released, or uses its id again.
                self._noted.pop(Note(request_id, False), None)
                self._add(self._nonce(), request_id, robots, now)

    def clock_query(
        self, request_id: RequestId, robots: Collection[RobotId], challenge: str, now: float
    ) -> str:
        """Return a reading of the clock if a release may or may not be older than a stop that it
        would end. The driver then sends that to the client, and ignores this copy."""
        process = key_of(self._secret, 'clock')
        if (earliest := earliest_in(challenge, process)) is None:
            return ''
        latest, whom = now - age_in(challenge), () if request_id.endswith(FOR_ALL) else robots
        with self._lock:
            stops = (
                x for k, x in self.known.open.items() if earliest <= self._heard_at[k] <= latest
            )
            is_in_doubt = any(stop.holds(one) for stop in stops for one in whom or stop.robots)
        return reading_text(process, now) if is_in_doubt else ''

    def release(
        self, request_id: RequestId, robots: Collection[RobotId], now: float, age_s: float = 0.0
    ) -> str:
        """Take a release that needs no signature, or whose signature is verified.

        It ends only stops that were known here both when it was ordered, `age_s` ago, and when
        it first became known. Returns why it has failed for this robot, or nothing.
        """
        with self._lock:
            return self._release(request_id, robots, self._advance(now) - age_s, now)

    def challenge(self, now: float, age_s: float) -> str:
        """Return what an operator must sign. It is void after any new stop, and a restart."""
        with self._lock:
            return f'{self._nonce()}:{self._advance(now) - age_s!r}'

    def release_signed(
        self, request_id: RequestId, challenge: str, refusal: Callable[[], str], now: float
    ) -> str:
        """As `release`, for this robot. `refusal` says what is wrong with the signature."""
        with self._lock:
            nonce, _, moment = challenge.partition(':')
            if nonce != self._nonce():
                if Note(request_id, True) not in self._noted:
                    return STALE_SIGNATURE
                return self._failure(request_id.endswith(FOR_ALL))
            try:
                ordered_at = float(moment)
            except ValueError:
                return STALE_SIGNATURE
            return refusal() or self._release(request_id, (self.me,), ordered_at, now)

    def release_vehicle(self, request_id: RequestId, vehicle: RobotId, now: float) -> None:
        """Take a release, after a signature over the vehicle's own challenge was verified."""
        self.release(request_id if request_id.endswith(FOR_ALL) else '', (vehicle,), now)

    def remark(self, request_id: RequestId, robots: Collection[RobotId]) -> str:
        """Return the message for a release that has succeeded: whom it leaves stopped."""
        with self._lock:
            held = self.known.held_by_name() & self._members
        return still_stopped_text(held) if is_for_all(request_id, robots) else ''

    def is_team_stopped(self, committed: Stops | None, vehicles: Collection[RobotId]) -> bool:
        """Return whether a stop of all still holds a member, or every robot is stopped by name."""
        with self._lock:
            table, members = self.known.merge(committed or NO_STOPS), self._members
        if any(x.is_for_all and any(map(x.holds, members)) for x in table.open.values()):
            return True
        robots = members.difference(vehicles)
        return bool(robots) and all(map(table.holds, robots))

    def is_committed(self, request_id: RequestId, robots: Collection[RobotId]) -> bool:
        """Return whether the team's ledger has a stop of these robots, or else of all."""
        return all(self.committed.knows(key_of(request_id, one)) for one in robots or ('',))

    def take_notes(self) -> list[Note]:
        with self._lock:
            notes, self._notes = self._notes, []
            return notes

    # Teammates and ledgers

    def learn(self, table: Stops, now: float) -> None:
        """Take what a teammate or a ledger says."""
        with self._lock:
            if lost := self.known.lost_by_name(table, self.me):
                table = replace(table, open=lost | table.open)
            self._become(self.known.merge(table), now)

    def set_members(
        self, members: Iterable[RobotId], now: float, absent: Iterable[RobotId] = ()
    ) -> None:
        """Take the robots and vehicles that can be stopped now. Those that are `absent` from the
        team may join it, so a stop that names one is kept for it."""
        with self._lock:
            self._absent = self._absent.union(self._members, absent)
            self._members = frozenset(members) | (self._members & {self.me})
            self._become(self.known, now)

    # Within

    def _add(
        self, name: str, request_id: RequestId, robots: Collection[RobotId], now: float
    ) -> None:
        """Each named robot gets a stop of its own, since a repetition names only the silent."""
        stops: dict[Key, OpenStop] = {}
        if not robots:
            stops[key_of(name, '')] = OpenStop(request_id, tuple(self._members), is_for_all=True)
        for robot in (self._members | self._absent).intersection(robots):
            stops[key_of(name, robot)] = OpenStop(request_id, (robot,))
        if not all(map(self.known.knows, stops)):
            self.learn(Stops(stops), now)

    def _release(
        self, request_id: RequestId, robots: Collection[RobotId], ordered_at: float, now: float
    ) -> str:
        ordered_at = min(ordered_at, self._heard_at.get(key_of(request_id), math.inf))
        older = [key for key in self.known.open if self._heard_at[key] < ordered_at]
        if is_of_all := is_for_all(request_id, robots):
            older = [key for key in older if not self.known.open[key].is_by_name]
        named = self._members.union(*(one.robots for one in self.known.open.values()))
        whom = frozenset() if is_of_all else named.intersection(robots)
        was_stopped = self.is_stopped
        if is_of_all or whom:
            self._become(self.known.release(request_id, older, whom), now, request_id)
        if self._is_among(robots) and not was_stopped:
            self._note(Note(request_id, True))
        return self._failure(is_of_all)

    def _failure(self, is_of_all: bool) -> str:
        """Say why a release has left this robot in a stop that it was meant to end."""
        is_held = self._is_held(by_name=False) if is_of_all else self.is_stopped
        return STOPPED_AGAIN if is_held else ''

    def _is_held(self, by_name: bool) -> bool:
        stops = (stop for stop in self.known.open.values() if stop.is_by_name == by_name)
        return self._has_body and any(stop.holds(self.me) for stop in stops)

    def _become(self, table: Stops, now: float, released_by: RequestId | None = None) -> None:
        # A stop of all lasts until every member that anybody knows has been released.
        widened = {
            key: replace(stop, robots=tuple(self._members))
            for key, stop in table.open.items()
            if stop.is_for_all and not self._members.issubset(stop.robots)
        }
        table = table.merge(Stops(widened)) if widened else table
        if table == self.known:
            return
        now, was_stopped = self._advance(now), self.is_stopped
        new = [stop for key, stop in table.open.items() if key not in self.known.open]
        self._stops_heard += len(new)
        self._heard_at = {key: self._heard_at.get(key, now) for key in (*table.open, *table.ended)}
        self.known, self.is_stopped = table, self._has_body and table.holds(self.me)
        for stop in new:
            if self._has_body and stop.holds(self.me):
                self._note(Note(stop.request_id, False))
        if was_stopped and not self.is_stopped:
            own = (x.request_id for x in reversed(table.releases) if self._is_among(x.robots))
            self._note(Note(next(own, '') if released_by is None else released_by, True))

    def _note(self, note: Note) -> None:
        if note not in self._noted:
            self._notes.append(note)
        if note.request_id:
            self._noted[note] = None
        if len(self._noted) > REMEMBERED:
            del self._noted[next(iter(self._noted))]

    def _is_among(self, robots: Collection[RobotId]) -> bool:
        return self._has_body and (not robots or self.me in robots)

    def _nonce(self) -> str:
        return key_of(self._secret, str(self._stops_heard))

    def _advance(self, now: float) -> float:
        """Return a time after all earlier ones, so that calls at one instant keep their order."""
        self._now = max(now, math.nextafter(self._now, math.inf))
        return self._now
