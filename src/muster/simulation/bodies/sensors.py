# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the truth around a kinematic body into stamped readings for its robot's senses.

The sensors are those of the PyBullet simulator: the bodies and obstacles within range, the parcels
in sight, and all shut doors and fallen robots. They count as named in the team file, so the
silence of each is a failure.
"""

from __future__ import annotations

import io
import math
from collections import deque
from collections.abc import Mapping
from functools import cache
from typing import Any

import numpy as np

from muster.core.floor.people import PeopleConfig
from muster.core.types import Pose2D, RobotId, separation
from muster.execution.safeguards.range_memory import Cloud, Mask
from muster.execution.scanned_floor import Beams
from muster.execution.senses.detections import Detections
from muster.execution.senses.inputs import (
    IS_HOLDING,
    NEIGHBOURS,
    OBJECTS,
    PEOPLE,
    SCAN,
    SIGHTINGS,
)
from muster.execution.senses.ranges import RangeInputs, RangeReading, RangeSettings
from muster.execution.senses.senses import Senses
from muster.execution.skills import CAMERA
from muster.runtime.files.floor import floor_of
from muster.runtime.separation import keeps_separation
from muster.simulation.bodies.camera import KEPT_S, Camera
from muster.simulation.bodies.inputs import Input
from muster.simulation.bodies.terrain import BEAMS, Terrain

Poses = tuple[Pose2D, ...]
Things = tuple[tuple[str, Pose2D], ...]
Objects = tuple[Mapping[str, Pose2D], tuple[str, ...]]

SCANNER = Beams(
    -math.pi, math.tau / len(BEAMS), np.ones(len(BEAMS), np.bool_), 0.0, float(np.abs(BEAMS).max())
)


class Sensors:
    """The detectors, the camera and the scanner of one body."""

    senses_holding = True
    """False for hands that do not tell whether they hold something."""

    def __init__(self, robot: RobotId, terrain: Terrain, radius_m: float, most_loads: int) -> None:
        self._robot, self._terrain = robot, terrain
        self._radius_m, self._most_loads = radius_m, most_loads
        self._neighbours, self._people = Input[Poses](), Input[Poses]()
        self._objects, self._sightings = Input[Objects](), Input[Things]()
        self._holding, self._scan = Input[bool](), Input[RangeReading]()
        self.inputs: dict[str, Input[Any]] = {
            NEIGHBOURS: self._neighbours,
            PEOPLE: self._people,
            OBJECTS: self._objects,
            SIGHTINGS: self._sightings,
            IS_HOLDING: self._holding,
            SCAN: self._scan,
        }
        self.camera: Camera | None = None
        if terrain.camera is not None:
            self.camera = Camera(terrain.camera, terrain, terrain.stated or PeopleConfig())
            self.inputs[CAMERA] = self.camera.input
        self._sources = False, False
        """Whether the robot senses neighbours, and people."""
        self._pictured_s: float | None = None
        self._scans: deque[tuple[float, Pose2D]] = deque()
        """When and from where the scanner has truly looked, newest first."""
        self.lacks_people = False
        """It must keep a separation, but has no source of people."""

    def connect(self, senses: Senses) -> None:
        """Feed the senses of a new process from now on."""
        self._senses, self._pictured_s = senses, None
        self._declare(self._sources)

    def has_input(self, name: str) -> bool:
        """False for a detector that the robot lacks."""
        if name == CAMERA:
            return self.camera is not None
        if name == PEOPLE:
            return self._terrain.people_near(self._robot) is not None
        return self._terrain.shows_neighbours or name != NEIGHBOURS

    def has_source(self, name: str) -> bool:
        """Whether skills can rely on `objects` for loads, or on `is_holding`."""
        if name == OBJECTS:
            return self._terrain.parcels.mishaps.handling.recognises_loads
        return self.senses_holding

    def _declare(self, sources: tuple[bool, bool]) -> None:
        """Begin anew with the detectors that the robot has, which a test may change."""
        senses, self._sources = self._senses, sources
        senses.detections = Detections(senses.setup, senses.odometry)
        named = zip((NEIGHBOURS, PEOPLE, IS_HOLDING), (*sources, self.senses_holding), strict=True)
        senses.detections.require([OBJECTS, *(name for name, is_there in named if is_there)])
        if self.camera is not None:
            self.camera.connect(senses.detections)
        terrain, has_people = self._terrain, sources[1] or self.camera is not None
        if terrain.stated is not None:
            senses.expect_people(terrain.stated, terrain.world)
        self.lacks_people = not has_people and _keeps_separation(terrain)

    def detect(self, now: float, is_needed: bool, can_see: bool) -> None:
        """Send a reading of each detector. Unless they are needed, they report only people and
        whoever is near those, because an idle executor reads no more."""
        terrain, robot = self._terrain, self._robot
        people = terrain.people_near(robot)
        if (sources := (terrain.shows_neighbours, people is not None)) != self._sources:
            self._declare(sources)
        held = terrain.parcels.all_held_by(robot)
        is_needed = is_needed or bool(held)
        if self.camera is not None:
            self.camera.is_black = not can_see
            self.camera.step(now, terrain.bodies[robot].pose, held)
            is_needed = is_needed or bool(self.camera.sensed)
        if people is not None:
            self._people.send(self._hear_people, people.poses, now - people.age_s, now)
        if terrain.shows_neighbours:
            others = terrain.others(robot) if is_needed or (people and people.poses) else ()
            self._neighbours.send(self._hear_neighbours, others, now, now)
        objects = terrain.objects(robot) if is_needed and can_see else {}
        names_held = self._most_loads > 1 and self.has_source(OBJECTS)
        self._objects.send(self._hear_objects, (objects, held if names_held else ()), now, now)
        if self.senses_holding:
            self._holding.send(self._hear_holding, bool(held), now, now)

    def look(self, now: float, can_see: bool) -> None:
        """Send the sightings in each new picture, while a skill looks."""
        detections = self._senses.detections
        if not (detections.is_looking and can_see):
            self._pictured_s = None
            return
        sight = self._terrain.sight(self._robot)
        if sight.taken_s != self._pictured_s:
            self._pictured_s = sight.taken_s
            self._sightings.send(detections.hear_sightings, sight.things, sight.taken_s, now)

    def scan(self, now: float) -> None:
        """Send a reading of a laser scanner that sees all round."""
        senses = self._senses
        if senses.ranges is None:
            settings = RangeSettings(self._radius_m)
            senses.ranges = RangeInputs(senses.setup, senses.odometry, senses.posture, settings)
            senses.ranges.require([SCAN])
        hits = self._terrain.scan(self._robot).points
        points = np.column_stack((hits.real, hits.imag, np.zeros(len(hits))))
        is_near = np.zeros(len(hits), np.bool_)
        reading = RangeReading(points, is_near, np.eye(4), _covers_all, SCANNER)
        self._scan.send(self._hear_scan, reading, now, now)
        if not any(one.is_silent or one.is_frozen for one in self._scan.faults):
            self._scans.appendleft((now, self._terrain.bodies[self._robot].pose))
            while now - self._scans[-1][0] > KEPT_S:
                self._scans.pop()

    def has_shown(self, at: Pose2D, since: float) -> bool:
        """Return whether a picture or a scan since a time would have shown somebody at a place."""
        if self.camera is not None and self.camera.has_shown(at, since):
            return True
        return self._has_scanned(at, since)

    def scanned_people(self, since: float) -> dict[str, Pose2D]:
        """Return the people whose places a scan since a time has reached. It shows nobody
        within the body, through which only a recorded walk can lead."""
        here = self._terrain.bodies[self._robot].pose
        return {
            name: at
            for name, at in self._terrain.people.items()
            if separation(here, at) > self._radius_m and self._has_scanned(at, since)
        }

    def _has_scanned(self, at: Pose2D, since: float) -> bool:
        floor = floor_of(self._terrain.world, at.level)
        return any(
            separation(eye, at) <= SCANNER.far_m
            and not floor.between(*np.array(((eye.x, eye.y), (at.x, at.y))))
            for taken_at, eye in self._scans
            if taken_at >= since
        )

    def _hear_neighbours(self, poses: Poses, stamp_s: float) -> None:
        self._senses.detections.hear_bodies(NEIGHBOURS, poses, stamp_s)

    def _hear_people(self, poses: Poses, stamp_s: float) -> None:
        self._senses.detections.hear_bodies(PEOPLE, poses, stamp_s)

    def _hear_objects(self, objects: Objects, stamp_s: float) -> None:
        self._senses.detections.hear_objects(*objects, stamp_s)

    def _hear_holding(self, is_holding: bool, stamp_s: float) -> None:
        """Its message has no stamp."""
        self._senses.hear_holding(is_holding)

    def _hear_scan(self, reading: RangeReading, stamp_s: float) -> None:
        assert self._senses.ranges is not None
        self._senses.ranges.hear(SCAN, reading, stamp_s)


def _keeps_separation(terrain: Terrain) -> bool:
    stated = terrain.stated
    return stated is not None and keeps_separation(stated.distance_m, terrain.world)


def _covers_all(points: Cloud) -> Mask:
    return np.ones(len(points), np.bool_)


@cache
def grey_picture() -> bytes:
    """A JPEG that stands in for every picture, because nothing is rendered in virtual time."""
    from PIL import Image  # slow to import, and few runs need it

    Image.new('L', (64, 48), 128).save(jpeg := io.BytesIO(), 'JPEG')
    return jpeg.getvalue()
