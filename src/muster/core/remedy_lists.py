# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries the subjects and remedies of alerts beside muster_msgs/Alert, which lacks those fields.

Each robot publishes one latched list. An entry has the stamp of its alert, so that a remedy is
never shown with an older or a newer text of that alert.
"""

from __future__ import annotations

import msgspec

from muster.core.alerts import OpenAlert
from muster.core.remedies import Remedy
from muster.core.types import RobotId


class AlertRemedies(msgspec.Struct, frozen=True):
    """The remedies of one alert."""

    at: float
    """[s] the stamp of the alert."""
    remedies: tuple[Remedy, ...]
    by_subject: tuple[OpenAlert, ...] = ()
    """Empty from release 0.4 or older, and for the alerts that `Controls` carries."""


class RemedyList(msgspec.Struct, frozen=True):
    """The remedies of one robot's active alerts, by code."""

    robot: RobotId
    alerts: dict[str, AlertRemedies]
