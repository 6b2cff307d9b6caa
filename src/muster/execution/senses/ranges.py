# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns a robot's scans and clouds into obstacles, and into the floor that they show free.

Each sensor on a topic has its own view, age and health. It counts from its first reading on,
usable or not, or from the start if it is required. When it then falls silent or has no valid data,
the robot is unfit.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.config import FloorConfig
from muster.core.floor.geometry import Points
from muster.core.types import Pose2D
from muster.execution.free_floor import ShownFloor
from muster.execution.safeguards.range_memory import Cloud, Mask, flat
from muster.execution.scanned_floor import (
    REACH_M,
    Beams,
    ScannedFloor,
    meets_people,
    scanned_floor,
)
from muster.execution.senses.inputs import POINTS, SCAN, Setup
from muster.execution.senses.odometry import OdometryTrack
from muster.execution.senses.open_space import OpenSpace, Site
from muster.execution.senses.posture import Posture
from muster.execution.senses.range_topic import KnownSensor, RangeSensor, RangeTopic
from muster.execution.senses.scans import Scan
from muster.execution.senses.shared_rate import SharedRate
from muster.execution.skills import Ranges, SensedPeople
from muster.runtime.files.floor import Floor, floor_of
from muster.runtime.files.world_file import World

HEAD = np.array((0.0, 0.0, 1.2))
"""Where the sensor of a cloud is taken to be that arrives in the base frame, or in a fixed one."""
ON_BODY_M = 1.0
"""[m] from the body's centre within which a frame can be that of a sensor."""
BLIND_S = 30.0
"""[s] for which a robot waits for its sensors to show floor ahead, before it is unfit."""
TOUCHES_M = 0.1
"""[m] from the body's outline within which an obstacle touches it."""
NO_RETURN = (
    'has no return, and the site states no open space there: check that nothing covers the scanner'
)
FEWER_READINGS = (
    'has several drivers in one frame, and one of them is silent or slow: restart it, or run '
    '`muster locate --confirm` if it is gone for good'
)


@dataclass(frozen=True)
class RangeReading:
    """One scan or cloud, in the frame of its sensor."""

    points: Cloud
    is_near: Mask
    """Which points are too near to measure."""
    mount: NDArray[np.float64]
    """The transform from the sensor's frame to the base frame, as a 4 by 4 matrix."""
    covers: Callable[[Cloud], Mask] | None = None
    """Which points lie in the field of view of a scan. That of a cloud follows from its points."""
    beams: Beams | None = None
    """Of a scan."""
    is_filtered: bool = False
    """A cloud has only the obstacles, and the user states that the floor without any is free."""
    is_covered: bool = False
    """A scan's beams ahead of the body are invalid, and not for lack of a thing to meet."""
    is_unproven: Mask | None = None
    """Which beams of a scan may have been covered ever since its start."""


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


