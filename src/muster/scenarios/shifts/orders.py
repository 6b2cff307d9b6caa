# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The crew's own record of its standing orders, against which the ledger's word is checked."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

ENDS = {
    'resume': ('pause', 'hold'),
    'end_evacuation': ('evacuate',),
    'resume_robot': ('pause_robot',),
    'call_back': ('send_home',),
    'open_lane': ('close_lane',),
    'resume_task': ('interrupt',),
}
"""The orders that each operation ends."""


def lane_name(a: str, b: str) -> str:
    """The name of the lane between two places, in either direction."""
    return '~'.join(sorted((a, b)))


class Orders:
    """An order may be in force from when it is sent until its end has been accepted."""

    def __init__(self) -> None:
        self._standing: set[tuple[str, str]] = set()

    def note(self, operation: str, arguments: Mapping[str, Any], is_accepted: bool) -> None:
        """Call it when a request is sent, and again if it is accepted."""
        subject = arguments.get('robot') or arguments.get('task_id', '')
        if 'a' in arguments:
            subject = lane_name(arguments['a'], arguments['b'])
        self._standing.add((operation, subject))
        if is_accepted:
            self._standing -= {(ended, subject) for ended in ENDS.get(operation, ())}

    def has(self, operation: str, subject: str = '') -> bool:
        """Whether an order about a robot, a task or a lane may be in force."""
        return (operation, subject) in self._standing
