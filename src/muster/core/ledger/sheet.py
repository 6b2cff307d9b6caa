# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot archives of its own time. The ledger holds none of it."""

from __future__ import annotations

from typing import NamedTuple

import msgspec

from muster.core.types import TaskId

SHEET_S = 60.0
"""[s] after which a new sheet begins, at the next sample."""
LOADED, EMPTY, HANDLING, WAITING = 'walking_loaded', 'walking_empty', 'handling', 'waiting'
CHARGING, IDLE, UNFIT, UNKNOWN = 'charging', 'idle', 'out_of_service', 'unknown'
ACTIVITIES = (LOADED, EMPTY, HANDLING, WAITING, CHARGING, IDLE, UNFIT, UNKNOWN)
"""A robot is at exactly one of these at any time. Nothing is recorded as `UNKNOWN`."""
OCCUPYING = 'occupying'
"""Besides its activity, the robot keeps others from a station or a passage."""
RUNNING = 'running'
"""The robot's ledger shows that a station's machine has a command. Other robots record it too."""


class Entry(NamedTuple):
    """What time is counted under. The words are stored, so never change one."""

    activity: str
    cause: str = ''
    """What is waited for or occupied: a `WaitKind`, or a kind of `Resource`."""
    name: str = ''
    """Of that station or passage."""
    task_id: TaskId = ''


class Sheet(msgspec.Struct, frozen=True):
    """A robot's time in up to a minute. It replaces an earlier sheet with the same `since`."""

    since: float
    until: float
    """[s] team time."""
    seconds: tuple[tuple[Entry, float], ...]
