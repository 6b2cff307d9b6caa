# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks that a new version of the site leaves closures, rules, loads and tasks on their floor.

All of them name places. An importer numbers the places that have no name, so after an edit of its
source the same name may stand for another place.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import numpy as np

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.loads.history import table_of
from muster.core.ledger.loads.table import Location
from muster.core.segments import to_segment
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import RouteConditions, lane
from muster.core.types import TEAM, Pose2D, TaskSpec, separation

SAME_FLOOR_M = 0.25
"""[m] within which two positions are the same piece of floor."""
MOST_LOADS = 4
"""Of one station, that a conflict names."""


class _Places:
    """Finds places by position. An import may move thousands of names at once."""

    def __init__(self, places: Mapping[str, Pose2D]) -> None:
        self._places = list(places.items())
        self._points = np.array([complex(at.x, at.y) for at in places.values()])

    def names_at(self, at: Pose2D) -> list[str]:
        near = np.flatnonzero(np.abs(self._points - complex(at.x, at.y)) <= SAME_FLOOR_M)
        return [name for name, pose in map(self._places.__getitem__, near) if _is_same(pose, at)]


class FloorChange:
    """Compares two versions of a site. `renames` has the new names by the old ones."""

    def __init__(
        self, old: CoordinatorConfig, new: CoordinatorConfig, renames: Mapping[str, str]
    ) -> None:
        self._old, self._new, self._renames = old, new, renames
        self._before, self._after = _Places(old.roadmap.places), _Places(new.roadmap.places)

    def moved_closures(self, ledger: Ledger) -> Iterator[str]:
        """Find the closed lanes that the new version lacks, or has on other floor."""
        old, new = self._old.roadmap, self._new.roadmap
        for a, b in sorted(ledger.closed_lanes & old.lanes):
            ends = lane(self._name(a), self._name(b))
            if ends not in new.lanes:
                yield (
                    f'the lane {a} to {b} is closed, and the new file does not have it; keep the '
                    'lane, or open it first'
                )
            elif not all(
                _is_on(old.places[x], *map(new.places.__getitem__, ends)) for x in (a, b)
            ):
                yield (
                    f'the lane {a} to {b} is closed, and the new file has it on other floor; keep '
                    'its places where they are, or open it first and close the right lane after '
                    'the change'
                )

    def conflicts(self, ledger: Ledger, robots_at: Mapping[str, Pose2D]) -> Iterator[str]:
        """Find what else would get to other floor, and what would be cut off."""
        uses = dict(_uses(ledger))
        for name, (user, remedy) in uses.items():
            if self._is_passed_on(name):
                yield (
                    f'{user}: the new file gives the name {name} to another place, '
                    f'{_where(self._new.roadmap.places[self._name(name)])} instead of '
                    f'{_where(self._old.roadmap.places[name])}; keep the names of places, or '
                    f'first {remedy}'
                )
        yield from self._moved_stock(ledger)
        yield from self._moved_rules()
        former = ledger.duty.sites.former_names if ledger.duty.sites is not None else {}
        users = {x: 'a dock' for x in self._old.docks if self._name(x) in self._new.docks}
        users |= {former.get(x, x): f'the home of {k}' for k, x in self._old.home_places.items()}
        users |= dict.fromkeys(ledger.station_configs(), 'a station')
        users |= {name: f'used by {user}' for name, (user, _) in uses.items()}
        yield from self._cut_off(users, robots_at)

    def _moved_stock(self, ledger: Ledger) -> Iterator[str]:
        """Find the stations that would be moved away from their loads. Equipment that reports
        its loads has them wherever it stands."""
        for name, station in ledger.stations.items():
            was, now = self._old.roadmap.places.get(name), self._new.roadmap.places.get(name)
            holds = station.available and not station.config.is_reported
            if holds and was and now and not _is_same(was, now):
                loads = ', '.join(station.loads[:MOST_LOADS]) or 'a load'
                yield (
                    f'{name} holds {loads} at {_where(was)}, and would move to {_where(now)}; '
                    f'first empty it, and report that with `muster station set {name}`'
                )

    def _name(self, place: str) -> str:
        return self._renames.get(place, place)

    def _is_passed_on(self, name: str) -> bool:
        """Whether a name goes to another place. A place that is moved neither takes the position
        of another one, nor leaves its own to one."""
        before, after = self._old.roadmap.places, self._new.roadmap.places
        was, now = before.get(name), after.get(self._name(name))
        if was is None or now is None or name in self._renames or _is_same(was, now):
            return False
        return bool(self._after.names_at(was) or self._before.names_at(now))

    def _moved_rules(self) -> Iterator[str]:
        """Find the rules that keep the names of their lane, and so leave its floor without one."""
        before, after = self._old.roadmap, self._new.roadmap
        rules = set(_lane_rules(self._new))
        for rule, a, b in sorted(rules.intersection(_lane_rules(self._old))):
            if self._is_passed_on(a) or self._is_passed_on(b):
                starts, ends = (self._after.names_at(before.places[x]) for x in (a, b))
                there = [(x, y) for x in starts for y in ends if lane(x, y) in after.lanes]
                if there and not any((rule, *one) in rules for one in there):
                    yield (
                        f'{rule} names the lane {a} to {b}, which the new file has on other '
                        f'floor; name the lane {" to ".join(there[0])} there'
                    )

    def _cut_off(self, users: Mapping[str, str], robots_at: Mapping[str, Pose2D]) -> Iterator[str]:
        """Find the places and robots that lose the way to the other places in use, or back.
        Closures and areas do not count: the work that they bar waits."""
        old, new = (one.roadmap.under(RouteConditions()) for one in (self._old, self._new))
        by_size = sorted(new.circuits(), key=len)
        circuit_of = {name: n for n, names in enumerate(by_size) for name in names}
        for circuit in old.circuits():
            parts: dict[int, list[str]] = {}
            for name in sorted(x for x in users if x in circuit and self._name(x) in circuit_of):
                parts.setdefault(circuit_of[self._name(name)], []).append(name)
            if not parts:
                continue
            *others, (main, *_) = (parts[n] for n in sorted(parts))
            for name in (name for part in others for name in part):
                yield (
                    f'{name} is {users[name]}, and no way would lead from it to {main} and back; '
                    'keep a lane to it, and close that lane if robots must stay away'
                )
            was, now = old.places[main], new.places[self._name(main)]
            for robot, at in robots_at.items():
                if new.is_reachable(at) and _joins(old, at, was) and not _joins(new, at, now):
                    yield (
                        f'{robot} stands at {_where(at)}, from where no way would lead to {main} '
                        'and back; keep a lane to there, or send it elsewhere first'
                    )


