# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Speaks for a group to the one above: reports, obeys orders, holds its lease.

An agent lives while its robot leads the group. It makes the group's ledger agree with what the
group above has ordered, and tells what has become of each order, over and over until the orders
themselves show that it was heard. So it may be replaced at any moment, on either side.

Authority comes down through it (invariants I1 and I6): the group's leader may let members do
exclusive work only while `remaining` says so. A lease counts from before the report was sent that
it answers, and only once this group's ledger has let go of everything that the ledger above had
taken from it by then.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from itertools import islice

import msgspec

from muster.core.allocation.messages import Offer, Prices
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.base.wire import HelpReport
from muster.core.coordinator.leader.oblivion import Oblivion
from muster.core.coordinator.peers.clock_reporter import ClockReporter
from muster.core.hierarchy.base import copies
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.base.unit import Unit
from muster.core.hierarchy.child.load_reports import LoadReports
from muster.core.hierarchy.child.wishes import Wishes
from muster.core.ledger.commands import (
    AmendTask,
    ClearStep,
    EnableFeatures,
    FollowHomes,
    FollowSeats,
    FollowSteps,
    Order,
    ReturnTask,
    StepTime,
    TakeOrders,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.robots import kept_tasks
from muster.core.ledger.state import Parting
from muster.core.ledger.task import ATTEMPTS_PER_ORDER, Task, first_attempt
from muster.core.membership.units import (
    AskThere,
    LearningReport,
    News,
    OrderGiven,
    Stage,
    UnitGrant,
    UnitReport,
    fingerprint,
    fingerprint_of_crews,
)
from muster.core.time_steps import TimeStep
from muster.core.types import Cargo, Instant, Outcome, Progress, RobotId, TaskId, TaskState

PATIENCE_S = 3.0
"""A task that finds no robot here for so long is given back: another squad may have one."""
LOOK_S, IDLE_LOOK_S = 0.05, 0.25
"""Between looks at what has become of orders: while the ledger changes, and otherwise."""
MOST_NEWS = 100
MOST_ORDERS_PER_ENTRY = 50
_ORDERS = 'orders'


class Agent:
    """For one group, in one term of its leader."""

    def __init__(self, unit: Unit, above: UpperGroup, outbox: Outbox, time: TeamTime) -> None:
        self.unit = unit
        self._clocks = ClockReporter(outbox, time)
        self._above = above
        self._outbox = outbox
        self._term_above = 0
        self._seen = 0
        """Steps of that term's orders that were received."""
        self._received: list[OrderGiven] = []
        """Of a company that is not complete yet."""
        self._orders: dict[TaskId, OrderGiven] = {}
        self._stopped: dict[TaskId, OrderGiven] = {}
        """What it has to stop, and to tell of when it has."""
        self._is_whole = False
        """All orders of that term were known at some moment: what is not among them is not this
        group's."""
        self._untaken: list[tuple[OrderGiven, ...]] = []
        """Companies, or single orders, that the ledger does not show yet."""
        self._grants: list[tuple[int, float]] = []
        """Leases that wait for the ledger: steps that it must reflect, and when they end."""
        self._expires_at = -math.inf
        self._waits_since: dict[TaskId, float] = {}
        self.contact = self.seats[0]
        """Who leads the group above, as far as is known."""
        self._heard_at = -math.inf
        self._asked_at = -math.inf
        self._report_due = -math.inf
        self._looked_at, self._looked_index = -math.inf, 0
        self._wishes = Wishes(unit.replica)
        self._oblivion = Oblivion(unit.replica.ledger)
        self._told: tuple[object, ...] = ()
        """Ends of tasks, wishes and their ends: whatever changes of them is told at once."""
        self._news: tuple[News, ...] = ()
        self._reported: tuple[float, tuple[News, ...]] = (-math.inf, ())
        """When the newest report was sent, and its news."""
        self._loads = LoadReports(unit.replica.ledger)
        self._reported_loads: tuple[tuple[TaskId, Cargo], ...] = ()
        self._crews_known = 0
        """Fingerprint of what the leader above knows of who belongs to the squads here."""
        self._begun: set[TaskId] = set()
        """Orders of which the group above has heard that they were begun."""

    @property
    def seats(self) -> tuple[RobotId, ...]:
        """Who keeps the ledger of the group above."""
        return self.unit.replica.ledger.seats_above or self._above.seats

    def remaining(self, now: float) -> float:
        """[s] for which the group's leader may still grant leases; 0 when its own has lapsed."""
        return max(0.0, self._expires_at - now)

    # What comes from above

    def granted(self, sender: str, grant: UnitGrant, now: Instant) -> None:
        """Orders, and perhaps another lease."""
        if (
            grant.unit_term != self.unit.replica.raft.term
            or grant.term < self._term_above
            or grant.heard_at > now.steady
        ):
            return
        self.contact, self._heard_at = sender, now.steady
        if grant.heard_at == self._reported[0]:
            heard = (one for one in self._reported[1] if one.stage is Stage.BEGUN)
            self._begun.update(one.task_id for one in heard)
        if grant.term > self._term_above:
            self._begun.clear()
            self._term_above, self._seen, self._is_whole = grant.term, 0, False
            self._received.clear()
            self._grants.clear()
            self._orders.clear()
            self._stopped.clear()
            self._untaken.clear()
            self._loads = LoadReports(self.unit.replica.ledger)
        if grant.heard_at == self._reported[0]:
            self._loads.answered(self._reported_loads)
        fresh = grant.orders[max(0, self._seen + 1 - grant.first) :]
        if fresh and grant.first <= self._seen + 1:
            self._seen += len(fresh)
            self._received += fresh
            self._take_in()
            self._report_due = -math.inf
        self._is_whole = self._is_whole or self._seen >= grant.orders_total
        self._wishes.granted(grant)
        self._crews_known = grant.crews
        if grant.lease_s and not self._lacks_stop(grant):
            self._grants.append((grant.orders_total, grant.heard_at + grant.lease_s))
        ledger = self.unit.replica.ledger
        if added := grant.features & self.unit.common_features(now) & ~ledger.enabled:
            self.unit.replica.propose('features', EnableFeatures(added, now.node))
        for task_id, order in grant.asked_back:
            self._trade_away(task_id, order, now)
        for subject, command in copies.proposals(ledger, grant, now.node):
            self.unit.replica.propose(subject, command)
        if grant.seats:
            seats = FollowSeats(grant.seats, now.node)
            self.unit.replica.propose(f'seats {fingerprint(grant.seats)}', seats)
        if grant.elsewhere is not None:
            homes = FollowHomes(grant.elsewhere, now.node)
            self.unit.replica.propose(f'homes {fingerprint(grant.elsewhere)}', homes)
        for task_id, progress in grant.cleared:
            key = f'clear {task_id} {progress.key} {progress.is_outdated}'
            task = ledger.tasks.get(task_id)
            if task is not None and task.progress != progress:
                self._follow_steps(task)
                self.unit.replica.propose(key, ClearStep(task_id, progress))
        self._looked_at = -math.inf

    def _lacks_stop(self, grant: UnitGrant) -> bool:
        """A lease counts only if the group's ledger has every stop of the ledger above (I19)."""
        own, above = self.unit.replica.ledger.duty, grant.duty
        if above is None or above.stops is None or above.number <= own.number:
            return False
        return own.stops is None or not all(map(own.stops.knows, above.stops.open))

    def record_steps(self, steps: tuple[TimeStep, ...]) -> None:
        """Write corrections of team time into the group's ledger."""
        for step in steps:
            self.unit.replica.propose(f'time step {step.number}', StepTime(step))

    def sent_elsewhere(self, hint: AskThere, now: Instant) -> None:
        """Another robot leads the group above."""
        if hint.leader and hint.leader != self.contact:
            self.contact, self._asked_at = hint.leader, now.steady
            self._report_due = -math.inf

    def offered(self, sender: str, offer: Offer, now: Instant) -> None:
        """Name a price for each task."""
        if offer.term < self._term_above or not self.unit.replica.is_settled:
            return
        costs = self.unit.prices(offer.lots, now)
        priced = tuple(-1.0 if math.isinf(cost) else round(cost, 1) for cost in costs)
        answer = Prices(unit=self.unit.name, term=offer.term, number=offer.number, costs=priced)
        self._outbox.send(sender, answer)

    def _trade_away(self, task_id: TaskId, order: int, now: Instant) -> None:
        task = self.unit.replica.ledger.tasks.get(task_id)
        if task is None or task.order != order or task.is_returned:
            return
        if task.state is TaskState.AWARDED:
            back = ReturnTask(task_id, order, 'another squad can do it sooner', now.node)
            self.unit.replica.propose(f'return {task_id} {order}', back)

    def _take_in(self) -> None:
        """Note whole companies; what is incomplete waits for its rest."""
        while self._received and len(self._received) >= self._received[0].company:
            size = self._received[0].company
            company, self._received = self._received[:size], self._received[size:]
            for order in company:
                self._begun.discard(order.task_id)
                self._orders.pop(order.task_id, None)
                self._stopped.pop(order.task_id, None)
                if order.spec is not None:
                    self._orders[order.task_id] = order
                elif not order.is_gone:
                    self._stopped[order.task_id] = order
            if company[0].spec is not None:
                self._untaken.append(tuple(company))

    # What follows from it

    def tick(self, now: Instant, slowdown: float) -> None:
        """Follow up; with the next report wait so many times longer than usual if there is no
        news."""
        replica = self.unit.replica
        if not replica.is_settled:
            return
        if now.steady >= self._look_due():
            self._looked_at, self._looked_index = now.steady, replica.applied_index
            self._give_back(now)
            self._take_up(now)
            self._forget_old_work(now)
            self._wishes.tick(now)
            self._note_news()
        if now.steady >= self._report_due:
            self._report(now, slowdown)

    def _forget_old_work(self, now: Instant) -> None:
        """What the group above still takes for this one's stays in the ledger: else it would be
        done anew."""
        if self._is_whole and (old := self._oblivion.due(now, self._is_awaited)):
            self.unit.replica.propose('forget tasks', old)

    def _is_awaited(self, task_id: TaskId) -> bool:
        return task_id in self._orders or task_id in self._stopped or self._loads.is_owed(task_id)

    def _note_news(self) -> None:
        """Do not wait with a report when there is something new to say that others wait for."""
        self._news = tuple(self._what_became_of_orders())
        ends = [one for one in self._news if one.stage is not Stage.BEGUN]
        told = (ends, self._wishes.unheard(), self._wishes.through(), self._uncleared())
        if told != self._told:
            self._told = told
            self._report_due = -math.inf

    def _uncleared(self) -> tuple[tuple[TaskId, int, Progress], ...]:
        """Steps of missions that wait for the group above."""
        tasks = map(self.unit.replica.ledger.tasks.get, (*self._orders, *self._stopped))
        return tuple(
            (task.id, task.order, task.progress)
            for task in tasks
            if task is not None and task.progress is not None and not task.progress.is_cleared
        )

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed."""
        if self.unit.replica.applied_index == self._looked_index:
            return self._report_due  # idle looks wait for that
        return min(self._report_due, self._look_due())

    def _look_due(self) -> float:
        has_changed = self.unit.replica.applied_index != self._looked_index
        return self._looked_at + (LOOK_S if has_changed else IDLE_LOOK_S)

    def _report(self, now: Instant, slowdown: float) -> None:
        period_s = self._above.membership.report_when(slowdown)
        self._report_due = now.steady + period_s
        last = max(self._heard_at, self._asked_at)
        if now.steady - last > 2 * period_s:
            seats = self.seats
            known = seats.index(self.contact) if self.contact in seats else -1
            self.contact = seats[(known + 1) % len(seats)]
            self._asked_at = now.steady
        news = self._news[:MOST_NEWS]
        crews, summary = self.unit.crews(), self.unit.summary(now)
        ordered = self._orders.keys() | self._stopped.keys()
        self._reported_loads = tuple(islice(self._loads.due(ordered), MOST_NEWS))
        is_owing = ordered or self._reported_loads or not self._is_whole
        if not any(crews.values()) and is_owing:
            # The last robot stays until the group above has heard how its tasks have ended.
            summary = msgspec.structs.replace(summary, released={})
        self._reported = (now.steady, news)
        raft, ledger = self.unit.replica.raft, self.unit.replica.ledger
        waits = {k: s for one in ledger.kept_work for k, s in kept_tasks(ledger, one).items()}
        summary = msgspec.structs.replace(summary, waits=dict([*waits.items()][:MOST_NEWS]))
        moving = ledger.moving.items()
        # Two squads of four have only six voters for seven seats, so they offer learners too.
        is_growing = self._above.wanted_seats > len(self._above.seats)
        named = raft.membership.everyone if is_growing else raft.membership.voters
        keepers = (one for one in named if raft.is_up_to_date(one, now.steady))
        versions = copies.versions(ledger)
        learned = versions.pop('learned')
        report = UnitReport(
            **versions,
            unit=self.unit.name,
            term=raft.term,
            sent_at=now.steady,
            summary=summary,
            orders_term=self._term_above,
            orders_seen=self._seen,
            news=news,
            seats=fingerprint(self.seats),
            keepers=tuple(keepers),
            wishes=self._wishes.unheard()[:MOST_NEWS],
            through=self._wishes.through()[:MOST_NEWS],
            turns_seen=self._wishes.seen,
            crews=None if fingerprint_of_crews(crews) == self._crews_known else crews,
            headcount=self.unit.headcount(now),
            elsewhere=fingerprint([(one, step is Parting.ARRIVED) for one, step in moving]),
            fallen=self.unit.fallen(now),
            silent=self.unit.silent(now),
            blockers=self.unit.blockers(now),
            cargo=self._reported_loads,
            features=self.unit.common_features(now),
            steps=self._uncleared(),
            models=self.unit.model_reports(now),
            restarts=self.unit.restarts(now) if ledger.duty.is_shut_down else None,
        )
        if ledger.all_have(Feature.LEARNING):
            report = LearningReport(**msgspec.structs.asdict(report), learned=learned, update=None)
        for service in self.unit.services:
            report = service.report_up(report, now)
        self._outbox.send(self.contact, report)
        if notes := self.unit.help_notes(now):
            self._outbox.send(self.contact, HelpReport(notes))
        self._clocks.tick(self.contact, ledger, self.unit.clock_readings)

    def _give_back(self, now: Instant) -> None:
        """Have members let go of what is not this group's any more, or not to be done here; then
        leases count that were given since."""
        if not self._is_whole:
            return
        is_clean = self._wishes.are_in_order
        for task in self.unit.replica.ledger.open_tasks():
            if not task.order or task.is_returned:
                continue
            order = self._orders.get(task.id)
            if order is None or order.attempt != task.order:
                is_clean = False
                reason = 'the group above has taken it back'
            else:
                reason = self._why_not_here(task, now)
                self._follow_priority(task, order, now)
                self._follow_steps(task)
            if reason:
                is_unwanted = task.id in self._stopped and self._stopped[task.id].is_unwanted
                back = ReturnTask(task.id, task.order, reason, now.node, is_unwanted)
                self.unit.replica.propose(f'return {task.id} {task.order}', back)
        if is_clean:
            due = [until for steps, until in self._grants if steps <= self._seen]
            self._grants = [one for one in self._grants if one[0] > self._seen]
            self._expires_at = max([self._expires_at, *due])

    def _follow_priority(self, task: Task, order: OrderGiven, now: Instant) -> None:
        """Pass on a priority that an operator has changed while the task was running."""
        replica, spec = self.unit.replica, order.spec
        if spec is None or spec.priority == (task.amended or task.spec).priority:
            return
        request_id = f'{self.unit.name}:priority:{task.id}:{replica.applied_index}'
        amend = AmendTask(request_id, task.id, spec, now.node, ('priority',))
        replica.propose(f'priority {task.id}', amend)

    def _follow_steps(self, task: Task) -> None:
        """Pass on steps that were amended or marked while the mission was running."""
        replica, order = self.unit.replica, self._orders.get(task.id)
        if order is None or order.spec is None:
            return
        if order.attempt == task.order and order.spec.steps != task.spec.steps:
            replica.propose(
                f'steps {task.id} {self._seen}', FollowSteps(task.id, task.order, order.spec.steps)
            )

    def _why_not_here(self, task: Task, now: Instant) -> str:
        if task.attempt - first_attempt(task.order) > 0.9 * ATTEMPTS_PER_ORDER:
            return f'it has changed hands too often in {self.unit.name}'
        if task.state is not TaskState.PENDING or self.unit.is_deferred(task.id):
            self._waits_since.pop(task.id, None)
        elif now.steady - self._waits_since.setdefault(task.id, now.steady) > PATIENCE_S:
            del self._waits_since[task.id]
            return f'{self.unit.name} has no robot for it'
        return ''

    def _take_up(self, now: Instant) -> None:
        """Write new orders into the ledger, members of a company in one entry."""
        replica = self.unit.replica
        if not self._untaken or replica.is_under_way(_ORDERS):
            return
        tasks = replica.ledger.tasks
        batch: list[Order] = []
        later = []
        for company in self._untaken:
            wanted = [
                order
                for order in company
                if self._orders.get(order.task_id) is order
                and not (order.task_id in tasks and tasks[order.task_id].order >= order.attempt)
            ]
            if not wanted:
                continue
            later.append(company)
            is_free = all(
                order.task_id not in tasks or tasks[order.task_id].state.is_final
                for order in wanted
            )
            if is_free and len(batch) < MOST_ORDERS_PER_ENTRY:
                batch += (
                    Order(one.task_id, one.attempt, one.spec, one.waits_since)
                    for one in wanted
                    if one.spec
                )
        self._untaken = later
        if batch:
            replica.propose(_ORDERS, TakeOrders(tuple(batch), now.node))

    def _what_became_of_orders(self) -> Iterator[News]:
        tasks = self.unit.replica.ledger.tasks
        for order in self._stopped.values():
            task = tasks.get(order.task_id)
            if task is not None and task.order == order.attempt:
                if task.state.is_final:
                    yield _ended(task)
            elif not self.unit.replica.is_under_way(_ORDERS):
                detail = 'nobody had begun it'
                stopped = News(order.task_id, order.attempt, Stage.ENDED, Outcome.STOPPED, detail)
                yield stopped
        for order in self._orders.values():
            task = tasks.get(order.task_id)
            if task is None or task.order != order.attempt:
                continue
            if task.state.is_final:
                yield _ended(task)
            elif task.state is TaskState.EXECUTING and task.id not in self._begun:
                yield News(task.id, task.order, Stage.BEGUN)


def _ended(task: Task) -> News:
    """What the group above is told of a task that is over here. One that has failed and then found
    no robot any more counts as failed."""
    if task.state is TaskState.DONE:
        end = Stage.ENDED, Outcome.SUCCEEDED, task.detail
        return News(task.id, task.order, *end, result=task.result)
    outcome, detail = Outcome.TASK_FAILED if task.failures else Outcome.STOPPED, task.detail
    if task.setbacks and not task.failures:
        cause = task.setbacks.detail
        outcome, detail = Outcome.ROBOT_FAILED, detail if cause in detail else f'{cause}; {detail}'
    return News(
        task.id,
        task.order,
        Stage.ENDED,
        outcome,
        detail,
        task.failures,
        task.is_impossible,
        task.result,
        task.found_empty or '',
        task.failure or '',
    )
