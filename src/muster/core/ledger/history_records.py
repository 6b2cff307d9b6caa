# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The events and actions of a team's history. Clients import them without loading the ledger."""

from __future__ import annotations

import re
from typing import Any, TypeAlias

import msgspec

from muster.core.types import RequestId, RobotId, TaskId

Position: TypeAlias = tuple[int, int]
"""The index of a log entry, and the place of an event among those of the entry."""
WHOLE_ENTRY = 2**31
"""A place after all events of an entry."""
_CURSOR = re.compile(r'([0-9]{1,18})(?:\.([0-9]{1,9}))?')


class Event(msgspec.Struct, frozen=True, kw_only=True):
    """One change of the team's ledger. Every replica derives the same events in the same order."""

    id: str
    """`entry.place`; also the cursor after this event."""
    kind: str
    at: float | None = None
    """[s] team time; None if the command has no stamp."""
    task_id: TaskId = ''
    state: str = ''
    """The name of the task's state after the log entry."""
    labels: dict[str, str] = {}
    """Of the task."""
    attempt: int = 0
    robot: RobotId = ''
    """With several squads, it may name a squad."""
    detail: str = ''
    data: dict[str, Any] = {}


def position_of(cursor: str) -> Position:
    """Decode `entry.place`, or `entry` for the end of that entry; or raise ValueError."""
    match = _CURSOR.fullmatch(cursor)
    if match is None:
        raise ValueError(f"{cursor[:40]!r} is no cursor: give an event's id, or 0 for the start")
    return int(match[1]), int(match[2] or WHOLE_ENTRY)


class Action(msgspec.Struct, frozen=True, kw_only=True):
    """One request that the team has answered."""

    request_id: RequestId
    at: float
    """[s] team time."""
    by: str
    """The operator that the request id names; empty if it names none."""
    operation: str
    """The tag of the ledger command, such as `submit`; `refuse` if validation refused it."""
    accepted: bool
    task_id: TaskId = ''
    reason: str = ''
    arguments: dict[str, Any] = {}