def _uses(ledger: Ledger) -> Iterator[tuple[str, tuple[str, str]]]:
    """Yield the places of loads and open tasks, each with its user and how to end that use."""
    for row in table_of(ledger).stored():
        if row.location in (Location.PLACE, Location.STATION):
            yield (
                row.holder,
                (f'the load {row.name}', 'have it taken away, or run `muster load removed`'),
            )
    for name, entry in ledger.schedules.items():
        for place in _places(entry.schedule.spec):
            yield place, (f'schedule {name}', 'remove that schedule')
    for job in ledger.jobs:
        for place in _places(job.spec):
            yield place, (f'saved job {job.name}', 'remove that job')
    for task in ledger.open_tasks():
        for place in _places(task.amended or task.spec) if task.spec.requester != TEAM else ():
            yield place, (task.id, 'wait for the end of that task or cancel it')


def _places(spec: TaskSpec) -> Iterator[str]:
    yield from (stop.place for stop in spec.stops if stop.place)
    for step in (*spec.steps, *spec.on_cancel, *spec.on_failure):
        yield from (stop.place for stop in step.stops if stop.place)
        yield from _places(step.task) if step.task is not None else ()


def _lane_rules(config: CoordinatorConfig) -> Iterator[tuple[str, str, str]]:
    """Yield each rule with each direction of a lane that it names."""
    rules = config.roadmap.rules
    yield from (('`one_way`', a, b) for a, b in rules.one_way)
    yield from (('a speed limit', a, b) for a, b in rules.speed_limits)
    named = [(f'the restriction {x.name}', tuple(x.lanes)) for x in rules.local.restrictions]
    named += [(f'the zone {x}', tuple(config.zones.lanes_of(x))) for x in config.zones.names]
    for words, lanes in named:
        yield from ((words, *way) for a, b in lanes for way in ((a, b), (b, a)))


def _joins(roadmap: Roadmap, a: Pose2D, b: Pose2D) -> bool:
    return roadmap.is_connected(a, b) and roadmap.is_connected(b, a)


def _is_same(a: Pose2D, b: Pose2D) -> bool:
    return separation(a, b) <= SAME_FLOOR_M


def _is_on(at: Pose2D, a: Pose2D, b: Pose2D) -> bool:
    point, start, end = (complex(one.x, one.y) for one in (at, a, b))
    return at.level == a.level and to_segment(point, start, end) <= SAME_FLOOR_M


def _where(at: Pose2D) -> str:
    return f'({at.x:.1f}, {at.y:.1f})' + (f' on {at.level}' if at.level else '')
