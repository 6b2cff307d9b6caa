# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When to hold an auction, whom to ask, and what to do with its result.

One auction runs at a time. It is called when there is work that somebody could take and something
has changed since the last one; when nobody would take what is left, it is tried again every
`retry_s`. All that an auction needs is in the ledger and in the bids, so a new leader just holds
the next one.
"""

from __future__ import annotations

import itertools
import math
from collections import Counter
from collections.abc import Mapping, Sequence
from functools import partial
from operator import attrgetter

from muster.core.allocation.account import Account, offers_of
from muster.core.allocation.auction import Answer, Auction
from muster.core.allocation.bidder import REFUSALS
from muster.core.allocation.companies import place_companies
from muster.core.allocation.config import AUCTION
from muster.core.allocation.costs import Reason
from muster.core.allocation.foresight import foresee
from muster.core.allocation.formulation import Formulation
from muster.core.allocation.messages import Bids, Call, RobotModel
from muster.core.allocation.place_queues import with_queues
from muster.core.allocation.priority import HIGH_PRIORITY, urgent_first, with_room
from muster.core.allocation.search import Plan, construct
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import SearchEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import workforce
from muster.core.coordinator.leader.awards import awards_of, paths_of
from muster.core.coordinator.leader.backups import Backups
from muster.core.coordinator.leader.delegation import Closing, Delegation
from muster.core.coordinator.leader.lots import Lots
from muster.core.coordinator.leader.recall import displacements, recalls, recalls_for_room
from muster.core.coordinator.leader.station_chooser import CHOICE_KEY
from muster.core.coordinator.planning.planner import Planner
from muster.core.coordinator.planning.private_costs import PrivateCosts
from muster.core.coordinator.planning.site_rules import rules_around_load
from muster.core.coordinator.requests.reception import REQUEST_KEY
from muster.core.kernel import is_compiled
from muster.core.ledger.commands import Award, AwardTasks, RecallTask
from muster.core.ledger.ranking.shortlist import is_long
from muster.core.ledger.task import Task
from muster.core.membership.watch import Watch
from muster.core.services.interface import Services
from muster.core.types import Instant, Outlook, RobotId, Severity, TaskId, TaskState

_KEY = 'award'
_AWAITED = _KEY, CHOICE_KEY
"""The entries that the next auction waits for."""
DEFERRED = 'the allocator has not assigned it yet'
PLAIN_BIDS = 8
"""Most that a leader works out itself while kernels are not compiled: an auction must not keep it
from its heartbeats."""
GATHER_S = 0.05
"""Longest that an auction waits for requests that are being committed. It does not wait if a task
has a priority of 200 or more."""


class Auctioneer:
    """Auctions of one leader in one term."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        watch: Watch,
        outbox: Outbox,
        planner: Planner,
        private: PrivateCosts,
        services: Services,
    ) -> None:
        self._config = config
        self._replica = replica
        self._ledger = replica.ledger
        self._roster = workforce(config, replica.ledger)
        self._services = services
        self._watch = watch
        self._outbox = outbox
        self._planner = planner
        self._private = private
        self._backups = Backups(replica.ledger, watch, planner, private)
        self._delegation = Delegation(config.auction, outbox, planner, replica)
        self._auction: Auction | None = None
        self._called_at = 0.0
        self._number = 0
        self._next_at = -math.inf
        self._gathers_until: float | None = None
        """Until then the next auction waits for requests that are being committed."""
        self._strays = 0
        """Answers to auctions that were over, or to none."""
        self._lots = Lots(config.auction, replica.ledger)
        self._in_vain_until = -math.inf
        """Until then nobody need look through the tasks that wait: nobody had room for any, and
        all were told so."""
        self._unplaced: dict[TaskId, Account] = {}
        """Why tasks that wait went to nobody when last offered."""
        self._nobody: Account | None = None
        """Why nobody was last asked. It also explains the rest of a long backlog."""

    @property
    def is_open(self) -> bool:
        """An auction is under way, or its result is."""
        return bool(self._auction or self._delegation.open) or self._replica.is_under_way(_KEY)

    def next_tick(self) -> float:
        """Steady time from which a `tick` may open or close an auction."""
        return -math.inf if self.is_open else self._next_at

    def wake(self) -> None:
        """Something has changed: do not wait for the next try."""
        self._next_at = -math.inf

    def bids(self, robot: RobotId, bids: Bids) -> None:
        """A robot's answer to a call of this leader's term; others are out of date."""
        answer = Answer.STRAY
        if self._auction is not None and bids.term == self._replica.raft.term:
            answer = self._auction.answer(robot, bids)
        self._strays += answer is Answer.STRAY

    def unplaced(self, task_id: TaskId) -> Account | None:
        """Why a task went to nobody when it was last offered; None if that is not known."""
        return self._unplaced.get(task_id, self._nobody if is_long(self._ledger) else None)

    def allocated(self, event: SearchEnded, now: Instant) -> None:
        """Take a plug-in's plan. If it has none, the next auction does without it."""
        if (closing := self._delegation.answered(event, now)) is None:
            return
        if event.plan is None:
            self.wake()
        else:
            self._award(closing, event.plan, now)

    def end(self) -> None:
        """The term is over."""
        self._delegation.clear_alert('it leads no more')

    def tick(self, now: Instant) -> None:
        if self._delegation.open is not None:
            if (failure := self._delegation.overdue(now)) is not None:
                self.allocated(failure, now)
        elif self._auction is not None:
            if self._auction.is_over(self._alive(now), now.steady):
                self._close(self._auction, now)
        elif now.steady >= self._next_at and not any(map(self._replica.is_under_way, _AWAITED)):
            if self._gathers(now):
                return
            self._gathers_until = None
            self._open(now)

    # The call

    def _gathers(self, now: Instant) -> bool:
        """Whether more tasks are about to arrive, and the call has room for them. Each auction's
        entry repeats the winners' schedules, so a burst takes fewer bytes in fewer auctions."""
        if not self._replica.count_under_way(REQUEST_KEY):
            return False
        ledger = self._ledger
        unheld = len(ledger.tasks) - ledger.count_ended - sum(map(ledger.count_held, self._roster))
        if unheld >= self._lots.most_per_call:
            return False  # this is asked at every step, so it must not list a long backlog
        waiting = ledger.waiting_tasks()
        if not 0 < len(waiting) < self._lots.most_per_call:
            return False
        if max(map(attrgetter('spec.priority'), waiting)) >= HIGH_PRIORITY:
            return False
        if self._gathers_until is None:
            self._gathers_until = now.steady + GATHER_S
        return now.steady < self._gathers_until

    def _open(self, now: Instant) -> None:
        passed_over = self._passed_over(now)
        invited = frozenset(self._roster) - passed_over.keys()
        if not invited and now.steady < self._in_vain_until:
            self._next_at = self._in_vain_until
            return
        is_barred = partial(rules_around_load, config=self._config, now=now.node)
        has_areas = bool(self._config.roadmap.rules.local.areas or self._ledger.closed_lanes)
        waiting = self._lots.waiting(now.node, is_barred if has_areas else None)
        if not waiting:
            self._next_at = math.inf if not self._ledger.waiting_ids() else self._next_try(now)
            return
        self._next_at = self._next_try(now)
        self._make_room(now)
        full = {one for one, why in passed_over.items() if why == REFUSALS[Reason.MAX_TASKS]}
        with_space = invited
        invited |= {one for one in full if self._yields_to(one, waiting[0])}
        passed_over = {one: why for one, why in passed_over.items() if one not in invited}
        self._nobody = None
        if not invited:
            self._in_vain_until = self._next_at
            nobody = self._nobody = Account(
                'auction', self._number, self._replica.raft.term, refusals=passed_over
            )
            self._unplaced.update(dict.fromkeys(map(attrgetter('id'), waiting), nobody))
        if not invited or self._promote_backups(waiting, with_space, now):
            return
        lots = tuple(task.id for task in self._lots.next_call(waiting, invited))
        self._number += 1
        self._called_at = now.steady
        closes_at = now.steady + self._config.auction.bid_timeout_s
        self._auction = Auction(self._number, lots, invited, closes_at, passed_over)
        stated = self._foresee(self._auction, now)
        if stated is not None:
            self._close(self._auction, now, stated)
            return
        call = Call(
            auction=self._number,
            term=self._replica.raft.term,
            at=now.node,
            commit_index=self._replica.applied_index,
            lots=lots,
        )
        self._replica.raft.announce_commit(now.steady)
        for robot in sorted(invited):
            if robot not in self._config.vehicles:
                self._outbox.send(robot, call)
            elif (seen := self._watch.sighting(robot)) is not None:
                for bids in filter(None, (x.bid(robot, seen, call) for x in self._services)):
                    self._auction.answer(robot, bids)

    def _yields_to(self, robot: RobotId, lot: Task) -> bool:
        """Whether a robot holds a task that this one may displace."""
        rank = self._planner.ranks.of
        return any(
            task.state is TaskState.AWARDED and rank(task) < rank(lot)
            for task in self._ledger.held_by(robot)
        )

    def _make_room(self, now: Instant) -> None:
        capacity = self._config.auction.schedule_capacity
        for recall in recalls_for_room(
            self._ledger, self._unplaced, self._roster, capacity, now.node
        ):
            self._replica.propose(f'recall {recall.task_id} {recall.attempt}', recall)

    def _foresee(self, auction: Auction, now: Instant) -> Formulation | None:
        """Answer for all robots, where there are few bids and each follows from what the robots
        have told. Returns the team's problem then, else nothing."""
        most = self._config.auction.foreseen_bids
        if not is_compiled():
            most = min(most, PLAIN_BIDS)
        seen = {robot: self._watch.sighting(robot) for robot in auction.invited}
        outlooks = {robot: one.outlook for robot, one in seen.items() if one is not None}
        if len(auction.lots) * len(outlooks) > most or not all(
            self._watch.is_foreseeable(robot, now.steady) for robot in auction.invited
        ):
            return None
        robots = self._models(outlooks)
        lots = [self._ledger.tasks[task_id] for task_id in auction.lots]
        is_ordered = not self._ledger.turns.keys().isdisjoint(auction.lots)
        if is_ordered or any(self._makes_way(model, lots) for model in robots):
            return None
        stated = self._planner.formulate(robots, lots, now.node, {})
        works = list(map(self._planner.work_of, lots))
        as_bid = with_queues(stated, self._planner.circumstances(works, now.node).place_free)
        bids = foresee(self._planner.team, robots, as_bid, works)
        term = self._replica.raft.term
        for robot, some in bids.items():
            auction.answers[robot] = Bids(
                auction=auction.number, term=term, outlook=outlooks[robot], bids=some
            )
        return stated if bids else None

    def _makes_way(self, model: RobotModel, lots: Sequence[Task]) -> bool:
        """Whether a robot's bids may rest on displacing or interrupting a task."""
        is_full = self._ledger.count_held(model.robot) >= self._config.auction.schedule_capacity
        priorities = map(self._ledger.priority_of, lots)
        return bool(
            model.outlook.task_id and self._planner.would_interrupt(model, max(priorities))
        ) or (is_full and self._yields_to(model.robot, max(lots, key=self._planner.ranks.of)))

    def _next_try(self, now: Instant) -> float:
        return now.steady + self._config.auction.retry_s

    def _alive(self, now: Instant) -> list[RobotId]:
        return [
            robot
            for robot in self._roster
            if self._ledger.is_present(robot) and self._watch.is_alive(robot, now.steady)
        ]

    def _passed_over(self, now: Instant) -> dict[RobotId, str]:
        """Robots that need not be asked, and why."""
        alive = self._alive(now)
        capacity = self._config.auction.schedule_capacity
        passed_over = {}
        for robot in self._roster:
            seen = self._watch.sighting(robot)
            if robot not in alive or seen is None:
                passed_over[robot] = 'is not heard'
            elif robot in self._ledger.leaving:
                passed_over[robot] = 'is about to leave'
            elif reason := self._ledger.duty.reason_to_pass_over(robot):
                passed_over[robot] = reason
            elif not seen.report.is_fit:
                passed_over[robot] = seen.report.unfit_reason or 'is not fit'
            elif seen.report.is_limping:
                passed_over[robot] = 'is in the health mode LIMP'
            elif self._ledger.count_held(robot) > capacity:  # one under way, the rest to come
                passed_over[robot] = REFUSALS[Reason.MAX_TASKS]
        return passed_over

    def _promote_backups(
        self, waiting: Sequence[Task], invited: frozenset[RobotId], now: Instant
    ) -> bool:
        """Give critical tasks whose robot has failed to their backups, without asking anybody."""
        account = Account('backup', self._number, self._replica.raft.term)
        awards = tuple(self._backups.promotions(waiting, invited, account, now))
        if awards:
            self._replica.propose(_KEY, AwardTasks(awards, now.node, are_promotions=True))
            self.wake()
        return bool(awards)

    # The result

    def _close(self, auction: Auction, now: Instant, stated: Formulation | None = None) -> None:
        """Give away what can be given; `stated` is the team's problem, if it is known already."""
        self._auction = None
        tasks = [
            task
            for task in map(self._ledger.tasks.__getitem__, auction.lots)
            if task.state is TaskState.PENDING
        ]
        robots = self._models({one: answer.outlook for one, answer in auction.answers.items()})
        if not (tasks and robots):
            self._note_unplaced(auction, (), {})
            self._tell(auction, (), now)
            return
        self._note_private_costs(auction)
        closing = Closing(
            auction, stated or self._state(auction, robots, tasks, now), robots, tasks
        )
        delegated = {task.id: task for task in self._delegation.tasks_for_allocator(closing, now)}
        plan = self._plan(closing.stated, [task for task in tasks if task.id not in delegated])
        if delegated:
            self._delegation.ask(closing, plan, list(delegated.values()), now)
        else:
            self._award(closing, plan, now)

    def _award(self, closing: Closing, plan: Plan, now: Instant) -> None:
        ledger, stated, planner = self._ledger, closing.stated, self._planner
        awards = awards_of(closing, plan, ledger, self._replica.raft.term)
        awarded, recalled = {award.task_id for award in awards}, list[RecallTask]()
        if awards:
            paths, capacity = (
                paths_of(stated, plan, awards),
                self._config.auction.schedule_capacity,
            )
            self._replica.propose(_KEY, AwardTasks(awards, now.node, paths))
            recalled += displacements(ledger, paths, capacity, now.node, planner.ranks.of)
            self.wake()
        recalled += recalls(ledger, planner.team, closing.tasks, awarded, closing.robots, now.node)
        for recall in recalled:
            self._replica.propose(f'recall {recall.task_id} {recall.attempt}', recall)
        words = REFUSALS
        if self._config.auction.allocator != AUCTION:
            words = words | {Reason.NOT_PLACED: DEFERRED}
        obstacles = {stated.slots[slot][0]: words[why] for slot, why in plan.unassigned.items()}
        self._note_unplaced(closing.auction, awards, obstacles)
        self._tell(closing.auction, awards, now)

    def _models(self, outlooks: Mapping[RobotId, Outlook]) -> list[RobotModel]:
        """Robots with the outlooks that they have told."""
        models = []
        for robot in self._roster:
            seen = self._watch.sighting(robot)
            if robot in outlooks and seen is not None and self._ledger.is_present(robot):
                outlook = outlooks[robot]
                models.append(RobotModel(robot=robot, report=seen.report, outlook=outlook))
        return models

    def _note_private_costs(self, auction: Auction) -> None:
        for robot, answer in auction.answers.items():
            for task_id, bid in zip(auction.lots, answer.bids, strict=True):
                self._private.note(robot, task_id, sum(bid.extra.values()))

    def _state(
        self,
        auction: Auction,
        robots: Sequence[RobotModel],
        tasks: Sequence[Task],
        now: Instant,
    ) -> Formulation:
        refused = frozenset(
            (robot, task.id) for task in tasks for robot in auction.refusals(task.id)
        )
        self._private.forget(self._ledger)
        return self._planner.formulate(robots, tasks, now.node, self._private.known, refused)

    def _plan(self, stated: Formulation, tasks: Sequence[Task]) -> Plan:
        """Urgent tasks first, within a priority where they cost the team least.

        What robots hold already may have to give way for a moment, where it waits for a task that
        is only now being placed; it is placed again as soon as it can be.
        """
        priorities = self._planner.priorities(stated)
        stated = urgent_first(stated, priorities)
        held = {slot for route in stated.routes for slot in route}
        absent = (slot for slot in range(len(stated.slots)) if slot not in held)
        plan = Plan(stated.routes, dict.fromkeys(absent, Reason.NOT_PLACED))
        for urgency, alike in itertools.groupby(tasks, key=self._lots.urgency):
            slots = [slot for task in alike for slot in stated.slots_of(task.id)]
            slots += held & plan.unassigned.keys()
            roomy = with_room(stated, plan.routes, priorities, -urgency)
            plan = construct(roomy.problem, plan, slots, tab=roomy.tab)
            plan = place_companies(roomy.problem, plan, slots)
        return plan

    def _note_unplaced(
        self, auction: Auction, awards: Sequence[Award], obstacles: Mapping[TaskId, str]
    ) -> None:
        awarded = {award.task_id for award in awards}
        waiting = self._ledger.waiting_ids()
        for task_id in (*itertools.filterfalse(waiting.__contains__, self._unplaced), *awarded):
            self._unplaced.pop(task_id, None)
        for task_id in [one for one in auction.lots if one in waiting and one not in awarded]:
            self._unplaced[task_id] = Account(
                'auction',
                auction.number,
                self._replica.raft.term,
                offers_of(auction.bids_on(task_id), ()),
                auction.objections(task_id),
                auction.silent,
                obstacle=obstacles.get(task_id, ''),
            )

    def _tell(self, auction: Auction, awards: Sequence[Award], now: Instant) -> None:
        awarded = {award.task_id: award.robot for award in awards}
        left = [task_id for task_id in auction.lots if task_id not in awarded]
        self._lots.declined(left)
        counts = Counter(strays=self._strays, doubles=auction.doubles)
        self._strays = 0
        self._outbox.report(
            'auction_closed',
            severity=Severity.INFO if awards else Severity.DEBUG,
            detail=f'{len(awards)} of {len(auction.lots)} tasks awarded',
            data={
                'auction': auction.number,
                'tasks': len(auction.lots),
                'invited': sorted(auction.invited),
                'answered': sorted(auction.answers),
                'awarded': awarded,
                'refusals': {task_id: auction.refusals(task_id) for task_id in left[:4]},
                'took_s': round(now.steady - self._called_at, 4),
                **counts,
            },
        )
