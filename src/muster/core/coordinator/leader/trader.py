# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Trades: after an auction the leader looks for a better distribution of what is not begun yet.

The search runs on the robots' cost models, off the thread that steps the machine. What it finds is
put to the robots concerned: those that would lose tasks must promise not to begin them meanwhile,
those that would get tasks must know of no cost that the leader does not. When all agree, one entry
of the ledger moves everything at once; when one does not, or is silent, nothing has happened.
With a backlog, a trade also awards pending tasks, and recalls those that they replace.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain
from operator import attrgetter

import numpy as np

from muster.core.allocation.account import FOR_URGENT, Account, Offer, encode_account
from muster.core.allocation.evaluation import evaluate_path
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.messages import RobotModel, TradeAsk, TradeReply, in_cents
from muster.core.allocation.priority import in_bid_units, urgent_first
from muster.core.allocation.search import Plan, plan_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Search
from muster.core.coordinator.base.events import SearchEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.planning.backlog_plan import BacklogPlan
from muster.core.coordinator.planning.batch import BatchWindow, planning_s
from muster.core.coordinator.planning.planner import Planner
from muster.core.coordinator.planning.present_plan import LATE_S, present_plan, recalls_of_lost
from muster.core.coordinator.planning.private_costs import PrivateCosts
from muster.core.ledger.commands import Award, AwardTasks, RecallTask, TradeTasks
from muster.core.ledger.task import Task
from muster.core.membership.watch import Watch
from muster.core.types import Instant, RobotId, Severity, TaskId, TaskState

_KEY = 'trade'
PAUSE_S = 1.0
"""Between searches: a plan that changes all the time is worth little to those who read it."""
SEARCH_PATIENCE_S = 5.0
"""A search that has not come back by then never will."""
LOOK_S = 0.25
"""Between looks at whether a robot has fallen behind the plan."""
LEISURE_S = 10.0
"""A batch that may not begin for twice this long keeps nobody waiting. It is planned for this long
at the usual pace, instead of by one search after the other."""
MIN_GAIN = 0.5
"""[cost units] below which a better plan is not worth the messages."""


@dataclass
class _Search:
    number: int
    stated: Formulation
    before: Plan
    attempts: Mapping[TaskId, int]
    until: float
    present: Plan
    """What the robots hold; `before` also has the backlog."""
    pending: frozenset[TaskId]
    plain: Formulation | None
    """Before priorities were weighted; None if all tasks have the same."""


@dataclass
class _Ask:
    number: int
    command: TradeTasks
    first: tuple[RecallTask | AwardTasks, ...]
    waiting: set[RobotId]
    until: float
    answered: dict[RobotId, str] = field(default_factory=dict)


