# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes the detections of a camera ladder.

- With `vision_msgs`, `LADDER/detections` or `LADDER/classification` has a `Detection2DArray` or a
  `Classification`, with the picture's header.
- `neighbours` has the positions of the chosen labels in `base_footprint`, at the time of the
  picture.
- `sightings`, if enabled, has all detections in the map, for skills such as `inspect`.
- `ladders` has the rung in charge, the rung and robot that delivered, the picture's age, the speed
  limit, and the node's host and process id. Its level is `WARN` while the limit is 0, and `ERROR`
  if the camera has a problem.
"""

from __future__ import annotations

import importlib
from collections.abc import Callable
from typing import Any

import numpy as np
from geometry_msgs.msg import Pose, PoseArray
from muster_msgs.msg import SensedObject, SensedObjects
from numpy.typing import NDArray
from rclpy.node import Node
from rclpy.time import Time

from muster.core.types import ConfigurationError
from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import LadderFile
from muster.models.vision.pictures import size_of
from muster.models.vision.positions import Lens, mounted, position
from muster.models.vision.settings import CameraSource
from muster.ros.base import names, qos
from muster.ros.inference.camera_input import Frame
from muster.ros.skills.localisation import FLOOR_FRAME, Localisation
from muster.ros.skills.transform_tree import TransformError

UPWARDS = 0.9
"""A frame whose z points up by more than this is a body's frame, not an optical one."""


class CameraOutput:
    """For the thread that spins the node. `time` [s] is the clock of a frame's `taken_at`."""

    def __init__(
        self, node: Node, ladder: str, camera: CameraSource, time: Callable[[], float]
    ) -> None:
        self._node, self._ladder, self._camera, self._time = node, ladder, camera, time
        self._localisation = Localisation(node, node.get_namespace(), time)
        self._publishers: dict[tuple[str, type], Any] = {}
        try:
            self._vision: Any = importlib.import_module('vision_msgs.msg')
        except ImportError:
            self._vision = None

    def close(self) -> None:
        while self._publishers:
            self._node.destroy_publisher(self._publishers.popitem()[1])

    def publish_boxes(self, frame: Frame, rows: Values, file: LadderFile) -> None:
        """Publish `vision_msgs`, if that is installed."""
        if self._vision is None or file.decoder is None:
            return
        kinds, labels = self._vision, file.decoder.labels
        guesses = [
            kinds.ObjectHypothesis(class_id=labels[int(number)], score=score)
            for score, number in rows[:, 4:].tolist()
        ]
        if file.decoder.name == 'classes':
            message = kinds.Classification(header=frame.header, results=guesses)
            self._publish(f'{self._ladder}/classification', message)
            return
        found = []
        corners = rows[:, :4] * (size_of(frame.picture) * 2)
        for (left, top, right, bottom), guess in zip(corners.tolist(), guesses, strict=True):
            one = kinds.Detection2D(header=frame.header)
            one.results = [kinds.ObjectHypothesisWithPose(hypothesis=guess)]
            one.bbox.center.position.x = (left + right) / 2
            one.bbox.center.position.y = (top + bottom) / 2
            one.bbox.size_x, one.bbox.size_y = right - left, bottom - top
            found.append(one)
        message = kinds.Detection2DArray(header=frame.header, detections=found)
        self._publish(f'{self._ladder}/detections', message)

    def publish_positions(self, frame: Frame, rows: Values, file: LadderFile, lens: Lens) -> None:
        """Publish where things were, seen from the robot, when the picture was taken.

        Raises ConfigurationError if it is not known where the camera is.
        """
        assert file.decoder is not None
        to_base, labels, camera = self._to_base(frame), file.decoder.labels, self._camera
        named = ((labels[int(row[5])], row) for row in rows)
        things = [
            (label, *position(row, lens, to_base, frame.depth))
            for label, row in named
            if camera.sightings or label in camera.neighbours
        ]
        clock_ns = self._node.get_clock().now().nanoseconds
        age_ns = round(1e9 * (self._time() - frame.taken_at))
        stamp = Time(nanoseconds=max(clock_ns - age_ns, 1)).to_msg()
        if camera.neighbours:
            message = PoseArray(
                poses=[_pose(x, y) for name, x, y in things if name in camera.neighbours]
            )
            message.header.stamp, message.header.frame_id = stamp, FLOOR_FRAME
            self._publish(names.NEIGHBOURS, message)
        if camera.sightings:
            objects = [SensedObject(name=name, x=x, y=y) for name, x, y in things]
            self._publish(names.CAMERA_SIGHTINGS, SensedObjects(stamp=stamp, objects=objects))

    def _to_base(self, frame: Frame) -> NDArray[np.float64]:
        camera = self._camera
        if camera.mount is not None:
            return mounted(camera.mount)
        try:
            to_base = self._localisation.between(frame.header.frame_id, camera.base_frame)
        except TransformError as error:
            raise ConfigurationError(f'{error}, or give the camera a `mount`') from None
        if to_base[2, 3] <= 0.0 or to_base[2, 2] > UPWARDS:
            raise ConfigurationError(
                f'{frame.header.frame_id!r} is no optical frame above {camera.base_frame!r}; name '
                'a base_frame on the floor, or give the camera a `mount`'
            )
        return to_base

    def _publish(self, topic: str, message: Any) -> None:
        key = topic, type(message)
        if key not in self._publishers:
            self._publishers[key] = self._node.create_publisher(key[1], topic, qos.COMMANDS)
        qos.try_publish(self._publishers[key], message)


def _pose(x: float, y: float) -> Pose:
    pose = Pose()
    pose.position.x, pose.position.y = x, y
    return pose
