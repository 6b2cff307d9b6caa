# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a failure is, once it has struck a body: what it changes there, and the proof that it did.

Every failure is watched from the blow on, which ends with a verdict that states what was measured.
One that changed nothing (weak legs that are standing still) says that it has not bitten.
"""

from __future__ import annotations

import abc
from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass
from typing import ClassVar

import numpy as np
from numpy.typing import NDArray

from muster.core.health.handicaps import Handicap
from muster.runtime.faults.failures import FAILURES, FELL, Failure, Lasts, severity_of
from muster_sim.bodies.battery import Batteries
from muster_sim.bodies.computers import Computers
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.failures.injuries import Injuries
from muster_sim.verdict import Verdict

Array = NDArray[np.float64]

MEMORY_S = 1.0
"""[s] of motion that is remembered, for a comparison of before and after."""
WATCH_S = (3.0, 10.0)
"""[s] within which a failure has to show: as long as it lasts, but at least and at most this."""


@dataclass(frozen=True)
class Motion:
    """One tick of all robots."""

    demanded: Array
    """(n, joints) [N m] the most that the joint controllers asked for."""
    applied: Array
    """(n, joints) [N m] the most that the motors gave."""
    limit: Array
    """(n, joints) [N m] the most that they could give."""
    answers: Array
    """(n, joints) [rad] where the walking policies want the joints now."""
    targets: Array
    """(n, joints) [rad] where the joint controllers try to have them."""
    foot_force: Array
    """(n, 2) [N]"""
    is_down: NDArray[np.bool_]
    """(n,)"""

    @classmethod
    def of_nobody(cls, robots: int, joints: int) -> Motion:
        """That of a world without dynamic robots."""
        still = np.zeros((robots, joints))
        nobody = np.zeros(robots, bool)
        return cls(still, still, still, still, still, np.zeros((robots, 2)), nobody)


@dataclass(frozen=True)
class Bodies:
    """What failures see of a world."""

    robots: Humanoids
    batteries: Batteries
    computers: Computers
    past: deque[Motion]
    """The last `MEMORY_S`, newest last."""
    things: int
    """Parcels that robots could recognise."""


class Injury(abc.ABC):
    """One failure at work in one body. Its constructor may refuse with a ConfigurationError."""

    needs_balance: ClassVar[bool] = True
    """Means nothing to a robot that is kinematic, or lies on the floor."""
    handicap: ClassVar[Handicap] = Handicap()
    """What the body's own monitors make of it."""
    settles_s: ClassVar[float] = MEMORY_S
    """[s] for which it is watched even if it has shown."""

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        self.robot = robot
        self.wanted = wanted
        self.name = wanted.failure
        self.severity = severity_of(wanted)
        self.bodies = bodies
        self.has_bitten = False
        self.elapsed_s = 0.0
        self._patience_s = float(np.clip(wanted.duration_s, *WATCH_S))
        self.may_wait = FAILURES[self.name].lasts is not Lasts.AN_INSTANT
        """It is in place, so it may still take effect."""

    @property
    def is_waiting(self) -> bool:
        """It has had no effect so far, and was asked to wait for one."""
        return self.may_wait and not self.has_bitten and self.elapsed_s < self.wanted.patience_s

    def impair(self, injuries: Injuries) -> None:  # noqa: B027 (some are over at once)
        """Write down what it changes. Called again whenever any failure begins or ends."""

    def before_step(self, step_s: float) -> None:  # noqa: B027 (few need it)
        """Called before every physics step while it is watched: forces last for one."""

    @abc.abstractmethod
    def look(self, motion: Motion) -> None:
        """Take in a tick, and see whether it has bitten."""

    @abc.abstractmethod
    def proof(self) -> tuple[str, Mapping[str, float]]:
        """What was measured, in words and as numbers."""

    def watch(self, motion: Motion) -> Verdict | None:
        """Called after every tick; a verdict ends the watch."""
        self.elapsed_s += TICK_S
        self.look(motion)
        has_fallen = self.needs_balance and bool(motion.is_down[self.robot])
        wait_s = self.settles_s if self.has_bitten else self._patience_s
        if self.is_waiting or (not has_fallen and self.elapsed_s < wait_s - TICK_S / 2):
            return None
        detail, evidence = self.proof()
        if self.needs_balance:
            detail += FELL if has_fallen else ', kept its feet'
        evidence = {**evidence, 'has_fallen': float(has_fallen)}
        return Verdict(True, bool(self.has_bitten), detail, evidence)
