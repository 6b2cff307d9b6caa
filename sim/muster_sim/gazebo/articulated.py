# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot with joints for the bridge: Gazebo's own controller gives each joint its stiffness."""

from __future__ import annotations

import xml.etree.ElementTree as Xml
from collections.abc import Iterable

from muster.core.types import ConfigurationError, Pose2D, RobotId
from muster.runtime.files.team_file import SHIPPED_MODELS, RobotEntry
from muster_sim.bodies.robot_model import RobotModel, model_of
from muster_sim.sdf.jointed import jointed
from muster_sim.sdf.markup import add_odometry, add_plugin, add_texts, numbers
from muster_sim.walking.policy_file import PolicyFile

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
    policy, topic = PolicyFile.of(model), f'/model/{name}'
    at = numbers(start.x, start.y, model.start_height + DROP_M, 0, 0, start.yaw)
    robot, efforts = jointed(name, at, model, policy, with_meshes=True, is_damped=True)
    controller = add_plugin(
        robot, 'joint-trajectory-controller', 'JointTrajectoryController', topic=f'{topic}/targets'
    )
    for key, stiffness, effort in zip(policy.joint_names, policy.stiffness, efforts, strict=True):
        most = effort or MOST_TORQUE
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
        child_link=robot.get('canonical_link'),
        detach_topic=f'{topic}/release',
    )
    return [robot, stand]
