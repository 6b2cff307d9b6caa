# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the team file says about a vehicle."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from muster.core.types import RobotId, TaskSpec

VEHICLE = 'vehicle'
"""The capability that every commanded vehicle has, and by which a task asks for one."""


@dataclass(frozen=True)
class VehicleConfig:
    """A value that is None is taken from the vehicle's factsheet."""

    name: RobotId
    is_commanded: bool = True
    """If not, another system commands it, and the team only keeps off its floor."""
    capabilities: tuple[str, ...] = ()
    quantities: Mapping[str, float] = field(default_factory=dict)
    speed: float | None = None
    """[m/s] at most."""
    radius_m: float | None = None
    """Of a circle around the vehicle and its load, about the point whose position it reports."""
    stray_m: float = 0.6
    """[m] from its base at which a vehicle is stopped."""
    most_loads: int | None = None
    """How many loads it can carry at once."""
    takes_updates: bool = True
    """If not, each release is an order of its own, which is sent when the last has ended."""
    stops_charging: bool = True
    """It has the action `stopCharging`."""
    actions: Mapping[str, str] | None = None
    """The vehicle's action type for each kind of task that it does, apart from `go_to`."""
    home: str = ''
    """The place where it is taken to stand until it has reported, and where it makes room."""
    charger: str = ''
    """The place where it charges. Empty: it takes no work while its battery is low."""
    charge_below: float = 0.25
    charge_to: float = 0.8
    """[0..1] it takes no work from when its battery is below the first until it has the second."""
    silent_s: float = 35.0
    """[s] without a state after which it counts as silent. The standard demands one every 30 s."""


def needs_vehicle(spec: TaskSpec, vehicles: Collection[RobotId]) -> bool:
    """Return whether a task asks for one of a team's vehicles."""
    return spec.robot in vehicles or (bool(vehicles) and VEHICLE in spec.capabilities)
