# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a robot's laser scans and point clouds into the points that its body must stop before.

A sensor counts from its first reading on, usable or not, or from the start if it is required. When
it then falls silent or has no valid data, the robot is unfit.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.config import FloorConfig
from muster.core.floor.geometry import Points
from muster.execution.safeguards.range_memory import (
    Cloud,
    CloudView,
    Load,
    Mask,
    RangeMemory,
    flat,
)
from muster.execution.scanned_floor import Beams, ScannedFloor, scanned_floor
from muster.execution.senses.inputs import POINTS, SCAN, Delay, Setup, Stamps
from muster.execution.senses.odometry import OdometryTrack
from muster.execution.senses.posture import Posture
from muster.execution.senses.scans import Scan, ScanReader
from muster.execution.skills import Ranges

REACH_M = 6.0
"""[m] beyond which no point matters."""
HEAD = np.array((0.0, 0.0, 1.2))
"""Where the sensor of a cloud is taken to be that arrives in the base frame."""


@dataclass(frozen=True)
class RangeReading:
    """One scan or cloud, in the frame of its sensor."""

    points: Cloud
    is_near: Mask
    """Which points are too near to measure."""
    mount: NDArray[np.float64]
    """The transform from the sensor's frame to the base frame, as a 4 by 4 matrix."""
    covers: Callable[[Cloud], Mask] | None = None
    """Which points lie in the field of view of a scan. That of a cloud is learned."""
    beams: Beams | None = None
    """Of a scan."""


@dataclass(frozen=True)
class RangeSettings:
    """What counts as an obstacle. The functions return metres, and are asked at each use."""

    radius_m: float = FloorConfig.radius_m
    own_parts: Sequence[tuple[Cloud, Cloud]] = ()
    """The lowest and highest corners of boxes in the base frame whose points are the body too."""
    clearance_m: Callable[[], float] = lambda: Ranges.clearance_m
    heights_m: Callable[[], tuple[float, float]] = lambda: (-math.inf, math.inf)
    """Between which the points of a cloud count."""
    load_reach_m: Callable[[], float] = lambda: 0.0


@dataclass
class RangeSensor:
    """What is known of one sensor."""

    topic: str
    delay: Delay
    is_used: bool = False
    heard_at: float = -math.inf
    """When its newest reading should have arrived."""
    is_late: bool = False
    problem: str = ''
    """What is wrong with its newest reading. The driver sets it for one that it cannot read."""
    points: NDArray[np.complex128] = field(default_factory=lambda: np.empty(0, complex))
    memory: RangeMemory = field(default_factory=RangeMemory)
    load: Load = field(default_factory=Load)
    stamps: Stamps = field(default_factory=Stamps)
    floor: ScannedFloor | None = None
    """That of its newest reading, in the map."""


