# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What Bullet makes of a robot model: joints, links and masses, the same for all its robots."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np
import pybullet
from numpy.typing import NDArray

from muster_sim.bodies.robot_model import RobotModel

Array = NDArray[np.float64]

BASE = -1
"""Bullet's number for the link that everything hangs on."""
HOLDING_TORQUE = 100.0
"""[N m] of a joint whose description states no limit, as is common for fingers."""


@dataclass(frozen=True)
class Skeleton:
    """One kind of body, as Bullet numbers it."""

    joints: tuple[int, ...]
    """Bullet's number of each joint, in the order of the walking policy."""
    effort_limit: tuple[float, ...]
    """[N m] likewise."""
    feet: tuple[int, int]
    """Bullet's numbers of the feet, left and right."""
    torso: int
    link_names: Mapping[int, str]
    masses: Mapping[int, float]
    """[kg] of each link."""
    base_center: tuple[float, float, float]
    """[m] centre of mass of the base, in the frame of its link."""
    base_turn: tuple[float, float, float, float]
    """Its principal axes, likewise."""

    def __deepcopy__(self, memo: object) -> Skeleton:
        return self

    @classmethod
    def of(
        cls, client: int, body: int, model: RobotModel, joint_names: tuple[str, ...]
    ) -> Skeleton:
        """Read off a body that has been loaded."""
        infos = [
            pybullet.getJointInfo(body, index, physicsClientId=client)
            for index in range(pybullet.getNumJoints(body, physicsClientId=client))
        ]
        joints = {info[1].decode(): info[0] for info in infos}
        links = {info[12].decode(): info[0] for info in infos}
        order = [joints[name] for name in joint_names]
        dynamics = {
            link: pybullet.getDynamicsInfo(body, link, physicsClientId=client)
            for link in (BASE, *links.values())
        }
        left, right = (links[foot] for foot in model.feet)
        efforts = (infos[joint][10] for joint in order)
        return cls(
            joints=tuple(order),
            effort_limit=tuple(one if one > 0.0 else HOLDING_TORQUE for one in efforts),
            feet=(left, right),
            torso=links.get(model.file.hands.link, BASE),
            link_names={BASE: 'base', **{link: name for name, link in links.items()}},
            masses={link: info[0] for link, info in dynamics.items()},
            base_center=dynamics[BASE][3],
            base_turn=dynamics[BASE][4],
        )
