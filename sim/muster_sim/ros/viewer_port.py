# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What RViz and Foxglove need to draw the robots: `/tf`, and each one's `robot_description`."""

from __future__ import annotations

import importlib
import xml.etree.ElementTree as Xml
from collections.abc import Iterator, Sequence
from functools import cache
from typing import Any

import numpy as np
from geometry_msgs.msg import Quaternion, Transform, TransformStamped, Vector3
from rclpy.node import Node
from std_msgs.msg import Header, String

from muster.ros.base import qos
from muster.runtime.files.robots.urdf import base_link, end_of, movable_joints
from muster_sim.bodies.description import Frame, joint_frame, prepare_description, with_file_uris
from muster_sim.bodies.robot_model import RobotModel, model_of
from muster_sim.ros.conversions import MAP, stamp
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

EVERY_TICKS = 5


class ViewerPort:
    """A robot's frames are its links behind its name and a slash, as RViz's `TF Prefix` has it."""

    def __init__(self, node: Node, setup: Setup, joint_names: Sequence[Sequence[str]]) -> None:
        self._setup, self._joint_names = setup, joint_names
        for robot in setup.robots:
            text = Xml.tostring(_described(model_of(robot.model)), encoding='unicode')
            topic = f'/{robot.name}/robot_description'
            node.create_publisher(String, topic, qos.STATE).publish(String(data=text))
        self._publisher: Any = None
        try:
            self._kind = importlib.import_module('tf2_msgs.msg').TFMessage
        except ImportError:
            node.get_logger().info('tf2_msgs is not installed, so /tf is not published')
        else:
            self._publisher = node.create_publisher(self._kind, '/tf', 100)

    def publish(self, tick: int, state: Snapshot) -> None:
        """Robots take turns, and only while somebody listens."""
        if self._publisher is not None and self._publisher.get_subscription_count():
            due = range(tick % EVERY_TICKS, len(self._setup.robots), EVERY_TICKS)
            if found := [one for robot in due for one in self.transforms(robot, state)]:
                self._publisher.publish(self._kind(transforms=found))

    def transforms(self, robot: int, state: Snapshot) -> Iterator[TransformStamped]:
        """From the map to the robot's `base_link`, and on to each link of its description."""
        setup, start = self._setup, self._setup.robots[robot]
        described, at = _described(model_of(start.model)), state.position[robot]
        levels = setup.site.levels if setup.site else {}
        level = levels.get(setup.layout.level_at(at[0]))
        at = at + np.array(
            [-setup.layout.offset_at(at[0]), 0.0, level.elevation if level else 0.0]
        )
        base = Frame.at(at, state.orientation[robot])
        links = [(MAP, 'base_link', base)]
        if (root := base_link(described)) != 'base_link':
            links.append((f'{start.name}/base_link', root, Frame(np.zeros(3), np.eye(3))))
        joints = movable_joints(described)
        for name, angle in zip(self._joint_names[robot], state.angles[robot], strict=False):
            parent, child = end_of(joints[name], 'parent'), end_of(joints[name], 'child')
            links.append((f'{start.name}/{parent}', child, joint_frame(joints[name], angle)))
        for parent, child, frame in links:
            x, y, z = frame.origin.tolist()
            turn = Quaternion(**dict(zip('xyzw', frame.quaternion(), strict=True)))
            yield TransformStamped(
                header=Header(stamp=stamp(state.time_s), frame_id=parent),
                child_frame_id=f'{start.name}/{child}',
                transform=Transform(translation=Vector3(x=x, y=y, z=z), rotation=turn),
            )


@cache
def _described(model: RobotModel) -> Xml.Element:
    robot = with_file_uris(Xml.fromstring(prepare_description(model, with_meshes=True)))
    # Rerun's reader refuses a description unless elements of one kind follow each other.
    for parent in (robot, *robot.iter('link')):
        parent[:] = sorted(
            parent, key=lambda one: (one.tag != 'material', one.tag != 'link', one.tag)
        )
    return robot
