# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot's detectors last saw, how old that is, and where it lies in the map.

People also count as neighbours. Reports of two sources within 0.25 m of each other are one body.
The age of the people is that of the oldest working source, so a slow camera slows a robot that
also has a fast tracker.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from muster.core.health.handicaps import Handicap
from muster.core.health.stamp_age import OTHER_CLOCK, StampAge
from muster.core.types import Pose2D, separation
from muster.execution.people.memory import PeopleMemory
from muster.execution.safeguards.pose_check import Shift
from muster.execution.senses.detector_watch import PERIOD_S, DetectorWatch
from muster.execution.senses.inputs import (
    IS_HOLDING,
    NEIGHBOURS,
    OBJECTS,
    PEOPLE,
    SIGHTINGS,
    Setup,
)
from muster.execution.senses.odometry import OdometryTrack
from muster.execution.skills import CAMERA, SensedPeople, Sight

WATCHED = (NEIGHBOURS, PEOPLE, OBJECTS, IS_HOLDING, CAMERA)
SOURCES_OF_PEOPLE = (PEOPLE, CAMERA)
SAME_BODY_M = 0.25
"""Within which two sources report the same body."""
GRACE_S = 2.0
"""[s] for which the body stands and waits for a silent detector, before it is unfit."""
CAMERA_GRACE_S = 30.0
"""[s] Likewise for a camera ladder, which needs time to change its rung or to restart a model."""
SAME_VIEW_M, SAME_VIEW_RAD = 0.3, 0.3
"""Within which a robot still stands where it took a picture."""


