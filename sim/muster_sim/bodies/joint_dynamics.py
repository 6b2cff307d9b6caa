# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How joints move in Bullet: with the inertia of their rotors, and braked by their controllers.

Motors have rotors whose inertia, seen through the gear, exceeds that of the links they move;
without it the joint controllers are unstable, and Bullet knows none. The controllers' damping is
handed to Bullet, which applies it in every physics step: what is left of a controller is a spring,
slow enough to be computed once a tick (world.py).
"""

from __future__ import annotations

import math
import tempfile
from dataclasses import replace
from pathlib import Path

import numpy as np
import pybullet

from muster.core.types import ConfigurationError
from muster.runtime.files.gait_file import GaitFile
from muster.runtime.files.limits import MAX_JOINTS
from muster_sim import rotations
from muster_sim.bodies.description import prepare_description
from muster_sim.bodies.robot_model import PHYSICS_STEP_S, STEPS_PER_TICK, RobotModel
from muster_sim.bodies.skeleton import Skeleton
from muster_sim.physics.engine import SOLE_FRICTION, Vector
from muster_sim.walking.policy_file import PolicyFile

ROBOT, STATIC, LOOSE = 1, 2, 4
"""Collision groups. Robots are in a group of their own besides."""
OWN_GROUPS = tuple(1 << bit for bit in range(4, 31))
"""Collision groups of one robot each. Whoever is in one does not meet itself, which spares Bullet
some hundred pairs of its links in every step."""
CROWD = 8
"""Collision group of all robots for which there is none left: Bullet has 32."""
STABLE_RATIO = 0.7
"""The largest share of its speed that a joint's controller may take away in one physics step."""


def physics_steps(model: RobotModel, gait: GaitFile | None) -> int:
    """The steps per tick that keep a robot's joints stable: a multiple of `STEPS_PER_TICK`."""
    if gait is None and model.file.physics_steps:
        return model.file.physics_steps
    policy = PolicyFile.of(model, gait)
    rotors = [model.joints[name].armature for name in policy.joint_names]
    damping = np.array(policy.damping) + np.array(policy.stiffness) * PHYSICS_STEP_S / 2.0
    ratio = float(np.max(damping * PHYSICS_STEP_S / rotors))
    return STEPS_PER_TICK * max(2, math.ceil(ratio / STABLE_RATIO))


def prepare_joints(
    client: int, body: int, number: int, model: RobotModel, policy: PolicyFile, skeleton: Skeleton
) -> None:
    """Make a body that was loaded from a description behave like the robot, the dynamic one with
    this number."""
    group, others = _groups(number)
    joints = zip(skeleton.joints, policy.joint_names, policy.damping, strict=True)
    armature = {joint: (model.joints[name].armature, damping) for joint, name, damping in joints}
    for link in skeleton.link_names:
        rotor, damping = armature.get(link, (0.0, 0.0))
        dynamics = pybullet.getDynamicsInfo(body, link, physicsClientId=client)
        if rotor:
            axis = pybullet.getJointInfo(body, link, physicsClientId=client)[13]
            axis = rotations.rotate_back(np.array([dynamics[4]]), np.array([axis]))[0]
            inertia = np.array(dynamics[2]) + rotor * axis**2
            pybullet.changeDynamics(
                body, link, localInertiaDiagonal=inertia.tolist(), physicsClientId=client
            )
        pybullet.changeDynamics(
            body,
            link,
            linearDamping=0.0,
            angularDamping=0.0,
            jointDamping=damping,
            lateralFriction=SOLE_FRICTION,
            physicsClientId=client,
        )
        pybullet.setCollisionFilterGroupMask(
            body, link, ROBOT | group, STATIC | others, physicsClientId=client
        )
    pybullet.setJointMotorControlArray(
        body,
        skeleton.joints,
        pybullet.VELOCITY_CONTROL,
        forces=[0.0] * len(skeleton.joints),
        physicsClientId=client,
    )


def _groups(number: int) -> tuple[int, int]:
    """The collision group of a dynamic robot, and those of the robots that it meets."""
    if number < len(OWN_GROUPS):
        own = OWN_GROUPS[number]
        return own, sum(OWN_GROUPS) + CROWD - own
    return CROWD, sum(OWN_GROUPS) + CROWD


def standing_in(policy: PolicyFile, model: RobotModel) -> RobotModel:
    """The model with the start height at which its feet reach the floor in another posture."""
    client = pybullet.connect(pybullet.DIRECT)
    try:
        body = load_body(client, model, (0.0, 0.0, 0.0), 0.0, prepare_description(model, False))
        skeleton = Skeleton.of(client, body, model, policy.joint_names)
        lowest = []
        for posture in (PolicyFile.of(model).posture, policy.posture):
            for joint, angle in zip(skeleton.joints, posture, strict=True):
                pybullet.resetJointState(body, joint, angle, physicsClientId=client)
            boxes = (pybullet.getAABB(body, f, physicsClientId=client) for f in skeleton.feet)
            lowest.append(min(low[2] for low, _ in boxes))
    finally:
        pybullet.disconnect(physicsClientId=client)
    return replace(model, start_height=model.start_height + lowest[0] - lowest[1])


def load_body(
    client: int,
    model: RobotModel,
    start: Vector,
    height: float,
    description: str,
) -> int:
    """Returns Bullet's number of the body. Raises ConfigurationError if Bullet refuses it."""
    x, y, yaw = start
    with tempfile.TemporaryDirectory(prefix='muster_sim_') as folder:
        path = Path(folder) / 'robot.urdf'
        path.write_text(description, encoding='utf-8')
        try:
            body = pybullet.loadURDF(
                str(path),
                (x, y, height),
                (0.0, 0.0, np.sin(yaw / 2), np.cos(yaw / 2)),
                flags=pybullet.URDF_USE_INERTIA_FROM_FILE,
                physicsClientId=client,
            )
        except pybullet.error as error:
            raise ConfigurationError(
                f'PyBullet cannot load {model.description.locate()}; correct what it has printed '
                'above, and give meshes as STL, OBJ or DAE'
            ) from error
    if (joints := pybullet.getNumJoints(body, physicsClientId=client)) > MAX_JOINTS:
        raise ConfigurationError(
            f'{model.description.locate()} has {joints} moving joints, but the limit of PyBullet '
            f'is {MAX_JOINTS}; make some of them fixed, such as those of the fingers'
        )
    return int(body)
