# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When a leader has its group forget tasks that are over."""

from __future__ import annotations

import math
from collections.abc import Collection

from muster.core.ledger.commands import ForgetTasks
from muster.core.ledger.forgetting import ANSWERS, long_over
from muster.core.ledger.ledger import Ledger
from muster.core.time_steps import time_ago
from muster.core.types import Instant, TaskId

KEPT = 500
"""Newest of them that stay in any case, for people to look at. More: longer lists, which a new
leader has to tell first of all."""
AGE_S = 600.0
"""[s] for which all stay, so that robots that were cut off and programs that heard no answer find
what they ask about."""
WORTH = 50
"""Fewer are not worth an entry in the log."""
LOOK_S = 10.0
"""[s] between two looks at which have become old."""


class Oblivion:
    """Of one leader in one term.

    Parameters
    ----------
    request_memory_s : [s] for which request ids are recognised; 0 in a group that takes none.
    """

    def __init__(self, ledger: Ledger, request_memory_s: float = 0.0) -> None:
        self._request_memory_s = request_memory_s
        self._ledger = ledger
        self._looked_at = -math.inf

    def due(self, now: Instant, awaited: Collection[TaskId] = ()) -> ForgetTasks | None:
        """What to propose now. Cheap enough for every tick.

        Parameters
        ----------
        awaited : tasks of whose end somebody is still to be told.
        """
        ledger = self._ledger
        has_surplus = len(ledger.requests) >= ANSWERS * (KEPT + WORTH) + len(ledger.tasks)
        is_large = has_surplus or ledger.count_ended >= KEPT + WORTH
        if not is_large or now.steady < self._looked_at + LOOK_S:
            return None
        self._looked_at = now.steady
        before = time_ago(now.node, AGE_S, ledger.time_steps)
        old = long_over(ledger, KEPT, before)
        if (len(old) < WORTH and not has_surplus) or any(task.id in awaited for task in old):
            return None
        return ForgetTasks(KEPT, before, now.node, self._remember_s(now))

    def _remember_s(self, now: Instant) -> float:
        """Receipts expire by age, so all stay that may be about an open task."""
        if not self._request_memory_s:
            return 0.0
        oldest = min((one.submitted_at for one in self._ledger.open_tasks()), default=now.node)
        return self._request_memory_s + max(now.node - oldest, 0.0)
