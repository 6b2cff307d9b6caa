# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's camera in virtual time: geometry without rendering, and a faultless detector.

People are projected to boxes here. The reader of the inference node turns those into a reading, so
a robot knows no more than a real one without depth. A load in the hands is detected too, and
hides what is behind it. The record of true pictures is for checkers.
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.people import PeopleConfig
from muster.core.people_reading import PeopleReading
from muster.core.segments import Points
from muster.core.types import Pose2D, separation
from muster.execution.senses.detections import Detections
from muster.models.vision.camera_reader import CameraReader
from muster.models.vision.lens import Calibration
from muster.models.vision.picture_age import PictureAge
from muster.models.vision.positions import mounted
from muster.models.vision.settings import CameraSource, MountEntry
from muster.runtime.files.floor import floor_of
from muster.runtime.files.scenario_file import SimulatedCamera
from muster.runtime.files.site_entries import Box
from muster.runtime.files.world_file import Parcel
from muster.simulation.bodies.inputs import Input
from muster.simulation.bodies.terrain import Terrain

LADDER = 'people'
WIDTH, HEIGHT = 640, 480
VISIBLE_M = 0.25
"""Of one upright line on a person, by which they are detected."""
IDLE_S = 1.0
"""[s] between two steps of an idle body at most, which delays its pictures."""
KEPT_S = 10.0
"""[s] for which pictures stay on record."""
BLACK = 'the picture is black; uncover the lens, or switch on the light'
_LINES = 12
_AROUND = np.tile(0.2 * np.exp(1j * np.linspace(0.0, math.tau, _LINES, endpoint=False)), 71)
_UP = np.repeat(np.linspace(0.0, 1.75, 71), _LINES)
"""Points on upright lines around a person: their offsets from the centre, and heights [m]."""
AT_EDGE = 0.1
"""A share of the picture. A box that is cut, and ends so near the edge, reaches it."""
HANDS_M = 0.32
"""[m] from a robot's centre to the middle of its load, as a G1 in PyBullet holds it."""
WAY_M = 0.75
"""[m] ahead of a robot, where its camera must show a person."""
_CORNERS = np.array([*itertools.product((-0.5, 0.5), repeat=3)])


@dataclass(frozen=True)
class Picture:
    """Where a camera truly looked."""

    taken_at: float
    robot: Pose2D
    turned_rad: float
    shut: tuple[Box, ...]
    loads: tuple[tuple[float, ...], ...] = ()
    """The boxes of those in its hands."""


Result = tuple[PeopleReading, dict[str, Pose2D]]
"""A reading, and the true places of the people in it."""