class Detections:
    """Serves one robot. A reading has the stamp of its picture, and `sent_s`: when it was
    published, by its sender's clock, or 0 if that is not known."""

    def __init__(self, setup: Setup, odometry: OdometryTrack) -> None:
        self.watches = {name: DetectorWatch(name != OBJECTS) for name in WATCHED}
        self.objects: Mapping[str, Pose2D] = {}
        self.held: tuple[str, ...] = ()
        self.sight: Sight | None = None
        self.is_looking = False
        """A skill wants `sight`."""
        self.neighbours_at = -math.inf
        """When a driver that senses everything around the robot was last heard."""
        self._setup, self._odometry = setup, odometry
        self._tells_people = self._needs_people = False
        self._bodies: dict[str, tuple[Pose2D, ...]] = {}
        self._sight_age, self._sight_max_age_s = StampAge(), 0.0
        self._memory = PeopleMemory()

    def require(self, inputs: Collection[str]) -> None:
        """Take the silence of these inputs for a failure."""
        for name, watch in self.watches.items():
            watch.is_expected |= name in inputs

    def expect_camera(self, max_age_s: float, has_neighbours: bool, has_sightings: bool) -> None:
        """Take the results of a camera ladder, for as long as it says.

        If the team file requires `neighbours`, the ladder fulfils that until a driver is heard.
        """
        if has_neighbours:
            watch = self.watches[CAMERA]
            watch.is_expected, watch.max_age_s = True, max_age_s
            driver = self.watches[NEIGHBOURS]
            driver.is_required, driver.is_expected = driver.is_expected, False
        if has_sightings:
            self._sight_max_age_s = self._sight_max_age_s or max_age_s

    def expect_people(self, tells_people: bool, keeps_separation: bool) -> None:
        """Set whether people are told from other neighbours, anew for each version of the site.

        A separation needs a source of people, and makes the silence of `people` a failure.
        """
        self._tells_people, self._needs_people = tells_people, keeps_separation
        watch = self.watches[PEOPLE]
        watch.is_required = keeps_separation
        watch.is_expected |= keeps_separation and watch.was_heard

    def look(self, looks: bool) -> None:
        """Set whether a skill wants sightings. A detector may work only while one does."""
        self.is_looking = looks
        if not looks:
            self.sight = None

    def hear_bodies(
        self,
        source: str,
        poses: Sequence[Pose2D],
        stamp_s: float,
        sent_s: float = 0.0,
        is_relative: bool = False,
        content: object = None,
    ) -> None:
        """Take the bodies that `NEIGHBOURS`, `PEOPLE` or `CAMERA` reports.

        Parameters
        ----------
        is_relative : they are in the robot's frame, instead of the map. That needs odometry.
        content : the reading as it was sent, if the driver has converted it since.
        """
        now, watch, seen = self._setup.time(), self.watches[source], tuple(poses)
        if source == NEIGHBOURS:
            self.neighbours_at = now
        watch.hear(content or seen, now, stamp_s, self._odometry.clocks(now), sent_s)
        if is_relative:
            seen = tuple(self.from_base(one, watch.age_s) for one in seen)
        if is_relative and source == CAMERA:
            robot = self._odometry.pose_before(watch.age_s)
            seen = self._memory.update(seen, robot, now - watch.age_s)
        self._bodies[source] = seen

    def hear_invalid(self, source: str, usable: Sequence[Pose2D], is_relative: bool) -> None:
        """Take a reading with a body that cannot be placed, which counts as silence. For people,
        the last valid reading stays in use, with its age."""
        if source == NEIGHBOURS:
            age_s, self.neighbours_at = self.watches[source].age_s, -math.inf
            placed = (self.from_base(one, age_s) if is_relative else one for one in usable)
            self._bodies[source] = tuple(placed)

    def hear_objects(
        self,
        objects: Mapping[str, Pose2D],
        held: tuple[str, ...],
        stamp_s: float,
        sent_s: float = 0.0,
    ) -> None:
        """Take the recognised objects, and the names of those in the hands."""
        now, self.objects, self.held = self._setup.time(), objects, held
        self.watches[OBJECTS].hear(objects, now, stamp_s, self._odometry.clocks(now), sent_s)

    def hear_sightings(
        self, things: tuple[tuple[str, Pose2D], ...], stamp_s: float, sent_s: float = 0.0
    ) -> None:
        """A late picture still shows what the robot is looking at, unless it has moved since."""
        now = self._setup.time()
        age_s = self._sight_age.age_s(stamp_s, now, *self._odometry.clocks(now), sent_s=sent_s)
        is_late = age_s > (self._sight_max_age_s or self._setup.timeout_s())
        is_outdated = is_late and self._has_moved(age_s)
        self.sight = None if is_outdated else Sight(stamp_s or now, things, age_s)

    def _has_moved(self, age_s: float) -> bool:
        if not self._odometry.remembers(age_s):
            return True
        then, pose = self._odometry.pose_before(age_s), self._odometry.pose
        turned = abs(math.remainder(pose.yaw - then.yaw, math.tau))
        return separation(then, pose) > SAME_VIEW_M or turned > SAME_VIEW_RAD

    def from_base(self, seen: Pose2D, age_s: float) -> Pose2D:
        """Place something by where the robot was when it was seen."""
        robot = self._odometry.pose_before(age_s)
        return Shift(complex(robot.x, robot.y), robot.yaw).apply(seen)

    def failed(self, grace_s: float = 0.0) -> list[str]:
        """Return the detectors that have been silent or late for longer than this."""
        now, limit_s = self._setup.time(), self._limit_s
        failed = [name for name, x in self.watches.items() if x.failed_s(now, limit_s) > grace_s]
        return [*failed, PEOPLE] if self._lacks_people else failed

    @property
    def _lacks_people(self) -> bool:
        """It must keep a separation, and knows of no source of people."""
        return self._needs_people and not any(
            self.watches[name].is_expected for name in SOURCES_OF_PEOPLE
        )

    def handicap(self) -> Handicap:
        """The speed limit for detections that are old."""
        now, limit_s = self._setup.time(), self._limit_s
        factor, name = min((x.speed_factor(now, limit_s), n) for n, x in self.watches.items())
        return Handicap(factor, reason=self._problem_of(name) if factor < 1.0 else '')

    @property
    def _limit_s(self) -> float:
        return max(self._setup.timeout_s(), PERIOD_S)

    def neighbours(self, failed: Collection[str]) -> tuple[Pose2D, ...]:
        """Everybody whom the working sources report, including all of `people`."""
        others = () if NEIGHBOURS in failed else self._bodies.get(NEIGHBOURS, ())
        people = [self._bodies[name] for name in self._sources_of_people(failed)]
        if not people:
            return others
        return _without_doubles((*people, others) if self._tells_people else (others, *people))

    def people(self, failed: Collection[str]) -> SensedPeople | None:
        """None without a working source, or if the team does not tell people from others."""
        if not (self._tells_people and (sources := self._sources_of_people(failed))):
            return None
        now, limit_s = self._setup.time(), self._limit_s
        return SensedPeople(
            _without_doubles(self._bodies[name] for name in sources),
            max(self.watches[name].reading_age_s(now, limit_s) for name in sources),
        )

    def _sources_of_people(self, failed: Collection[str]) -> list[str]:
        return [x for x in SOURCES_OF_PEOPLE if x in self._bodies and x not in failed]

    @property
    def problem(self) -> str:
        """Why the robot cannot rely on its detectors; empty if it can."""
        failed = self.failed(GRACE_S)
        if CAMERA in failed and CAMERA not in self.failed(CAMERA_GRACE_S):
            failed.remove(CAMERA)
        return '; '.join(map(self._problem_of, failed))

    @property
    def outage(self) -> str:
        """The same for an alert, which also tells of a camera ladder that is still waited for."""
        return '; '.join(map(self._problem_of, self.failed(GRACE_S)))

    def doubts(self) -> Iterator[str]:
        """Describe the detectors whose delays cannot be told from their stamps."""
        ages = {name: one.age for name, one in self.watches.items() if name != CAMERA}
        limit_s = self._limit_s
        for name, age in (*ages.items(), (SIGHTINGS, self._sight_age)):
            if age.problem:
                yield f'{self._setup.topic_of(name)} {age.problem}'
            elif name in ages and limit_s < age.least_s < math.inf:
                yield f'{self._setup.topic_of(name)} is always late, or {OTHER_CLOCK}'

    def _problem_of(self, name: str) -> str:
        if name == CAMERA:
            return 'its camera ladder gives no fresh results: check the camera and the computer'
        topic = self._setup.topic_of(name)
        if name == PEOPLE and self._lacks_people:
            return (
                'it must keep a separation from people, but has no source of them: publish '
                f'{topic}, or give it a camera ladder with `neighbours: [person]`'
            )
        if self.watches[name].age_s <= self._limit_s:
            return f'no new valid data on {topic}: check the driver and its frame'
        return (
            f'the data on {topic} is too old: have its detector take only the newest picture, '
            'synchronise its clock, or raise sensing_timeout_s'
        )


def _without_doubles(groups: Iterable[tuple[Pose2D, ...]]) -> tuple[Pose2D, ...]:
    """Join the reports of several sources. Of two reports of one body, the earlier counts."""
    joined: tuple[Pose2D, ...] = ()
    for poses in groups:
        if joined:
            poses = tuple(x for x in poses if all(separation(x, y) > SAME_BODY_M for y in joined))
        joined += poses
    return joined
