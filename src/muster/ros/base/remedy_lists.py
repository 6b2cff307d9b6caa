# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries the remedies of alerts beside muster_msgs/Alert, which has no field for them.

Each robot publishes one latched list. An entry has the stamp of its alert, so that a remedy is
never shown with an older or a newer text of that alert.
"""

from __future__ import annotations

import msgspec

from muster.core.remedies import Remedy
from muster.core.types import RobotId


class AlertRemedies(msgspec.Struct, frozen=True):
    """The remedies of one alert."""

    at: float
    """[s] the stamp of the alert."""
    remedies: tuple[Remedy, ...]


class RemedyList(msgspec.Struct, frozen=True):
    """The remedies of one robot's active alerts, by code."""

    robot: RobotId
    alerts: dict[str, AlertRemedies]
