# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults of the broker and of vehicles."""

from __future__ import annotations

from typing import TypeAlias

from muster.core.types import RobotId
from muster.simulation.agenda import Span


class BrokerOutage(Span, frozen=True, tag='broker_outage'):
    """The broker dies, and starts again without its retained messages."""


class BrokerCut(Span, frozen=True, tag='broker_cut'):
    """These members or vehicles cannot reach the broker."""

    clients: tuple[RobotId, ...]


class BrokerWeather(Span, frozen=True, tag='broker_weather'):
    """Messages to and from the broker are lost and delayed."""

    loss: float
    """[0..1]"""
    delay_s: float = 0.0
    """Mean of the extra latency."""


class VehicleTrouble(Span, frozen=True, tag='vehicle_trouble'):
    """A vehicle stops for a reason of its own."""

    vehicle: RobotId
    kind: str
    """One of `TROUBLES` or `ORDER_TROUBLES`."""


class VehicleHalt(Span, frozen=True, tag='vehicle_halt'):
    """An operator pauses a vehicle, or stops it in an emergency, and later lets it go on."""

    vehicle: RobotId
    is_emergency: bool = False


FATAL_ERROR, OWN_ESTOP, MANUAL_MODE, RESTART = TROUBLES = ('error', 'estop', 'manual', 'restart')
FORGETTING = (MANUAL_MODE, RESTART)
"""The troubles in which a vehicle loses its order."""
DEAF, BLOCKED = ORDER_TROUBLES = ('deaf', 'blocked')
"""It ignores orders, or something in its way stops it. It goes on reporting that it is well."""
FleetFault: TypeAlias = BrokerOutage | BrokerCut | BrokerWeather | VehicleTrouble
VehicleFault: TypeAlias = FleetFault | VehicleHalt
