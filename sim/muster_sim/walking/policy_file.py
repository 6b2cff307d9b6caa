# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a walking policy's file says besides its network: the joints it moves, and how stiffly."""

from __future__ import annotations

import json
from dataclasses import dataclass
from functools import cache

import onnxruntime as ort

from muster_sim.bodies.robot_model import Asset, RobotModel


@dataclass(frozen=True)
class PolicyFile:
    """Constants of the joints, in the order in which the policy sees and moves them."""

    joint_names: tuple[str, ...]
    stiffness: tuple[float, ...]
    """[N m/rad] of the joint controllers that the policy was trained with."""
    damping: tuple[float, ...]
    """[N m s/rad]"""
    posture: tuple[float, ...]
    """[rad] angles about which it acts."""

    @classmethod
    def of(cls, model: RobotModel) -> PolicyFile:
        """That of a robot model."""
        metadata = _metadata(model.policy)
        names = tuple(json.loads(metadata['dof_names']))
        return cls(
            joint_names=names,
            stiffness=tuple(json.loads(metadata['kp'])),
            damping=tuple(json.loads(metadata['kd'])),
            posture=tuple(model.joints[name].posture for name in names),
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
