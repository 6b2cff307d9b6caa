# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plans for the robots of several squads at once: to split a backlog, and to trade between them.

The plan knows each robot's place, abilities and schedule, but not its battery or its own costs. It
says only which squad should have a task. That squad's auction, which knows every constraint, picks
the robot. A trade needs no command of its own: the squad that has the task is asked to return it
unless it has begun, and the dealer gives it out as planned.

The plan covers loose tasks below priority 200:

- Tasks that a squad holds can move to another squad, at a cost of `stability_s`. A task is not
  moved if it is about to start, if it was just moved, or if its robot is degraded or has custom
  costs.
- Pending tasks wait until their planned squad has room. This needs numba, and applies only if the
  plan includes all of the parent's robots.

A task that starts just as it is returned is stopped, and is done again without losing a retry.
Squads under different parents do not trade.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from muster.core.allocation import search
from muster.core.allocation.capabilities import shortfall
from muster.core.allocation.detours import detours
from muster.core.allocation.formulation import TeamProfile
from muster.core.allocation.mission_profile import kinds_of, skill_of
from muster.core.allocation.outline import UNKNOWN_SKILL
from muster.core.allocation.priority import HIGH_PRIORITY, priority_factors
from muster.core.allocation.problem import Problem, make_problem
from muster.core.coordinator.base.effects import Search
from muster.core.coordinator.base.events import SearchEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.planning.backlog_plan import LONGEST, is_loose
from muster.core.coordinator.planning.batch import BATCH_TASKS
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.kernel import is_compiled
from muster.core.ledger.ranking.ranks import Ranks
from muster.core.ledger.ranking.shortlist import front_of
from muster.core.ledger.task import Task
from muster.core.membership.units import RobotSchedule
from muster.core.services.learning.types.corrections import STATED
from muster.core.types import GroupId, Instant, Pose2D, RobotId, RobotProfile, TaskId, TaskState

MOST_ROBOTS, MOST_HELD, MOST_PENDING = 32, 300, 200
"""These bound the work, which must not delay the leader's heartbeats."""
PERIOD_S = 2.0
"""[s] between searches."""
VALID_S = 3.0
"""[s] for which a plan is followed."""
HOLDS_S, BATCH_SEARCH_S = 0.45, 0.3
"""[s] for which a batch waits for its plan at most, and for which that is searched."""
IMMINENT_S = 2.0
"""[s] before its start from which a task stays where it is."""
SETTLES_S = 20.0
"""[s] for which a task that was traded is not traded again."""

Crews = Callable[[], Mapping[GroupId, Mapping[RobotId, RobotProfile]]]


class _Robot(NamedTuple):
    squad: GroupId
    profile: RobotProfile
    schedule: RobotSchedule


@dataclass(frozen=True)
class _Search:
    number: int
    robots: Sequence[_Robot]
    tasks: Sequence[Task]
    before: search.Plan
    holds_until: float


