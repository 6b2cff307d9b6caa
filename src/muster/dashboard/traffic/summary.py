# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The results of a `TrafficMeter`. The page and `muster report --json` receive them as JSON."""

from __future__ import annotations

import msgspec


class Waited(msgspec.Struct, frozen=True, kw_only=True):
    """Waiting with one cause, summed over all robots."""

    cause: str
    name: str = ''
    """Of the zone, door, lift, dock or tool; empty in the total of a cause."""
    seconds: float
    share: float
    """[0..1] of the time in which robots worked or waited."""


class LevelTraffic(msgspec.Struct, frozen=True, kw_only=True):
    """The traffic on one level."""

    level: str
    """Empty in a world without levels."""
    tasks_per_hour: float
    """Of the tasks that ended here."""
    causes: tuple[Waited, ...]
    cells: tuple[tuple[int, int, float], ...]
    """Column, row and seconds waited. A cell begins at (column, row) times `cell_m`."""


class Traffic(msgspec.Struct, frozen=True, kw_only=True):
    """The traffic of a team. Causes, resources and cells are sorted longest wait first."""

    span_s: float
    """[s] of the team's clock that the figures cover."""
    done: int
    tasks_per_hour: float
    trend: tuple[tuple[float, float], ...]
    """Seconds into the span, and tasks per hour in the `trend_s` before that moment."""
    trend_s: float
    waited_s: float
    waited_share: float
    """[0..1] of the time in which robots worked or waited."""
    causes: tuple[Waited, ...]
    resources: tuple[Waited, ...]
    cell_m: float
    levels: tuple[LevelTraffic, ...]
