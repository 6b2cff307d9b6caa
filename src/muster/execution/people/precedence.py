# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whom a robot lets go first."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from muster.core.floor import geometry
from muster.core.floor.geometry import Segment
from muster.core.floor.walker import LONG_STAY_S
from muster.core.progress.recovery import STALL_S
from muster.core.traffic.spots import STEP_M, Spots, on_grid
from muster.core.types import Pose2D
from muster.execution.people.tracks import WALKING_SPEED, PeopleTracks, Track

IN_WAY_M = 0.75
"""[m] from a stop or a path within which a person is in a robot's way."""
ASIDE_M, LOOKS_M = 2.6, 4.5
"""[m] before an occupied stop, and before a person on its path, at which a robot steps aside. The
separation is added to both."""
CLEARS_M = 1.0
"""[m] of a narrow place that a robot would rather finish than back out of."""
ROOM_M = 1.15
"""[m] that a waiting robot leaves to people, beyond the separation."""


@dataclass(frozen=True)
class Situation:
    """What applies to a robot in one step."""

    spots: Spots
    separation_m: float
    stay_s: float
    """For which it will work at its stop."""
    people_go_first: bool
    """Anybody who walks towards its path has precedence, as in an evacuation."""
    is_stopped: bool
    """The separation has kept it from walking for a while."""


@dataclass(frozen=True)
class Approach:
    """A robot's walk towards its next stop."""

    here: complex
    stop: Pose2D
    path: list[complex]
    """The first metres, from where the robot is, or from where it began to wait."""
    left_m: float
    """From the robot to the stop, in a straight line."""
    is_waiting: bool
    has_turn: bool
    """It has backed away here so often that it would never get through by giving way."""


def first_person(people: PeopleTracks, walk: Approach, situation: Situation) -> complex | None:
    """Return where somebody is whom the robot lets go first."""
    if walk.left_m < IN_WAY_M / 2:
        return None
    standing = people.standing
    for one in people.tracks:
        stays = walk.is_waiting or one.spot in standing
        course = people.course(one, walk.here)
        may_pass = not (walk.has_turn and _can_turn_back(one, people, walk, situation))
        if (
            (stays and _has_stop(one, walk, situation))
            or (may_pass and _needs_passage(one, stays, walk, situation.spots))
            or (may_pass and stays and _is_too_near(one, walk, situation))
            or (stays and _would_be_trapped(one, walk, situation))
            or (walk.is_waiting and _comes_towards(one, course, walk))
            or (situation.people_go_first and _heads_for_path(one, course, walk))
        ):
            return one.at
    return None


def _can_turn_back(
    person: Track, people: PeopleTracks, walk: Approach, situation: Situation
) -> bool:
    """Whether somebody can leave a narrow place to the robot, and does not insist on it."""
    if situation.people_go_first or people.stood_s(person) > STALL_S:
        return False
    spots, at = situation.spots, _pose(person.at, walk.stop.level)
    return not spots.is_tight(at) or bool(spots.way_out(at, [walk.here]))


def _has_stop(person: Track, walk: Approach, situation: Situation) -> bool:
    is_near = walk.is_waiting or walk.left_m <= ASIDE_M + situation.separation_m
    return is_near and abs(person.at - complex(walk.stop.x, walk.stop.y)) < IN_WAY_M


def _is_too_near(person: Track, walk: Approach, situation: Situation) -> bool:
    """Whether somebody has come up to a robot and stopped it, and so may be waiting for its spot.

    The robot steps back a little further than this, so that it does not begin again at once.
    """
    if not (situation.separation_m and (situation.is_stopped or walk.is_waiting)):
        return False
    room_m = situation.separation_m + ROOM_M - STEP_M * (not walk.is_waiting)
    return abs(person.at - walk.here) < room_m


def _needs_passage(person: Track, stays: bool, walk: Approach, spots: Spots) -> bool:
    """Whether a person is in a narrow place on the robot's path, or comes towards one."""
    index, foot = geometry.nearest(person.at, walk.path)
    before, level = [*walk.path[: index + 1], foot], walk.stop.level
    metres = geometry.length(before)
    if abs(foot - person.at) > IN_WAY_M or metres < STEP_M:
        return False
    if _speed_along(person, before) > -WALKING_SPEED:
        return stays and spots.is_tight(_pose(foot, level))
    probes = np.arange(metres, min(CLEARS_M, metres - STEP_M), -STEP_M).tolist()
    return any(spots.is_tight(_pose(geometry.prefix(before, x)[-1], level)) for x in probes)


def _would_be_trapped(person: Track, walk: Approach, situation: Situation) -> bool:
    """Whether the robot would work for long on a person's only way out."""
    spots, stop, at = situation.spots, walk.stop, _pose(person.at, walk.stop.level)
    if situation.stay_s <= LONG_STAY_S or not spots.is_tight(at):
        return False
    return not spots.way_out(at, [complex(stop.x, stop.y)]) and bool(spots.way_out(at))


def _comes_towards(person: Track, course: Segment, walk: Approach) -> bool:
    """Whether a person comes the other way along the robot's path, and has yet to pass it."""
    if course[0] == course[1]:
        return False
    robot = (walk.here - person.at) / person.heading
    if robot.real < 0.0 or abs(robot.imag) > ROOM_M + IN_WAY_M:
        return False
    index, foot = geometry.nearest(person.at, walk.path)
    onward = walk.path[min(index + 1, len(walk.path) - 1)] - walk.path[index]
    is_opposed = (person.heading * onward.conjugate()).real < -abs(onward) / 2
    return is_opposed and abs(foot - person.at) < ROOM_M


def _heads_for_path(person: Track, course: Segment, walk: Approach) -> bool:
    """Whether a person walks towards the robot's path, and is not ahead on it already."""
    start, end = course
    index, foot = geometry.nearest(start, walk.path)
    before = [*walk.path[: index + 1], foot]
    is_ahead = abs(foot - start) < IN_WAY_M and geometry.length(before) > CLEARS_M
    if start == end or (is_ahead and _speed_along(person, before) > WALKING_SPEED):
        return False
    points = np.linspace(start, end, 16).tolist()[1:]
    return any(geometry.to_line(at, walk.path) < IN_WAY_M for at in points)


def _speed_along(person: Track, line: Sequence[complex]) -> float:
    """Return a person's speed [m/s] in the direction in which a line ends."""
    onward = (line[-1] - line[-2]) or line[-1] - line[0]
    return (person.velocity * onward.conjugate()).real / abs(onward)


def _pose(at: complex, level: str) -> Pose2D:
    return on_grid(Pose2D(at.real, at.imag, 0.0, level))
