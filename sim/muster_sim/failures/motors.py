# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""torque_loss, locked_joint: motors that are weak, and joints that do not give."""

from __future__ import annotations

from collections import deque
from collections.abc import Mapping, Sequence

import numpy as np
from numpy.typing import NDArray

from muster.core.health.handicaps import Handicap
from muster.core.types import ConfigurationError
from muster.runtime.faults.failures import Failure
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import WATCH_S, Bodies, Injury, Motion

Array = NDArray[np.float64]

MOVES_RAD = 0.1
"""[rad] by which a joint has to be wanted elsewhere to show that it is locked."""
GIVES = 0.3
"""Share of that by which a locked joint gives at most."""


class Shortage:
    """Torque that a robot's joint controllers wanted, and its motors could not give."""

    def __init__(self, robot: int, joints: Sequence[int], bodies: Bodies) -> None:
        self._robot = robot
        self._joints = joints
        self._names = bodies.robots.joint_names[robot]
        self._full = bodies.robots.effort_limit[robot]
        peaks = [motion.applied[robot] for motion in bodies.past]
        self._before: Array = np.max([np.zeros_like(self._full), *peaks], axis=0)
        self._peak = np.zeros_like(self._before)
        self._missing = np.full_like(self._before, -np.inf)
        self._left = self._full.copy()

    def look(self, motion: Motion) -> bool:
        """Whether anything was missing so far."""
        limit = motion.limit[self._robot]
        missing = np.minimum(motion.demanded[self._robot], self._full) - limit
        self._peak = np.maximum(self._peak, motion.applied[self._robot])
        self._left = np.where(missing > self._missing, limit, self._left)
        self._missing = np.maximum(missing, self._missing)
        return bool(self._missing[self._joints].max() > 0.0)

    def proof(self) -> tuple[str, Mapping[str, float]]:
        worst = max(self._joints, key=lambda joint: float(self._missing[joint]))
        evidence = {
            'limit_before': float(self._full[worst]),
            'limit_after': float(self._left[worst]),
            'peak_before': float(self._before[worst]),
            'peak_after': float(self._peak[worst]),
            'wanted': float(self._left[worst] + self._missing[worst]),
        }
        detail = (
            f'{self._names[worst]}: limit {evidence["limit_before"]:.0f} -> '
            f'{evidence["limit_after"]:.0f} N m, peak torque {evidence["peak_before"]:.0f} -> '
            f'{evidence["peak_after"]:.0f} N m'
        )
        if self._missing[worst] > 0.0:
            detail += f' where {evidence["wanted"]:.0f} were wanted'
        else:
            detail += '; the limit was never reached'
        return detail, evidence


class TorqueLoss(Injury):
    """The latest loss of a joint counts."""

    handicap = Handicap(0.7, reason='weak motors')

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        names = bodies.robots.joint_names[robot]
        self._joints = _numbers(names, wanted.joints) or list(range(len(names)))
        self._shortage = Shortage(robot, self._joints, bodies)

    def impair(self, injuries: Injuries) -> None:
        injuries.torque_scale[self.robot, self._joints] = 1.0 - self.severity

    def look(self, motion: Motion) -> None:
        self.has_bitten = self._shortage.look(motion)

    def proof(self) -> tuple[str, Mapping[str, float]]:
        return self._shortage.proof()


class LockedJoint(Injury):
    """Has bitten when a joint was wanted elsewhere and stayed."""

    handicap = Handicap(0.7, reason='a joint that does not move')

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._names = bodies.robots.joint_names[robot]
        knees = (index for index, name in enumerate(self._names) if 'knee' in name.lower())
        # Whatever it is called, a knee has the strongest motor.
        knee = next(knees, int(bodies.robots.effort_limit[robot].argmax()))
        self._joints = _numbers(self._names, wanted.joints) or [knee]
        ticks = round(WATCH_S[1] / TICK_S)
        self._wanted: deque[Array] = deque(maxlen=ticks)
        self._angles: deque[Array] = deque(maxlen=ticks)

    def impair(self, injuries: Injuries) -> None:
        injuries.is_locked[self.robot, self._joints] = True

    def look(self, motion: Motion) -> None:
        self._wanted.append(motion.answers[self.robot, self._joints])
        self._angles.append(self.bodies.robots.angles[self.robot, self._joints])
        wanted, moved = np.ptp(self._wanted, axis=0), np.ptp(self._angles, axis=0)
        self.has_bitten = bool(((wanted > MOVES_RAD) & (moved < GIVES * wanted)).any())

    def proof(self) -> tuple[str, Mapping[str, float]]:
        wanted, moved = np.ptp(self._wanted, axis=0), np.ptp(self._angles, axis=0)
        most = int(wanted.argmax())
        name = self._names[self._joints[most]]
        detail = f'{name}: wanted to move by {wanted[most]:.2f} rad, moved by {moved[most]:.3f}'
        return detail, {'wanted': float(wanted[most]), 'moved': float(moved[most])}


def _numbers(names: tuple[str, ...], wanted: tuple[str, ...]) -> list[int]:
    """Where joints are among all; ConfigurationError when some are not."""
    unknown = [name for name in wanted if name not in names]
    if unknown:
        raise ConfigurationError(f'no joint {", ".join(unknown)}; there are {", ".join(names)}')
    return [names.index(name) for name in wanted]
