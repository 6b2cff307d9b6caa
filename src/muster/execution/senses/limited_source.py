# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One source of people with a limited view: which floor it saw when, and whom it remembers."""

from __future__ import annotations

import cmath
import math
from collections import deque
from collections.abc import Iterator, Sequence

import numpy as np

from muster.core.floor.sight import SEEN_S, STEP_M, inside
from muster.core.people_reading import PeopleReading, SeenPerson
from muster.core.segments import Points
from muster.core.types import Pose2D, separation
from muster.execution.people.memory import PeopleMemory
from muster.execution.scanned_floor import ScannedFloor
from muster.execution.seen_floor import Ahead, Remembered, Surroundings, View

KEPT_APART_S = 0.2
"""[s] between two views that are kept. This bounds the work for a fast camera."""
AHEAD = np.array((0.75, 1.0, 1.5, 2.0, 3.0), complex)
"""[m] before the body's centre. A camera that shows none of these places does not show the way."""
SHORT_M = 0.5
"""[m] that a body may creep on after its camera last showed the way, as up to a shelf."""
ANSWERS_S = 2.0
"""[s] that a source is given at least to tell what it sees."""


def sector(half_rad: float, metres: float) -> tuple[complex, ...]:
    """Return a polygon around the floor within an angle of the heading, and a distance."""
    return (0j, *(cmath.rect(1.1 * metres, half_rad * n / 6) for n in range(-6, 7)))


class LimitedSource:
    """A camera, or a driver that does not see all round."""

    def __init__(self, memory: PeopleMemory) -> None:
        self.newest: View | None = None
        self.reading = PeopleReading('')
        """The newest, in the robot's frame."""
        self.ahead = Ahead.SHOWN
        self.width_rad = 0.0
        """Of the part of its view that is centred on the body's heading."""
        self.blind_since = self.averted_since = math.inf
        self._memory = memory
        self._views: deque[View] = deque()
        self._bearing, self._level = 0.0, ''
        self._shown_from: Pose2D | None = None

    def hear(
        self,
        reading: PeopleReading,
        robot: Pose2D,
        taken_at: float,
        around: Surroundings,
        bodies: Sequence[Pose2D] = (),
        scanned: ScannedFloor | None = None,
    ) -> None:
        """Take a reading, with the robot's pose at its time, the others who stand nearby, and the
        floor that a laser scanner shows."""
        if robot.level != self._level:
            self.forget()
            self._memory.seen, self._level = [], robot.level
        origin, turn = complex(robot.x, robot.y), cmath.rect(1.0, robot.yaw)
        corners = np.array(() if reading.blindness else reading.floor, complex)
        self.reading, (bearing, half_rad) = reading, _span(corners - reading.eye)
        self.width_rad = 2 * max(half_rad - abs(bearing), 0.0)
        self._bearing = 0.0 if self.width_rad else bearing
        self.blind_since = min(self.blind_since, taken_at) if reading.blindness else math.inf
        self._judge_way(corners, robot)
        is_averted = self.ahead is Ahead.AVERTED
        self.averted_since = min(self.averted_since, taken_at) if is_averted else math.inf
        view = self.newest = View(
            origin + turn * corners,
            origin + turn * reading.eye,
            turn * cmath.rect(1.0, bearing),
            half_rad,
            taken_at,
            around,
            tuple(complex(at.x, at.y) for at in bodies),
        )
        people = [
            SeenPerson(origin + turn * x.at, origin + turn * x.farthest if x.farthest else None)
            for x in reading.people
        ]
        if scanned is not None:
            people = [_beyond_clear_floor(one, scanned) for one in people]
        self._memory.update(people, view, origin, scanned)
        if not reading.is_delay_unknown:
            self._keep(view)

    def _judge_way(self, corners: Points, robot: Pose2D) -> None:
        """Somebody right before the camera hides the way, but is no fault of it."""
        is_filled = any(abs(x.at) < 1.0 and abs(x.at.imag) < 0.5 for x in self.reading.people)
        is_filled &= bool(self.width_rad) or not len(corners)  # Not if it looks to the side.
        is_shown = is_filled or inside(corners, AHEAD).any()
        if is_shown or self._shown_from is None:
            self._shown_from = robot
        if is_shown:
            self.ahead = Ahead.SHOWN
        elif not self.width_rad:
            self.ahead = Ahead.AVERTED
        else:
            is_near = separation(robot, self._shown_from) < SHORT_M
            self.ahead = Ahead.SHORT if is_near else Ahead.HIDDEN

    def _keep(self, view: View) -> None:
        views = self._views
        if len(views) > 1 and views[0].taken_at - views[1].taken_at < KEPT_APART_S:
            views.popleft()
        views.appendleft(view)
        while view.taken_at - views[-1].taken_at > SEEN_S:
            views.pop()

    def forget(self) -> None:
        """Drop the floor that it has seen, and the people whom it no longer sees."""
        self._memory.unseen, self._shown_from = [], None
        self._views.clear()

    def views(self, now: float) -> Iterator[View]:
        """Yield those whose floor still counts as seen, newest first."""
        return (one for one in self._views if now - one.taken_at <= SEEN_S)

    def poses(self, robot: Pose2D, with_seen: bool = True) -> tuple[Pose2D, ...]:
        """Return where the people are whom it sees, and then those whom it remembers."""
        memory, here = self._memory, complex(robot.x, robot.y)
        places = (
            x.nearest_from(here) for x in (*(memory.seen if with_seen else ()), *memory.unseen)
        )
        return tuple(Pose2D(at.real, at.imag, 0.0, self._level) for at in places)

    def remembered(self, robot: Pose2D, now: float, max_age_s: float) -> Iterator[Remembered]:
        """Yield the people whom it no longer sees, or sees too little of."""
        for one in (*self._memory.unseen, *(x for x in self._memory.seen if x.is_vague)):
            unseen_s, answers_s = now - one.seen_at, max(max_age_s, ANSWERS_S)
            at = one.nearest_from(complex(robot.x, robot.y))
            yield Remembered(at, unseen_s, self._bearing, answers_s, one.is_hidden, one.stands)


def _beyond_clear_floor(person: SeenPerson, scanned: ScannedFloor) -> SeenPerson:
    """Shorten a bound by the floor that a scan shows clear. That of somebody whose feet a load
    hides begins right before the lens."""
    if person.farthest is None:
        return person
    count = math.ceil(abs(person.farthest - person.at) / STEP_M) + 1
    places = np.linspace(person.at, person.farthest, count).tolist()
    at = next((one for one in places if not scanned.is_clear(one)), person.farthest)
    return SeenPerson(at, person.farthest)


def _span(rays: Points) -> tuple[float, float]:
    """Return the bearing of the middle of some rays, and the angle to either side [rad]."""
    angles = np.sort(np.angle(rays[np.abs(rays) > 1e-6]))
    if not len(angles):
        return 0.0, 0.0
    gaps = np.diff(angles, append=angles[0] + math.tau)
    widest = int(gaps.argmax())
    half_rad = math.pi - float(gaps[widest]) / 2
    return math.remainder(float(angles[widest]) - half_rad, math.tau), half_rad
