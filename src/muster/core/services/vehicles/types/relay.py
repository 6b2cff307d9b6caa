# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What members tell each other so that any of them can speak for the vehicles."""

from __future__ import annotations

import enum

import msgspec

from muster.core.services.vehicles.types.messages import VehicleCommand, VehicleNews
from muster.core.types import RobotId


class Estop(enum.IntEnum):
    """What an operator has asked for. Of two at the same moment, the lower one counts."""

    STOP = 0
    RELEASE = 1
    UNPAUSE = 2
    """A release of a stop that the ledger does not have. It ends no stop that is recorded."""


class LinkReport(msgspec.Struct, frozen=True, array_like=True):
    """From a member to the team's leader."""

    is_linked: bool
    """It reaches the broker."""
    stops: dict[RobotId, Estop] = {}
    """Emergency stops and releases that it has heard and that the ledger does not show."""
    news: tuple[tuple[RobotId, VehicleNews], ...] = ()
    """Only from the member that the leader has asked to speak."""


class SpeakFor(msgspec.Struct, frozen=True, array_like=True):
    """From a leader that does not reach the broker: pass on all news, and publish these."""

    term: int
    commands: tuple[tuple[RobotId, VehicleCommand], ...] = ()
