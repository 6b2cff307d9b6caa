# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot model as the visuals of one SDF link: the whole robot, standing in its posture."""

from __future__ import annotations

import xml.etree.ElementTree as Xml
from collections.abc import Iterator

import numpy as np

from muster.runtime.files.robots.urdf import movable_joints
from muster_sim.bodies.description import (
    Frame,
    fold_fixed_joints,
    joint_frame,
    prepare_description,
    with_file_uris,
)
from muster_sim.bodies.robot_model import RobotModel


def visuals_of(model: RobotModel) -> Iterator[Xml.Element]:
    """In a frame on the floor below the base. Raises ConfigurationError if a file is absent."""
    robot = with_file_uris(Xml.fromstring(prepare_description(model, with_meshes=True)))
    for name, joint in movable_joints(robot).items():
        joint_frame(joint, model.joints[name].posture).write(joint)
        joint.set('type', 'fixed')
    fold_fixed_joints(robot)
    base = Frame(np.array([0.0, 0.0, model.start_height]), np.eye(3))
    for number, shape in enumerate(robot.findall('link/visual')):
        Frame.of(shape).after(base).write(shape)
        yield shape_of(shape, f'part_{number}')


def shape_of(given: Xml.Element, name: str) -> Xml.Element:
    """A visual or a collision of URDF as one of SDF."""
    shape = Xml.Element(given.tag, name=name)
    Xml.SubElement(shape, 'pose').text = pose_text(given)
    for kind in given.findall('geometry/*'):
        # What URDF has as attributes, SDF has as elements of the same names.
        geometry = Xml.SubElement(Xml.SubElement(shape, 'geometry'), kind.tag)
        for key, value in kind.items():
            Xml.SubElement(geometry, 'uri' if key == 'filename' else key).text = value
    return shape


def pose_text(given: Xml.Element) -> str:
    """The origin of an element of URDF, as a pose of SDF."""
    origin = given.find('origin')
    return ' '.join('0 0 0' if origin is None else origin.get(x, '0 0 0') for x in ('xyz', 'rpy'))
