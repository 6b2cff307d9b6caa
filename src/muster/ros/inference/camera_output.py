# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes the detections of a camera ladder.

- With `vision_msgs`, `LADDER/detections` or `LADDER/classification` has a `Detection2DArray` or a
  `Classification`, with the picture's header.
- `people_readings` has the chosen labels and the seen floor in `base_footprint`, at the time of
  the picture. `neighbours` has their positions alone, for programs.
- `sightings`, if enabled, has all detections in the map, for skills such as `inspect`.
- `ladders` has the rung in charge, the rung and robot that delivered, the picture's age, the speed
  limit, and the node's host and process id. Its level is `WARN` while the limit is 0, and `ERROR`
  if the camera has a problem.
"""

from __future__ import annotations

import importlib
from collections.abc import Callable
from typing import Any

from muster_msgs import msg
from muster_msgs.msg import SensedObject, SensedObjects
from rclpy.node import Node
from rclpy.time import Time

from muster.core.people_reading import PeopleReading
from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import LadderFile
from muster.models.vision.pictures import size_of
from muster.models.vision.settings import CameraSource
from muster.ros.base import names, qos
from muster.ros.base.people_readings import copy_for_programs, reading_to_msg
from muster.ros.inference.camera_geometry import Thing
from muster.ros.inference.camera_input import Frame
from muster.ros.skills.localisation import FLOOR_FRAME


class CameraOutput:
    """For the thread that spins the node. `time` [s] is the clock of a frame's `taken_at`."""

    def __init__(
        self, node: Node, ladder: str, camera: CameraSource, time: Callable[[], float]
    ) -> None:
        self._node, self._ladder, self._camera, self._time = node, ladder, camera, time
        self._publishers: dict[tuple[str, type], Any] = {}
        if camera.neighbours:  # The skills node must find it before the first result.
            self._publisher(names.PEOPLE_READINGS, msg.PeopleReading)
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

    def publish_positions(self, frame: Frame, reading: PeopleReading, things: list[Thing]) -> None:
        """Publish where things were, seen from the robot, when the picture was taken."""
        clock_ns = self._node.get_clock().now().nanoseconds
        age_ns = round(1e9 * (self._time() - frame.taken_at))
        stamp = Time(nanoseconds=max(clock_ns - age_ns, 1)).to_msg()
        if self._camera.neighbours:
            self._publish(names.PEOPLE_READINGS, reading_to_msg(reading, stamp))
            # An empty list would tell programs that nobody is there.
            if reading.people or not reading.blindness:
                self._publish(names.NEIGHBOURS, copy_for_programs(reading, stamp, FLOOR_FRAME))
        if self._camera.sightings:
            objects = [SensedObject(name=name, x=at.real, y=at.imag) for name, at in things]
            self._publish(names.CAMERA_SIGHTINGS, SensedObjects(stamp=stamp, objects=objects))

    def _publish(self, topic: str, message: Any) -> None:
        qos.try_publish(self._publisher(topic, type(message)), message)

    def _publisher(self, topic: str, kind: type) -> Any:
        if (topic, kind) not in self._publishers:
            self._publishers[topic, kind] = self._node.create_publisher(kind, topic, qos.COMMANDS)
        return self._publishers[topic, kind]
