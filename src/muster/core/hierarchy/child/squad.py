# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A squad of robots as the group above sees it."""

from __future__ import annotations

import itertools
import math
from collections.abc import Mapping, Sequence
from functools import partial

import msgspec

from muster.core.allocation import bidder
from muster.core.allocation.capabilities import unfilled
from muster.core.allocation.foresight import foresee
from muster.core.allocation.formulation import Circumstances, Formulation, Work, formulate
from muster.core.allocation.messages import Bid, Lot, RobotModel
from muster.core.allocation.outline import planned_work
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.leader.help_notes import help_notes
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.planning.planner import Planner, work_of
from muster.core.coordinator.requests.rescue import fallen_among
from muster.core.hierarchy.base.summary import merge
from muster.core.ledger.commands import NoteHelp
from muster.core.ledger.controls import Restarts, count_restarts
from muster.core.ledger.state import Parting
from muster.core.ledger.task import Task
from muster.core.membership.clocks import Reading
from muster.core.membership.units import Headcount, RobotSchedule, Summary
from muster.core.membership.watch import Watch
from muster.core.model_versions import ModelReport
from muster.core.services.interface import Services
from muster.core.squads.forming import halve, reunite
from muster.core.squads.sizes import SizeLimits
from muster.core.types import (
    Blocker,
    GroupId,
    Instant,
    Pose2D,
    RobotId,
    RobotProfile,
    TaskId,
    TaskSpec,
    TaskState,
)

MOST_LISTED = 16
"""Robots whose schedules a summary lists: its size must not grow with the team."""
NOMINAL_WAY_S = 10.0
"""[s] on the way to a task, for a backlog that need not be exact."""


