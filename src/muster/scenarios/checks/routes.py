# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds out whether a route is certainly free, from the world file and the true state of the site.

The answer errs on the safe side: a lane near anything that might block it counts as blocked.
"""

from __future__ import annotations

import functools
import itertools
from collections.abc import Callable, Iterator, Sequence

from muster.core.types import Pose2D, RobotId, separation
from muster.scenarios.checks.orders import lane_name
from muster.scenarios.checks.truth import STALE_S, UNSEEN_S, Fact, Truth
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.geometry import between, point_of, to_path
from muster.simulation.referees.rules import admits, polygon_distance

AROUND_M = 2.5
"""[m] from crates, or from a body that cannot move, within which no lane counts as free."""
AREA_M = 0.8
"""The same for a keep-out area."""
BODY_M = 0.25
RETRIES_S = UNSEEN_S / 2
"""[s] for which a team may leave a blocked route alone before it tries again."""
STUCK_S = 90.0
"""[s] for which a body that was stalled may still be in the way."""

Blocks = Callable[[Pose2D, Pose2D], bool]
"""Says whether something blocks the straight line between two poses."""


class TrueRoutes:
    """Searches the lanes and lifts of one site."""

    def __init__(self, truth: Truth) -> None:
        self._truth, world = truth, truth.world
        rides = (x for one in world.lifts.values() for x in itertools.combinations(one.places, 2))
        self._next: dict[Pose2D, list[Pose2D]] = {}
        for ends in (*world.lanes, *rides):
            for a, b in (ends, ends[::-1]):
                if (b, a) not in world.one_way:
                    self._next.setdefault(world.pose_of(a), []).append(world.pose_of(b))
        self._nearest_lane = functools.lru_cache(256)(self._find_nearest_lane)

    def hindrance(self, robot: RobotId, stops: Sequence[Pose2D]) -> Exemption | None:
        """What may keep a robot from some stops and then from a dock; None if nothing does."""
        world, way = self._truth.world, [self._truth.tracks[robot].pose, *stops]
        found = list(self._rules(robot))
        for lane in map(self._nearest_lane, way):
            if lane is None or any(blocks(*lane) for blocks in found):
                return Exemption.RULE_ON_ROUTE
        for exemption, more in (
            (Exemption.RULE_ON_ROUTE, ()),
            (Exemption.BUILDING_ON_ROUTE, self._building()),
            (Exemption.CRATES_ON_ROUTE, self._crates()),
            (Exemption.PERSON_ON_ROUTE, self._people()),
            (Exemption.BODY_ON_ROUTE, self._bodies(robot)),
            (Exemption.SILENCE_ON_ROUTE, self._silent_spots()),
            (Exemption.NO_CROSSING, self._marks()),
        ):
            found += more
            if not all(self._connects(a, b, found) for a, b in itertools.pairwise(way)):
                return exemption
        docks = [self._connects(way[-1], world.pose_of(x), found) for x in world.docks()]
        return None if any(docks) or not docks else Exemption.NO_DOCK

    def _connects(self, start: Pose2D, goal: Pose2D, found: Sequence[Blocks]) -> bool:
        def is_free(a: Pose2D, b: Pose2D) -> bool:
            return not any(blocks(a, b) for blocks in found)

        first, last = self._nearest_lane(start), self._nearest_lane(goal)
        if first is None or last is None:
            return False
        exits = first if first[0] in self._next.get(first[1], ()) else first[1:]
        queue = [end for end in exits if is_free(start, end)]
        reached = set(queue)
        for here in queue:
            for there in self._next.get(here, ()):
                if there not in reached and is_free(here, there):
                    reached.add(there)
                    queue.append(there)
        entries = last if last[0] in self._next.get(last[1], ()) else last[:1]
        return any(end in reached and is_free(end, goal) for end in entries)

    def _find_nearest_lane(self, pose: Pose2D) -> tuple[Pose2D, Pose2D] | None:
        """The lane by which a pose is left or reached. For a place, both ends are that place."""
        if at := next((x for x in self._next if separation(x, pose) < BODY_M), None):
            return at, at
        lanes = ((a, b) for a, ends in self._next.items() for b in ends if a.level == b.level)
        a, b = min(lanes, key=lambda ends: to_path(pose, ends))
        is_clear = any(self._truth.world.is_clear(pose, end, BODY_M) for end in (a, b))
        return (a, b) if is_clear and to_path(pose, (a, b)) < AROUND_M else None

    def _rules(self, robot: RobotId) -> Iterator[Blocks]:
        truth, world = self._truth, self._truth.world
        yield from (self._lane(x) for x in world.lanes if truth.held(lane_name(*x), Fact.CLOSED))
        for name in truth.subjects(Fact.KEEP_OUT):
            area = truth.areas[name]
            yield functools.partial(crosses_area, world.level_of(area.level), area.polygon)
        for rule in world.restrictions.values():
            if not admits(rule, truth.run.robots[robot].config):
                yield from map(self._lane, rule.lanes)
                yield from (self._lane(world.lifts[one].places) for one in rule.lifts)

    def _building(self) -> Iterator[Blocks]:
        world, broken = self._truth.world, self._truth.subjects(Fact.BROKEN, within_s=RETRIES_S)
        for door in (one for one in world.doors if one.name in broken):
            yield _near(world.door_pose(door), BODY_M)
        for lift in (one for name, one in world.lifts.items() if name in broken):
            yield from (_near(world.pose_of(cabin), lift.width) for cabin in lift.places)

    def _crates(self) -> Iterator[Blocks]:
        truth = self._truth
        return (_near(at, AROUND_M) for at, x in truth.crates.items() if truth.now - x < RETRIES_S)

    def _people(self) -> Iterator[Blocks]:
        truth = self._truth
        if standing := truth.people[0].intersection(*truth.people):
            yield lambda a, b: truth.run.checks.people.holds_up((a, b), standing)

    def _silent_spots(self) -> Iterator[Blocks]:
        absences = self._truth.run.absences
        return (_near(at, absences.reach_m) for _, at in absences.closed_spots(STALE_S))

    def _marks(self) -> Iterator[Blocks]:
        truth = self._truth
        for mark in truth.run.terrain.marks if truth.subjects(Fact.CUT_OFF) else ():
            corners = [(at.real, at.imag) for at in mark.region.polygons[0].tolist()]
            yield functools.partial(crosses_area, mark.level, corners)

    def _bodies(self, robot: RobotId) -> Iterator[Blocks]:
        truth = self._truth
        busy = {name for task in truth.tasks.values() for name in truth.crew_of(task)}
        for name in truth.tracks.keys() - {robot}:
            is_between_steps = name in busy and truth.holds(name, Fact.STANDING)
            is_stalled = is_between_steps or truth.held(name, Fact.STALLED, within_s=STUCK_S)
            if is_stalled or name in truth.vehicles or truth.is_immobile(name, STUCK_S):
                yield from (_near(at, AROUND_M) for at in truth.spots_of(name))

    def _lane(self, places: Sequence[str]) -> Blocks:
        ends = set(map(self._truth.world.pose_of, places))
        return lambda a, b: a != b and {a, b} <= ends


def _near(at: Pose2D, metres: float) -> Blocks:
    return lambda a, b: to_path(at, (a, b)) < metres


def crosses_area(level: str, polygon: Sequence[tuple[float, float]], a: Pose2D, b: Pose2D) -> bool:
    """Whether the straight line between two poses comes near an area."""
    ends = [point_of(one) for one in (a, b) if one.level == level]
    sides = itertools.pairwise(complex(*one) for one in (*polygon, polygon[0]))
    return bool(ends) and (
        polygon_distance(ends[0], polygon) == 0.0
        or any(between(ends[0], ends[-1], *side) < AREA_M for side in sides)
    )
