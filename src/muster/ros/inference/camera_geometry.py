# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the reading of one frame: looks up where the camera and the robot were, and reads it.

tf is asked for the time of the picture, and is never extrapolated. Where it lacks that time
and only sways, its newest pose counts, with that much doubt. A depth with a calibration of its own
is registered with the picture first.
"""

from __future__ import annotations

import contextlib
import math
from collections import deque
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import numpy as np
from nav_msgs.msg import Odometry
from numpy.typing import NDArray
from rclpy.node import Node
from rclpy.serialization import deserialize_message

from muster.core.people_reading import PeopleReading
from muster.core.types import ConfigurationError, Pose2D
from muster.models.selection.verdict import Values
from muster.models.vision.calibration import has_shape, is_rectified_topic, read_lens
from muster.models.vision.camera_reader import CameraReader, size_in
from muster.models.vision.lens import Lens
from muster.models.vision.pictures import open_picture, size_of, to_rgb
from muster.models.vision.positions import check_optical, mounted, position
from muster.models.vision.registration import register
from muster.models.vision.settings import CameraSource, PreprocessEntry
from muster.ros.base import names, qos
from muster.ros.base.stamps import node_time, seconds
from muster.ros.inference.camera_input import Frame, stamp_of
from muster.ros.skills.body_frame import BodyFrame
from muster.ros.skills.localisation import FLOOR_FRAME, Localisation, pose_from_msg
from muster.ros.skills.transform_tree import (
    LATE_S,
    Matrix,
    PendingTransformError,
    TransformError,
    frame_name,
)

HISTORY_S, ODOMETRY_S = 10.0, 0.1
"""[s] for which transforms and odometry are kept, and between two kept messages of the latter."""
STANDING = 0.03
"""[m/s, rad/s] Below it, a change of the pose is noise or a correction."""
SWAY = 0.1
"""[m, rad] by which the pose of a camera may change, if it is not known at a picture's time."""
REPEATS = 2
"""Of one picture, after which its age is unknown unless odometry shows that the robot stands."""
Thing = tuple[str, complex]
"""A label, and a place in the robot's frame."""


