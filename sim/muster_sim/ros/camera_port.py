# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The head cameras on ROS, and what is seen in their pictures: drawn only for robots whose
pictures somebody wants, and looked at only where somebody wants to know."""

from __future__ import annotations

import math
import threading
from collections.abc import Sequence
from functools import partial

import numpy as np
from muster_msgs.msg import SensedObjects
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.qos import qos_profile_sensor_data
from sensor_msgs.msg import CameraInfo, CompressedImage, Image
from std_msgs.msg import Header

from muster.models.vision.pictures import compressed, from_rgb
from muster.ros.base import names
from muster.ros.inference.model_news import ModelNews
from muster.runtime.files.team_file import SimulatedCamera
from muster.runtime.processes.child_process import ChildProcess
from muster.skills.pictures import Picture
from muster.skills.sightings import KINDS, PEOPLE, Sighting
from muster_sim.bodies.robot_model import model_of
from muster_sim.ros import conversions
from muster_sim.ros.detector_port import DetectorPort
from muster_sim.ros.g1_drivers_port import COLOR_FRAME
from muster_sim.sensors import g1_head
from muster_sim.sensors.fault import CAMERA
from muster_sim.sight.detectors import LADDER
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.snapshot import Snapshot

EARLY_S = 1e-6
"""[s] So that rounding does not put a picture off by a tick."""
NOISE = 3
"""Of 255, by which a pixel may be brighter or darker."""


class CameraPort:
    """`camera/image_raw`, also compressed, `camera/depth/image_raw`, `camera/camera_info` and
    `sightings` of every robot. One with stock drivers has the RealSense driver's depth and frame.

    `frame` is told every tick and never waits; `run` belongs to a thread of its own, until
    `close`.

    Parameters
    ----------
    robots_detect : each robot's own models look at its pictures, not those of the simulator.
    """

    def __init__(
        self,
        node: Node,
        setup: Setup,
        robots_detect: bool = False,
        joint_names: Sequence[Sequence[str]] = (),
    ) -> None:
        self._joint_names = joint_names
        self._detectors = [DetectorPort(node, one.name) for one in setup.robots if robots_detect]
        self._setup = setup
        self._model_news = ModelNews(node)
        self._newest: Snapshot | None = None
        self._due_s = [0.0] * len(setup.robots)
        self._periods_s = [1.0 / robot.camera.rate_hz for robot in setup.robots]
        self._due: set[int] = set()
        """The robots whose pictures are to be drawn of `_newest`."""
        self._wakes = threading.Condition()
        self._is_closed = False
        self._random = np.random.default_rng(setup.seed)
        self._child: ChildProcess | None = None
        qos = qos_profile_sensor_data
        self._ports: list[tuple[Publisher, Publisher, Publisher]] = [
            (
                node.create_publisher(Image, f'/{robot.name}/camera/image_raw', qos),
                node.create_publisher(Image, _depth_topic(robot), qos),
                node.create_publisher(CameraInfo, f'/{robot.name}/camera/camera_info', qos),
            )
            for robot in setup.robots
        ]
        self._jpegs = [
            node.create_publisher(CompressedImage, f'/{one.name}/camera/image_raw/compressed', qos)
            for one in setup.robots
        ]
        """Raw pictures of more than about 200 kB overflow UDP's default buffers, and get lost."""
        self._sightings = [
            node.create_publisher(SensedObjects, f'/{robot.name}/sightings', qos)
            for robot in setup.robots
        ]

    def frame(self, state: Snapshot) -> None:
        """Keep the state if it is time for pictures. To wake another thread in every tick would
        cost more than to publish what all bodies sense."""
        for robot, period_s in enumerate(self._periods_s):
            if not self._due_s[robot] - period_s <= state.time_s + EARLY_S < self._due_s[robot]:
                self._due_s[robot] = state.time_s + period_s
                with self._wakes:
                    self._newest = state
                    self._due.add(robot)
                    self._wakes.notify()

    def close(self) -> None:
        """Have `run` return."""
        with self._wakes:
            self._is_closed = True
            self._wakes.notify()
            if self._child is not None:
                self._child.close()

    def run(self) -> None:
        """Draw and publish what is wanted."""
        while True:
            with self._wakes:
                self._wakes.wait_for(lambda: self._is_closed or self._newest is not None)
                state, self._newest = self._newest, None
                due, self._due = self._due, set()
            if self._is_closed or state is None:
                return
            wanted = [
                robot
                for robot, (color, depth, _) in enumerate(self._ports)
                if robot in due
                and (
                    color.get_subscription_count()
                    or depth.get_subscription_count()
                    or self._jpegs[robot].get_subscription_count()
                    or self._is_examined(robot)
                )
            ]
            try:
                for robot in wanted:
                    self._look(robot, state)
            except (EOFError, OSError):
                return

    def _is_examined(self, robot: int) -> bool:
        start = self._setup.robots[robot]
        has_own = names.SIGHTINGS in start.camera_topics or start.has_stock_drivers
        return not has_own and self._sightings[robot].get_subscription_count() > 0

    def _look(self, robot: int, state: Snapshot) -> None:
        camera = self._setup.robots[robot].camera
        if state.is_silent(robot, CAMERA):
            depth = np.zeros((camera.height, camera.width), np.float32)
            self._publish(robot, state, Picture(np.zeros((*depth.shape, 3), np.uint8), depth))
            return
        is_examined = self._is_examined(robot)
        if self._setup.robots[robot].has_stock_drivers:
            state = g1_head.with_torso(state, robot, self._joint_names[robot])
        picture, seen = self._draw(robot, state, camera, is_examined and not self._detectors)
        self._publish(robot, state, self._with_noise(picture))
        if seen is not None:
            self._tell(robot, state, seen)
        elif is_examined and self._detectors:
            usual = SimulatedCamera(rate_hz=camera.rate_hz)
            if camera.model_dump() != usual.model_dump():
                picture, _ = self._draw(robot, state, usual, False)
            self._detectors[robot].examine(picture, partial(self._tell, robot, state))

    def _with_noise(self, picture: Picture) -> Picture:
        """Without a sensor's noise, a plain floor would look like a driver that has frozen."""
        noise = self._random.integers(-NOISE, NOISE + 1, (*picture.depth.shape, 1), np.int16)
        return Picture((picture.color + noise).clip(0, 255).astype(np.uint8), picture.depth)

    def _tell(self, robot: int, state: Snapshot, seen: tuple[Sighting, ...]) -> None:
        if names.NEIGHBOURS in self._setup.robots[robot].camera_topics:
            seen = tuple(one for one in seen if one.kind != KINDS[PEOPLE])
        self._sightings[robot].publish(
            conversions.sightings(state, robot, seen, self._setup.layout)
        )

    def _draw(
        self, robot: int, state: Snapshot, camera: SimulatedCamera, is_examined: bool
    ) -> tuple[Picture, tuple[Sighting, ...] | None]:
        """A picture, and what is seen in it, if it is examined and a detector answers."""
        with self._wakes:
            if self._is_closed:
                raise EOFError
            if self._child is None:
                self._child = ChildProcess('muster_sim.bodies.head_camera')
                setup = self._setup
                eyes = [_eye_of(one) for one in setup.robots]
                self._child.connection.send((setup.world, len(eyes), setup.seed, eyes))
        size = camera.width, camera.height
        optics = camera.pitch, math.radians(camera.vertical_fov_deg)
        self._child.connection.send((robot, state, size, optics, is_examined))
        picture, seen, changes = self._child.connection.recv()
        for change in changes:
            name, at = self._setup.robots[robot].name, conversions.stamp(state.time_s)
            self._model_news.tell(name, LADDER, change, at)
        return picture, seen

    def _publish(self, robot: int, state: Snapshot, picture: Picture) -> None:
        start = self._setup.robots[robot]
        frame = COLOR_FRAME if start.has_stock_drivers else f'{start.name}/camera'
        header = Header(stamp=conversions.stamp(state.time_s), frame_id=frame)
        color, depth, info = self._ports[robot]
        height, width = picture.depth.shape
        half_view = math.radians(self._setup.robots[robot].camera.vertical_fov_deg) / 2
        focal = height / 2 / math.tan(half_view)
        lens = [focal, 0.0, width / 2, 0.0, focal, height / 2, 0.0, 0.0, 1.0]
        info.publish(CameraInfo(header=header, width=width, height=height, k=lens))
        if self._jpegs[robot].get_subscription_count():
            jpeg = compressed(from_rgb(picture.color)).tobytes()
            self._jpegs[robot].publish(CompressedImage(header=header, format='jpeg', data=jpeg))
        color.publish(_image(header, picture.color, 'rgb8'))
        if start.has_stock_drivers:
            near_m, far_m = g1_head.DEPTH_RANGE_M
            metres = np.where((picture.depth > near_m) & (picture.depth < far_m), picture.depth, 0)
            depth.publish(_image(header, (1000 * metres).astype(np.uint16), '16UC1'))
        else:
            depth.publish(_image(header, picture.depth, '32FC1'))


def _depth_topic(robot: RobotStart) -> str:
    if robot.has_stock_drivers:
        return f'/{robot.name}/camera/aligned_depth_to_color/image_raw'
    return f'/{robot.name}/camera/depth/image_raw'


def _eye_of(robot: RobotStart) -> Sequence[float]:
    if robot.has_stock_drivers:
        return tuple(g1_head.CAMERA[:3, 3])
    return model_of(robot.model).file.camera


def _image(header: Header, pixels: np.ndarray, encoding: str) -> Image:
    return Image(
        header=header,
        height=pixels.shape[0],
        width=pixels.shape[1],
        encoding=encoding,
        step=pixels.strides[0],
        data=pixels.tobytes(),
    )
