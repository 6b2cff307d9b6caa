# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which unit gets which task: the upper half of an auction in two levels.

The summaries of all units say which few of them look best for a task. Their leaders are asked what
it would cost the robot that can do it cheapest, and the lowest price wins; which robot does it is
for an auction in the squad to say. A batch, a backlog and tasks that are being traded go where the
`TeamPlan` has them. Where very much waits and there is no plan, the summaries alone decide: what
counts then is that every squad gets its share soon. Tasks of lower priority take up no room: a
full squad takes an urgent task, and returns what that displaces.

The parent asks for prices for at most 48 tasks, highest priorities first. A squad returns a task
that it cannot place within 3 s.

Predecessors, deadlines and closed lanes work across squads.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from itertools import groupby

from muster.core.allocation.formulation import LAST_CHANCE_COST
from muster.core.allocation.messages import Lot, Offer, Prices
from muster.core.allocation.priority import may_interrupt
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.leader.station_chooser import CHOICE_KEY
from muster.core.coordinator.planning.backlog_plan import is_loose
from muster.core.coordinator.planning.batch import BatchWindow
from muster.core.coordinator.planning.site_rules import body_of, rules_around_load
from muster.core.coordinator.requests.company import is_for_vehicle
from muster.core.coordinator.requests.reception import REQUEST_KEY
from muster.core.hierarchy.base.summary import guess
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.hierarchy.parent.order_book import as_ordered, urgency
from muster.core.hierarchy.parent.team_plan import TeamPlan
from muster.core.ledger.commands import Award, AwardTasks, RecallTask
from muster.core.ledger.hand_over.turns import withheld
from muster.core.ledger.ranking.ranks import Ranks
from muster.core.ledger.ranking.shortlist import Shortlist, front_of
from muster.core.ledger.task import Task
from muster.core.queues import AGES
from muster.core.services.interface import Services
from muster.core.types import GroupId, Instant, RobotId, TaskId, TaskState

ASKED = 3
"""Units that are asked about a task."""
MOST_ASKED_LOTS = 48
"""Where more tasks wait, units are asked only about the highest priorities that fit."""
MOST_DEALT = 1000
"""Tasks given out in one entry."""
SHUNNED_S = 60.0
"""Added to the price of a unit that has failed at the task or from which an operator took it."""
REST_S = 3.0
"""A unit that gave a task back is not given it again sooner."""
GATHERING_S = 0.35
"""[s] for the rest of a batch to arrive, before any of it is given out."""
_KEY = 'deal'
_AWAITED = _KEY, CHOICE_KEY
"""The entries that the next auction waits for."""

Company = tuple[Task, ...]
"""Tasks that set out together, or one that does not."""


@dataclass
class _Round:
    number: int
    closes_at: float
    companies: list[Company]
    asked: set[GroupId]
    costs: dict[TaskId, dict[GroupId, float]] = field(default_factory=lambda: defaultdict(dict))
    lots: dict[GroupId, tuple[TaskId, ...]] = field(default_factory=dict)


