# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells which loads lie near a robot's hands, and so could receive what the hands let go of.

A robot cannot see whether a load is an open container, so it takes every load for one. Those that
move with its hands are the contents of what it holds. A robot that recognises no loads knows only
the containers that the ledger has told it of.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from fnmatch import fnmatchcase
from typing import NamedTuple

from muster.core.loads import LIES_AT_M
from muster.core.types import Pose2D, separation
from muster.execution.safeguards.load_tracker import WITH_LOAD_M, hands_of, loads_in_sight
from muster.execution.skills import BodyView

INTO_M = 0.6
"""[m] from the hands within which a container receives a load."""
SURELY_NEARER_M = 0.1
"""[m] by which it must be nearer to them than any other load."""
CLEAR_M = 0.85
"""[m] from the hands beyond which no container catches a load."""
MOVED_M = 0.15


class _Seen(NamedTuple):
    """Where a load and the hands were when the load was last known to lie still."""

    load: complex
    hands: complex | None
    """None if they were empty."""


class LyingLoads:
    """Serves one body. `is_own` says whether the robot has taken a load up, and `patterns` gives
    those of the team file for the names of containers."""

    def __init__(
        self, is_own: Callable[[str], bool], patterns: Callable[[], Collection[str]]
    ) -> None:
        self.containers: Mapping[str, Pose2D | None] = {}
        """As in `Access`."""
        self._is_own, self._patterns = is_own, patterns
        self._lying: dict[str, _Seen] = {}
        self._carried: set[str] = set()

    def follow(self, view: BodyView) -> None:
        """Take the body's newest view."""
        if not (view.objects or self._lying or self._carried):
            return
        hands = hands_of(view)
        grip = _point(hands) if view.is_holding else None
        lying, carried = {}, set()
        for name, at in loads_in_sight(view).items():
            if (metres := separation(at, hands)) > 2 * LIES_AT_M:
                continue
            now, before = _Seen(_point(at), grip), self._lying.get(name)
            if grip is None or metres > LIES_AT_M:
                lying[name] = now
            elif name in self._carried or _goes_with_hands(before, now):
                carried.add(name)
            else:
                has_moved = before is None or abs(now.load - before.load) > MOVED_M
                lying[name] = now if before is None or has_moved else before
        self._lying, self._carried = lying, carried

    def in_sight(self, view: BodyView) -> dict[str, Pose2D]:
        """Return the loads that the robot sees or knows of, and does not carry."""
        told = {k: on_level(at, view.pose) for k, at in self.containers.items() if at is not None}
        return {
            name: at
            for name, at in (loads_in_sight(view) if view.recognises_loads else told).items()
            if not (name in self._carried or name in view.held or self._is_own(name))
        }

    def containers_for(self, view: BodyView) -> dict[str, Pose2D]:
        """Return the known containers into which the robot's load could fall."""
        if not (self.containers or self._patterns()) or self.holds_container(view):
            return {}
        return {name: at for name, at in self.in_sight(view).items() if self._is_container(name)}

    def rivals(self, box: str, view: BodyView) -> dict[str, Pose2D]:
        """Return `rivals_of` a container in sight, and the known containers stacked with it."""
        loads, known = self.in_sight(view), self.containers_for(view)
        apart = {k: at for k, at in known.items() if k != box and self.containers.get(k, at)}
        return rivals_of(box, loads) | apart

    def holds_container(self, view: BodyView) -> bool:
        """Return whether the hands hold only containers, which may be stacked."""
        if view.held:
            return all(map(self._is_container, view.held))
        own = filter(self._is_own, (*self.containers, *view.objects, *view.loads))
        return any(map(self._is_container, own))

    def _is_container(self, name: str) -> bool:
        return name in self.containers or any(fnmatchcase(name, one) for one in self._patterns())


def rivals_of(box: str, loads: Mapping[str, Pose2D]) -> dict[str, Pose2D]:
    """Return those of some loads that are neither a container nor in it."""
    at = loads[box]
    return {name: one for name, one in loads.items() if separation(one, at) > WITH_LOAD_M}


def receives(box: Pose2D, rivals: Collection[Pose2D], at: Pose2D) -> bool:
    """Return whether a load that is let go of at a point goes into a container, and no other."""
    metres = separation(box, at)
    is_nearest = all(separation(one, at) >= metres + SURELY_NEARER_M for one in rivals)
    return metres <= INTO_M and is_nearest


def on_level(at: Pose2D, here: Pose2D) -> Pose2D:
    """A stop that is given by coordinates may name no level."""
    return at if at.level else Pose2D(at.x, at.y, at.yaw, here.level)


def _goes_with_hands(before: _Seen | None, now: _Seen) -> bool:
    assert now.hands is not None
    if before is None:
        return abs(now.load - now.hands) < WITH_LOAD_M
    if abs(shift := now.load - before.load) <= MOVED_M:
        return False
    return before.hands is None or abs(shift - (now.hands - before.hands)) < abs(shift) / 2


def _point(at: Pose2D) -> complex:
    return complex(at.x, at.y)
