# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When a leader has its group forget tasks that are over."""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.coordinator.base.effects import Warn
from muster.core.ledger.commands import ForgetTasks
from muster.core.ledger.forgetting import ANSWERS, long_over
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import KEPT
from muster.core.time_steps import time_ago
from muster.core.types import Instant, TaskId

AGE_S = 600.0
"""[s] for which all stay, so that robots that were cut off and programs that heard no answer find
what they ask about."""
WORTH = 50
"""Fewer are not worth an entry in the log."""
LOOK_S = 10.0
"""[s] between two looks at which have become old."""
FORGOTTEN = (
    'the team has reached its limit of remembered request ids, and forgets those from {:.1f} days '
    'ago, so a repetition of one would act again; repeat no request that old, and lower '
    'retention.request_days in the team file'
)


class Oblivion:
    """Of one leader in one term.

    Parameters
    ----------
    request_memory_s : [s] for which request ids are recognised; 0 in a group that takes none.
    warn : raises and clears the alert that ids are forgotten before their time.
    """

    def __init__(
        self,
        ledger: Ledger,
        request_memory_s: float = 0.0,
        warn: Callable[[Warn], None] = lambda alert: None,
    ) -> None:
        self._warn, self._is_warning = warn, False
        self._request_memory_s = request_memory_s
        self._ledger = ledger
        self._looked_at = -math.inf

    def due(
        self, now: Instant, is_awaited: Callable[[TaskId], bool] = lambda task_id: False
    ) -> ForgetTasks | None:
        """What to propose now. Cheap enough for every tick.

        Parameters
        ----------
        is_awaited : whether somebody is still to be told of a task's end or loads.
        """
        ledger = self._ledger
        has_surplus = len(ledger.requests) >= ANSWERS * (KEPT + WORTH) + len(ledger.tasks)
        is_large = has_surplus or ledger.count_ended >= KEPT + WORTH
        if not is_large or now.steady < self._looked_at + LOOK_S:
            return None
        self._looked_at = now.steady
        before = time_ago(now.node, AGE_S, ledger.time_steps)
        old = long_over(ledger, KEPT, before)
        if (len(old) < WORTH and not has_surplus) or any(is_awaited(task.id) for task in old):
            return None
        remember_s = self._review_receipts(now) if self._request_memory_s else 0.0
        return ForgetTasks(KEPT, before, now.node, remember_s)

    def clear_alert(self) -> None:
        """Call it also when the term ends."""
        if self._is_warning:
            self._is_warning = False
            self._warn(Warn('request_ids_forgotten', False, 'this robot forgets no id early'))

    def _review_receipts(self, now: Instant) -> float:
        """Return for how long [s] receipts must stay, and warn if their limit forbids that.

        They expire by age. The receipt of the request that made a task is dated after that task's
        end, so all receipts about the task stay for as long as that one.
        """
        ledger, memory_s = self._ledger, self._request_memory_s
        since = time_ago(now.node, memory_s, ledger.time_steps)
        answered = (one.task_id for one in ledger.requests.values())
        due = ledger.receipts.oldest_due(since, (*ledger.tasks, *answered))
        lost = ledger.receipts.newest_displaced(len(ledger.requests) - ANSWERS * KEPT)
        if due is None or lost is None or lost < due:
            self.clear_alert()
        elif not self._is_warning:
            self._is_warning = True
            days = (now.node - lost) / 86400
            self._warn(Warn('request_ids_forgotten', True, FORGOTTEN.format(days)))
        oldest = min((one.submitted_at for one in ledger.open_tasks()), default=now.node)
        # Half a minute more, because receipts are dated in whole minutes.
        return memory_s + max(now.node - oldest, 0.0 if due is None else since - due + 30.0, 0.0)
