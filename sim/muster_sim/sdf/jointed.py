# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot model as an SDF model with joints.

Each joint's zero is its angle in the posture, because SDF cannot state where a joint starts.
"""

from __future__ import annotations

import xml.etree.ElementTree as Xml

import numpy as np
from numpy.typing import NDArray

from muster_sim.bodies.description import Frame, joint_frame, prepare_description, with_file_uris
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.sdf.figures import pose_text, shape_of
from muster_sim.sdf.markup import add_texts, numbers, paint
from muster_sim.walking.policy_file import PolicyFile

Array = NDArray[np.float64]

AXES = {'x': 0, 'y': 1, 'z': 2}
LINK_PREFIX = 'link_'
"""In SDF, a link cannot have the name of a joint."""
TRUNK_RADIUS_M, TRUNK_M = 0.12, 0.45
"""Of a cylinder above the base. It stands for collision meshes, which are too slow."""


def jointed(
    name: str, pose: str, model: RobotModel, policy: PolicyFile, with_meshes: bool, is_damped: bool
) -> tuple[Xml.Element, list[float]]:
    """The model, and the effort limit [N m] of each of the policy's joints; 0 if it has none.

    Parameters
    ----------
    is_damped : the joints have the damping of their controllers, which is stable with true rotors,
        but makes legs yield at steps above 4 ms. Otherwise the rotors have `armature_scale`.
    """
    urdf = with_file_uris(Xml.fromstring(prepare_description(model, with_meshes)))
    for one in (
        *urdf.findall('link'),
        *urdf.findall('joint/parent'),
        *urdf.findall('joint/child'),
    ):
        key = 'name' if one.tag == 'link' else 'link'
        one.set(key, f'{LINK_PREFIX}{one.get(key)}')
    joints = {one.get('name', ''): one for one in urdf.findall('joint')}
    above = {_link_of(joint, 'child'): key for key, joint in joints.items()}
    links = urdf.findall('link')
    base = next(one.get('name', '') for one in links if one.get('name') not in above)
    robot = Xml.Element('model', name=name, canonical_link=base)
    add_texts(robot, pose=pose)
    for link in links:
        joint = above.get(link.get('name', ''), '')
        rotor = np.zeros((3, 3))
        if joint and is_damped:
            rotor = np.eye(3) * model.joints[joint].armature / model.file.armature_scale
        elif joint:
            rotor = _disc(joints[joint], link) * model.joints[joint].armature
        robot.append(_link(link, joint, rotor))
    efforts = []
    for key, damping, angle in zip(
        policy.joint_names, policy.damping, policy.posture, strict=True
    ):
        robot.append(_joint(joints[key], angle, damping * is_damped))
        limit = joints[key].find('limit')
        efforts.append(max(0.0, float(limit.get('effort', 0) if limit is not None else 0)))
    return robot, efforts


def _disc(joint: Xml.Element, link: Xml.Element) -> Array:
    """The inertia (3, 3) of a disc of 1 kg m^2 on a joint's axis, in the link's inertial frame.
    SDF refuses inertia about one axis alone."""
    given = joint.find('axis')
    axis = np.array(('1 0 0' if given is None else given.get('xyz', '1 0 0')).split(), float)
    axis = axis @ Frame.of(link.findall('inertial')[0]).rotation / np.linalg.norm(axis)
    return (np.eye(3) + np.outer(axis, axis)) / 2


def _link(given: Xml.Element, joint: str, rotor: Array) -> Xml.Element:
    """`joint` is the one above it, and `rotor` the inertia (3, 3) of that joint's rotor."""
    link = Xml.Element('link', name=given.get('name', ''))
    if joint:
        Xml.SubElement(link, 'pose', relative_to=joint).text = numbers(0, 0, 0, 0, 0, 0)
    for body in given.findall('inertial'):
        inertial = Xml.SubElement(link, 'inertial')
        add_texts(inertial, pose=pose_text(body), mass=body.findall('mass')[0].get('value'))
        moments = body.findall('inertia')[0].items()
        with_rotor = {key: float(x) + rotor[AXES[key[1]], AXES[key[2]]] for key, x in moments}
        add_texts(Xml.SubElement(inertial, 'inertia'), **with_rotor)
    for number, one in enumerate(given.findall('visual')):
        link.append(shape_of(one, f'visual_{number}'))
        paint(link[-1], 'robot')
    solid = (one for one in given.findall('collision') if one.find('geometry/mesh') is None)
    link.extend([shape_of(one, f'collision_{number}') for number, one in enumerate(solid)])
    if not joint:
        trunk = Xml.SubElement(link, 'collision', name='trunk')
        add_texts(trunk, pose=numbers(0, 0, TRUNK_M / 2, 0, 0, 0))
        cylinder = Xml.SubElement(Xml.SubElement(trunk, 'geometry'), 'cylinder')
        add_texts(cylinder, radius=TRUNK_RADIUS_M, length=TRUNK_M)
    return link


def _joint(given: Xml.Element, posture: float, damping: float) -> Xml.Element:
    kind = 'prismatic' if given.get('type') == 'prismatic' else 'revolute'
    joint = Xml.Element('joint', name=given.get('name', ''), type=kind)
    joint_frame(given, posture).write(given)
    parent = _link_of(given, 'parent')
    Xml.SubElement(joint, 'pose', relative_to=parent).text = pose_text(given)
    add_texts(joint, parent=parent, child=_link_of(given, 'child'))
    axis, direction = Xml.SubElement(joint, 'axis'), given.find('axis')
    add_texts(axis, xyz='1 0 0' if direction is None else direction.get('xyz', '1 0 0'))
    add_texts(Xml.SubElement(axis, 'dynamics'), damping=damping)
    if (limit := given.find('limit')) is not None and given.get('type') != 'continuous':
        ends = {end: float(limit.get(end, 0)) - posture for end in ('lower', 'upper')}
        add_texts(Xml.SubElement(axis, 'limit'), **ends)
    return joint


def _link_of(joint: Xml.Element, end: str) -> str:
    return joint.findall(end)[0].get('link', '')
