# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is wrong with the bodies at present, as numbers that the physics and the sensors go by."""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

from muster.core.health.handicaps import Handicap
from muster_sim.bodies.computers import COOL_C
from muster_sim.sensors.fault import SensorFault

Array = NDArray[np.float64]


class Injuries:
    """Of all robots.

    Attributes
    ----------
    torque_scale : (n, joints) [0..1] share of its torque limit that each joint still has.
    is_locked : (n, joints) joints that do not move.
    grip : (n,) [0..1] share of their friction that the soles still have.
    load_n : (n,) [N] weight of what hangs at a robot's side.
    added_ohm : (n,) [ohm] between its battery and its motors.
    late_ticks : (n,) by which its walking policy answers late.
    computer_c : (n,) [C] to which its computer heats up.
    starved_share : (n,) [0..1] of a core that busy processes take from its policy process.
    network_flaws : why what a network answers is of no use, by robot and rung of its ladder.
    sensor_faults : of all sensors that are broken.
    handicaps : what the bodies' own monitors say, by robot.
    """

    def __init__(self, robots: int, joints: int) -> None:
        self._shape = robots, joints
        self.heal()

    def heal(self) -> None:
        """Nothing is wrong with anybody."""
        robots, _ = self._shape
        self.torque_scale: Array = np.ones(self._shape)
        self.is_locked: NDArray[np.bool_] = np.zeros(self._shape, bool)
        self.grip: Array = np.ones(robots)
        self.load_n: Array = np.zeros(robots)
        self.added_ohm: Array = np.zeros(robots)
        self.late_ticks: NDArray[np.int64] = np.zeros(robots, int)
        self.computer_c: Array = np.full(robots, COOL_C)
        self.starved_share: Array = np.zeros(robots)
        self.network_flaws: dict[tuple[int, int], str] = {}
        self.sensor_faults: tuple[SensorFault, ...] = ()
        self.handicaps: tuple[tuple[int, Handicap], ...] = ()
