# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Booster T1: 32 kg, 1.2 m, 29 joints with the seven of each arm."""

from __future__ import annotations

from muster.models.selection.ladder import Ladder, Rung
from muster_sim.bodies.robot_model import TICK_S, Asset, JointDefaults, RobotModel

ARMATURE = 0.03
"""[kg m^2] of every joint."""

POSTURE = {
    'AAHead_yaw': 0.0,
    'Head_pitch': 0.0,
    'Left_Shoulder_Pitch': 0.2,
    'Left_Shoulder_Roll': -1.35,
    'Left_Elbow_Pitch': 0.0,
    'Left_Elbow_Yaw': -0.5,
    'Left_Wrist_Pitch': 0.0,
    'Left_Wrist_Yaw': 0.0,
    'Left_Hand_Roll': 0.0,
    'Right_Shoulder_Pitch': 0.2,
    'Right_Shoulder_Roll': 1.35,
    'Right_Elbow_Pitch': 0.0,
    'Right_Elbow_Yaw': 0.5,
    'Right_Wrist_Pitch': 0.0,
    'Right_Wrist_Yaw': 0.0,
    'Right_Hand_Roll': 0.0,
    'Waist': 0.0,
}
LEG = {
    'Hip_Pitch': -0.2,
    'Hip_Roll': 0.0,
    'Hip_Yaw': 0.0,
    'Knee_Pitch': 0.4,
    'Ankle_Pitch': -0.25,
    'Ankle_Roll': 0.0,
}
"""[rad]"""

BOOSTER_T1 = RobotModel(
    description=Asset('holosoma', 'data/robots/t1/t1_29dof.urdf'),
    networks=(Asset('holosoma_inference', 'models/loco/t1_29dof/fastsac_t1_29dof.onnx'),),
    ladder=Ladder('t1_walk', (Rung('full', typical_s=0.004),), TICK_S, deadline_s=TICK_S / 2),
    joints={
        name: JointDefaults(angle, ARMATURE)
        for name, angle in (
            *POSTURE.items(),
            *(
                (f'{side}_{stem}', angle)
                for side in ('Left', 'Right')
                for stem, angle in LEG.items()
            ),
        )
    },
    torso='Trunk',
    hold=(0.38, 0.0, 0.08),
    feet=('left_foot_link', 'right_foot_link'),
    sole_size=(0.223, 0.1, 0.03),
    sole_center=(0.01, 0.0, -0.015),
    start_height=0.68,
    fallen_height=0.40,
    seated={
        f'{side}_{joint}_Pitch': angle
        for side in ('Left', 'Right')
        for joint, angle in (('Hip', -1.4), ('Knee', 1.4), ('Ankle', 0.0))
    },
    seat_height=0.49,
    seat_back=0.25,
    armature_scale=1.0,
    walking_gain=(0.81, 0.67, 0.87),
    angular_velocity_scale=1.0,
    joint_velocity_scale=0.1,
)
