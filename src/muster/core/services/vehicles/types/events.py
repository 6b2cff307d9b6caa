# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The events by which a driver tells of the broker and of the vehicles."""

from __future__ import annotations

import msgspec

from muster.core.services.vehicles.types.messages import VehicleNews
from muster.core.types import RobotId


class BrokerLinked(msgspec.Struct, frozen=True):
    """This member has subscribed to the vehicles' topics, or has lost the broker. Only a `Host`
    takes this event and the next two."""

    is_up: bool


class VehicleHeard(msgspec.Struct, frozen=True):
    """A valid message of a vehicle has arrived from the broker."""

    vehicle: RobotId
    news: VehicleNews


class VehicleStopAsked(msgspec.Struct, frozen=True):
    """An operator's emergency stop of a commanded vehicle has arrived, or its release."""

    vehicle: RobotId
    is_stopped: bool
