# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hands an auction's tasks to the team's allocator plug-in, and does without it when it fails."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace

from muster.core.allocation import plugins
from muster.core.allocation.auction import Auction
from muster.core.allocation.config import AUCTION, AuctionConfig
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.messages import RobotModel
from muster.core.allocation.plugins.job import Job
from muster.core.allocation.search.plan import Plan
from muster.core.allocation.tables import LAST, PREDS
from muster.core.coordinator.base.effects import Allocate, Warn
from muster.core.coordinator.base.events import SearchEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.planning.planner import Planner
from muster.core.ledger.task import Task
from muster.core.types import Instant, Severity

LOST_S = 90.0
"""[s] beyond its time limit in which an allocator has been started, and has answered."""
RETRY_S = 60.0
"""[s] for which muster's own auction replaces an allocator that has failed."""


@dataclass(frozen=True)
class Closing:
    """An auction whose bids are in."""

    auction: Auction
    stated: Formulation
    robots: Sequence[RobotModel]
    tasks: Sequence[Task]


class Delegation:
    """One leader's exchange with the allocator. The driver enforces the time limit."""

    def __init__(
        self, config: AuctionConfig, outbox: Outbox, planner: Planner, replica: Replica
    ) -> None:
        self.open: Closing | None = None
        """The auction whose answer is awaited."""
        self._config, self._outbox, self._planner = config, outbox, planner
        self._number, self._asked_at = replica.raft.term << 32, math.inf
        self._ledger = replica.ledger
        self._retry_at: float | None = None

    def tasks_for_allocator(self, closing: Closing, now: Instant) -> list[Task]:
        """Tasks that are tied to others, or need several robots, stay with the auction."""
        if self._config.allocator == AUCTION or now.steady < (self._retry_at or -math.inf):
            return []
        stated = closing.stated
        is_free = stated.tab.span[:, PREDS] == stated.tab.span[:, LAST]
        return [task for task in closing.tasks if is_free[stated.slots_of(task.id)[0]]]

    def ask(self, closing: Closing, plan: Plan, tasks: Sequence[Task], now: Instant) -> None:
        """Have the allocator add some tasks to a plan."""
        ranks, by_rank = self._planner.ranks, dict[int, list[plugins.Task]]()
        for task in tasks:
            waited_s = ranks.waited_s(task, now.node)
            by_rank.setdefault(ranks.of(task), []).append(
                plugins.Task(task.id, task.spec, waited_s)
            )
        job = Job(
            stated=replace(closing.stated, routes=plan.routes),
            robots=closing.robots,
            at_work=frozenset(filter(self._ledger.count_held, closing.stated.robots)),
            ranks=self._planner.priorities(closing.stated),
            tasks=by_rank,
            overdue=frozenset(
                task.id
                for task in tasks
                if ranks.waited_s(task, now.node) > 2 * self._config.aging_s
            ),
        )
        self.open, self._number, config = closing, self._number + 1, self._config
        self._asked_at = now.steady
        self._outbox.search(
            Allocate(self._number, config.allocator, job, config.allocator_timeout_s)
        )

    def answered(self, event: SearchEnded, now: Instant) -> Closing | None:
        """Return the auction that an answer is for, and report a failure."""
        if self.open is None or event.number != self._number:
            return None
        closing, self.open, name = self.open, None, self._config.allocator
        if event.plan is None:
            self._retry_at = now.steady + RETRY_S
            text = f'the auction replaces the allocator {name!r}, which failed: {event.failure}'
            self._outbox.report(
                'allocator_failed',
                severity=Severity.WARNING,
                detail=text,
                data={'allocator': name},
            )
            self._outbox.warn(Warn('allocator_failed', True, text))
        else:
            self.clear_alert('the allocator works again')
        return closing

    def overdue(self, now: Instant) -> SearchEnded | None:
        """A failure in place of an answer that the driver has lost."""
        is_lost = now.steady > self._asked_at + self._config.allocator_timeout_s + LOST_S
        return SearchEnded(self._number, None, failure='it gave no answer') if is_lost else None

    def clear_alert(self, text: str) -> None:
        """End the alert, if it is raised."""
        if self._retry_at is not None:
            self._retry_at = None
            self._outbox.warn(Warn('allocator_failed', False, text))
