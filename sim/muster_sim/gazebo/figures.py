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
        visual = Xml.Element('visual', name=f'part_{number}')
        for origin in shape.findall('origin'):
            Xml.SubElement(visual, 'pose').text = f'{origin.get("xyz")} {origin.get("rpy")}'
        for given in shape.findall('geometry/*'):
            # What URDF has as attributes, SDF has as elements of the same names.
            geometry = Xml.SubElement(Xml.SubElement(visual, 'geometry'), given.tag)
            for name, value in given.items():
                Xml.SubElement(geometry, 'uri' if name == 'filename' else name).text = value
        yield visual
