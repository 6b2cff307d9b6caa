# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The head cameras on ROS, and what is seen in their pictures: drawn only for robots whose
pictures somebody wants, and looked at only where somebody wants to know."""

from __future__ import annotations

import threading
from functools import partial

import numpy as np
from muster_msgs.msg import SensedObjects
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.qos import qos_profile_sensor_data
from sensor_msgs.msg import CameraInfo, Image
from std_msgs.msg import Header

from muster.ros.inference.model_news import ModelNews
from muster.runtime.processes.child_process import ChildProcess
from muster.skills.pictures import FOCAL, HEIGHT, WIDTH, Picture
from muster.skills.sightings import Sighting
from muster_sim.bodies.robot_model import model_of
from muster_sim.ros import conversions
from muster_sim.ros.detector_port import DetectorPort
from muster_sim.sensors.fault import CAMERA
from muster_sim.sight.detectors import LADDER
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

PERIOD_S = 0.2
"""[s] of simulated time between two pictures of a robot."""
BLACK = Picture(np.zeros((HEIGHT, WIDTH, 3), np.uint8), np.zeros((HEIGHT, WIDTH), np.float32))
"""What a camera shows that has failed."""


class CameraPort:
    """`camera/image_raw`, `camera/depth/image_raw`, `camera/camera_info` and `sightings` of every
    robot.

    `frame` is told every tick and never waits; `run` belongs to a thread of its own, until
    `close`.

    Parameters
    ----------
    robots_detect : each robot's own models look at its pictures, not those of the simulator.
    """

    def __init__(self, node: Node, setup: Setup, robots_detect: bool = False) -> None:
        self._detectors = [DetectorPort(node, one.name) for one in setup.robots if robots_detect]
        self._setup = setup
        self._model_news = ModelNews(node)
        self._newest: Snapshot | None = None
        self._due_s = 0.0
        self._wakes = threading.Condition()
        self._is_closed = False
        self._child: ChildProcess | None = None
        qos = qos_profile_sensor_data
        self._ports: list[tuple[Publisher, Publisher, Publisher]] = [
            (
                node.create_publisher(Image, f'/{robot.name}/camera/image_raw', qos),
                node.create_publisher(Image, f'/{robot.name}/camera/depth/image_raw', qos),
                node.create_publisher(CameraInfo, f'/{robot.name}/camera/camera_info', qos),
            )
            for robot in setup.robots
        ]
        self._sightings = [
            node.create_publisher(SensedObjects, f'/{robot.name}/sightings', qos)
            for robot in setup.robots
        ]

    def frame(self, state: Snapshot) -> None:
        """Keep the state if it is time for pictures. To wake another thread in every tick would
        cost more than to publish what all bodies sense."""
        if self._due_s - PERIOD_S <= state.time_s < self._due_s:
            return
        self._due_s = state.time_s + PERIOD_S
        with self._wakes:
            self._newest = state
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
            if self._is_closed or state is None:
                return
            wanted = [
                robot
                for robot, (color, depth, _) in enumerate(self._ports)
                if any(
                    port.get_subscription_count()
                    for port in (color, depth, self._sightings[robot])
                )
            ]
            try:
                for robot in wanted:
                    self._look(robot, state)
            except (EOFError, OSError):
                return

    def _look(self, robot: int, state: Snapshot) -> None:
        if state.is_silent(robot, CAMERA):
            self._publish(robot, state, BLACK)
            return
        is_examined = self._sightings[robot].get_subscription_count() > 0
        picture, seen = self._draw(robot, state, is_examined and not self._detectors)
        self._publish(robot, state, picture)
        if seen is not None:
            self._tell(robot, state, seen)
        elif is_examined and self._detectors:
            self._detectors[robot].examine(picture, partial(self._tell, robot, state))

    def _tell(self, robot: int, state: Snapshot, seen: tuple[Sighting, ...]) -> None:
        self._sightings[robot].publish(
            conversions.sightings(state, robot, seen, self._setup.layout)
        )

    def _draw(
        self, robot: int, state: Snapshot, is_examined: bool
    ) -> tuple[Picture, tuple[Sighting, ...] | None]:
        """A picture, and what is seen in it, if it is examined and a detector answers."""
        with self._wakes:
            if self._is_closed:
                raise EOFError
            if self._child is None:
                self._child = ChildProcess('muster_sim.bodies.head_camera')
                setup = self._setup
                eyes = [model_of(one.model).file.camera for one in setup.robots]
                self._child.connection.send((setup.world, len(eyes), setup.seed, eyes))
        self._child.connection.send((robot, state, is_examined))
        picture, seen, changes = self._child.connection.recv()
        for change in changes:
            name, at = self._setup.robots[robot].name, conversions.stamp(state.time_s)
            self._model_news.tell(name, LADDER, change, at)
        return picture, seen

    def _publish(self, robot: int, state: Snapshot, picture: Picture) -> None:
        name = self._setup.robots[robot].name
        header = Header(stamp=conversions.stamp(state.time_s), frame_id=f'{name}/camera')
        color, depth, info = self._ports[robot]
        color.publish(_image(header, picture.color, 'rgb8'))
        depth.publish(_image(header, picture.depth, '32FC1'))
        lens = [FOCAL, 0.0, WIDTH / 2, 0.0, FOCAL, HEIGHT / 2, 0.0, 0.0, 1.0]
        info.publish(CameraInfo(header=header, width=WIDTH, height=HEIGHT, k=lens))


def _image(header: Header, pixels: np.ndarray, encoding: str) -> Image:
    return Image(
        header=header,
        height=HEIGHT,
        width=WIDTH,
        encoding=encoding,
        step=pixels.strides[0],
        data=pixels.tobytes(),
    )
