# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which tasks the next auction offers, and in what order."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Sequence
from operator import attrgetter

from muster.core.allocation.config import AuctionConfig
from muster.core.kernel import is_compiled
from muster.core.ledger.hand_over.turns import withheld
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.ranking.ranks import Ranks
from muster.core.ledger.ranking.shortlist import Shortlist
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId, TaskState

FEWEST_PER_CALL = 8
"""Also the most while kernels are not compiled."""
STEPS = 1_000_000
"""From task to task along paths that a leader works out in one go: some 30 ms on a slow computer.
An auction that kept it from its heartbeats would cost it its office, and the next leader would do
no better."""


class Lots:
    """Kept by a leader from its election to its end."""

    def __init__(self, config: AuctionConfig, ledger: Ledger) -> None:
        self._config = config
        self._ledger, self._ranks = ledger, Ranks(ledger, config.aging_s, config.promote_after_s)
        self._declined: set[TaskId] = set()
        """Placed with nobody when last offered: where a call cannot hold all tasks, the others go
        first."""
        self._shortlist = Shortlist(ledger)
        self._offerable: set[TaskId] = set()
        """What `waiting` last returned."""

    @property
    def most_per_call(self) -> int:
        """Tasks in one call, while schedules are short."""
        most = self._config.tasks_per_call
        return most if is_compiled() else min(most, FEWEST_PER_CALL)

    def declined(self, tasks: Iterable[TaskId]) -> None:
        """Nobody has taken these."""
        self._declined.update(tasks)

    def waiting(self, at: float, is_barred: Callable[[Task], object] | None = None) -> list[Task]:
        """Tasks that may be awarded now, the most urgent first, then the oldest. Of a long backlog
        these are only some, and others at the next call.

        Parameters
        ----------
        at : [s] node time.
        """
        horizon = at + self._config.lookahead_s
        found = self._ready(
            self._shortlist.tasks(horizon, self._offerable - self._declined), horizon
        )
        if is_barred is not None:
            found = list(itertools.filterfalse(is_barred, found))
        if self._ledger.duty.robot_orders:
            found = self._in_order_of_arrival(found)
        self._offerable = set(map(attrgetter('id'), found))
        if not found:
            self._shortlist.rewind()
        return found

    def _in_order_of_arrival(self, waiting: list[Task]) -> list[Task]:
        """Of the tasks that name a robot which works in that order, offer only the oldest. It
        waits for room, or it would displace an older one."""
        ledger, oldest = self._ledger, set(self._ledger.turns)
        robots = {name for name, one in ledger.duty.robot_orders.items() if one.is_in_order}
        for robot in robots:
            queued = sum(task.state is TaskState.AWARDED for task in ledger.held_by(robot))
            own = (task.id for task in waiting if task.spec.robot == robot)
            has_room = queued < self._config.schedule_capacity
            for task_id in sorted(own, key=task_number) if has_room else ():
                oldest.add(task_id)
                if task_id not in self._declined:  # One that the robot refuses holds up no other.
                    break
        return [task for task in waiting if task.spec.robot not in robots or task.id in oldest]

    def _ready(self, waiting: Sequence[Task], horizon: float) -> list[Task]:
        tasks, has_chains = self._ledger.tasks, self._ledger.has_successors
        if not (has_chains or any(map(attrgetter('group'), waiting))):  # as most long lists are
            due = [task for task in waiting if task.spec.earliest_start_s <= horizon]
            return self._ranks.sorted(due)
        ready: dict[TaskId, Task] = {}
        for task in waiting:
            if task.spec.earliest_start_s <= horizon and (
                not task.spec.predecessors
                or all(
                    one in ready or tasks[one].state is TaskState.DONE or tasks[one].is_held
                    for one in task.spec.predecessors
                )
            ):
                ready[task.id] = task
        if self._ledger.vehicles:
            for task_id in withheld(self._ledger, ready.values(), self._declined):
                del ready[task_id]
        whole = [
            task
            for task in ready.values()
            if not task.group
            or all(
                mate.id in ready or mate.state is not TaskState.PENDING
                for mate in self._ledger.setting_out_with(task)
            )
        ]
        return sorted(whole, key=self.urgency)

    def urgency(self, task: Task) -> int:
        """The less, the sooner a task is placed: those that set out together are as urgent as the
        most urgent of them."""
        if not task.group:
            return -self._ranks.of(task)
        return -max(self._ranks.of(mate) for mate in self._ledger.setting_out_with(task))

    def next_call(self, waiting: list[Task], robots: Iterable[RobotId]) -> list[Task]:
        """As many tasks as one call holds. All get their turn, however many urgent ones there are
        that nobody can take. Tasks that set out together are offered together.

        Parameters
        ----------
        robots : who may get them.
        """
        if self._declined:
            self._declined.intersection_update(map(attrgetter('id'), waiting))
        if len(self._declined) == len(waiting):
            self._declined.clear()
        most = self._affordable(robots)
        # A round through a long backlog takes too long for the first tasks to wait for it.
        by_turn = itertools.chain(
            waiting[: most // 2 if self._shortlist.is_partial else 0],
            (task for task in waiting if task.id not in self._declined),
            (task for task in waiting if task.id in self._declined),
        )
        chosen: set[TaskId] = set()
        for task in by_turn:
            if len(chosen) >= most:
                break
            chosen.update(mate.id for mate in self._ledger.setting_out_with(task))
        if self._shortlist.is_through and self._offerable <= self._declined | chosen:
            self._declined.clear()
            self._shortlist.rewind()
        return list(itertools.islice((x for x in waiting if x.id in chosen), len(chosen)))

    def _affordable(self, robots: Iterable[RobotId]) -> int:
        """Each task is tried at all places of all paths, and again in each path that has grown;
        what comes after it in the path is timed anew."""
        most = self.most_per_call
        held = [self._ledger.count_held(robot) for robot in robots]
        places, longest = sum(held), max(held, default=0)
        while (
            most > FEWEST_PER_CALL and most * (places + most * longest / 2) * longest / 2 > STEPS
        ):
            most //= 2
        return most
