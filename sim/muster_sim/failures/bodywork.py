# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What failures change in the engine itself: joints that are braked, soles without grip.

An engine's saved states know nothing of either. So there is one record of what it has at present,
which is never saved, and which is brought in line after every change and every restored world.
"""

from __future__ import annotations

import numpy as np

from muster_sim.bodies.humanoids import Humanoids
from muster_sim.failures.injuries import Injuries
from muster_sim.physics.engine import SOLE_FRICTION, Engine


class Bodywork:
    """Of all robots. A copy of it is itself."""

    def __init__(self, engine: Engine, robots: Humanoids) -> None:
        self._engine = engine
        self._bodies = tuple(robots.bodies)
        self._skeletons = tuple(robots.skeletons)
        present = Injuries(*robots.angles.shape)
        self._is_locked, self._grip = present.is_locked, present.grip

    def __deepcopy__(self, memo: object) -> Bodywork:
        return self

    def follow(self, injuries: Injuries) -> None:
        """Make the engine what the injuries say."""
        for robot, joint in np.argwhere(self._is_locked != injuries.is_locked).tolist():
            self._brake(robot, joint, bool(injuries.is_locked[robot, joint]))
        for robot in np.flatnonzero(self._grip != injuries.grip).tolist():
            self._smooth(robot, SOLE_FRICTION * float(injuries.grip[robot]))
        self._is_locked, self._grip = injuries.is_locked.copy(), injuries.grip.copy()

    def _brake(self, robot: int, joint: int, is_on: bool) -> None:
        skeleton = self._skeletons[robot]
        assert skeleton is not None
        self._engine.brake(self._bodies[robot], skeleton.joints[joint], is_on)

    def _smooth(self, robot: int, friction: float) -> None:
        skeleton = self._skeletons[robot]
        assert skeleton is not None
        for foot in skeleton.feet:
            self._engine.set_friction(self._bodies[robot], foot, friction)