class Trader:
    """Trades of one leader in one term."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        watch: Watch,
        outbox: Outbox,
        planner: Planner,
        private: PrivateCosts,
    ) -> None:
        self.settled = 0
        """Trades up to this number are over."""
        self._config = config
        self._replica = replica
        self._ledger = replica.ledger
        self._roster = Roster(config, replica.ledger)
        self._watch = watch
        self._outbox = outbox
        self._planner = planner
        self._private = private
        self._number = 0
        self._searches = replica.raft.term << 20
        self._search: _Search | None = None
        self._ask: _Ask | None = None
        self._batch = BatchWindow(planning_s(bool(config.levels)))
        self._backlog = BacklogPlan(config.auction, replica.ledger)
        self._is_stale = False
        self._leisure_until = -math.inf
        self._next_at = -math.inf
        self._look_due = -math.inf
        self._free_at: dict[RobotId, float] = {}
        """[s] node time, as of the newest search."""

    def wake(self) -> None:
        """The plan is not what it was at the last search."""
        self._is_stale = True
        self._look_due = -math.inf

    def is_due(self, now: Instant) -> bool:
        """Whether `tick` may have something to do."""
        return now.steady >= self._look_due or self.settled != self._number

    def tick(self, now: Instant, is_calm: bool) -> None:
        """See to what is under way; begin a search in a calm moment, when there is no auction."""
        if self._replica.is_under_way(_KEY):
            return
        if self._ask is None:
            self.settled = self._number
        else:
            self._follow_up(self._ask, now)
        if self._search is not None and now.steady > self._search.until:
            self._search = None
        is_free = self._search is None and self._ask is None
        is_awaited = self._is_stale and self._batch.is_open(self._held(), now)
        soon = now.node + 2 * LEISURE_S
        starts = map(attrgetter('spec.earliest_start_s'), self._held() if is_awaited else ())
        if is_awaited and min(starts, default=math.inf) > soon:
            is_awaited, self._leisure_until = False, now.steady + LEISURE_S
        if not (is_awaited or now.steady >= self._next_at):
            self._look_due = self._next_at
        elif is_free and is_calm:
            self._look_due = now.steady + LOOK_S
            if self._is_stale or self._is_somebody_late(now):
                self._begin(now, is_batch=is_awaited or now.steady < self._leisure_until)

    def _held(self) -> Iterator[Task]:
        return chain.from_iterable(map(self._ledger.held_by, self._roster))

    def _is_somebody_late(self, now: Instant) -> bool:
        """A robot with work ahead of it has fallen behind the newest plan: that work may be better
        off elsewhere."""
        for robot, planned in self._free_at.items():
            seen = self._watch.sighting(robot)
            if seen is None or self._ledger.count_held(robot) < 2:
                continue
            if now.node + seen.outlook.free_in_s > planned + LATE_S:
                return True
        return False

    # The search

    def _begin(self, now: Instant, is_batch: bool) -> None:
        self._is_stale = False
        self._next_at = now.steady + PAUSE_S
        robots = tuple(self._models(now))
        self._free_at = {one.robot: now.node + one.outlook.free_in_s for one in robots}
        pending = self._backlog.tasks([one.robot for one in robots])
        if not (pending or any(map(self._has_work_ahead, robots))):
            return
        stated = self._planner.formulate(robots, pending, now.node, self._private.known)
        if is_batch:  # nobody relies on its first plan yet
            stated = replace(stated, problem=stated.problem._replace(stability=0.0))
        plain, stated = stated, urgent_first(stated, self._planner.priorities(stated))
        is_weighted = stated is not plain
        stated, present, lost = present_plan(stated)
        for one in recalls_of_lost(self._ledger, stated, lost, now.node):
            self._replica.propose(f'recall {one.task_id} {one.attempt}', one)
        is_settled = len(robots) == len(stated.slots) == 1
        if is_settled or self._config.auction.trade_budget_s <= 0:
            return
        before = present
        if pending and not lost:
            stated, before = self._backlog.extend(stated, present, pending)
        tasks = [self._ledger.tasks[task_id] for task_id, _ in stated.slots]
        self._searches += 1
        self._search = _Search(
            self._searches,
            stated,
            before,
            {task.id: task.attempt for slot, task in enumerate(tasks) if slot not in lost},
            now.steady + SEARCH_PATIENCE_S,
            present,
            frozenset(task.id for task in pending),
            plain if is_weighted else None,
        )
        movable = [self._is_movable(task) for task in tasks]
        self._outbox.search(
            Search(
                self._searches,
                stated.problem,
                before,
                np.array(movable, dtype=np.bool_),
                self._config.auction.trade_budget_s,
            )
        )

    def _has_work_ahead(self, model: RobotModel) -> bool:
        return any(
            task.state is TaskState.AWARDED and task.id != model.outlook.task_id
            for task in self._ledger.held_by(model.robot)
        )

    def _models(self, now: Instant) -> list[RobotModel]:
        models = []
        for robot in self._roster.staying():
            seen = self._watch.sighting(robot)
            if (
                seen is not None
                and seen.report.is_fit
                and not seen.report.is_limping
                and not self._ledger.duty.reason_to_pass_over(robot)
                and self._ledger.is_present(robot)
                and self._watch.is_alive(robot, now.steady)
            ):
                models.append(RobotModel(robot=robot, report=seen.report, outlook=seen.outlook))
        return models

    def _is_movable(self, task: Task) -> bool:
        return not task.sets_out_together and not task.trouble

    def searched(self, event: SearchEnded, now: Instant) -> None:
        """A search has come back: put what it found to the robots, if it still fits."""
        search = self._search
        if search is None or event.number != search.number:
            return
        self._search = None
        plan = event.plan
        if plan is None or self._ask is not None:
            return
        gain, whole = search.before.cost - plan.cost, plan
        if search.before is not search.present:
            plan = self._backlog.heads(search.stated, plan)
        if gain >= MIN_GAIN and plan.routes != search.present.routes and self._still_fits(search):
            if search.plain is not None:  # what is recorded is shown beside bids
                search.stated = in_bid_units(search.stated, search.plain)
                problem = search.stated.problem
                old, new = (plan_of(problem, one.routes) for one in (search.before, whole))
                gain = old.cost - new.cost
            self._propose(search, plan, gain, now)

    def _still_fits(self, search: _Search) -> bool:
        """Nobody has begun or lost any of it meanwhile."""
        tasks = self._ledger.tasks
        return all(
            tasks[task_id].attempt == attempt
            and tasks[task_id].state
            is (TaskState.PENDING if task_id in search.pending else TaskState.AWARDED)
            for task_id, attempt in search.attempts.items()
        )

    # The agreement

    def _propose(self, search: _Search, plan: Plan, gain: float, now: Instant) -> None:
        stated, before = search.stated, search.present
        former, latter = stated.crews(before), stated.crews(plan)
        if search.before is before and former.keys() != latter.keys():
            return
        moved = [one for one in {**former, **latter} if former.get(one) != latter.get(one)]
        if not all(self._is_movable(self._ledger.tasks[task_id]) for task_id in moved):
            return
        self._number += 1
        account = Account('trade', self._number, self._replica.raft.term, gain=round(gain, 2))
        paths = {
            robot: stated.names(route)
            for robot, route, old in zip(stated.robots, plan.routes, before.routes, strict=True)
            if route != old
        }
        awards = [
            self._award(stated, task_id, former, latter, before, plan, account)
            for task_id in moved
            if task_id in latter
        ]
        traded = tuple(one for one in awards if one.task_id in former)
        command = TradeTasks(self._number, self._replica.raft.term, traded, now.node, paths)
        first: list[RecallTask | AwardTasks] = [
            RecallTask(one, search.attempts[one], 'the plan of the backlog has it later', now.node)
            for one in moved
            if one not in latter
        ]
        if fresh := tuple(one for one in awards if one.task_id not in former):
            first.append(AwardTasks(fresh, now.node, paths))
        gives: dict[RobotId, list[tuple[TaskId, int]]] = {}
        takes: dict[RobotId, list[tuple[TaskId, float]]] = {}
        for task_id in moved:
            for giver in former.get(task_id, ()):
                gives.setdefault(giver, []).append((task_id, search.attempts[task_id]))
            for taker in latter.get(task_id, ()):
                assumed = self._private.known.get((taker, task_id), 0.0)
                takes.setdefault(taker, []).append((task_id, assumed))
        self._ask = _Ask(
            self._number,
            command,
            tuple(first),
            set(gives) | set(takes),
            now.steady + self._config.auction.bid_timeout_s,
        )
        for robot in sorted(self._ask.waiting):
            ask = TradeAsk(
                trade=self._number,
                term=self._replica.raft.term,
                commit_index=self._replica.applied_index,
                gives=tuple(gives.get(robot, ())),
                takes=tuple(takes.get(robot, ())),
            )
            self._outbox.send(robot, ask)

    def _award(
        self,
        stated: Formulation,
        task_id: TaskId,
        former: Mapping[TaskId, Sequence[RobotId]],
        latter: Mapping[TaskId, Sequence[RobotId]],
        before: Plan,
        plan: Plan,
        account: Account,
    ) -> Award:
        giver, taker = former.get(task_id, ('',))[0], latter[task_id][0]
        (slot,) = stated.slots_of(task_id)
        offers = tuple(
            Offer(robot, _share(stated, stated.robots.index(robot), route.routes, slot))
            for robot, route in ((taker, plan), (giver, before))
            if robot
        )
        told = Account(account.how, account.number, account.term, offers, gain=account.gain)
        reason = f'the plan of the backlog has it here, at a cost of {offers[0].cost:.0f}'
        if giver:
            saves = f'it saves the team {account.gain:.0f} in all'
            reason = (
                f'traded from {giver}: {saves if account.gain > 0 else FOR_URGENT} '
                f'(cost {offers[0].cost:.0f} here, {offers[1].cost:.0f} there)'
            )
        return Award(
            task_id,
            self._ledger.tasks[task_id].attempt + 1,
            taker,
            round(offers[0].cost, 2),
            reason,
            encode_account(told),
            backup=_backup(self._ledger.tasks[task_id], giver, taker),
        )

    def replied(self, robot: RobotId, reply: TradeReply, now: Instant) -> None:
        """A robot's word on a trade."""
        ask = self._ask
        if reply.term != self._replica.raft.term:
            return
        for task_id, cost in reply.private:
            if task_id in self._ledger.tasks:
                self._is_stale |= self._private.note(robot, task_id, cost)
        if ask is not None and reply.trade == ask.number and robot in ask.waiting:
            ask.waiting.discard(robot)
            ask.answered[robot] = reply.refusal

    def _follow_up(self, ask: _Ask, now: Instant) -> None:
        refusals = {robot: words for robot, words in ask.answered.items() if words}
        if not ask.waiting and not refusals:
            self._ask = None
            for number, command in enumerate(ask.first):
                self._replica.propose(f'{_KEY} {number}', command)
            self._replica.propose(_KEY, ask.command)
        elif refusals or now.steady >= ask.until:
            self._ask = None
            self.settled = ask.number
            silent = dict.fromkeys(ask.waiting, 'has not answered')
            self._outbox.report(
                'trade_declined',
                severity=Severity.DEBUG,
                detail='; '.join(
                    f'{robot}: {words}' for robot, words in sorted((refusals or silent).items())
                ),
                data={'trade': ask.number},
            )


def _backup(task: Task, giver: RobotId, taker: RobotId) -> RobotId:
    """Who stands by for a critical task once it has changed hands."""
    if not task.spec.is_critical:
        return ''
    return giver if task.backup in ('', taker) else task.backup


def _share(
    stated: Formulation, robot: int, routes: Sequence[Sequence[int]], slot: int
) -> tuple[int, ...]:
    """[cents of a cost unit] what a task adds to a robot's path, by term."""
    route = tuple(routes[robot])
    without = tuple(one for one in route if one != slot)
    share = evaluate_path(stated.problem, robot, route).terms
    share = share - evaluate_path(stated.problem, robot, without).terms
    return in_cents(np.nan_to_num(share, posinf=0, neginf=0))
