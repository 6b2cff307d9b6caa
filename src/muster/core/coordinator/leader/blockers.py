# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds what blocks lanes, so that the whole team routes around it.

A squad's leader derives the list from heartbeats: robots that are silent or have fallen where
nobody can pass them, and obstacles that robots report. The team's leader writes it into the
ledger. Routes only prefer other lanes, so a stale entry costs time and never strands a task.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.membership.watch import Watch
from muster.core.site.rules import Lane
from muster.core.types import (
    FALLEN,
    LOST,
    NO_RADIO,
    OBSTACLE,
    Blocker,
    Pose2D,
    RobotId,
    separation,
)

REACH_M = 0.75
"""[m] from a lane within which a body stands on it."""
PASS_M = 0.8
"""[m] between the centres of two bodies when one passes the other."""
JUNCTION_M = 0.3
"""[m] farther than the nearest lane within which a body blocks other lanes too."""
MOVED_M = 0.5
"""[m] that a blocker must move to count as another one: a fallen robot's pose jitters."""
MOST_OBSTACLES = 4
"""Taken from one robot."""
PERIOD_S = 0.5
STANDING = 'standing'
"""The cause of a robot that is heard and upright, but will not move by itself."""


class BlockerSearch:
    """Kept by a squad's leader for one term.

    Parameters
    ----------
    hints : where earlier leaders last stood in the way. Nobody but a leader hears heartbeats, so
        it tells its own position with its grants.
    """

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, hints: Mapping[RobotId, Pose2D]
    ) -> None:
        self.found: tuple[Blocker, ...] = ()
        """Of this squad's robots."""
        self.leader_in_way_at: Pose2D | None = None
        """The leader's own position, if it would block a lane should it die there."""
        self._config = config
        self._ledger = ledger
        self._hints = dict(hints)
        self._due = -math.inf
        self._checked: tuple[Pose2D, bool] | None = None
        """Where the leader last found out whether it is in the way, and the answer."""

    def tick(self, robots: Iterable[RobotId], watch: Watch, now: float) -> None:
        """Search again, if it is time."""
        if now < self._due:
            return
        self._due = now + PERIOD_S
        self.found = tuple(one for robot in robots for one in self._of(robot, watch, now))
        me = watch.sighting(self._config.me)
        pose = me.report.pose if me is not None and me.report.is_fit else None
        self.leader_in_way_at = pose if pose and self._is_in_way(pose) else None

    def _is_in_way(self, pose: Pose2D) -> bool:
        if self._checked is None or separation(self._checked[0], pose) >= MOVED_M:
            self._checked = (pose, bool(self._lanes_blocked_by_body(pose)))
        return self._checked[1]

    def _of(self, robot: RobotId, watch: Watch, now: float) -> Iterator[Blocker]:
        known = [
            one for one in self._ledger.blockers if one.robot == robot and one.cause != NO_RADIO
        ]
        for spot in self._ledger.duty.dead_spots:
            if spot.robot == robot:
                near = self._config.roadmap.lanes_near(spot.at, self._config.radio.dead_spot_m)
                yield from (Blocker(robot, NO_RADIO, spot.at, (ends,)) for ends, _ in near[:1])
        seen = watch.sighting(robot)
        is_silent = watch.silence(robot, now) > self._config.membership.detection_s
        is_silent &= robot not in self._ledger.duty.crossings
        if seen is None:
            if is_silent and robot in self._hints:
                yield from self._body(robot, LOST, self._hints[robot], known)
            else:
                yield from (one for one in known if one.cause != OBSTACLE or not is_silent)
            return
        report = seen.report
        if report.has_fallen or (is_silent and report.is_fit):
            yield from self._body(robot, FALLEN if report.has_fallen else LOST, report.pose, known)
        elif self._config.obstructions.named(robot):
            yield from self._body(robot, STANDING, report.pose, known)
        for at in () if is_silent else report.obstacles[:MOST_OBSTACLES]:
            if near := self._config.roadmap.lanes_near(at, REACH_M):
                yield Blocker(robot, OBSTACLE, at, (near[0][0],))

    def _body(
        self, robot: RobotId, cause: str, at: Pose2D, known: Iterable[Blocker]
    ) -> Iterator[Blocker]:
        for one in known:
            if one.cause == cause and separation(one.at, at) < MOVED_M:
                yield one
                return
        if lanes := self._lanes_blocked_by_body(at):
            yield Blocker(robot, cause, at, lanes)

    def _lanes_blocked_by_body(self, at: Pose2D) -> tuple[Lane, ...]:
        roadmap, zones = self._config.roadmap, self._config.zones
        for lift in roadmap.rules.lifts.values():
            cabins = (roadmap.places[stop] for stop in lift.stops)
            if any(separation(at, cabin) < lift.width_m / 2 for cabin in cabins):
                return tuple(
                    ends for ends in zones.lanes_of(zones.at(at)) if {*ends} & {*lift.stops}
                )
        near = roadmap.lanes_near(at, REACH_M)
        under = (ends for ends, offset in near if offset <= near[0][1] + JUNCTION_M)
        return tuple(sorted(ends for ends in under if not self._can_pass(at, ends)))

    def _can_pass(self, at: Pose2D, ends: Lane) -> bool:
        config = self._config
        if config.zones.at(at):
            return False
        a, b = (config.roadmap.places[name] for name in ends)
        length = max(separation(a, b), 1e-6)
        dx, dy = (a.y - b.y) / length * PASS_M, (b.x - a.x) / length * PASS_M
        sides = (Pose2D(at.x + sign * dx, at.y + sign * dy, 0.0, at.level) for sign in (1, -1))
        return any(
            not config.obstacle_at(side) and config.roadmap.is_clear(at, side, 0.0)
            for side in sides
        )
