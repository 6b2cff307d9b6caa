# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot's detectors last saw, how old that is, and where it lies in the map.

People also count as neighbours. Reports of two sources within 0.25 m of each other are one body.
The age of the people is that of the oldest working source, so a slow camera slows a robot that
also has a fast tracker.
"""

from __future__ import annotations

import math
from bisect import bisect_left
from collections import deque
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from functools import partial
from operator import itemgetter
from typing import Any

from geometry_msgs.msg import PoseArray
from muster_msgs.msg import SensedObject, SensedObjects
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.subscription import Subscription

from muster.core.health.handicaps import Handicap
from muster.core.health.stamp_age import AHEAD_S, OTHER_CLOCK, StampAge
from muster.core.types import LEVEL_MARK, Pose2D, separation
from muster.execution.people.memory import PeopleMemory
from muster.execution.safeguards.pose_check import Shift
from muster.execution.skills import CAMERA, HELD, SensedPeople, Sight
from muster.ros.base import names, qos
from muster.ros.base.stamps import node_time, seconds, with_send_time
from muster.ros.skills.detector_watch import PERIOD_S, DetectorWatch
from muster.ros.skills.localisation import FLOOR_FRAME, Localisation, pose_from_msg
from muster.ros.skills.transform_tree import TransformError, frame_name

TOPICS = (names.NEIGHBOURS, names.PEOPLE, names.OBJECTS, names.IS_HOLDING)
SOURCES_OF_PEOPLE = (names.PEOPLE, CAMERA)
SAME_BODY_M = 0.25
"""Within which two sources report the same body."""
GRACE_S = 2.0
"""[s] for which the body stands and waits for a silent detector, before it is unfit."""
CAMERA_GRACE_S = 30.0
"""[s] Likewise for a camera ladder, which needs time to change its rung or to restart a model."""
PAST_POSES = 2000
SAME_VIEW_M, SAME_VIEW_RAD = 0.3, 0.3
"""Within which a robot still stands where it took a picture."""


class Detections:
    """Serves one robot, on its skills node's thread.

    Parameters
    ----------
    time : [s] a clock that never jumps.
    timeout_s : [s] of silence or delay after which a detector has failed.
    guard : wraps the callbacks.
    """

    def __init__(
        self,
        node: Node,
        localisation: Localisation,
        levels: Collection[str],
        time: Callable[[], float],
        timeout_s: Callable[[], float],
        guard: Callable[[Any], Any],
    ) -> None:
        self.watches = {x: DetectorWatch(x != names.OBJECTS) for x in (*TOPICS, CAMERA)}
        self.objects: dict[str, Pose2D] = {}
        self.held: tuple[str, ...] = ()
        self.sight: Sight | None = None
        self.neighbours_at = -math.inf
        """When a driver that senses everything around the robot was last heard."""
        self.level = ''
        self._tells_people = self._needs_people = False
        self._node, self._localisation, self._levels = node, localisation, levels
        self._time, self._timeout_s, self._guard = time, timeout_s, guard
        self._neighbours: dict[str, tuple[Pose2D, ...]] = {}
        self._poses: deque[tuple[float, Pose2D]] = deque(maxlen=PAST_POSES)
        self._base_frame, self._odometry_stamp_s = '', 0.0
        self._sight_age, self._sight_max_age_s = StampAge(), 0.0
        self._looking: Subscription | None = None
        self._sightings: Publisher | None = None
        self._memory = PeopleMemory()
        self._people_input: Subscription | None = None
        self._subscribe(PoseArray, names.NEIGHBOURS, partial(self._hear, names.NEIGHBOURS))
        self._subscribe(SensedObjects, names.OBJECTS, self._on_objects)

    def _subscribe(self, kind: type, topic: str, hear: Callable[[Any, float], None]) -> Any:
        callback = with_send_time(self._guard(hear))
        return self._node.create_subscription(kind, topic, callback, qos.SENSORS)

    def expect_camera(self, max_age_s: float, has_neighbours: bool, has_sightings: bool) -> None:
        """Take the results of a camera ladder, for as long as it says.

        If the team file requires `neighbours`, the ladder fulfils that until a driver is heard.
        """
        if has_neighbours:
            watch = self.watches[CAMERA]
            watch.is_expected, watch.max_age_s = True, max_age_s
            driver = self.watches[names.NEIGHBOURS]
            driver.is_required, driver.is_expected = driver.is_expected, False
        if has_sightings and self._sightings is None:
            self._sight_max_age_s, node = max_age_s, self._node
            self._sightings = node.create_publisher(SensedObjects, names.SIGHTINGS, qos.SENSORS)
            place = self._guard(self._place_sightings)
            node.create_subscription(SensedObjects, names.CAMERA_SIGHTINGS, place, qos.SENSORS)

    def expect_people(self, tells_people: bool, keeps_separation: bool) -> None:
        """Set whether people are told from other neighbours, anew for each version of the site.

        A separation needs a source of people, and makes the silence of `people` a failure.
        """
        self._tells_people, self._needs_people = tells_people, keeps_separation
        watch = self.watches[names.PEOPLE]
        watch.is_required = keeps_separation
        watch.is_expected |= keeps_separation and watch.was_heard
        if tells_people:
            self.listen_for_people()

    def listen_for_people(self) -> None:
        """A team whose files do not ask for people may use a topic of that name otherwise."""
        if self._people_input is None:
            hear = partial(self._hear, names.PEOPLE)
            self._people_input = self._subscribe(PoseArray, names.PEOPLE, hear)

    def note_pose(self, pose: Pose2D, base_frame: str, stamp_s: float) -> None:
        """Take the robot's newest pose, with the child frame and the stamp of its odometry."""
        self._poses.append((self._time(), pose))
        self._base_frame, self._odometry_stamp_s = frame_name(base_frame), stamp_s

    def look(self, looks: bool) -> None:
        """Listen to `sightings`, or stop. A detector may work only while somebody listens."""
        if looks and self._looking is None:
            self._looking = self._subscribe(SensedObjects, names.SIGHTINGS, self._on_sightings)
        elif not looks and self._looking is not None:
            self._node.destroy_subscription(self._looking)
            self._looking = self.sight = None

    def failed(self, grace_s: float = 0.0) -> list[str]:
        """Return the detectors that have been silent or late for longer than this."""
        now, limit_s = self._time(), self._limit_s
        failed = [name for name, x in self.watches.items() if x.failed_s(now, limit_s) > grace_s]
        return [*failed, names.PEOPLE] if self._lacks_people else failed

    @property
    def _lacks_people(self) -> bool:
        """It must keep a separation, and knows of no source of people."""
        return self._needs_people and not any(
            self.watches[name].is_expected for name in SOURCES_OF_PEOPLE
        )

    def handicap(self) -> Handicap:
        """The speed limit for detections that are old."""
        now, limit_s = self._time(), self._limit_s
        factor, name = min((x.speed_factor(now, limit_s), n) for n, x in self.watches.items())
        return Handicap(factor, reason=self._problem_of(name) if factor < 1.0 else '')

    @property
    def _limit_s(self) -> float:
        return max(self._timeout_s(), PERIOD_S)

    def neighbours(self, failed: Collection[str]) -> tuple[Pose2D, ...]:
        """Everybody whom the working sources report, including all of `people`."""
        groups = [self._neighbours[name] for name in self._sources_of_people(failed)]
        if names.NEIGHBOURS not in failed:
            others = self._neighbours.get(names.NEIGHBOURS, ())
            groups.insert(len(groups) if self._tells_people else 0, others)
        return _without_doubles(groups)

    def people(self, failed: Collection[str]) -> SensedPeople | None:
        """None without a working source, or if the team does not tell people from others."""
        sources = self._sources_of_people(failed)
        if not (self._tells_people and sources):
            return None
        now, limit_s = self._time(), self._limit_s
        return SensedPeople(
            _without_doubles(self._neighbours[name] for name in sources),
            max(self.watches[name].reading_age_s(now, limit_s) for name in sources),
        )

    def _sources_of_people(self, failed: Collection[str]) -> list[str]:
        return [x for x in SOURCES_OF_PEOPLE if x in self._neighbours and x not in failed]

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
        for topic, age in (*ages.items(), (names.SIGHTINGS, self._sight_age)):
            is_behind = topic in ages and self._limit_s < age.least_s < math.inf
            if problem := age.problem or is_behind * f'is always late, or {OTHER_CLOCK}':
                yield f'{self._node.resolve_topic_name(topic)} {problem}'

    def _problem_of(self, name: str) -> str:
        if name == CAMERA:
            return 'its camera ladder gives no fresh results: check the camera and the computer'
        topic = self._node.resolve_topic_name(name)
        if name == names.PEOPLE and self._lacks_people:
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

    def _clocks(self) -> tuple[float, ...]:
        """A detector may share the clock of the odometry, on another computer."""
        own = node_time(self._node)
        if not (self._poses and self._odometry_stamp_s):
            return (own,)
        other = self._odometry_stamp_s + self._time() - self._poses[-1][0]
        return (own,) if abs(other - own) <= AHEAD_S else (own, other)

    def _pose_before(self, age_s: float) -> Pose2D:
        at = bisect_left(self._poses, self._time() - age_s, key=itemgetter(0))
        return self._poses[min(at, len(self._poses) - 1)][1]

    def _from_base(self, seen: Pose2D, age_s: float) -> Pose2D:
        """Place something by where the robot was when it was seen."""
        robot = self._pose_before(age_s)
        return Shift(complex(robot.x, robot.y), robot.yaw).apply(seen)

    def _hear(self, topic: str, message: PoseArray, sent_s: float) -> None:
        frame, given = frame_name(message.header.frame_id), message.poses
        has_camera = topic == names.NEIGHBOURS and self.watches[CAMERA].is_expected
        is_camera = has_camera and frame == FLOOR_FRAME
        name, is_valid = CAMERA if is_camera else topic, False
        is_relative = bool(self._poses and frame) and frame in (
            FLOOR_FRAME,
            self._base_frame,
        )
        poses: list[Pose2D | None] = []
        with suppress(TransformError):
            if is_relative:
                poses = list(map(pose_from_msg, given))
            else:
                poses = [self._localisation.in_map(one, frame) for one in given]
            is_valid = None not in poses
            if name == names.NEIGHBOURS:
                self.neighbours_at = self._time() if is_valid else -math.inf
            if is_valid:
                reading = [(one.position.x, one.position.y, one.orientation.z) for one in given]
                self.watches[name].hear(
                    reading, self._time(), message.header.stamp, self._clocks(), sent_s
                )
        if name in SOURCES_OF_PEOPLE and not is_valid:
            return  # The last valid message counts, with its age.
        age_s = self.watches[name].age_s
        seen = tuple(
            self._from_base(one, age_s) if is_relative else one for one in poses if one is not None
        )
        if is_camera and is_relative:
            seen = self._memory.update(seen, self._pose_before(age_s), self._time() - age_s)
        self._neighbours[name] = seen

    def _things(self, message: SensedObjects) -> Iterator[tuple[str, Pose2D]]:
        """An object on another level than the robot has `@` and that level after its name."""
        for one in message.objects:
            name, _, level = one.name.rpartition(LEVEL_MARK)
            if not name or level not in self._levels:
                name, level = one.name, self.level
            if all(map(math.isfinite, (one.x, one.y, one.yaw))):
                yield name, Pose2D(one.x, one.y, one.yaw, level)

    def _on_objects(self, message: SensedObjects, sent_s: float) -> None:
        things = dict(self._things(message))
        self.held = tuple(name.removeprefix(HELD) for name in things if name.startswith(HELD))
        self.objects = {name.removeprefix(HELD): at for name, at in things.items()}
        watch = self.watches[names.OBJECTS]
        watch.hear(self.objects, self._time(), message.stamp, self._clocks(), sent_s)

    def _on_sightings(self, message: SensedObjects, sent_s: float) -> None:
        """A late picture still shows what the robot is looking at, unless it has moved since."""
        stamp_s, now = seconds(message.stamp), self._time()
        age_s = self._sight_age.age_s(stamp_s, now, *self._clocks(), sent_s=sent_s)
        is_late = age_s > (self._sight_max_age_s or self._timeout_s())
        if is_late and self._has_moved(age_s):
            self.sight = None
        else:
            self.sight = Sight(stamp_s or now, tuple(self._things(message)), age_s)

    def _has_moved(self, age_s: float) -> bool:
        if not self._poses or self._poses[0][0] > self._time() - age_s:
            return True
        then, pose = self._pose_before(age_s), self._poses[-1][1]
        turned = abs(math.remainder(pose.yaw - then.yaw, math.tau))
        return separation(then, pose) > SAME_VIEW_M or turned > SAME_VIEW_RAD

    def _place_sightings(self, message: SensedObjects) -> None:
        if not self._poses or self._sightings is None:
            return
        age_s, placed = node_time(self._node) - seconds(message.stamp), []
        for one in message.objects:
            at = self._from_base(Pose2D(one.x, one.y, one.yaw), age_s)
            placed.append(SensedObject(name=one.name, x=at.x, y=at.y, yaw=at.yaw))
        qos.try_publish(self._sightings, SensedObjects(stamp=message.stamp, objects=placed))


def _without_doubles(groups: Iterable[tuple[Pose2D, ...]]) -> tuple[Pose2D, ...]:
    """Join the reports of several sources. Of two reports of one body, the earlier counts."""
    joined: tuple[Pose2D, ...] = ()
    for poses in groups:
        joined += tuple(
            one for one in poses if all(separation(one, x) > SAME_BODY_M for x in joined)
        )
    return joined
