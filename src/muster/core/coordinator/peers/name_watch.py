# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices that another process runs under this robot's name, by a start line or a disk that was
copied.

Each of the two would hear what is meant for the other: its leader, and its body too. So both stop.
A process calls its own name regularly. Where all is well nobody else has that name, and the call
does not leave the computer. Whoever answers has heard *this* process, so it lives now: what is
still on its way from an earlier life of the robot answers nothing, and a restart is not taken for
a second robot.

Each process identifies itself by its steady-clock reading at start. Both raise `name_taken`.

Heartbeats carry the same reading. A leader grants only to the process it heard first, and a robot
accepts only grants for its own heartbeats. Under one leader, no exclusive task runs twice, even if
the two machines cannot hear each other.
"""

from __future__ import annotations

import math

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.membership.messages import Namesake
from muster.core.types import RobotId

CALL_S = 1.0
"""Between calls."""


class NameWatch:
    """Of one process.

    Parameters
    ----------
    began_at : tells this process from all others: no two start at the same nanosecond of their
        steady clocks.
    """

    def __init__(self, me: RobotId, began_at: float, replica: Replica, outbox: Outbox) -> None:
        self.trouble = ''
        """Why the body must do nothing; empty while nobody else is known to have the name."""
        self._me = me
        self._began_at = began_at
        self._replica = replica
        self._outbox = outbox
        self._due = -math.inf

    def tick(self, now: float, poll_scale: float = 1.0) -> None:
        """Call the name if it is time."""
        if now >= self._due and self._replica.is_awake:
            self._due = now + poll_scale * CALL_S
            self._outbox.call_name(Namesake(self._began_at))

    def heard(self, message: Namesake) -> None:
        """Somebody has called this robot's name, or answered; perhaps it was this process.

        One that takes no part any more answers, too: nobody shall work beside it unnoticed.
        """
        if message.began_at == self._began_at:
            return
        is_news = not self.trouble
        if message.heard == self._began_at and is_news:
            self._stop()
        if message.heard is None or is_news:
            self._outbox.call_name(Namesake(self._began_at, heard=message.began_at))

    def _stop(self) -> None:
        self.trouble = f'another process runs as {self._me}, too'
        text = (
            f'{self.trouble}, with another data folder: was a start line or a disk copied? Both '
            'have stopped. End the one that is wrong, then restart the other. Every robot needs a '
            'name of its own'
        )
        if self._replica.has_left:
            self._outbox.warn(Warn('name_taken', True, text, is_critical=True))
        else:
            self._replica.leave('name_taken', text)