class Dealer:
    """For one leader of a group of units."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        attendance: Attendance,
        outbox: Outbox,
        plan: TeamPlan,
        services: Services,
        has_robot: Callable[[GroupId, RobotId], bool] = lambda unit, robot: True,
    ) -> None:
        self._has_robot = has_robot
        self._services = services
        self._offered: set[TaskId] = set()
        """In the last round. A hand-over that nobody took then lets others go first."""
        self._config = config
        self._replica = replica
        self._ledger = replica.ledger
        self._shortlist = Shortlist(replica.ledger)
        self._ranks = Ranks(replica.ledger, config.auction.aging_s, config.auction.promote_after_s)
        self._attendance = attendance
        self._outbox = outbox
        self._round: _Round | None = None
        self._plan = plan
        self._batch = BatchWindow(GATHERING_S)
        self._number = 0
        self._next_at = -math.inf
        self._given_back: dict[tuple[TaskId, GroupId], float] = {}

    def wake(self) -> None:
        """Something has changed: do not wait for the next try."""
        self._next_at = -math.inf

    def returned(self, task_id: TaskId, unit: GroupId, now: Instant) -> None:
        """A unit could not do a task after all. One of a sequence that it was told to stop, such
        as for an amendment, goes back there at once."""
        task = self._ledger.tasks.get(task_id)
        if not (task and task.trouble and task_id in self._ledger.turns):
            self._given_back[task_id, unit] = now.steady + REST_S

    def priced(self, prices: Prices) -> None:
        """A unit's answer to the offer that is open; others are out of date."""
        one = self._round
        if (
            one is None
            or (prices.term, prices.number) != (self._replica.raft.term, one.number)
            or prices.unit not in one.asked
        ):
            return
        one.asked.discard(prices.unit)
        for task_id, cost in zip(one.lots[prices.unit], prices.costs, strict=False):
            one.costs[task_id][prices.unit] = cost if cost >= 0 else math.inf
            if not 0 <= cost < math.inf and self._is_restricted(prices.unit):
                # Summaries do not show which unit has a robot that may go there: ask others next.
                self._given_back[task_id, prices.unit] = one.closes_at + REST_S

    def _is_restricted(self, unit: GroupId) -> bool:
        """Whether a restriction or its size may keep a robot of a unit from some places."""
        book, summary = self._config.roadmap.rules.local, self._attendance.summaries.get(unit)
        largest = summary.quantities if summary is not None else {}
        return bool(book.restrictions or book.too_narrow(largest, body_of(self._config).radius_m))

    def tick(self, now: Instant) -> None:
        if self._round is not None:
            if not self._round.asked or now.steady >= self._round.closes_at:
                one, self._round = self._round, None
                self._deal(one.companies, one.costs, now)
        elif now.steady >= self._next_at and not any(map(self._replica.is_under_way, _AWAITED)):
            self._open(now)
        is_calm = self._round is None and not self._replica.is_under_way(_KEY)
        if is_calm and now.steady < self._next_at:
            self._plan.tick(now)

    def _open(self, now: Instant) -> None:
        self._next_at = now.steady + self._config.auction.retry_s
        if not self._ledger.waiting_ids():
            self._next_at = math.inf
            return
        arriving = self._replica.count_under_way(REQUEST_KEY)
        is_gathering = self._batch.is_open(front_of(self._ledger), now, arriving)
        if is_gathering or self._plan.holds_up(now):
            self.wake()
            return
        self._given_back = {
            key: until for key, until in self._given_back.items() if until > now.steady
        }
        companies = self._companies(now)
        rooms = {level: self._rooms(now, level) for level in set(map(self._priority, companies))}
        companies = [
            company
            for company in companies
            if self._ledger.vehicles or any(x > 0 for x in rooms[self._priority(company)].values())
        ][:MOST_DEALT]
        guesses = {
            task.id: self._guesses(task, rooms[self._priority(company)])
            for company in companies
            for task in company
        }
        if companies:
            self._ask(companies, guesses, now)

    def _companies(self, now: Instant) -> list[Company]:
        """What can be given out now, the most urgent first, then the oldest."""
        horizon = now.node + self._config.auction.lookahead_s
        tasks = self._ledger.tasks
        seen: set[TaskId] = set()
        found: list[Company] = []
        self._shortlist.rewind()
        for task in self._shortlist.tasks(horizon):
            if task.id in seen:
                continue
            company = self._ledger.setting_out_with(task)
            seen.update(mate.id for mate in company)
            held = [mate for mate in company if mate.is_held]
            for mate in held:
                self._recall(mate, now)
            if not held and all(
                mate.spec.earliest_start_s <= horizon
                and not rules_around_load(mate, self._config, now.node)
                and all(tasks[one].state is TaskState.DONE for one in mate.spec.predecessors)
                for mate in company
            ):
                found.append(company)
        if self._ledger.vehicles:
            later = withheld(self._ledger, (x for one in found for x in one), self._offered)
            found = [company for company in found if company[0].id not in later]
            self._offered = {task.id for company in found for task in company}
        found.sort(key=self._rank, reverse=True)
        return found

    def _recall(self, task: Task, now: Instant) -> None:
        """It is to set out with tasks that wait, so one unit must have them all."""
        reason = 'it is given out anew, with the tasks that it sets out with'
        recall = RecallTask(task.id, task.attempt, reason, now.node)
        self._replica.propose(f'recall {task.id} {task.attempt}', recall)

    def _rooms(self, now: Instant, priority: int) -> dict[GroupId, int]:
        """How many more tasks of a priority each unit could hold."""
        summaries = self._attendance.summaries
        return {
            unit: summaries[unit].capacity
            - sum(
                self._ranks.of(task) >= priority * AGES or self._keeps_its_robot(task, priority)
                for task in self._ledger.held_by(unit)
            )
            for unit in self._attendance.present(now)
        }

    def _keeps_its_robot(self, task: Task, priority: int) -> bool:
        return task.state is TaskState.EXECUTING and not may_interrupt(
            self._config.skills, task.spec, priority
        )

    def _guesses(self, task: Task, units: Mapping[GroupId, int]) -> dict[GroupId, float]:
        config = self._config
        if max(units.values(), default=0) <= 0:
            return {}
        return {
            unit: guess(
                self._attendance.summaries[unit],
                task.spec,
                config.skills,
                config.motion,
                config.roadmap,
                self._plan.learned(),
            )
            for unit in units
            if not task.spec.robot or self._has_robot(unit, task.spec.robot)
        }

    def _ask(
        self,
        companies: list[Company],
        guesses: Mapping[TaskId, Mapping[GroupId, float]],
        now: Instant,
    ) -> None:
        self._number += 1
        lots: dict[GroupId, list[Lot]] = defaultdict(list)
        asked = _worth_asking(companies, self._rank)
        guessed = {task.id: dict(guesses[task.id]) for one in companies[asked:] for task in one}
        planned = self._plan.squads(now)
        for company in filter(None, map(self._for_robots, companies[:asked])):
            if len(company) == 1 and planned.get(company[0].id) in self._totals(company, guesses):
                guessed[company[0].id] = dict(guesses[company[0].id])
                continue
            totals = self._totals(company, guesses)
            for unit in sorted(totals, key=lambda unit: (totals[unit], unit))[:ASKED]:
                lots[unit] += (
                    Lot(task.id, as_ordered(self._ledger.promoted(task), ())) for task in company
                )
        if not lots:
            self._deal(companies, guessed, now)
            return
        closes_at = now.steady + self._config.auction.bid_timeout_s
        one = self._round = _Round(self._number, closes_at, companies, set(lots))
        one.costs.update(guessed)
        for unit, mine in lots.items():
            one.lots[unit] = tuple(lot.task_id for lot in mine)
            offer = Offer(
                term=self._replica.raft.term, number=self._number, at=now.node, lots=tuple(mine)
            )
            self._outbox.send(self._attendance.contacts[unit], offer)

    def _for_robots(self, company: Company) -> Company:
        return tuple(x for x in company if not is_for_vehicle(x, self._config, self._ledger))

    def _totals(
        self, company: Company, costs: Mapping[TaskId, Mapping[GroupId, float]]
    ) -> dict[GroupId, float]:
        """What a company would cost each unit that could do all of it."""
        totals = {}
        for unit in costs.get(company[0].id, ()) if company else ():
            if any(
                unit not in costs.get(task.id, ()) or (task.id, unit) in self._given_back
                for task in company
            ):
                continue
            total = sum(costs[task.id][unit] for task in company)
            for task in company:
                total += SHUNNED_S * (unit in task.avoid) + SHUNNED_S * (unit in task.failed_on)
                if (turn := self._ledger.turns.get(task.id)) is not None:
                    total += LAST_CHANCE_COST * (not self._has_robot(unit, turn.robot))
            if math.isfinite(total):
                totals[unit] = total
        return totals

    def _deal(
        self,
        companies: list[Company],
        costs: Mapping[TaskId, Mapping[GroupId, float]],
        now: Instant,
    ) -> None:
        """Give each company to whom it costs least. What a unit gets makes it dearer for the
        next."""
        rooms = {level: self._rooms(now, level) for level in set(map(self._priority, companies))}
        dealt: Counter[GroupId] = Counter()
        load: dict[GroupId, float] = defaultdict(float)
        awards: list[Award] = []
        planned = self._plan.squads(now)
        turn = {task_id: place for place, task_id in enumerate(planned)}
        companies = sorted(companies, key=lambda one: (-self._rank(one), _turn(one[0], turn)))
        known = self._ledger.tasks  # a task may have changed while its price was asked for
        companies = [one for one in companies if all(known[task.id] is task for task in one)]
        tasks = [task for one in companies for task in one]
        offers = {k: x for one in self._services for k, x in one.costs(tasks, now).items()}
        for whole in companies:
            company, driven = self._for_robots(whole), self._to_vehicles(whole, offers, dealt)
            if len(company) + len(driven) < len(whole):
                continue
            able = self._totals(company, costs)
            totals = {
                unit: total
                for unit, total in able.items()
                if rooms[self._priority(whole)].get(unit, 0) - dealt[unit] >= len(company)
            }
            if len(driven) == len(whole):
                if all(driven[0].cost < total + load[one] for one, total in totals.items()):
                    awards += driven
                    dealt.update(one.robot for one in driven)
                    continue
                driven = []
            if not totals:
                continue
            is_planned = len(company) == 1 and planned.get(company[0].id) in able
            cheapest = min(totals, key=lambda one: (totals[one] + load[one], one))
            unit = planned[company[0].id] if is_planned else cheapest
            if unit not in totals:
                continue  # it waits for room there, or for the next round
            summary = self._attendance.summaries[unit]
            dealt[unit] += len(company)
            dealt.update(one.robot for one in driven)
            awards += driven
            new_s = max(totals[unit] - summary.backlog_s * len(company), 1.0)
            load[unit] += new_s / max(summary.robots, 1)
            reason = (
                f'the plan of the team has it in {unit}' if is_planned else _reason(unit, totals)
            )
            awards += (
                Award(task.id, task.attempt + 1, unit, round(totals[unit], 1), reason)
                for task in company
            )
        if awards:
            self._replica.propose(_KEY, AwardTasks(tuple(awards), now.node, self._paths(awards)))
            self.wake()

    def _to_vehicles(
        self,
        company: Company,
        offers: Mapping[TaskId, Mapping[RobotId, float]],
        busy: Iterable[str],
    ) -> list[Award]:
        """The cheapest free vehicle for each task that has one. Each gets one task in a round."""
        awards: list[Award] = []
        for task in sorted(
            (x for x in company if x.id in offers), key=lambda x: len(offers[x.id])
        ):
            totals = self._totals((task,), offers)
            if free := totals.keys() - {*busy, *(one.robot for one in awards)}:
                cost, name = min((round(totals[one], 1), one) for one in free)
                reason = f'it costs the vehicle {name} {cost:.0f}, and nobody who has room less'
                awards.append(Award(task.id, task.attempt + 1, name, cost, reason))
        return awards

    def _paths(self, awards: Iterable[Award]) -> dict[RobotId, tuple[TaskId, ...]]:
        """A vehicle does its most urgent task first."""
        ledger, paths = self._ledger, {}
        for award in (one for one in awards if one.robot in ledger.vehicles):
            tasks = (*ledger.held_by(award.robot), ledger.tasks[award.task_id])
            paths[award.robot] = tuple(x.id for x in sorted(tasks, key=urgency, reverse=True))
        return paths

    def _priority(self, company: Company) -> int:
        return self._rank(company) // AGES

    def _rank(self, company: Company) -> int:
        return max(max(self._ranks.of(task), urgency(task) * AGES) for task in company)


def _turn(task: Task, planned: Mapping[TaskId, int]) -> float:
    """What a plan cannot cover goes before it, and what it has no room for after it."""
    return planned.get(task.id, math.inf if planned and is_loose(task) else -1)


def _worth_asking(companies: list[Company], rank: Callable[[Company], int]) -> int:
    """How many of the first companies the units price: whole priorities, while they fit."""
    count = lots = 0
    for _, group in groupby(companies, rank):
        alike = list(group)
        lots += sum(map(len, alike))
        if lots > MOST_ASKED_LOTS:
            break
        count += len(alike)
    return count


def _reason(unit: GroupId, totals: Mapping[GroupId, float]) -> str:
    others = sorted((total, one) for one, total in totals.items() if one != unit)
    if not others:
        return f'only {unit} could take it'
    total, one = others[0]
    return f'it costs {unit} {totals[unit]:.0f}; the next would have been {one} with {total:.0f}'
