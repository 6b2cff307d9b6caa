# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Unitree G1: 35 kg, 1.3 m, 29 joints."""

from __future__ import annotations

from muster.models.selection.ladder import Ladder, Rung
from muster_sim.bodies.robot_model import TICK_S, Asset, JointDefaults, RobotModel, both_sides

_G1_LEG = {
    'hip_pitch': JointDefaults(-0.312, 0.01018),
    'hip_roll': JointDefaults(0.0, 0.02510),
    'hip_yaw': JointDefaults(0.0, 0.01018),
    'knee': JointDefaults(0.669, 0.02510),
    'ankle_pitch': JointDefaults(-0.363, 0.00722),
    'ankle_roll': JointDefaults(0.0, 0.00722),
}
_G1_WAIST = {
    'waist_yaw_joint': JointDefaults(0.0, 0.01018),
    'waist_roll_joint': JointDefaults(0.0, 0.00722),
    'waist_pitch_joint': JointDefaults(0.0, 0.00722),
}
_G1_ARM = {
    'shoulder_pitch': JointDefaults(0.2, 0.00361),
    'shoulder_roll': JointDefaults(0.2, 0.00361),
    'shoulder_yaw': JointDefaults(0.0, 0.00361),
    'elbow': JointDefaults(0.6, 0.00361),
    'wrist_roll': JointDefaults(0.0, 0.00361),
    'wrist_pitch': JointDefaults(0.0, 0.00425),
    'wrist_yaw': JointDefaults(0.0, 0.00425),
}

_LADDER = Ladder(
    'g1_walk',
    (
        Rung('full', typical_s=0.004),
        Rung('int8', typical_s=0.002),
        Rung('distilled', typical_s=0.0008, speed_factor=0.8),
        Rung('hold', typical_s=0.0008, speed_factor=0.0),
    ),
    period_s=TICK_S,
    deadline_s=TICK_S / 2,
)
"""Times of a small computer that has more to do than this, and calculates with 8 bits at twice
the speed. They are assumed: on a PC each network takes some hundredths of a millisecond. `hold`
has the weights of the one above it: the robot stands before its answers are late, not after."""

UNITREE_G1 = RobotModel(
    description=Asset('holosoma', 'data/robots/g1/g1_29dof.urdf'),
    networks=(
        Asset('holosoma_inference', 'models/loco/g1_29dof/fastsac_g1_29dof.onnx'),
        Asset('muster_sim', 'models/g1_walk_int8.onnx'),
        Asset('muster_sim', 'models/g1_walk_distilled.onnx'),
        Asset('muster_sim', 'models/g1_walk_distilled.npz'),
    ),
    ladder=_LADDER,
    joints={
        **both_sides(_G1_LEG),
        **_G1_WAIST,
        **both_sides(_G1_ARM, frozenset({'shoulder_roll'})),
    },
    torso='torso_link',
    hold=(0.32, 0.0, 0.12),
    feet=('left_ankle_roll_link', 'right_ankle_roll_link'),
    sole_size=(0.19, 0.056, 0.02),
    sole_center=(0.039, 0.0, -0.025),
    start_height=0.78,
    fallen_height=0.45,
    seated={
        f'{side}_{joint}_joint': angle
        for side in ('left', 'right')
        for joint, angle in (('hip_pitch', -1.4), ('knee', 1.4), ('ankle_pitch', 0.0))
    },
    seat_height=0.51,
    seat_back=0.33,
    armature_scale=3.0,
    walking_gain=(0.80, 0.47, 0.95),
    angular_velocity_scale=0.25,
    joint_velocity_scale=0.05,
)
