# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The position controllers of a robot's joints, as its gait file sets them."""

from __future__ import annotations

from dataclasses import dataclass

from muster.core.types import ConfigurationError
from muster.runtime.files.gait_file import GaitFile
from muster_sim.bodies.robot_model import RobotModel

RIGID = 14_000.0
"""[N m/rad per kg m^2 of its rotor] the stiffness of a joint that a gait does not list.
Policies for the legs alone are trained with a rigid upper body, and fall with a soft waist."""
RIGID_DAMPING_S = 0.01
"""[s] the damping of such a joint over its stiffness."""


@dataclass(frozen=True)
class PolicyFile:
    """Constants of the joints, in the order of the robot's model."""

    joint_names: tuple[str, ...]
    stiffness: tuple[float, ...]
    """[N m/rad] of the joint controllers that the policy was trained with."""
    damping: tuple[float, ...]
    """[N m s/rad]"""
    posture: tuple[float, ...]
    """[rad] angles about which it acts."""

    @classmethod
    def of(cls, model: RobotModel, gait: GaitFile | None = None) -> PolicyFile:
        """With the model's own gait, or another. The joints that a gait leaves out are rigid.

        Raises ConfigurationError if the gait lists a joint that the model lacks.
        """
        gait, joints = gait or model.gait, model.joints
        own = {x.name: (x.stiffness, x.damping, x.default) for x in gait.joints} if gait else {}
        if unknown := [name for name in own if name not in joints]:
            raise ConfigurationError(
                f'the gait lists joints that this robot lacks: {", ".join(unknown)}; '
                f'use these names: {", ".join(joints)}'
            )
        for name, one in joints.items():
            rigid = RIGID * one.armature
            own.setdefault(name, (rigid, RIGID_DAMPING_S * rigid, one.posture))
        stiffness, damping, posture = zip(*(own[name] for name in joints), strict=True)
        return cls(tuple(joints), stiffness, damping, posture)


def included_gait(model: RobotModel) -> GaitFile:
    """The gait of the policies that come with a robot model."""
    if model.gait is None:
        raise ConfigurationError('the robot model has no gait; name one in its file')
    return model.gait