class RangeInputs:
    """Serves one robot."""

    def __init__(
        self, setup: Setup, odometry: OdometryTrack, posture: Posture, settings: RangeSettings
    ) -> None:
        self._setup, self._odometry, self._posture = setup, odometry, posture
        self._settings = settings
        self.topics = {name: RangeTopic(setup, name) for name in (SCAN, POINTS)}
        self._site: Site | None = None
        self._held_up_since = math.inf

    def sensor(self, name: str, frame: str = '', sender: str = '') -> RangeSensor:
        """The sensor on `SCAN` or `POINTS` that has just sent a reading. It counts from now on.
        `sender` tells the drivers in one frame apart, and is empty where that is not possible."""
        return self.topics[name].sensor(frame, sender)

    @property
    def _all(self) -> list[RangeSensor]:
        return [one for topic in self.topics.values() for one in topic.sensors]

    @property
    def _heard(self) -> list[RangeSensor]:
        return [one for one in self._all if math.isfinite(one.heard_at)]

    @property
    def problem(self) -> str:
        """Why the robot cannot rely on its sensors; empty if it can. Any thread."""
        for one in self._all:
            if one.rate.has_fallen:
                return f'{one.topic} {FEWER_READINGS}'
            is_known = one.is_used or one.problem
            if is_known and self._setup.time() - one.heard_at > self._setup.timeout_s():
                how = 'late' if one.is_late else 'silent'
                return one.problem or f'{one.topic} is {how}: check the sensor and its driver'
        return self.outage if self._setup.time() - self._held_up_since > BLIND_S else ''

    @property
    def outage(self) -> str:
        """Why the body could not walk ahead when it last wanted to, and still cannot."""
        if math.isinf(self._held_up_since):
            return ''
        failed = [one for one in self._heard if one.has_lost_way] or self._heard
        return (
            f'no free floor ahead is shown by {" or ".join(one.topic for one in failed)}: '
            'check that nothing covers the sensor, and run `muster locate --confirm` if a thing '
            'has been taken away; a camera that looks elsewhere must publish in its own frame'
        )

    @property
    def ignored(self) -> str:
        """The `problem`, if it is that of a sensor that is not named and has never been usable."""
        unknown = (one.problem for one in self._all if not one.is_used)
        return problem if (problem := self.problem) in unknown else ''

    def require(self, names: Collection[str]) -> None:
        for name, topic in self.topics.items():
            topic.sensors[0].is_used |= name in names

    def expect_again(self, name: str, if_removed: str, known: Sequence[KnownSensor] = ()) -> None:
        """Require the sensors that worked for an earlier process. `if_removed` is a remedy."""
        self.topics[name].expect(known)
        for sensor in self.topics[name].sensors:
            sensor.is_used = True
            sensor.problem = (
                f'{sensor.topic} has worked before, and is silent: check the sensor; if it has '
                f'been removed, {if_removed}'
            )

    def follow(self, world: World, is_held_up: bool) -> None:
        """Take the site, and whether the body stands for lack of free floor ahead."""
        if not (self._site and self._site.world is world):
            self._site = Site(world)
        if is_held_up:
            self._held_up_since = min(self._held_up_since, self._setup.time())
        if math.isfinite(self._held_up_since):
            has_ended = not (is_held_up or _is_blind(self._heard))
            if has_ended or self._is_touched:
                self._held_up_since = math.inf

    @property
    def _is_touched(self) -> bool:
        """An obstacle right before the body may reach into its radius. It then hides the way as a
        cover does, but no sensor has failed."""
        radius_m = self._settings.radius_m
        at = np.concatenate([one.points for one in self._all])
        is_near = np.abs(at) < radius_m + TOUCHES_M
        return bool((is_near & (at.real > 0.0) & (np.abs(at.imag) < radius_m)).any())

    def forget(self) -> None:
        """Drop the obstacles that are out of view, and the sensors that have never been usable."""
        self._held_up_since = math.inf
        for one in self._all:
            one.problem, one.open_space = one.problem if one.is_used else '', OpenSpace()
            one.way, one.rate = None, SharedRate()
            one.memory.forget(self._odometry.pose)

    def ranges(self, walkers: SensedPeople | None = None) -> Ranges | None:
        """What all sensors last saw; None on a robot that has none."""
        if not (heard := self._heard):
            return None
        age_s = self._setup.time() - min(one.heard_at for one in heard)
        points = np.concatenate([one.points for one in heard])
        hidden = np.concatenate([flat(one.memory.hidden(self._odometry.pose)) for one in heard])
        settings, floor = (
            self._settings,
            ShownFloor(tuple(x.free for x in heard), _is_blind(heard)),
        )
        hidden = _outside(hidden, settings.radius_m)
        return Ranges(points, age_s, settings.clearance_m(), hidden, floor, walkers)

    @property
    def walls(self) -> Floor | None:
        """The solids of the map on the robot's level."""
        return floor_of(self._site.world, self._odometry.pose.level) if self._site else None

    @property
    def scanned(self) -> ScannedFloor | None:
        """The floor on which a working sensor would show a person: the one that sees most."""
        since = self._setup.time() - self._setup.timeout_s()
        floors = [x.floor for x in self._all if x.floor is not None and x.heard_at >= since]
        return max(floors, key=_extent, default=None)

    def hear_unreadable(self, name: str, why: str, frame: str = '', sender: str = '') -> None:
        """Take a reading that cannot be used, which counts as silence."""
        sensor = self.sensor(name, frame, sender) if frame else self.topics[name].sensors[0]
        sensor.problem = f'{sensor.topic} cannot be read: {why}; check its driver'

    def hear_scan(
        self,
        scan: Scan,
        mount: Callable[[], NDArray[np.float64]],
        stamp_s: float,
        frame: str = '',
        sender: str = '',
    ) -> None:
        """Take the beams of `SCAN`. It raises what `mount` raises, if they are usable."""
        sensor = self.sensor(SCAN, frame, sender)
        reader, pose = sensor.scanner, self._odometry.pose
        try:
            points, is_near = reader.read(scan)
        except ValueError as error:
            self.hear_unreadable(SCAN, str(error), frame, sender)
            return
        placed = mount()
        if self._odometry.was_heard and self._posture.is_upright:
            sweep, now = reader.sweep(placed, pose, self._settings.radius_m), self._setup.time()
            reader.distrust(sensor.open_space.doubts(sweep, self._site, pose, now, self._load_m))
            is_unproven = sensor.proof.unproven(sweep)
        else:
            sensor.open_space, is_unproven = OpenSpace(), None
        if not (len(points) or reader.beams.is_valid.any()):
            sensor.problem = f'{sensor.topic} {NO_RETURN}'
            return
        is_covered = reader.is_covered(complex(placed[0, 0], placed[0, 1]))
        reading = RangeReading(
            points, is_near, placed, reader.covers, reader.beams, False, is_covered, is_unproven
        )
        self.hear(SCAN, reading, stamp_s, frame, sender)

    def hear(
        self, name: str, reading: RangeReading, stamp_s: float, frame: str = '', sender: str = ''
    ) -> None:
        """Take a reading of `SCAN` or `POINTS`."""
        sensor = self.sensor(name, frame, sender)
        settings, odometry = self._settings, self._odometry
        if sensor.stamps.repeats(stamp_s, reading.points.tobytes()):
            sensor.problem = f'{sensor.topic} repeats an old measurement: check its driver'
            return
        turn, origin = reading.mount[:3, :3], reading.mount[:3, 3]
        seen = reading.points @ turn.T + origin
        metres = np.abs(flat(seen))
        is_beyond_body, is_in_reach = metres > settings.radius_m, metres < REACH_M
        if reading.covers is None and not (reading.is_filtered or is_beyond_body.any()):
            self.hear_unreadable(name, 'the cloud shows nothing beyond the body', frame, sender)
            return
        now = self._setup.time()
        sensor.rate.count(now, self._setup.timeout_s(), self.topics[name].is_ambiguous)
        late_s = sensor.delay.of(stamp_s, now)
        pose = odometry.pose_before(late_s) if late_s and odometry.was_heard else odometry.pose
        is_own = np.zeros(len(seen), np.bool_)
        for low, high in settings.own_parts:
            is_own |= ((seen >= low) & (seen <= high)).all(axis=1)
        counts, old, at_edge = is_in_reach & ~is_own, sensor.memory.around(pose), None
        if reading.covers is not None:
            is_covered = reading.covers((old - origin) @ turn)
        else:
            origin = origin if origin[2] > 0.01 and abs(complex(*origin[:2])) < ON_BODY_M else HEAD
            ends = seen.compress(is_beyond_body & ~is_own, axis=0)
            sensor.view.take(ends, origin, turn, reading.is_filtered)
            is_covered, at_edge = sensor.view.covers(old)
            lowest_m, highest_m = settings.heights_m()
            counts &= (seen[:, 2] >= lowest_m) & (seen[:, 2] <= highest_m)
        is_own |= counts & (is_beyond_body | reading.is_near)
        counts[counts.copy()] = self._take(
            sensor,
            seen.compress(counts, axis=0),
            reading.is_near[counts],
            is_covered,
            at_edge,
            pose,
        )
        sensor.heard_at, sensor.is_late = now - late_s, late_s > self._setup.timeout_s() / 2
        sensor.problem, sensor.is_used = '', True
        hiding = flat(seen[is_own & ~counts] - origin)
        sensor.is_blocked = bool((np.abs(hiding.imag) < 0.1 * hiding.real).any())
        if not odometry.was_heard:
            return
        obstacles = seen.compress(counts, axis=0)
        if reading.beams is None:
            floor = sensor.view.floor(obstacles, settings.heights_m()[1])
            of_people = None if reading.is_filtered else floor.for_people(origin[2])
            level, is_dark = sensor.view.level_rays, None
        else:
            beams, own = reading.beams, flat(seen[is_in_reach & ~counts])
            floor = scanned_floor(beams, reading.mount, flat(obstacles), own)
            of_people = floor if meets_people(reading.mount) else None
            level, is_dark = flat(seen[is_beyond_body] - origin), reading.is_covered
            sensor.looks_away = not beams.spans(complex(turn[0, 0], turn[0, 1]))
            if reading.is_unproven is not None and reading.is_unproven.any():
                sensor.looks_away |= floor.watches_way and not is_dark
                floor = replace(floor, free_m=floor.free_m * ~reading.is_unproven)
        sensor.floor = of_people and of_people.seen_from(pose, sensor.heard_at)
        sensor.free.take(floor.seen_from(pose, now), pose, now, self._setup.timeout_s())
        sensor.note_way(turn, origin, level, is_dark, self._posture.is_holding)

    @property
    def _load_m(self) -> float:
        return self._settings.load_reach_m() if self._posture.is_holding else 0.0

    def _take(
        self,
        sensor: RangeSensor,
        seen: Cloud,
        is_near: Mask,
        is_covered: Mask,
        at_edge: Mask | None,
        pose: Pose2D,
    ) -> Mask:
        """Keep the points that are neither the body nor its load, and return which those are."""
        posture, now, reach_m = self._posture, self._setup.time(), self._load_m
        counts = is_near | (np.abs(flat(seen)) > self._settings.radius_m)
        counts &= ~sensor.load.covers(seen, reach_m, pose, now)
        if self._odometry.was_heard and posture.is_upright:
            sensor.memory.update(
                seen.compress(counts & ~is_near, axis=0), is_covered, pose, now, at_edge
            )
        if sensor.load.is_lifting or posture.is_fallen:  # A falling sensor takes floor for things.
            sensor.memory.forget(pose, math.inf if posture.is_fallen else reach_m)
        sensor.points = _outside(flat(seen)[counts], self._settings.radius_m)
        return np.asarray(counts)


def _is_blind(sensors: Sequence[RangeSensor]) -> bool:
    """Whether no sensor shows the way ahead, although one should, or one has lost it."""
    if any(one.has_lost_way for one in sensors):
        return True
    is_explained = all(x.looks_away for x in sensors) or any(x.is_blocked for x in sensors)
    return not (is_explained or any(x.free.watches_way for x in sensors))


def _extent(floor: ScannedFloor) -> tuple[bool, int]:
    """Coarse, so that two similar sensors do not take turns."""
    return floor.watches_way, round(np.count_nonzero(floor.free_m) * abs(floor.step_rad) / 2)


def _outside(points: Points, radius_m: float) -> Points:
    """Move points that are inside the body to just outside it, where they count as obstacles."""
    is_inside, points = np.abs(points) < radius_m + 0.01, points.copy()
    points[is_inside] = (radius_m + 0.01) * np.exp(1j * np.angle(points[is_inside]))
    return points
