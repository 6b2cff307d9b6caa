# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Notices when nobody can say how long a robot's current work will last.

Plans take a robot's estimate at its word. A robot that is held up therefore gives its queued tasks
back and takes no new ones, so that they go to whichever robot is free first. Its current work goes
on. A robot that waits for a tool does the same with those tasks that the wait keeps it from.

A robot is held up in these cases:

- A mission has waited at a `confirm` step for longer than the step's `duration_s`, which is 30 s
  by default.
- Its work has lasted twice its estimate, for example because a skill is slow, or a lift or a zone
  stays taken. The overrun must be at least 20 s, and 120 s is always enough.
- A robot that will not move by itself bars its way. It then gives back its running task too.

The tasks lose no retry. They stay pending until any robot of any squad can take them, which may be
the same robot once it is free. It keeps tasks that name it and, in a team of one squad, tasks that
no other robot is equipped for. It always gives back a task that it shares with partners. An urgent
task can still interrupt it.

A robot that has waited 20 s for a tool keeps its place in the queue, and goes on with tasks that
need no tool. It leaves to others the tasks that need only other tools, and coalitions. A wait for
a dock is part of the costs, so only trades move tasks away from it.
"""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.coordinator.base.running import CASUAL_ERRANDS, Running
from muster.core.ledger.state import Reservation

BARRED = 'an obstacle or a robot that cannot move bars its way'
UNCONFIRMED = 'it waits for a confirmation'
AWAITS_STATION = 'it waits for a station'
NEEDS_HELP = 'it waits for help'
OVERRUNS = 'its work takes far longer than estimated'
LACKS_TOOL = 'it waits for a tool for another task'
LEAST_OVERRUN_S, MOST_OVERRUN_S = 20.0, 120.0
"""[s] Work may last twice its estimate, but the allowance for the overrun is within these limits.
With less, ordinary traffic would empty the robots' schedules."""


class HoldUp:
    """Watches the work of one robot."""

    def __init__(self) -> None:
        self.reason = ''
        """Why the robot is held up; empty when it is not."""
        self.long_wait: Reservation | None = None
        """The reservation of tools for which the robot has waited for too long."""
        self._wait = (-1, math.inf)
        """The number of the reservation that it waits for, and since when."""
        self._running: Running | None = None
        self._overruns_at = math.inf

    def note_tools(self, mine: Reservation | None, now: float) -> None:
        """Update `long_wait` from the robot's reservation of tools."""
        if mine is None or mine.is_granted:
            self.long_wait = None
            return
        if self._wait[0] != mine.number:
            self._wait = (mine.number, now)
        self.long_wait = mine if now - self._wait[1] > LEAST_OVERRUN_S else None

    @property
    def is_any(self) -> bool:
        """The robot leaves some or all tasks to others."""
        return bool(self.reason) or self.long_wait is not None

    def tick(
        self,
        running: Running | None,
        estimate_s: Callable[[], float],
        now: float,
        *,
        is_barred: bool,
        is_unconfirmed: bool,
        is_paused: bool = False,
        needs_help: bool = False,
        awaits_station: bool = False,
    ) -> None:
        """Update `reason`.

        Parameters
        ----------
        estimate_s : [s] until the robot is free; asked once, when the work begins.
        is_barred : the body waits for floor of a robot that will not move by itself.
        is_unconfirmed : a mission has waited for a confirmation for longer than was planned.
        is_paused : an operator has paused the robot. It keeps all tasks, and the estimate is taken
            again afterwards.
        needs_help : the robot waits for a person. Here too the estimate is taken again.
        """
        if is_paused or needs_help:
            running, self.long_wait = None, None
        if running is not self._running:
            self._running, self._overruns_at = running, math.inf
            if running is not None and running.errand not in CASUAL_ERRANDS:
                planned_s = estimate_s()
                allowance_s = min(max(planned_s, LEAST_OVERRUN_S), MOST_OVERRUN_S)
                self._overruns_at = now + planned_s + allowance_s
        if running is None:
            self.reason = NEEDS_HELP if needs_help else ''
        elif is_barred:
            self.reason = BARRED
        elif awaits_station:
            self.reason = AWAITS_STATION
        elif is_unconfirmed:
            self.reason = UNCONFIRMED
        elif running.is_charging and not estimate_s():
            self.reason = ''  # it has enough, and leaves the dock for any task
        else:
            self.reason = OVERRUNS if now > self._overruns_at else ''
