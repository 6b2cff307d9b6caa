# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a body draws, and what that does to its battery.

Electrical power is the electronics' constant draw, plus the mechanical power of the motors
(braking gives nothing back), plus the heat in their windings, which grows with the square of
torque. The battery is a row of lithium-ion cells with an inner resistance: its voltage falls with
its charge and with the current drawn, so the same power takes more current from an emptier one,
and part of what is stored only warms it.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

Array = NDArray[np.float64]

DRIVES_V = (20.0, 42.0)
"""[V] at which motors give no torque, and from which on they give all."""

MIDDLES = (np.arange(100) + 0.5) / 100
"""Charges over which a discharge is averaged."""


@dataclass(frozen=True)
class PowerModel:
    """Constants of one kind of robot; the defaults are of the size published for humanoids of 35
    kg."""

    electronics_w: float = 100.0
    """[W] computers, sensors and motor drives, whatever the robot does."""
    winding_w_per_nm2: float = 0.06
    """[W/(N m)^2] heat per square of joint torque."""

    def power(self, torque: Array, speed: Array) -> Array:
        """Electrical power (n,) [W] of torques (n, joints) [N m] at speeds (n, joints) [rad/s]."""
        motion = np.abs(torque * speed).sum(axis=1)
        heat = self.winding_w_per_nm2 * np.einsum('ij,ij->i', torque, torque)
        return self.electronics_w + motion + heat


@dataclass(frozen=True)
class CellRow:
    """A battery: thirteen lithium-ion cells in a row."""

    cells: int = 13
    charges: tuple[float, ...] = (0.0, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 0.9, 1.0)
    cell_v: tuple[float, ...] = (3.0, 3.3, 3.45, 3.55, 3.65, 3.78, 3.95, 4.06, 4.18)
    """[V] of a cell at rest, at these charges."""
    resistance_ohm: float = 0.08
    """Of the whole row, with its leads."""
    heat_capacity_j: float = 3500.0
    """[J/K]"""
    cooling_w: float = 0.8
    """[W/K] given off to the surroundings."""
    ambient_c: float = 25.0

    @property
    def nominal_v(self) -> float:
        """[V] mean of the voltage at rest over a discharge."""
        return self.cells * float(np.interp(MIDDLES, self.charges, self.cell_v).mean())

    def rest_v(self, charge: Array) -> Array:
        """[V] (n,) with no current."""
        return self.cells * np.interp(charge, self.charges, self.cell_v)


class Batteries:
    """One battery per robot.

    Attributes
    ----------
    charge : (n,) [0..1].
    power : (n,) [W] drawn at present, smoothed over about a second.
    voltage, current : (n,) [V] at the terminals, [A] drawn; negative while charging.
    temperature_c : (n,) of the cells.
    torque_share : (n,) [0..1] of their torque that motors can give at this voltage.
    """

    SMOOTHING_S = 1.0

    def __init__(
        self,
        model: PowerModel,
        capacity_j: Array | float,
        charge: Array,
        row: CellRow | None = None,
    ) -> None:
        self.model = model
        self.row = row or CellRow()
        self.capacity_c = capacity_j / self.row.nominal_v
        """[C] = [A s]"""
        self.charge = np.array(charge, float)
        self.power = np.full(len(self.charge), model.electronics_w)
        self.voltage = self.row.rest_v(self.charge)
        self.current = np.zeros_like(self.charge)
        self.temperature_c = np.full_like(self.charge, self.row.ambient_c)
        self.torque_share = np.where(self.is_empty, 0.0, 1.0)

    def drain(
        self,
        power: Array,
        period_s: float,
        supplied: Array | float = 0.0,
        added_ohm: Array | float = 0.0,
    ) -> None:
        """Draw `power` (n,) [W] for a period. An empty battery stays empty.

        Where `supplied` (n,) [W] is more than nothing, that much flows in instead: a dock feeds
        the body as well. A full battery takes no more. `added_ohm` (n,) is what a bad contact
        puts between battery and body.
        """
        row = self.row
        flow = np.where(np.asarray(supplied) > 0.0, -np.asarray(supplied), power)
        rest_v = row.rest_v(self.charge)
        resistance = row.resistance_ohm + np.asarray(added_ohm)
        most = rest_v**2 / (4.0 * resistance)
        shortfall = np.minimum(1.0, most / np.maximum(flow, 1e-9))
        flow = np.minimum(flow, most)
        # Of the two currents that give this power, the one at the higher voltage.
        root = np.sqrt(np.maximum(rest_v**2 - 4.0 * resistance * flow, 0.0))
        current = 2.0 * flow / (rest_v + root)
        self.charge = np.clip(self.charge - current * period_s / self.capacity_c, 0.0, 1.0)
        self.current = np.where(self.charge > 0.0, current, 0.0)
        self.voltage = np.where(self.charge > 0.0, rest_v - resistance * current, 0.0)
        none_v, all_v = DRIVES_V
        self.torque_share = np.clip((self.voltage - none_v) / (all_v - none_v), 0.0, shortfall)
        warmth = row.resistance_ohm * current**2
        warmth -= row.cooling_w * (self.temperature_c - row.ambient_c)
        self.temperature_c += warmth * period_s / row.heat_capacity_j
        self.power += min(1.0, period_s / self.SMOOTHING_S) * (power - self.power)

    @property
    def is_empty(self) -> NDArray[np.bool_]:
        """(n,) robots whose motors have nothing left to draw from."""
        return self.charge <= 0.0