class CameraGeometry:
    """For the thread that spins the node. `time` [s] is the clock of a frame's `taken_at`."""

    def __init__(
        self, node: Node, ladder: str, camera: CameraSource, time: Callable[[], float]
    ) -> None:
        self._node, self._camera, self._time = node, camera, time
        self._reader = CameraReader(ladder, camera)
        self._localisation = Localisation(node, node.get_namespace(), time, history_s=HISTORY_S)
        self._body = BodyFrame(self._localisation, time)
        if camera.mount is None:
            self._localisation.follow(node.get_namespace().rstrip('/'))
        self._odometry: deque[tuple[float, bytes]] = deque(maxlen=round(HISTORY_S / ODOMETRY_S))
        self._subscription = node.create_subscription(
            Odometry, names.ODOMETRY, self._on_odometry, qos.SENSORS, raw=True
        )
        self._pose: Pose2D | None = None
        self._states_speed = False
        self.warning = ''
        """What is doubtful about the newest frame, and the remedy."""

    @property
    def stamp_problem(self) -> str:
        """Why the newest picture may be a frozen one."""
        if self._reader.repeats < REPEATS or self._odometry or not self._camera.neighbours:
            return ''
        return self._lack_of_odometry

    @property
    def _lack_of_odometry(self) -> str:
        return (
            f'nothing comes on {self._node.resolve_topic_name(names.ODOMETRY)}, so a frozen '
            'picture cannot be told from a still one; remap odom for the inference node too'
        )

    def body_time(self) -> float:
        """Return what the clock of the odometry's stamps shows [s]; 0 if that is not known."""
        if len(self._odometry) < 2:
            return 0.0
        (_, before), (heard_at, newest) = self._odometry[-2], self._odometry[-1]
        since_s, stamp_s = self._time() - heard_at, stamp_of(newest)
        return stamp_s + since_s if stamp_s > stamp_of(before) and since_s < LATE_S else 0.0

    def close(self) -> None:
        self._node.destroy_subscription(self._subscription)
        self._localisation.close()

    def read(
        self, frame: Frame, rows: Values, labels: tuple[str, ...], preprocess: PreprocessEntry
    ) -> tuple[PeopleReading, list[Thing]]:
        """Return the reading of the ladder's `neighbours`, and the places of all detections.

        Raises
        ------
        PendingTransformError
            tf has not reached the time of the picture yet.
        ConfigurationError
            the frame cannot be read rightly.
        """
        camera, size = self._camera, size_of(frame.picture)
        if frame.calibration is None:
            raise ConfigurationError(
                f'nothing has come on {self._node.resolve_topic_name(camera.info_topic)}; publish '
                'the calibration there'
            )
        self.warning = self._check_frames(frame, size)
        lens, (to_base, tilt) = self._reader.lens(frame.calibration, size), self._to_base(frame)
        depth = self._registered(frame, lens, size)
        named = [labels[int(row[5])] for row in rows]
        is_person = np.array([one in (camera.neighbours or ('person',)) for one in named], bool)
        reading = self._reader.read(
            rows[is_person],
            frame.calibration,
            to_base,
            picture=np.asarray(to_rgb(open_picture(frame.picture))),
            depth=depth,
            odometry=self._pose_at(frame.taken_at),
            others=rows[~is_person],
            is_delay_unknown=frame.is_delay_unknown,
            preprocess=preprocess,
            tilt=tilt,
        )
        if self.stamp_problem:
            reading = replace(reading, is_delay_unknown=True)
        lack = self._lack_of_odometry if camera.neighbours and not self._odometry else ''
        self.warning = self.warning or self._reader.warning or lack
        people = iter(reading.people)
        places = (
            next(people).at if is_placed else complex(*position(row, lens, to_base, depth))
            for row, is_placed in zip(rows, is_person, strict=True)
        )
        return reading, list(zip(named, places, strict=True)) if camera.sightings else []

    def _check_frames(self, frame: Frame, size: tuple[int, int]) -> str:
        """Return a warning if the calibration names another frame than the picture does.

        Many drivers only name one camera in two ways, and the second camera of a stereo pair may
        name the frame of the first. It is refused if a depth camera's frame or another shape shows
        that the calibration is of another lens.
        """
        own, other = frame_name(frame.header.frame_id), frame_name(frame.calibration_frame)
        info = frame.calibration
        if not (own and other and info) or own == other or info.p[3]:
            return ''
        problem = (
            f'{self._camera.info_topic} is for the frame {other!r}, but the pictures have '
            f'{own!r}; name their own calibration as camera.info, or give both one frame_id'
        )
        is_of_depth = 'depth' in other and 'depth' not in own
        if is_of_depth or not has_shape(size, size_in(info)):
            raise ConfigurationError(problem)
        return problem

    def _to_base(self, frame: Frame) -> tuple[Matrix, float]:
        """The camera's pose, and the angle [rad] by which that may be wrong."""
        camera, optical = self._camera, frame_name(frame.header.frame_id)
        if camera.mount is not None:
            return mounted(camera.mount), 0.0
        is_on_body = camera.base_frame == FLOOR_FRAME and self._body.carries(optical)
        base = self._body.child if is_on_body else camera.base_frame
        try:
            to_base, tilt = self._between(optical, base, frame), 0.0
        except PendingTransformError:
            raise
        except TransformError as error:
            tilt = self._localisation.change_between(optical, base)
            if tilt > SWAY:
                raise ConfigurationError(f'{error}, or give the camera a `mount`') from None
            to_base = self._localisation.between(optical, base)
        if is_on_body:
            stamp_s = seconds(frame.header.stamp)
            if frame.has_other_clock:
                stamp_s = self.body_time() - (self._time() - frame.taken_at)
            try:
                to_base = self._body.mount_of(optical, stamp_s, to_child=to_base)
            except TransformError as error:
                raise ConfigurationError(f'{error}, or give the camera a `mount`') from None
        check_optical(to_base, optical, camera.base_frame)
        return to_base, tilt

    def _between(self, source: str, target: str, frame: Frame) -> Matrix:
        """tf has the camera's clock, or else the robot's."""
        stamp_s = seconds(frame.header.stamp)
        own_s = node_time(self._node) - (self._time() - frame.taken_at)
        if frame.has_other_clock and not frame.is_delay_unknown:
            try:
                return self._localisation.between(source, target, own_s)
            except PendingTransformError:
                raise
            except TransformError:
                pass
        return self._localisation.between(source, target, stamp_s)

    def _registered(self, frame: Frame, lens: Lens, size: tuple[int, int]) -> NDArray[Any] | None:
        """Without a calibration of its own, a depth is aligned with the picture."""
        depth, topic = frame.depth, self._camera.depth
        calibration = frame.depth_calibration or frame.calibration
        if depth is None or calibration is None:
            return None
        # Drivers call an aligned depth `image_raw` for its encoding, so only `rect` tells.
        is_rectified = is_rectified_topic(topic) or self._reader.is_rectified
        if frame.depth_calibration is None and is_rectified == self._reader.is_rectified:
            return depth
        source, target = frame_name(frame.depth_frame), frame_name(frame.header.frame_id)
        try:
            own = read_lens(calibration, (depth.shape[1], depth.shape[0]), is_rectified)
        except ConfigurationError as error:
            if frame.depth_calibration and (not calibration.k[0] or source == target != ''):
                return depth  # It is aligned, and the picture's calibration does for both.
            self.warning = f'the depth is not used, since the camera_info of {topic} {error}'
            return None
        to_picture = np.eye(4)
        if source and target and source != target:
            # Without tf, the few centimetres between the two lenses are left out.
            with contextlib.suppress(TransformError):
                to_picture = self._between(source, target, frame)
        if own == lens and np.allclose(to_picture, np.eye(4)):
            return depth
        return register(depth, own, to_picture, lens, size)

    def _on_odometry(self, data: Any) -> None:
        now = self._time()
        if not self._odometry or abs(now - self._odometry[-1][0]) >= ODOMETRY_S:
            self._odometry.append((now, data))
            if self._camera.mount is None:
                with contextlib.suppress(TransformError):  # The next picture reports it.
                    self._body.hear(deserialize_message(data, Odometry))

    def _pose_at(self, taken_at: float) -> Pose2D | None:
        """The robot's pose then, which stays put while its odometry says that it stands."""
        if not self._odometry:
            return None
        _, data = min(self._odometry, key=lambda one: abs(one[0] - taken_at))
        message = deserialize_message(data, Odometry)
        twist = message.twist.twist
        is_moving = math.hypot(twist.linear.x, twist.linear.y, twist.angular.z) > STANDING
        self._states_speed |= is_moving
        if is_moving or not self._states_speed:
            self._pose = pose_from_msg(message.pose.pose)
        return self._pose
