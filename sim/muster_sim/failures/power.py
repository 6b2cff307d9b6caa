# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""battery_fault, brown_out: less charge, and less voltage."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.health.handicaps import Handicap
from muster.runtime.faults.failures import Failure
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import Bodies, Injury, Motion
from muster_sim.failures.motors import Shortage


class BatteryFault(Injury):
    """Strikes when it is made."""

    needs_balance = False
    settles_s = 0.0

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        charge = bodies.batteries.charge
        self._before = float(charge[robot])
        charge[robot] = max(0.0, self._before - self.severity)

    def look(self, motion: Motion) -> None:
        self.has_bitten = self.bodies.batteries.charge[self.robot] < self._before

    def proof(self) -> tuple[str, Mapping[str, float]]:
        after = float(self.bodies.batteries.charge[self.robot])
        evidence = {'charge_before': self._before, 'charge_after': after}
        return f'charge {self._before:.0%} -> {after:.0%}', evidence


class BrownOut(Injury):
    """Has bitten when motors could not give what was wanted of them, for want of voltage."""

    handicap = Handicap(0.6, reason='low voltage')

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._before_v = self._lowest_v = float(bodies.batteries.voltage[robot])
        joints = range(len(bodies.robots.joint_names[robot]))
        self._shortage = Shortage(robot, joints, bodies)

    def impair(self, injuries: Injuries) -> None:
        injuries.added_ohm[self.robot] += self.severity

    def look(self, motion: Motion) -> None:
        self._lowest_v = min(self._lowest_v, float(self.bodies.batteries.voltage[self.robot]))
        self.has_bitten = self._shortage.look(motion)

    def proof(self) -> tuple[str, Mapping[str, float]]:
        detail, evidence = self._shortage.proof()
        volts = {'voltage_before': self._before_v, 'voltage_after': self._lowest_v}
        detail = f'{self._before_v:.1f} -> {self._lowest_v:.1f} V; {detail}'
        return detail, {**evidence, **volts}
