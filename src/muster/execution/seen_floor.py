# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the senses and the executor tell each other about the floor that a robot has looked at.

Places are complex numbers in the map [m].
"""

from __future__ import annotations

import cmath
import enum
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial

import numpy as np

from muster.core.floor.people import PERSON_RADIUS_M, PeopleConfig
from muster.core.floor.sight import Mask, inside, reach_m
from muster.core.segments import Points, feet
from muster.core.types import Pose2D
from muster.execution.scanned_floor import ScannedFloor
from muster.runtime.files.floor import Floor
from muster.runtime.files.site_entries import Box

LEAST_REACH_M = 1.5
"""[m] that a source is taken to reach, although something right before it shortens its view."""


@dataclass(frozen=True)
class Surroundings:
    """What the executor knows of a robot's whereabouts, and the senses need."""

    people: PeopleConfig = field(default_factory=PeopleConfig)
    walls: Floor | None = None
    shut: tuple[Box, ...] = ()
    """The leaves of the doors that are shut."""
    way: Sequence[complex] = ()
    """The path that the robot last wanted to walk."""
    is_held_up: bool = False
    """It wants to walk ahead, and stands because no camera shows floor there."""


@dataclass(frozen=True, eq=False)
class View:
    """The floor on which one source would have detected a person, at one time."""

    corners: Points
    eye: complex
    axis: complex
    """The direction of its middle, as a unit vector."""
    half_rad: float
    """To either side of that."""
    taken_at: float
    around: Surroundings
    bodies: tuple[complex, ...] = ()
    """Those of others, which hide the floor behind them."""

    def shows(self, points: Points) -> Mask:
        """Return which places are within its polygon and `sight_m`, and hidden by nothing."""
        eye, around = self.eye, self.around
        metres = np.abs(points - eye)
        shown = inside(self.corners, points) & (metres <= around.people.sight_m)
        if not shown.any():
            return shown
        for at in self.bodies:
            is_behind = metres > abs(at - eye) + 2 * PERSON_RADIUS_M
            shown &= ~(is_behind & (np.abs(feet(at, eye, points) - at) < PERSON_RADIUS_M))
        return shown & ~self.walls_hide(points)

    def walls_hide(self, points: Points) -> Mask:
        """Return which places lie behind the site's walls, boxes or shut doors."""
        if self.around.walls is None:
            return np.zeros(len(points), np.bool_)
        ends = np.column_stack((points.real, points.imag))
        starts = np.broadcast_to((self.eye.real, self.eye.imag), ends.shape)
        return self.around.walls.hides(starts, ends, self.around.shut)

    def needs_walk(self, points: Points) -> Mask:
        """Return which places no turn brings into view: those behind walls or out of its reach."""
        metres = reach_m(
            partial(inside, self.corners), self.eye, self.axis, self.around.people.sight_m
        )
        return self.walls_hide(points) | (np.abs(points - self.eye) > max(metres, LEAST_REACH_M))

    def spare_rad(self, direction: complex) -> float:
        """Return how far a direction lies within its sides; negative outside them."""
        return self.half_rad - abs(cmath.phase(direction / self.axis))


def shown_by(views: Sequence[View], points: Points, scanned: ScannedFloor | None = None) -> Mask:
    """Return which places a scan or any of some views shows."""
    shown = np.zeros(len(points), np.bool_) if scanned is None else scanned.shows(points)
    for view in views:
        if shown.all():
            break
        shown[~shown] = view.shows(points[~shown])
    return shown


class Ahead(enum.IntEnum):
    """What the newest picture shows straight ahead of the body. A greater value is better."""

    AVERTED = 0
    """The camera looks elsewhere."""
    HIDDEN = 1
    """It shows too little, and the body has left the floor that it showed before."""
    SHORT = 2
    """It shows too little, as it does right before a shelf."""
    SHOWN = 3


@dataclass(frozen=True)
class SeenFloor:
    """What the cameras of a robot have shown, if they are its only sense of people."""

    views: tuple[View, ...]
    """Those that still count, newest first."""
    newest: tuple[View, ...]
    """One of each camera."""
    ahead: Ahead
    width_rad: float
    """Of the widest view that is centred on the body's heading."""
    people: tuple[Pose2D, ...] = ()
    """Those whom the cameras see or remember, also in a team that calls them obstacles."""
    age_s: float = 0.0
    """Of the oldest among the newest views."""
    is_turned_away: bool = False
    """Every camera has looked elsewhere for longer than a glance."""
    scanned: ScannedFloor | None = None
    """The floor that a laser scanner shows besides."""


@dataclass(frozen=True)
class Remembered:
    """Somebody whom a source saw earlier, and whose place it has not seen free since; or of whom
    it sees too little to place them."""

    at: complex
    unseen_s: float
    bearing: float
    """[rad] from the body's heading, in which that source looks."""
    answers_s: float
    """[s] within which it tells what it sees."""
    is_hidden: bool = False
    """The body has to walk on in order to see the place: it is too far, or behind a wall."""
    stands: bool = True
    """They were seen to stand. Anybody else may have walked on since."""
