# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a walking policy's file says besides its network: the joints it moves, and how stiffly."""

from __future__ import annotations

import json
from dataclasses import dataclass
from functools import cache

import onnxruntime as ort

from muster.core.types import ConfigurationError
from muster.runtime.files.gait_file import GaitFile, JointEntry, PhaseEntry, TermEntry
from muster_sim.bodies.robot_model import TICK_S, Asset, RobotModel

GAIT_HZ = 1.0
"""Full cycles (one step with each foot) a second of the included policies."""
RIGID = 14_000.0
"""[N m/rad per kg m^2 of its rotor] the stiffness of a joint that a user's gait does not list.
Policies for the legs alone are trained with a rigid upper body, and fall with a soft waist."""
RIGID_DAMPING_S = 0.01
"""[s] the damping of such a joint over its stiffness."""


@dataclass(frozen=True)
class PolicyFile:
    """Constants of the joints, in the order in which the included policy sees and moves them."""

    joint_names: tuple[str, ...]
    stiffness: tuple[float, ...]
    """[N m/rad] of the joint controllers that the policy was trained with."""
    damping: tuple[float, ...]
    """[N m s/rad]"""
    posture: tuple[float, ...]
    """[rad] angles about which it acts."""

    @classmethod
    def of(cls, model: RobotModel, gait: GaitFile | None = None) -> PolicyFile:
        """A robot model's policy. With a user's gait, the joints that it leaves out are rigid.

        Raises ConfigurationError if the gait lists a joint that the model lacks.
        """
        joints = {one.name: one for one in _included_joints(model)}
        own = {one.name: one for one in gait.joints} if gait else {}
        if unknown := [name for name in own if name not in joints]:
            raise ConfigurationError(
                f'the gait lists joints that this robot lacks: {", ".join(unknown)}; '
                f'use these names: {", ".join(joints)}'
            )
        merged = [
            own.get(name) or _rigid(model, one) if gait else one for name, one in joints.items()
        ]
        return cls(
            joint_names=tuple(joints),
            stiffness=tuple(one.stiffness for one in merged),
            damping=tuple(one.damping for one in merged),
            posture=tuple(one.default for one in merged),
        )


def included_gait(model: RobotModel) -> GaitFile:
    """The gait of the policy that comes with a robot model."""
    return GaitFile(
        rate_hz=1.0 / TICK_S,
        joints=_included_joints(model),
        action_scale=0.25,
        observations=(
            TermEntry(term='last_action'),
            TermEntry(term='base_ang_vel', scale=model.angular_velocity_scale),
            TermEntry(term='velocity_commands', select=(2, 0, 1)),
            TermEntry(term='phase_cos'),
            TermEntry(term='joint_pos_rel'),
            TermEntry(term='joint_vel', scale=model.joint_velocity_scale),
            TermEntry(term='projected_gravity'),
            TermEntry(term='phase_sin'),
        ),
        phase=PhaseEntry(cycle_s=1.0 / GAIT_HZ, offsets=(0.0, 0.5), standing=0.5),
        tracking=model.walking_gain,
    )


def _rigid(model: RobotModel, joint: JointEntry) -> JointEntry:
    stiffness = RIGID * model.joints[joint.name].armature * model.armature_scale
    gains = {'stiffness': stiffness, 'damping': RIGID_DAMPING_S * stiffness}
    return joint.model_copy(update=gains)


def _included_joints(model: RobotModel) -> tuple[JointEntry, ...]:
    metadata = _metadata(model.policy)
    columns = (json.loads(metadata[key]) for key in ('dof_names', 'kp', 'kd'))
    return tuple(
        JointEntry(name=name, default=model.joints[name].posture, stiffness=kp, damping=kd)
        for name, kp, kd in zip(*columns, strict=True)
    )


def open_network(network: bytes) -> ort.InferenceSession:
    """A session with one thread: more of them spin between calls and take a core from the
    physics."""
    options = ort.SessionOptions()
    options.intra_op_num_threads = 1
    options.inter_op_num_threads = 1
    return ort.InferenceSession(network, options, providers=['CPUExecutionProvider'])


@cache
def _metadata(policy: Asset) -> dict[str, str]:
    found = open_network(policy.locate().read_bytes()).get_modelmeta().custom_metadata_map
    return dict(found)
