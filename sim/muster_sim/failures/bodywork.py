# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What failures change in Bullet itself: joints that are braked, soles without grip.

Bullet's saved states know nothing of either. So there is one record of what Bullet has at present,
which is never saved, and which is brought in line after every change and every restored world.
"""

from __future__ import annotations

import numpy as np
import pybullet

from muster_sim.bodies.humanoids import Humanoids
from muster_sim.bodies.joint_dynamics import SOLE_FRICTION
from muster_sim.failures.injuries import Injuries

BRAKE_NM = 1000.0
"""[N m] that hold a locked joint: more than motors and falls can bring up."""


class Bodywork:
    """Of all robots. A copy of it is itself."""

    def __init__(self, client: int, robots: Humanoids) -> None:
        self._client = client
        self._bodies = tuple(robots.bodies)
        self._skeletons = tuple(robots.skeletons)
        present = Injuries(*robots.angles.shape)
        self._is_locked, self._grip = present.is_locked, present.grip

    def __deepcopy__(self, memo: object) -> Bodywork:
        return self

    def follow(self, injuries: Injuries) -> None:
        """Make Bullet what the injuries say."""
        for robot, joint in np.argwhere(self._is_locked != injuries.is_locked).tolist():
            self._brake(robot, joint, BRAKE_NM if injuries.is_locked[robot, joint] else 0.0)
        for robot in np.flatnonzero(self._grip != injuries.grip).tolist():
            self._smooth(robot, SOLE_FRICTION * float(injuries.grip[robot]))
        self._is_locked, self._grip = injuries.is_locked.copy(), injuries.grip.copy()

    def _brake(self, robot: int, joint: int, torque_nm: float) -> None:
        skeleton = self._skeletons[robot]
        assert skeleton is not None
        pybullet.setJointMotorControl2(
            self._bodies[robot],
            skeleton.joints[joint],
            pybullet.VELOCITY_CONTROL,
            targetVelocity=0.0,
            force=torque_nm,
            physicsClientId=self._client,
        )

    def _smooth(self, robot: int, friction: float) -> None:
        skeleton = self._skeletons[robot]
        assert skeleton is not None
        for foot in skeleton.feet:
            pybullet.changeDynamics(
                self._bodies[robot], foot, lateralFriction=friction, physicsClientId=self._client
            )