class Camera:
    """The only sense of people of one robot."""

    def __init__(self, entry: SimulatedCamera, terrain: Terrain, stated: PeopleConfig) -> None:
        self.input = Input[Result]()
        self.pictures: deque[Picture] = deque()
        """Those that were not black, newest first."""
        self.sensed: dict[str, Pose2D] = {}
        """The people of whom the robot was last told."""
        self.is_black = False
        self._entry, self._terrain, self._sight_m = entry, terrain, stated.sight_m
        self._focal = WIDTH / 2 / math.tan(math.radians(entry.view_deg) / 2)
        self._calibration = Calibration.pinhole(WIDTH, HEIGHT, self._focal)
        self._reader = CameraReader(LADDER, CameraSource(topic='image_rect'))
        self._taken_at = -math.inf
        self._detecting: deque[tuple[float, Result]] = deque()
        self._last: tuple[object, PeopleReading] = None, PeopleReading(LADDER)

    def connect(self, detections: Detections) -> None:
        """Feed these from now on."""
        self._detections, self._age, entry = detections, PictureAge(), self._entry
        max_age_s = 2 * (entry.period_s + entry.delay_s) + 2 * IDLE_S
        detections.expect_camera(max_age_s, True, False, LADDER)

    def step(self, now: float, robot: Pose2D, held: Iterable[str] = ()) -> None:
        """Take a picture if one is due, and send the results that are ready. `held` names the
        parcels in the robot's hands."""

        def hear(result: Result, stamp_s: float) -> None:
            age_s = self._age.age_s(stamp_s, now, now)
            reading = replace(result[0], is_delay_unknown=self._age.is_unknown)
            self.sensed = result[1]
            self._detections.hear_camera(reading, now - age_s)

        if now - self._taken_at >= self._entry.period_s - 1e-6 and now > 0.0:
            self._taken_at = now
            self._detecting.append((now, self._take(now, robot, held)))
        while self._detecting and now - self._detecting[0][0] >= self._entry.delay_s - 1e-6:
            taken_at, result = self._detecting.popleft()
            self.input.send(hear, result, taken_at, now)

    def _take(self, now: float, robot: Pose2D, held: Iterable[str]) -> Result:
        if self.is_black:
            return PeopleReading(LADDER, blindness=BLACK), {}
        turned_rad = sum(one.turned_rad for one in self.input.faults)
        shut = tuple(x for x in self._terrain.building.shut.values() if x.level == robot.level)
        loads = tuple(box for name in held if (box := self._box_of_load(name, turned_rad)))
        self.pictures.appendleft(picture := Picture(now, robot, turned_rad, shut, loads))
        while now - self.pictures[-1].taken_at > KEPT_S:
            self.pictures.pop()
        people = self._terrain.people
        boxes = {k: box for k, at in people.items() if (box := self.box_of(at, picture))}
        if (key := (turned_rad, [*boxes.values()], loads)) != self._last[0]:
            entry = self._entry
            mount = MountEntry(height=entry.height, x=entry.x, pitch=entry.pitch, yaw=turned_rad)
            reading = self._reader.read(key[1], self._calibration, mounted(mount), others=loads)
            self._last = key, reading
        return self._last[1], {name: people[name] for name in boxes}

    def _box_of_load(self, name: str, turned_rad: float) -> tuple[float, ...]:
        """Empty if it is not in the picture. A parcel for two robots is left out."""
        listed = (one for one in self._terrain.world.parcels if one.name == name)
        parcel = next(listed, None) or Parcel(name=name, place='')
        x, y, z = ((HANDS_M, 0.0, self._entry.load_height) + _CORNERS * parcel.size).T
        shares = self._shares((x - self._entry.x + 1j * y) * cmath.rect(1.0, -turned_rad), z)
        low, high = shares.min(axis=0).clip(0.0, 1.0), shares.max(axis=0).clip(0.0, 1.0)
        is_shown = parcel.carriers == 1 and (low < high).all() and x.max() > self._entry.x
        return (*low.tolist(), *high.tolist()) if is_shown else ()

    def _shares(self, flat: Points, up: NDArray[np.float64]) -> NDArray[np.float64]:
        """Project points, given from the floor beneath the lens, to shares of the picture."""
        entry = self._entry
        tilted = (flat.real + 1j * (entry.height - up)) * cmath.rect(1.0, -entry.pitch)
        depth = np.maximum(tilted.real, 1e-6) / self._focal
        return 0.5 + np.column_stack((-flat.imag / WIDTH, tilted.imag / HEIGHT)) / depth[:, None]

    def is_blind(self, has_scanner: bool) -> bool:
        """Return whether its picture is black, or a load hides the way and nothing stands in."""
        if self.is_black or has_scanner or not (self.pictures and self.pictures[0].loads):
            return self.is_black
        robot = self.pictures[0].robot
        at = complex(robot.x, robot.y) + cmath.rect(WAY_M, robot.yaw)
        return not self.box_of(Pose2D(at.real, at.imag), self.pictures[0])

    def has_shown(self, at: Pose2D, since: float) -> bool:
        """Return whether a picture since a time would have shown somebody at a place."""
        recent: Iterable[Picture] = (one for one in self.pictures if one.taken_at >= since)
        return any(self.box_of(at, one) for one in recent)

    def box_of(self, at: Pose2D, picture: Picture) -> tuple[float, ...]:
        """Return the box of somebody in a picture; empty if they are not detected."""
        entry, robot = self._entry, picture.robot
        if separation(robot, at) > self._sight_m + entry.x:
            return ()
        eye = complex(robot.x, robot.y) + cmath.rect(entry.x, robot.yaw)
        turn = cmath.rect(1.0, -robot.yaw - picture.turned_rad)
        shares = self._shares((complex(at.x, at.y) - eye + _AROUND) * turn, _UP)
        is_in = np.asarray(((shares >= 0.0) & (shares <= 1.0)).all(axis=1))
        for load in picture.loads:
            is_in &= ~((shares >= load[:2]) & (shares <= load[2:])).all(axis=1)
        if is_in.reshape(-1, _LINES).sum(axis=0).max() * _UP[_LINES] <= VISIBLE_M:
            return ()
        ends = np.array(((eye.real, eye.imag), (at.x, at.y)))
        if floor_of(self._terrain.world, robot.level).hides(ends[:1], ends[1:], picture.shut)[0]:
            return ()
        return _around(shares, is_in)


def _around(shares: NDArray[np.float64], is_in: NDArray[np.bool_]) -> tuple[float, ...]:
    """The box round the points in a picture. They are too sparse to lie right on its edge."""
    low, high = shares[is_in].min(axis=0), shares[is_in].max(axis=0)
    low = np.where((shares.min(axis=0) < 0.0) & (low < AT_EDGE), 0.0, low)
    high = np.where((shares.max(axis=0) > 1.0) & (high > 1.0 - AT_EDGE), 1.0, high)
    return (*low.tolist(), *high.tolist())