class RangeInputs:
    """Serves one robot."""

    def __init__(
        self, setup: Setup, odometry: OdometryTrack, posture: Posture, settings: RangeSettings
    ) -> None:
        self.sensors = {
            name: RangeSensor(setup.topic_of(name), Delay(setup)) for name in (SCAN, POINTS)
        }
        self._setup, self._odometry, self._posture = setup, odometry, posture
        self._settings = settings
        self._cloud_view, self._scanner = CloudView(), ScanReader()

    @property
    def problem(self) -> str:
        """Why the robot cannot rely on its sensors; empty if it can. Any thread."""
        for one in self.sensors.values():
            is_known = one.is_used or one.problem
            if is_known and self._setup.time() - one.heard_at > self._setup.timeout_s():
                how = 'late' if one.is_late else 'silent'
                return one.problem or f'{one.topic} is {how}: check the sensor and its driver'
        return ''

    @property
    def ignored(self) -> str:
        """The `problem`, if it is that of a sensor that is not named and has never been usable."""
        unknown = (one.problem for one in self.sensors.values() if not one.is_used)
        return problem if (problem := self.problem) in unknown else ''

    def require(self, names: Collection[str]) -> None:
        for name, sensor in self.sensors.items():
            sensor.is_used |= name in names

    def expect_again(self, name: str, if_removed: str) -> None:
        """Require a sensor that has worked for an earlier process. `if_removed` is a remedy."""
        sensor = self.sensors[name]
        sensor.is_used = True
        sensor.problem = (
            f'{sensor.topic} has worked before, and is silent: check the sensor; if it has been '
            f'removed, {if_removed}'
        )

    def forget(self) -> None:
        """Drop the obstacles that are out of view, and the sensors that have never been usable."""
        for one in self.sensors.values():
            one.problem = one.problem if one.is_used else ''
            one.memory.forget(self._odometry.pose)

    def ranges(self) -> Ranges | None:
        """What all sensors last saw; None on a robot that has none."""
        heard = [one for one in self.sensors.values() if math.isfinite(one.heard_at)]
        if not heard:
            return None
        age_s = self._setup.time() - min(one.heard_at for one in heard)
        points = np.concatenate([one.points for one in heard])
        hidden = np.concatenate([flat(one.memory.hidden(self._odometry.pose)) for one in heard])
        settings = self._settings
        return Ranges(points, age_s, settings.clearance_m(), _outside(hidden, settings.radius_m))

    @property
    def scanned(self) -> ScannedFloor | None:
        """The floor that the scanner shows free, while it works."""
        scanner = self.sensors[SCAN]
        is_fresh = self._setup.time() - scanner.heard_at <= self._setup.timeout_s()
        return scanner.floor if is_fresh else None

    def hear_unreadable(self, name: str, why: str) -> None:
        """Take a reading that cannot be used, which counts as silence."""
        sensor = self.sensors[name]
        sensor.problem = f'{sensor.topic} cannot be read: {why}; check its driver'

    def hear_scan(
        self, scan: Scan, mount: Callable[[], NDArray[np.float64]], stamp_s: float
    ) -> None:
        """Take the beams of `SCAN`. It raises what `mount` raises, if they are usable."""
        try:
            points, is_near = self._scanner.read(scan)
        except ValueError as error:
            self.hear_unreadable(SCAN, str(error))
            return
        reading = RangeReading(points, is_near, mount(), self._scanner.covers, self._scanner.beams)
        self.hear(SCAN, reading, stamp_s)

    def hear(self, name: str, reading: RangeReading, stamp_s: float) -> None:
        """Take a reading of `SCAN` or `POINTS`."""
        sensor, settings = self.sensors[name], self._settings
        if sensor.stamps.repeats(stamp_s, reading.points.tobytes()):
            sensor.problem = f'{sensor.topic} repeats an old measurement: check its driver'
            return
        turn, origin = reading.mount[:3, :3], reading.mount[:3, 3]
        seen, old = reading.points @ turn.T + origin, sensor.memory.around(self._odometry.pose)
        is_in_reach = np.abs(flat(seen)) < REACH_M
        counts = is_in_reach.copy()
        for low, high in settings.own_parts:
            counts &= ((seen < low) | (seen > high)).any(axis=1)
        if reading.covers is not None:
            is_covered = reading.covers((old - origin) @ turn)
        else:
            is_beyond_body = np.abs(flat(seen)) > settings.radius_m
            self._cloud_view.learn(seen[is_beyond_body], origin if origin.any() else HEAD)
            is_covered, (lowest_m, highest_m) = self._cloud_view.covers(old), settings.heights_m()
            counts &= (seen[:, 2] >= lowest_m) & (seen[:, 2] <= highest_m)
        counts[counts.copy()] = self._take(
            sensor, seen[counts], reading.is_near[counts], is_covered
        )
        now = self._setup.time()
        late_s = sensor.delay.of(stamp_s, now)
        sensor.heard_at, sensor.is_late = now - late_s, late_s > self._setup.timeout_s() / 2
        sensor.problem, sensor.is_used = '', True
        if reading.beams is not None and self._odometry.was_heard:
            beams = reading.beams._replace(far_m=min(reading.beams.far_m, REACH_M))
            own = flat(seen[is_in_reach & ~counts])
            floor = scanned_floor(beams, reading.mount, flat(seen[counts]), own)
            sensor.floor = floor and floor.seen_from(
                self._odometry.pose_before(late_s), now - late_s
            )

    def _take(self, sensor: RangeSensor, seen: Cloud, is_near: Mask, is_covered: Mask) -> Mask:
        """Keep the points that are neither the body nor its load, and return which those are."""
        posture, pose, now = self._posture, self._odometry.pose, self._setup.time()
        reach_m = self._settings.load_reach_m() if posture.is_holding else 0.0
        counts = is_near | (np.abs(flat(seen)) > self._settings.radius_m)
        counts &= ~sensor.load.covers(seen, reach_m, pose, now)
        if self._odometry.was_heard and posture.is_upright:
            sensor.memory.update(seen[counts & ~is_near], is_covered, pose, now)
        if sensor.load.is_lifting or posture.is_fallen:  # A falling sensor takes floor for things.
            sensor.memory.forget(pose, math.inf if posture.is_fallen else reach_m)
        sensor.points = _outside(flat(seen[counts]), self._settings.radius_m)
        return np.asarray(counts)


def _outside(points: Points, radius_m: float) -> Points:
    """Move points that are inside the body to just outside it, where they count as obstacles."""
    return np.asarray(np.maximum(np.abs(points), radius_m + 0.01) * np.exp(1j * np.angle(points)))