class Squad:
    """Led by this robot.

    Parameters
    ----------
    watch : the leader's, of its robots.
    sizes : that squads should have.
    """

    def __init__(self, coordinator: Coordinator, watch: Watch, sizes: SizeLimits) -> None:
        self._coordinator = coordinator
        self._config = coordinator.config
        self.replica = coordinator.replica
        self._roster = Roster(coordinator.config, coordinator.ledger)
        self._watch = watch
        self._planning = Planner(coordinator.config, coordinator.ledger)
        self._sizes = sizes
        self._parted: tuple[frozenset[RobotId], tuple[RobotId, ...]] = (frozenset(), ())
        """For whom the surplus was worked out, and what it is."""

    @property
    def _planner(self) -> Planner:
        if self._planning.team.roadmap is not self._config.roadmap:
            self._planning.take_site()
        return self._planning

    @property
    def name(self) -> GroupId:
        return self._config.profile.squad

    @property
    def services(self) -> Services:
        return self._coordinator.leader_services

    def summary(self, now: Instant) -> Summary:
        """How its robots fare."""
        able = [self._model(robot) for robot in self._roster if self._is_able(robot, now)]
        to_come = [self._to_come(model) for model in able]
        bodies = sum(not has.is_witness for has in self._roster.values())
        unfit = [Summary(unfit=1, speed_factor=0.0)] * (bodies - len(able))
        whole = merge([*map(self._summary_of, able, to_come), *unfit])
        listed = zip(able[:MOST_LISTED], to_come, strict=False)
        schedules = tuple(self._schedule_of(model, tasks, now) for model, tasks in listed)
        return msgspec.structs.replace(whole, schedules=schedules, released=self._released())

    def _released(self) -> dict[RobotId, int]:
        """The squad's last robot keeps its vote."""
        ledger, members = self.replica.ledger, self.replica.raft.membership
        return {
            robot: number
            for robot, number in ledger.duty.leaving.items()
            if not (
                ledger.count_held(robot)
                or any(x.robot == robot for x in ledger.reservations.values())
            )
            and (not members.is_voter(robot) or members.voters == (robot,))
        }

    def crews(self) -> dict[GroupId, dict[RobotId, RobotProfile]]:
        """Who belongs to it: also who is to go to another squad, for as long as it has not arrived
        there. Who was admitted may lose its way, and counts once it is heard."""
        ledger = self.replica.ledger
        gone = {one for one, step in ledger.moving.items() if step is Parting.ARRIVED}
        gone |= (ledger.leaving - ledger.moving.keys()) | ledger.tickets.keys()
        return {self.name: {one: has for one, has in self._roster.items() if one not in gone}}

    def common_features(self, now: Instant) -> int:
        """The ledger features that all its robots have."""
        return self._roster.common_features(now.steady - self.replica.raft.elected_at)

    def headcount(self, now: Instant) -> Headcount:
        """Who is there, and who is too many."""
        ledger = self.replica.ledger
        leaving = tuple(one for one in self._roster if one in ledger.leaving)
        heard = [one for one in self._roster if self._is_heard(one, now)]
        staying = [one for one in heard if one not in leaving]
        awaited = [
            one for one in self._roster if one not in ledger.roster or one in ledger.tickets
        ]
        return Headcount(
            robots=len(staying) + len(awaited),
            parting=len(heard) - len(staying),
            leaving=leaving,
            surplus=self._surplus(staying),
        )

    def fallen(self, now: Instant) -> dict[RobotId, Pose2D]:
        """Who of it lies on the floor, and where."""
        return fallen_among(self._roster, self._watch, now)

    def blockers(self, now: Instant) -> tuple[Blocker, ...]:
        """Blockers that its robots are, or have met."""
        return self._coordinator.own_blockers

    def model_reports(self, now: Instant) -> tuple[ModelReport, ...]:
        """What the robots beneath that are heard say of roll-outs."""
        return self._watch.model_reports(now.steady)

    def help_notes(self, now: Instant) -> tuple[NoteHelp, ...]:
        """The requests for help that its robots make, and those that are over."""
        return help_notes(self.replica.ledger, self._watch.asking.values(), False, now.node)

    def clock_readings(self) -> tuple[Reading, ...]:
        return self._coordinator.clock_readings()

    def restarts(self, now: Instant) -> Restarts | None:
        return count_restarts(self.replica.ledger)

    def silent(self, now: Instant) -> tuple[RobotId, ...]:
        """Who of it is not heard."""
        return tuple(one for one in self._roster if not self._watch.is_alive(one, now.steady))

    def _surplus(self, heard: Sequence[RobotId]) -> tuple[RobotId, ...]:
        """The half without the leader, so that the squad goes on as it is led. The first begins
        the new squad, and should be fit."""
        if len(heard) <= self._sizes.most_robots:
            return ()
        if self._parted[0] != frozenset(heard):
            robots = {robot: self._roster[robot] for robot in heard}
            places = {robot: self._model(robot).report.pose for robot in heard}
            mine, others = halve(robots, places)
            if self._sizes.keeps_partners:
                reunite((mine, others), robots, places)
            if self._config.me in others:
                mine, others = others, mine
            others.sort(key=lambda one: not self._model(one).report.is_fit)
            self._parted = (frozenset(heard), tuple(others))
        return self._parted[1]

    def is_deferred(self, task_id: TaskId) -> bool:
        """Whether a pending task waits only for an allocator plug-in's decision."""
        return self._coordinator.is_deferred(task_id)

    def prices(self, lots: Sequence[Lot], now: Instant) -> tuple[float, ...]:
        """What each lot would add to the schedule of the robots that could do it cheapest.

        The team may offer what the squad has not let go of yet: it counts as gone.
        """
        robots = [self._model(robot) for robot in self._roster if self._is_able(robot, now)]
        works = [Work(lot.task_id, lot.spec) for lot in lots]
        at = self._planner.circumstances(works, now.node)
        offered = {lot.task_id for lot in lots}
        held = {
            robot.robot: [work for work in self._held(robot) if work.task_id not in offered]
            for robot in robots
        }
        team, running = self._planner.team, self._planner.running
        ranks = partial(self._priorities, works) if self.replica.ledger.sequences else None
        bids = self._foreseen(robots, held, works, at) or [
            bidder.price(team, one, held[one.robot], works, at, {}, running(one), ranks)
            for one in robots
        ]
        if self._config.obstructions.all:
            bids = [self._unless_blocked(*pair, lots) for pair in zip(robots, bids, strict=True)]
        return tuple(
            _price(lot.spec, [row[place] for row in bids]) for place, lot in enumerate(lots)
        )

    def _priorities(self, lots: Sequence[Work], stated: Formulation) -> list[int]:
        """Of each slot, so that a full schedule has room for the front of a sequence."""
        ledger, specs = self.replica.ledger, {lot.task_id: lot.spec for lot in lots}
        return [
            (ledger.turns.get(one) or specs.get(one) or ledger.tasks[one].spec).priority
            for one, _ in stated.slots
        ]

    def _unless_blocked(
        self, model: RobotModel, bids: Sequence[Bid], lots: Sequence[Lot]
    ) -> tuple[Bid, ...]:
        whys = (self._planner.blocked(model.report.pose, x.task_id, x.spec) for x in lots)
        return tuple(Bid(refusal=why) if why else bid for why, bid in zip(whys, bids, strict=True))

    def _foreseen(
        self,
        robots: Sequence[RobotModel],
        held: Mapping[RobotId, Sequence[Work]],
        lots: Sequence[Work],
        at: Circumstances,
    ) -> list[tuple[Bid, ...]]:
        """All bids from one problem, which is quicker than one for each robot. None where a lot
        might displace or interrupt a task."""
        top, team = max((lot.spec.priority for lot in lots), default=0), self._planner.team
        works = [*itertools.chain(*held.values()), *lots]
        if (
            not robots
            or any(work.size > 1 for work in works)
            or any(len(some) >= team.auction.schedule_capacity for some in held.values())
            or any(self._planner.would_interrupt(one, top) for one in robots)
        ):
            return []
        paths = {robot: [work.task_id for work in some] for robot, some in held.items()}
        stated = formulate(team, robots, paths, {work.task_id: work for work in works}, at)
        return list(foresee(team, robots, stated, lots).values())

    def _is_heard(self, robot: RobotId, now: Instant) -> bool:
        is_present = self.replica.ledger.is_present(robot)
        return is_present and self._watch.is_alive(robot, now.steady)

    def _is_able(self, robot: RobotId, now: Instant) -> bool:
        seen = self._watch.sighting(robot)
        ledger = self.replica.ledger
        return (
            seen is not None
            and seen.report.is_fit
            and not seen.report.is_limping
            and robot not in ledger.leaving
            and not ledger.duty.reason_to_pass_over(robot)
            and self._is_heard(robot, now)
        )

    def _model(self, robot: RobotId) -> RobotModel:
        seen = self._watch.sighting(robot)
        assert seen is not None
        return RobotModel(robot=robot, report=seen.report, outlook=seen.outlook)

    def _held(self, model: RobotModel) -> list[Work]:
        return [work_of(task) for task in self._to_come(model)]

    def _to_come(self, model: RobotModel) -> list[Task]:
        return [
            task
            for task in self.replica.ledger.held_by(model.robot)
            if task.state is TaskState.AWARDED and task.id != model.outlook.task_id
        ]

    def _schedule_of(self, model: RobotModel, to_come: list[Task], now: Instant) -> RobotSchedule:
        robot, report, outlook = model.robot, model.report, model.outlook
        is_nominal = not (report.lost_capabilities or report.limits or report.speed_factor < 1)
        tasks = tuple(task.id for task in to_come)
        is_predictable = is_nominal and self._watch.is_foreseeable(robot, now.steady)
        return RobotSchedule(
            robot,
            outlook.pose,
            outlook.free_in_s,
            tasks,
            is_predictable,
            report.pace,
            percent=int(100 * min(1.0, report.battery) + 1e-6),
            is_busy=bool(self.replica.ledger.count_held(robot)),
            at=report.pose if self._config.stations else None,
        )

    def _summary_of(self, model: RobotModel, to_come: list[Task]) -> Summary:
        report, running = model.report, self._planner.running(model)
        if model.outlook.is_held_up and not self._planner.would_interrupt(model, 255):
            return Summary(robots=1, capacity=len(to_come) + bool(running), at=report.pose)
        has = self._roster[model.robot]
        left = [name for name in has.capabilities if name not in report.lost_capabilities]
        amounts = dict(has.quantities)
        for name, limit in report.limits.items():
            amounts[name] = min(limit, amounts.get(name, 0.0))
        skills, learned = self._config.skills, self._planner.team.learned()
        way_s = NOMINAL_WAY_S * (report.pace.time if report.pace else 1.0)
        ahead_s = sum(
            way_s + planned_work(task.spec, skills, 0.0, learned, 0.0)[0] for task in to_come
        )
        return Summary(
            robots=1,
            capacity=self._config.auction.schedule_capacity + 1,
            backlog_s=model.outlook.free_in_s + ahead_s,
            at=report.pose,
            capabilities=dict.fromkeys(left, 1),
            quantities=amounts,
            speed_factor=report.speed_factor,
            pace=report.pace,
        )


def _price(spec: TaskSpec, bids: Sequence[Bid]) -> float:
    """Of the cheapest robots that can fill all roles between them; ``inf`` when none can."""
    if spec.robots_needed <= 1:
        return min(
            (bid.cost for bid in bids if not bid.refusal and bid.role & 1), default=math.inf
        )
    costs = sorted((bid.cost, bid.role) for bid in bids if not bid.refusal)
    roles = range(spec.robots_needed)
    for count in range(len(roles), len(costs) + 1):
        able = [[cost[1] >> role & 1 for cost in costs[:count]] for role in roles]
        if not unfilled(able):
            return max(cost for cost, _ in costs[:count])
    return math.inf
