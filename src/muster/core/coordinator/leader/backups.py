# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Critical tasks whose robot has failed: the next best of their auction takes over without another
one, and whoever comes after it stands by from then on.

A task for several robots that has lost one goes to the best that are left of its auction. Who
stood by is among them unless somebody else has become cheaper.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from muster.core.allocation.account import Account, encode_account, on_record
from muster.core.allocation.messages import RobotModel
from muster.core.allocation.search import construct
from muster.core.coordinator.planning.planner import Planner
from muster.core.coordinator.planning.private_costs import PrivateCosts
from muster.core.ledger.commands import Award
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.membership.watch import Watch
from muster.core.types import Instant, RobotId


class Backups:
    """Who stands by, as one leader sees it."""

    def __init__(
        self, ledger: LedgerState, watch: Watch, planner: Planner, private: PrivateCosts
    ) -> None:
        self._ledger = ledger
        self._watch = watch
        self._planner = planner
        self._private = private

    def promotions(
        self,
        waiting: Iterable[Task],
        invited: frozenset[RobotId],
        account: Account,
        now: Instant,
    ) -> Iterator[Award]:
        """Awards of those tasks that a backup can take over.

        Parameters
        ----------
        invited : robots that could be asked for bids now.
        account : of all these promotions.
        """
        for task in waiting:
            if task.backup not in invited:
                continue
            auction = on_record(task.newest_auction)
            offered = {one.robot: one.cost for one in auction.offers} if auction else {}
            by_price = sorted(invited & offered.keys(), key=lambda one: (offered[one], one))
            is_alone = task.spec.robots_needed <= 1
            crew = self._crew([task.backup] if is_alone else by_price, task, now)
            if not crew:
                continue
            others = [one for one in by_price if one not in (*crew, task.robot)]
            if is_alone:
                others = [one for one in others if self._crew([one], task, now)]
                reason = f'it stood by as the next best, in case {task.robot} failed'
            else:
                reason = 'they are the best that are left of its auction'
            yield Award(
                task.id,
                task.attempt + 1,
                crew[0],
                round(offered.get(crew[0], task.award_cost), 2),
                reason,
                encode_account(account),
                () if is_alone else crew,
                next(iter(others), ''),
            )

    def _crew(self, robots: Iterable[RobotId], task: Task, now: Instant) -> tuple[RobotId, ...]:
        """Who of these robots would do a task now, by role; empty where they could not. Much may
        have changed since they offered to."""
        excluded = {*task.avoid, *task.failed_on, *self._ledger.busy_with_mates(task)}
        models = [
            RobotModel(robot=robot, report=seen.report, outlook=seen.outlook)
            for robot in robots
            if robot not in excluded and (seen := self._watch.sighting(robot)) is not None
        ]
        if not models or len(models) < task.spec.robots_needed:
            return ()
        stated = self._planner.formulate(models, [task], now.node, self._private.known)
        slots = stated.slots_of(task.id)
        plan = construct(stated.problem, stated.present, slots, tab=stated.tab)
        if not plan.unassigned.keys().isdisjoint(slots):
            return ()
        return stated.crews(plan)[task.id]
