# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Everything that one shift is made of, as data that can be stored and replayed."""

from __future__ import annotations

import enum
from typing import Any

import msgspec

from muster.simulation.vehicles.fleet import VehicleSetup


class Happening(str, enum.Enum):
    """The kinds of events, each with the `arguments` that it takes."""

    ORDER = 'order'
    """`spec`, a `TaskSpec` whose times count from the event."""
    REQUEST = 'request'
    """Those of the operation. A `task_id` that is a number picks among the tasks so far."""
    FAILURE = 'failure'
    """The fields of a `Failure`. Without a duration it lasts until somebody repairs the robot."""
    SPILL = 'spill'
    """`place`, around which a keep-out area is drawn."""
    POWER_CUT = 'power_cut'
    """`seconds` for which all members are off."""
    CARRIED = 'carried'
    """`robot`, which somebody carries to a free start."""
    VEHICLE_FAULT = 'vehicle_fault'
    """The fields of a `FleetFault`."""
    BUILDING_FAULT = 'building_fault'
    """`lift`, which is put out of service; without one, all controllers fall silent."""
    CRATES = 'crates'
    """`lane`, across whose middle somebody leaves crates and tells nobody."""


class Event(msgspec.Struct, frozen=True, omit_defaults=True):
    """One thing that happens to the team."""

    at: float
    """[s] after the team has become ready."""
    kind: Happening
    arguments: dict[str, Any]
    operation: str = ''
    """Of a request: a row of the table of operations, or `estop`."""

    def __str__(self) -> str:
        return f'{self.at:g} s: {self.operation or self.kind.value} {self.arguments}'


class Shift(msgspec.Struct, frozen=True, kw_only=True):
    """One run."""

    seed: int
    seconds: float
    """[s] in which the events happen. The run goes on until all work has ended."""
    world: dict[str, Any]
    team: dict[str, Any]
    """The contents of the two files."""
    events: tuple[Event, ...]
    features: tuple[str, ...] = ()
    sensors: dict[str, Any] = {}
    """As in a scenario."""
    switched_off: tuple[str, ...] = ()
    vehicles: dict[str, VehicleSetup] = {}
    """Those that are not as the team file describes them."""
    operator_s: tuple[float, ...] = (10.0,)
    """[s] that the operator takes to come after an alert; each visit draws one of these."""
