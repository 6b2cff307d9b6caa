# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot model as an SDF model with joints, which its gait drives.

Each joint's zero is its angle in the model's posture, because SDF cannot state where a joint
starts. Gazebo's controller gives a joint its stiffness, and the joint's own damping does the rest,
which stays stable at long physics steps.
"""

from __future__ import annotations

import xml.etree.ElementTree as Xml
from collections.abc import Iterable

from muster.core.types import ConfigurationError, Pose2D, RobotId
from muster.runtime.files.team_file import SHIPPED_MODELS, RobotEntry
from muster_sim.bodies.description import joint_frame, prepare_description, with_file_uris
from muster_sim.bodies.robot_model import RobotModel, model_of
from muster_sim.gazebo.figures import pose_text, shape_of
from muster_sim.gazebo.markup import add_odometry, add_plugin, add_texts, numbers, paint
from muster_sim.walking.policy_file import PolicyFile

TRUNK_RADIUS_M, TRUNK_M = 0.12, 0.45
"""Of a cylinder above the base. It stands for collision meshes, which are too slow."""
DROP_M = 0.01
"""[m] above its standing height at which a robot hangs until its gait runs."""
MOST_TORQUE = 1000.0
"""[N m] of a joint whose description states no limit."""


def walking_models(
    robots: Iterable[RobotEntry], gliding: dict[RobotId, str] | None = None
) -> dict[RobotId, RobotModel]:
    """The robots that can walk: dynamic ones whose model has a policy that is installed.

    `gliding` gets the reason for each robot whose shipped policy is missing.
    """
    found = {}
    for robot in (one for one in robots if one.tier == 'dynamic'):
        try:
            model = model_of(robot.model)
            if model.gait is not None and model.networks and model.joints:
                model.policy.locate()
                found[robot.name] = model
        except ConfigurationError as error:
            if robot.model not in SHIPPED_MODELS:
                raise
            if gliding is not None:
                gliding[robot.name] = str(error)
    return found


def articulated(name: RobotId, start: Pose2D, model: RobotModel) -> list[Xml.Element]:
    """The robot, and the stand that holds it until `/model/<name>/release` is published."""
    urdf = with_file_uris(Xml.fromstring(prepare_description(model, with_meshes=True)))
    for one in (
        *urdf.findall('link'),
        *urdf.findall('joint/parent'),
        *urdf.findall('joint/child'),
    ):
        key = 'name' if one.tag == 'link' else 'link'
        one.set(key, f'link_{one.get(key)}')  # In SDF, a link cannot have the name of a joint.
    policy, topic = PolicyFile.of(model), f'/model/{name}'
    joints = {one.get('name', ''): one for one in urdf.findall('joint')}
    above = {_link_of(joint, 'child'): key for key, joint in joints.items()}
    links = urdf.findall('link')
    base = next(one.get('name', '') for one in links if one.get('name') not in above)
    robot = Xml.Element('model', name=name, canonical_link=base)
    at = numbers(start.x, start.y, model.start_height + DROP_M, 0, 0, start.yaw)
    add_texts(robot, pose=at)
    for link in links:
        joint = above.get(link.get('name', ''), '')
        rotor = model.joints[joint].armature / model.file.armature_scale if joint else 0.0
        robot.append(_link(link, joint, rotor))
    controller = add_plugin(
        robot, 'joint-trajectory-controller', 'JointTrajectoryController', topic=f'{topic}/targets'
    )
    for key, stiffness, damping, posture in zip(
        policy.joint_names, policy.stiffness, policy.damping, policy.posture, strict=True
    ):
        robot.append(_joint(joints[key], posture, damping))
        limit = joints[key].find('limit')
        most = float(limit.get('effort', 0) if limit is not None else 0) or MOST_TORQUE
        add_texts(controller, joint_name=key, position_p_gain=stiffness)
        add_texts(controller, position_cmd_min=-most, position_cmd_max=most)
    add_plugin(robot, 'joint-state-publisher', 'JointStatePublisher', topic=f'{topic}/joints')
    add_odometry(robot, dimensions=3)
    stand = Xml.Element('model', name=f'{name}_stand')
    add_texts(stand, pose=at)
    Xml.SubElement(stand, 'link', name='hook')
    add_texts(
        Xml.SubElement(stand, 'joint', name='fix', type='fixed'), parent='world', child='hook'
    )
    add_plugin(
        stand,
        'detachable-joint',
        'DetachableJoint',
        parent_link='hook',
        child_model=name,
        child_link=base,
        detach_topic=f'{topic}/release',
    )
    return [robot, stand]


def _link(given: Xml.Element, joint: str, rotor: float) -> Xml.Element:
    """`joint` is the one above it, and `rotor` that joint's armature [kg m^2]."""
    link = Xml.Element('link', name=given.get('name', ''))
    if joint:
        Xml.SubElement(link, 'pose', relative_to=joint).text = numbers(0, 0, 0, 0, 0, 0)
    for body in given.findall('inertial'):
        inertial = Xml.SubElement(link, 'inertial')
        add_texts(inertial, pose=pose_text(body), mass=body.findall('mass')[0].get('value'))
        moments = body.findall('inertia')[0].items()
        with_rotor = {key: float(x) + rotor * (key[1] == key[2]) for key, x in moments}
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