class TeamPlan:
    """Kept by the leader of a group of squads for one term."""

    def __init__(
        self,
        team: TeamProfile,
        group: GroupId,
        replica: Replica,
        attendance: Attendance,
        crews: Crews,
        outbox: Outbox,
    ) -> None:
        self.team = team
        self.learned = team.learned
        self._group = group
        self._ledger = replica.ledger
        self._ranks = Ranks(replica.ledger, team.auction.aging_s, team.auction.promote_after_s)
        self._attendance = attendance
        self._crews = crews
        self._outbox = outbox
        self._number = replica.raft.term << 20
        self._search: _Search | None = None
        self._next_at = self._batch_at = -math.inf
        self._squads: dict[TaskId, GroupId] = {}
        """Where tasks are to go, those that come early in a route first."""
        self._asked_back: list[Task] = []
        self._valid_until = -math.inf
        self._traded_at: dict[TaskId, float] = {}
        self._unmeasured: Iterator[Pose2D] | None = None

    def squads(self, now: Instant) -> Mapping[TaskId, GroupId]:
        """The squad for each task that is pending or being traded."""
        return self._squads if now.steady < self._valid_until else {}

    def asked_back(self, squad: GroupId, now: Instant) -> tuple[tuple[TaskId, int], ...]:
        """The attempts that a squad is to return."""
        if now.steady >= self._valid_until:
            return ()
        held = (one for one in self._asked_back if self._ledger.holds(squad, one.id, one.attempt))
        return tuple((one.id, one.attempt) for one in held)

    def holds_up(self, now: Instant) -> bool:
        """Whether the pending tasks are a batch that is being planned; begins that if so."""
        if self._search is None and now.steady >= self._batch_at:
            planned = self.squads(now)
            if sum(task.id not in planned for task in self._candidates()) < BATCH_TASKS:
                return False
            if not self._has_distances(now):
                return True
            if sum(task.id not in planned for task in self._pending()) >= BATCH_TASKS:
                self._batch_at = now.steady + PERIOD_S
                self._begin(now, now.steady + HOLDS_S)
        return self._search is not None and now.steady < self._search.holds_until

    def tick(self, now: Instant) -> None:
        """Search again if it is time. Call while no tasks are being given out."""
        if now.steady >= self._next_at and self._has_distances(now):
            self._begin(now, -math.inf)

    def searched(self, event: SearchEnded, now: Instant) -> None:
        one, plan = self._search, event.plan
        if one is None or event.number != one.number:
            return
        self._search = None
        if plan is None:
            return
        visits = sorted(
            (position, robot, slot)
            for robot, route in enumerate(plan.routes)
            for position, slot in enumerate(route)
        )
        is_worth_trading = one.before.cost - plan.cost >= self.team.auction.stability_s
        self._squads, self._asked_back, self._valid_until = {}, [], now.steady + VALID_S
        for _, robot, slot in visits:
            task, squad = one.tasks[slot], one.robots[robot].squad
            if self._ledger.tasks.get(task.id) is not task or (
                task.robot == squad and task.is_held
            ):
                continue
            if task.is_held and is_worth_trading:
                self._asked_back.append(task)
                self._traded_at[task.id] = now.steady
            if is_worth_trading or not task.is_held:
                self._squads[task.id] = squad

    def _has_distances(self, now: Instant) -> bool:
        """Measure a part of what the next plan needs. On a large site, all at once would delay
        the heartbeats. Returns whether that is finished."""
        self._unmeasured = self._unmeasured or self._poses(now)
        if self.team.roadmap.precompute(self._unmeasured):
            self._unmeasured = None
        return self._unmeasured is None

    def _poses(self, now: Instant) -> Iterator[Pose2D]:
        schedules = [one.schedule for one in self._robots(now)[0]]
        held = (self._ledger.tasks.get(task_id) for one in schedules for task_id in one.tasks)
        for task in (*self._candidates(), *filter(None, held)):
            yield from filter(None, map(self.team.roadmap.pose_of, task.spec.stops))
        yield from (one.free_at for one in schedules)

    def _begin(self, now: Instant, holds_until: float) -> None:
        self._next_at, self._search = now.steady + PERIOD_S, None
        self._traded_at = {
            task_id: at for task_id, at in self._traded_at.items() if now.steady - at < SETTLES_S
        }
        robots, is_everybody = self._robots(now)
        if len({one.squad for one in robots}) < 2 or self.team.auction.trade_budget_s <= 0:
            return
        tasks: list[Task] = []
        routes: list[range] = []
        movable: list[bool] = []
        for robot in robots:
            held = list(self._held_by(robot))
            routes.append(range(len(tasks), len(tasks) + len(held)))
            tasks += held
            movable += (self._is_movable(task, robot) for task in held)
        pending = self._pending() if is_everybody else []
        if (
            not all(one.schedule.is_predictable for one in robots)
            and len(pending) <= 3 * BATCH_TASKS
        ):
            pending = []  # the squads can price these, with what only their robots know
        tasks, movable = [*tasks, *pending], [*movable, *(True for _ in pending)]
        if not any(movable):
            return
        problem = self._problem(robots, tasks, routes)
        fresh = range(len(tasks) - len(pending), len(tasks))
        before = search.plan_of(problem, routes)
        if pending:
            before = search.plan_of(problem, search.construct(problem, before, fresh).routes)
        if math.isfinite(before.cost):
            self._number += 1
            self._search = _Search(self._number, robots, tasks, before, holds_until)
            budget_s, mask = self.team.auction.trade_budget_s, np.array(movable, dtype=np.bool_)
            budget_s = BATCH_SEARCH_S if holds_until > now.steady else budget_s
            self._outbox.search(Search(self._number, problem, before, mask, budget_s, self._group))

    def _robots(self, now: Instant) -> tuple[list[_Robot], bool]:
        """Of the least and the most loaded squads, and whether these are all that can work."""
        summaries, crews = self._attendance.summaries, self._crews()
        able = [unit for unit in self._attendance.present(now) if summaries[unit].robots]
        squads = sorted(able, key=lambda unit: (summaries[unit].backlog_s, unit))
        robots: list[_Robot] = []
        for turn in range(len(squads)):
            squad = squads.pop(-(turn % 2))
            crew = crews.get(squad, {})
            listed = (one for one in summaries[squad].schedules if one.robot in crew)
            more = [*robots, *(_Robot(squad, crew[one.robot], one) for one in listed)]
            if len(more) > MOST_ROBOTS or sum(len(x.schedule.tasks) for x in more) > MOST_HELD:
                break
            robots = more
        return robots, len(robots) == sum(summaries[unit].robots for unit in able)

    def _held_by(self, robot: _Robot) -> Iterator[Task]:
        for task in filter(None, map(self._ledger.tasks.get, robot.schedule.tasks)):
            is_held = task.state is TaskState.AWARDED and task.robot == robot.squad
            if is_held and self._has_place(task):
                yield task

    def _pending(self) -> list[Task]:
        return [task for task in self._candidates() if self._has_place(task)]

    def _candidates(self) -> list[Task]:
        waiting = front_of(self._ledger, MOST_PENDING) if is_compiled() else ()
        return self._ranks.sorted(filter(self._is_free, waiting))[:MOST_PENDING]

    def _is_free(self, task: Task) -> bool:
        is_ordered = task.id in self._ledger.turns
        return is_loose(task) and task.spec.priority < HIGH_PRIORITY and not is_ordered

    def _has_place(self, task: Task) -> bool:
        outline = self.team.outlines.of(task.spec)
        return outline.is_known and outline.entry is not None

    def _is_movable(self, task: Task, robot: _Robot) -> bool:
        schedule = robot.schedule
        is_imminent = schedule.tasks[0] == task.id and schedule.free_in_s < IMMINENT_S
        is_staying = is_imminent or task.id in self._traded_at
        return self._is_free(task) and schedule.is_predictable and not is_staying

    def _problem(
        self, robots: Sequence[_Robot], tasks: Sequence[Task], routes: Sequence[range]
    ) -> Problem:
        team, auction = self.team, self.team.auction
        stated = [team.motion.of(one.profile.motion) for one in robots]
        outlines = [team.outlines.of(task.spec).walked_by(stated) for task in tasks]
        poses = [one.schedule.free_at for one in robots]
        poses += [pose for one in outlines for pose in (one.entry, one.exit) if pose is not None]
        places = {pose: number for number, pose in enumerate(dict.fromkeys(poses))}
        numbers = [places[pose] for pose in poses]
        motions = [x.at(one.schedule.pace) for x, one in zip(stated, robots, strict=True)]
        metres = team.roadmap.matrix(list(places))
        if (learned := team.learned()) is not STATED:
            metres = learned.matrix(metres, list(places))
        is_held = np.array([task.is_held for task in tasks])
        holders = np.array([task.robot for task in tasks])
        is_trade = is_held & (np.array([[one.squad] for one in robots]) != holders)
        is_predictable = np.array([[one.schedule.is_predictable] for one in robots])
        eligible = self._abilities(robots, tasks) & (is_predictable | ~is_held)
        own = [team.roadmap_of(one.profile) for one in robots]
        detour_m = detours(team.roadmap, own, poses[: len(robots)], [task.spec for task in tasks])
        eligible &= np.isfinite(detour_m)
        for row, route in zip(eligible, routes, strict=True):
            row[route] = True
        priorities = [task.spec.priority for task in tasks]
        factors = priority_factors(list(map(self._ranks.of, tasks)))
        return make_problem(
            metres,
            numbers[: len(robots)],
            numbers[len(robots) :: 2],
            exit=numbers[len(robots) + 1 :: 2],
            ready=[one.schedule.free_in_s for one in robots],
            speed=[one.speed for one in motions],
            joules_per_m=[one.walking_w / one.speed for one in motions],
            idle_w=[one.idle_w for one in motions],
            max_tasks=[max(LONGEST, len(route)) for route in routes],
            inner_m=[one.inner_m for one in outlines],
            work_s=[one.work_s for one in outlines],
            weight=factors * np.maximum(priorities, 1) / 100,
            eligible=eligible,
            private=auction.stability_s * factors * is_trade,
            w_sum=auction.weight_sum,
            w_max=auction.weight_max,
            w_latency=auction.weight_latency,
            w_energy=auction.energy_weight,
        )

    def _abilities(self, robots: Sequence[_Robot], tasks: Sequence[Task]) -> NDArray[np.bool_]:
        """(robots, tasks) whether a robot has what a task takes."""
        known: dict[object, list[bool]] = {}
        columns = []
        for spec in (task.spec for task in tasks):
            key = (kinds_of(spec), spec.capabilities, tuple(spec.quantities.items()))
            if key not in known:
                skill = skill_of(spec, self.team.skills) or UNKNOWN_SKILL
                known[key] = [
                    not shortfall(spec, skill, None, has.capabilities, has.quantities)
                    for _, has, _ in robots
                ]
            columns.append(known[key])
        return np.transpose(np.array(columns, dtype=np.bool_))
