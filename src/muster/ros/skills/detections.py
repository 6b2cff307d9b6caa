# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the messages of a robot's detectors into readings: see
`muster.execution.senses.detections`.

A camera ladder is known by the name in its readings. Whatever else comes on `neighbours` is a
driver's, in any frame.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from typing import Any

from geometry_msgs.msg import PoseArray
from muster_msgs.msg import PeopleReading as ReadingMessage
from muster_msgs.msg import SensedObject, SensedObjects
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.subscription import Subscription

from muster.core.types import LEVEL_MARK, Pose2D
from muster.execution.senses.detections import CAMERA_GRACE_S as CAMERA_GRACE_S
from muster.execution.senses.detections import Detections
from muster.execution.senses.inputs import Setup
from muster.execution.senses.odometry import OdometryTrack
from muster.execution.skills import HELD
from muster.ros.base import names, qos
from muster.ros.base.people_readings import is_copy, reading_from_msg
from muster.ros.base.stamps import node_time, seconds, with_send_time, with_sender
from muster.ros.skills.body_frame import BodyFrame
from muster.ros.skills.localisation import FLOOR_FRAME, Localisation, pose_from_msg
from muster.ros.skills.transform_tree import TransformError, flattened, frame_name


class DetectorTopics(Detections):
    """Serves one robot, on its skills node's thread. `guard` wraps the callbacks."""

    def __init__(
        self,
        node: Node,
        localisation: Localisation,
        frame: BodyFrame,
        levels: Collection[str],
        guard: Callable[[Any], Any],
        setup: Setup,
        odometry: OdometryTrack,
    ) -> None:
        super().__init__(setup, odometry)
        self._node, self._localisation, self._frame = node, localisation, frame
        self._levels, self._guard = levels, guard
        self._looking: Subscription | None = None
        self._sightings: Publisher | None = None
        self._readings: Subscription | None = None
        self._subscribe_bodies(names.NEIGHBOURS)
        self._subscribe_bodies(names.PEOPLE)
        self._subscribe(SensedObjects, names.OBJECTS, self._on_objects)

    def _subscribe(self, kind: type, topic: str, hear: Callable[[Any, float], None]) -> Any:
        callback = with_send_time(self._guard(hear))
        return self._node.create_subscription(kind, topic, callback, qos.SENSORS)

    def _subscribe_bodies(self, topic: str) -> Any:
        callback = with_sender(self._guard(partial(self._on_bodies, topic)))
        return self._node.create_subscription(PoseArray, topic, callback, qos.SENSORS)

    def expect_camera(
        self, max_age_s: float, has_neighbours: bool, has_sightings: bool, source: str = ''
    ) -> None:
        super().expect_camera(max_age_s, has_neighbours, has_sightings, source)
        if has_neighbours and self._readings is None:
            hear = self._on_reading
            self._readings = self._subscribe(ReadingMessage, names.PEOPLE_READINGS, hear)
        if has_sightings and self._sightings is None:
            node = self._node
            self._sightings = node.create_publisher(SensedObjects, names.SIGHTINGS, qos.SENSORS)
            place = self._guard(self._place_sightings)
            node.create_subscription(SensedObjects, names.CAMERA_SIGHTINGS, place, qos.SENSORS)

    def _on_reading(self, message: ReadingMessage, sent_s: float) -> None:
        self.hear_camera(reading_from_msg(message), seconds(message.stamp), sent_s)

    def look(self, looks: bool) -> None:
        super().look(looks)
        if looks and self._looking is None:
            self._looking = self._subscribe(SensedObjects, names.SIGHTINGS, self._on_sightings)
        elif not looks and self._looking is not None:
            self._node.destroy_subscription(self._looking)
            self._looking = None

    def _on_bodies(self, topic: str, message: PoseArray, sent_s: float, sender: str) -> None:
        frame, given = frame_name(message.header.frame_id), message.poses
        is_like_camera = topic == names.NEIGHBOURS and frame == FLOOR_FRAME
        if is_like_camera and self.has_camera and is_copy(message):
            return
        is_of_body = frame == FLOOR_FRAME or self._frame.carries(frame)
        is_relative = is_of_body and self._odometry.was_heard
        stamp_s = seconds(message.header.stamp)
        found = (
            self._on_floor(frame, stamp_s, given) if is_relative else self._in_map(frame, given)
        )
        poses = [pose for pose in found if pose is not None]
        if len(poses) < len(given):
            self.hear_invalid(topic, poses, is_relative)
            return
        content = [(one.position.x, one.position.y, one.orientation.z) for one in given]
        self.hear_bodies(topic, poses, stamp_s, sent_s, is_relative, content, sender)

    def _on_floor(self, frame: str, stamp_s: float, poses: Sequence[Any]) -> list[Pose2D | None]:
        if frame == FLOOR_FRAME or not poses:
            return list(map(pose_from_msg, poses))
        try:
            mount = self._frame.place(frame, stamp_s)
        except TransformError:
            return []
        return [pose_from_msg(one) and flattened(mount, one) for one in poses]

    def _in_map(self, frame: str, poses: Sequence[Any]) -> list[Pose2D | None]:
        try:
            return [self._localisation.in_map(one, frame) for one in poses]
        except TransformError:
            return []

    def _things(self, message: SensedObjects) -> Iterator[tuple[str, Pose2D]]:
        """An object on another level than the robot has `@` and that level after its name."""
        for one in message.objects:
            name, _, level = one.name.rpartition(LEVEL_MARK)
            if not name or level not in self._levels:
                name, level = one.name, self._odometry.pose.level
            if all(map(math.isfinite, (one.x, one.y, one.yaw))):
                yield name, Pose2D(one.x, one.y, one.yaw, level)

    def _on_objects(self, message: SensedObjects, sent_s: float) -> None:
        things = dict(self._things(message))
        held = tuple(name.removeprefix(HELD) for name in things if name.startswith(HELD))
        objects = {name.removeprefix(HELD): at for name, at in things.items()}
        self.hear_objects(objects, held, seconds(message.stamp), sent_s)

    def _on_sightings(self, message: SensedObjects, sent_s: float) -> None:
        self.hear_sightings(tuple(self._things(message)), seconds(message.stamp), sent_s)

    def _place_sightings(self, message: SensedObjects) -> None:
        if not self._odometry.was_heard or self._sightings is None:
            return
        age_s, placed = node_time(self._node) - seconds(message.stamp), []
        for one in message.objects:
            at = self.from_base(Pose2D(one.x, one.y, one.yaw), age_s)
            placed.append(SensedObject(name=one.name, x=at.x, y=at.y, yaw=at.yaw))
        qos.try_publish(self._sightings, SensedObjects(stamp=message.stamp, objects=placed))
