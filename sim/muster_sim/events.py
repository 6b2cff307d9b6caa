# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What happens in a simulated world, for those who would not look at every tick."""

from __future__ import annotations

from dataclasses import dataclass

from muster.models.selection.governor import Change


@dataclass(frozen=True)
class Event:
    """Something that befell a robot, or that it did."""

    time_s: float
    robot: int
    kind: str
    """fell, is_lifted, stands, takes, sets_down, drops, recovers (from a failure),
    walks_by (another network)"""
    detail: str = ''
    change: Change | None = None
    """Of the network that it walks by."""
