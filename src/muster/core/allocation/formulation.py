# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stating a team's situation as an allocation problem in numbers.

A leader states it for all robots that it hears, from their models; a robot that bids states it for
itself alone. Both go through here, so that the same task costs the same, whoever works it out. A
task for k robots becomes k slots of one group, one for each role.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from operator import attrgetter

import msgspec
import numpy as np

from muster.core.allocation.capabilities import in_words, shortfall
from muster.core.allocation.config import AUCTION, AuctionConfig, MotionProfile, SkillProfile
from muster.core.allocation.detours import detours
from muster.core.allocation.messages import RobotModel
from muster.core.allocation.mission_profile import kinds_of, missing_skill, skill_of
from muster.core.allocation.outline import Outlines
from muster.core.allocation.problem import Ints, Problem, make_problem
from muster.core.allocation.search import Plan, plan_of
from muster.core.allocation.tables import NEVER, Tables, tables
from muster.core.load_kinds import LoadKinds
from muster.core.services.learning.types.corrections import STATED, Corrections
from muster.core.site.roadmap import Roadmap
from muster.core.site.sizes import FITS_ANY_SITE_M
from muster.core.types import Pose2D, RobotId, RobotProfile, TaskId, TaskSpec

SECOND_CHANCE_COST = 60.0
"""[s] added to the cost of a task for a robot on which it failed before: others go first, but it
may still win."""


LAST_CHANCE_COST = 3600.0
"""[s] added for a robot from which an operator has taken the task: it has it again only if nobody
else can do it."""


@dataclass(frozen=True)
class TeamProfile:
    """What does not depend on where robots are and what they do."""

    roadmap: Roadmap
    motion: MotionProfile
    """Of robots that have none of their own: ask `motion_of`."""
    skills: Mapping[str, SkillProfile]
    auction: AuctionConfig
    robots: Mapping[RobotId, RobotProfile]
    docks: tuple[str, ...] = ()
    can_wait_at: Callable[[Pose2D], bool] = lambda pose: False
    """Whether robots walk there before it is time to begin, and wait."""
    learned: Callable[[], Corrections] = lambda: STATED
    """Gives what the team has learned by now."""
    radius_m: float = 0.25
    """Of robots that state no size."""
    load_kinds: LoadKinds = field(default_factory=dict)

    @property
    def has_restrictions(self) -> bool:
        """Some robots may have to take other routes than `roadmap` gives."""
        book = self.roadmap.rules.local
        return bool(book.restrictions) or book.is_too_narrow(self.robots, self.radius_m)

    def roadmap_of(self, has: RobotProfile, lost: Collection[str] = ()) -> Roadmap:
        """The roadmap with the restrictions that refuse a robot which has lost some capabilities;
        `roadmap` itself if it has them already."""
        book, rules = self.roadmap.rules.local, self.roadmap.conditions.rules
        if not (book.restrictions or has.quantities or self.radius_m > FITS_ANY_SITE_M):
            return self.roadmap
        capabilities = set(has.capabilities).difference(lost)
        names = rules.names | book.barring(capabilities, has.quantities, self.radius_m)
        if names == rules.names:
            return self.roadmap
        return self.roadmap.with_rules(msgspec.structs.replace(rules, names=names))

    def roadmap_for(self, model: RobotModel) -> Roadmap:
        """`roadmap_of` a robot in its present mode."""
        return self.roadmap_of(self.robots[model.robot], model.report.lost_capabilities)

    def motion_of(self, robot: RobotId) -> MotionProfile:
        """How one robot moves, and what it costs it."""
        has = self.robots.get(robot)
        return self.motion.of(has.motion) if has is not None and has.motion else self.motion

    @cached_property
    def outlines(self) -> Outlines:
        """Of tasks, as far as they have been worked out."""
        return Outlines(
            self.roadmap,
            self.skills,
            self.auction.duration_quantile,
            self.can_wait_at,
            self.learned,
            self.motion.idle_w,
            self.load_kinds,
        )


@dataclass(frozen=True)
class Work:
    """A task as planners see it."""

    task_id: TaskId
    spec: TaskSpec
    group: TaskId = ''
    crew: tuple[RobotId, ...] = ()
    """Who has it, by role."""
    failed_on: tuple[RobotId, ...] = ()
    avoid: tuple[RobotId, ...] = ()

    @cached_property
    def size(self) -> int:
        """Robots that it takes."""
        return max(1, self.spec.robots_needed)

    @cached_property
    def slots(self) -> tuple[tuple[TaskId, int], ...]:
        """The task with each of its roles."""
        return tuple((self.task_id, role) for role in range(self.size))

    @cached_property
    def asks(self) -> tuple[object, ...]:
        """By role; equal for parts of tasks that the same robots can do."""
        return tuple(_what_it_asks(self.spec, role) for role in range(self.size))

    @cached_property
    def is_plain(self) -> bool:
        """It takes one robot, and is tied to no other task."""
        spec = self.spec
        return self.size == 1 and not (
            self.group or spec.predecessors or spec.starts_with or spec.roles
        )

    @cached_property
    def terms(self) -> tuple[float, ...]:
        """When it may begin and must end [s, node time], and what that is worth: columns of
        `_TERMS`."""
        spec = self.spec
        return (
            spec.earliest_start_s,
            spec.deadline_s or math.inf,
            not spec.deadline_is_soft,
            spec.late_cost if spec.deadline_is_soft else 1.0,
            max(spec.priority, 1) / 100.0,
        )

    def alone(self, robot: RobotId) -> Work:
        """One robot's part in it."""
        crew = (robot,) if robot in self.crew else ()
        if self.is_plain and crew == self.crew:
            return self
        spec = msgspec.structs.replace(
            self.spec, robots_needed=1, roles=(), starts_with=(), predecessors=()
        )
        return replace(self, spec=spec, group='', crew=crew)


@dataclass(frozen=True)
class Circumstances:
    """What else a plan depends on."""

    at: float
    """[s] node time of planning."""
    ends: Mapping[TaskId, float] = field(default_factory=dict)
    """[s] from then, until tasks end that are under way."""
    private: Mapping[tuple[RobotId, TaskId], float] = field(default_factory=dict)
    """[cost units] what only the robots know."""
    refused: frozenset[tuple[RobotId, TaskId]] = frozenset()
    """Tasks that robots say they cannot do."""
    queues: Mapping[str, tuple[RobotId, ...]] = field(default_factory=dict)
    """Who waits at which dock."""
    place_free: Mapping[TaskId, float] = field(default_factory=dict)
    """[s] from then, until other tasks have left the place of a task."""


@dataclass(frozen=True)
class Formulation:
    """A problem, and what its numbers stand for."""

    problem: Problem
    robots: tuple[RobotId, ...]
    slots: tuple[tuple[TaskId, int], ...]
    """Task and role behind each task of the problem."""
    routes: tuple[tuple[int, ...], ...]
    """The present paths."""

    @cached_property
    def tab(self) -> Tables:
        """The problem as kernels read it."""
        return tables(self.problem)

    @property
    def present(self) -> Plan:
        """What robots have before them, whether it can still be done or not."""
        return plan_of(self.problem, self.routes, tab=self.tab)

    def slots_of(self, task_id: TaskId) -> tuple[int, ...]:
        return self._slots_by_task.get(task_id, ())

    @cached_property
    def _slots_by_task(self) -> dict[TaskId, tuple[int, ...]]:
        found: dict[TaskId, tuple[int, ...]] = {}
        for index, (task_id, _) in enumerate(self.slots):
            found[task_id] = (*found.get(task_id, ()), index)
        return found

    def names(self, route: Sequence[int]) -> tuple[TaskId, ...]:
        """The tasks of a route."""
        return tuple([self.slots[index][0] for index in route])

    def crews(self, plan: Plan) -> dict[TaskId, tuple[RobotId, ...]]:
        """Who does what in a plan, in the order of roles; only tasks that are in it."""
        holders = {
            self.slots[index]: self.robots[number]
            for number, route in enumerate(plan.routes)
            for index in route
        }
        crews: dict[TaskId, tuple[RobotId, ...]] = {}
        for slot in self.slots:
            if slot in holders:
                crews[slot[0]] = (*crews.get(slot[0], ()), holders[slot])
        return crews


def shortcoming(team: TeamProfile, model: RobotModel, spec: TaskSpec, role: int) -> str:
    """Why a robot cannot take a role in a task in its present mode; empty when it can."""
    if spec.robot not in ('', model.robot):
        return f'is not {spec.robot}, whom the task names'
    skill = skill_of(spec, team.skills)
    if skill is None:
        return f'knows no skill {missing_skill(spec, team.skills)!r}'
    has = team.robots[model.robot]
    lacks = shortfall(
        spec,
        skill,
        spec.roles[role] if role < len(spec.roles) else None,
        has.capabilities,
        has.quantities,
        model.report,
    )
    return f'lacks {in_words(lacks)}' if lacks else ''


def formulate(
    team: TeamProfile,
    robots: Sequence[RobotModel],
    held: Mapping[RobotId, Sequence[TaskId]],
    works: Mapping[TaskId, Work],
    now: Circumstances,
) -> Formulation:
    """State the problem of giving `works` to `robots`.

    Parameters
    ----------
    held : the paths of the robots; their tasks must be among `works`.
    works : all tasks that the problem is about, those of the paths included.
    """
    names = tuple(model.robot for model in robots)
    slots = tuple([slot for work in works.values() for slot in work.slots])
    number = {slot: index for index, slot in enumerate(slots)}
    places = _Places(team.roadmap, team.learned())
    fields: dict[str, object] = {}
    fields.update(_of_robots(team, robots, places, now))
    fields.update(_of_tasks(team, works, slots, number, robots, places, now))
    holder = fields['holder'].astype(np.int64)  # type: ignore[attr-defined]
    private, eligible = _of_pairs(team, robots, works, slots, holder, now)
    eligible[:, (np.asarray(fields.pop('is_known')) == 0.0) & (holder < 0)] = False
    if team.has_restrictions:
        roadmaps, starts = list(map(team.roadmap_for, robots)), [x.outlook.pose for x in robots]
        specs = [works[task_id].spec for task_id, _ in slots]
        detour_m = detours(team.roadmap, roadmaps, starts, specs)
        eligible &= np.isfinite(detour_m) | (holder == np.arange(len(robots))[:, None])
        detour_s = np.nan_to_num(detour_m, posinf=0.0) / np.asarray(fields['speed'])[:, None]
        auction = team.auction  # a detour also delays the end of its task, and of all work
        weight = auction.weight_latency * np.asarray(fields['weight'])
        private += (auction.weight_sum + auction.weight_max + weight) * detour_s
    fields['private'], fields['eligible'] = private, eligible
    auction = team.auction
    problem = make_problem(
        places.matrix(),
        fields.pop('start'),  # type: ignore[arg-type]
        fields.pop('entry'),  # type: ignore[arg-type]
        w_sum=auction.weight_sum,
        w_max=auction.weight_max,
        w_latency=auction.weight_latency,
        w_energy=auction.energy_weight,
        stability=auction.stability_s,
        **fields,  # type: ignore[arg-type]
    )
    routes = tuple(
        tuple(
            [
                number[task_id, works[task_id].crew.index(robot)]
                for task_id in held.get(robot, ())
                if task_id in works and robot in works[task_id].crew
            ]
        )
        for robot in names
    )
    return Formulation(problem, names, slots, routes)


class _Places:
    """Poses, numbered as they come; the same pose has one number."""

    def __init__(self, roadmap: Roadmap, learned: Corrections) -> None:
        self._roadmap = roadmap
        self._learned = learned
        self._numbers: dict[tuple[float, float, str, float], int] = {}
        self._poses: list[Pose2D] = []

    def number(self, pose: Pose2D) -> int:
        key = (pose.x, pose.y, pose.level, 0.0 if self._learned is STATED else pose.yaw)
        if key not in self._numbers:
            self._numbers[key] = len(self._poses)
            self._poses.append(pose)
        return self._numbers[key]

    def matrix(self) -> np.ndarray:
        """[m] between them; more where walking or turning has been found to be slow."""
        metres = self._roadmap.matrix(self._poses)
        return metres if self._learned is STATED else self._learned.matrix(metres, self._poses)


def _of_robots(
    team: TeamProfile, robots: Sequence[RobotModel], places: _Places, now: Circumstances
) -> dict[str, object]:
    motions = [team.motion_of(one.robot).at(one.report.pace) for one in robots]
    numbers = list(map(attrgetter(*_OF_MOTION), motions))
    speed, walking_w, idle_w, battery_j, battery_reserve, charge_w = (
        np.array(numbers, dtype=np.float64).reshape(len(robots), len(_OF_MOTION)).T
    )
    speed = np.maximum(speed * [one.report.speed_factor for one in robots], 1e-3)
    docks = {name: team.roadmap.places[name] for name in team.docks if charge_w.any()}
    lacks = {one.robot: 1.0 - one.report.battery for one in robots}
    dock_free = np.array(
        [
            _queue_s(team, now.queues[dock], one.robot, lacks) if dock in now.queues else 0.0
            for one in robots
            for dock in docks
        ],
        dtype=np.float64,
    ).reshape(len(robots), len(docks))
    if team.auction.allocator != AUCTION and dock_free.any():
        # A plug-in may serve only robots without a task. One that waited long with a task
        # would get none of the shorter ones for which its charge still lasts.
        for row, (one, motion) in enumerate(zip(robots, motions, strict=True)):
            metres = np.array([team.roadmap.distance(one.outlook.pose, x) for x in docks.values()])
            wait_s = np.maximum(dock_free[row] - one.outlook.free_in_s - metres / speed[row], 0.0)
            used = metres * motion.charge_per_m + wait_s * motion.idle_w / motion.battery_j
            is_long = (wait_s > 0) & (one.outlook.battery - used < motion.battery_reserve)
            dock_free[row, is_long] = NEVER
    return {
        'start': [places.number(one.outlook.pose) for one in robots],
        'ready': [one.outlook.free_in_s for one in robots],
        'speed': speed,
        'joules_per_m': walking_w / speed,
        'idle_w': idle_w,
        'charge': [one.outlook.battery for one in robots] * battery_j,
        'capacity_j': battery_j,
        'reserve_j': battery_reserve * battery_j,
        'charge_w': charge_w,
        'dock': [places.number(pose) for pose in docks.values()],
        'dock_free': dock_free,
        'max_tasks': team.auction.schedule_capacity,
    }


_OF_MOTION = ('speed', 'walking_w', 'idle_w', 'battery_j', 'battery_reserve', 'charge_w')


def _queue_s(
    team: TeamProfile, queue: Sequence[RobotId], robot: RobotId, lacks: Mapping[RobotId, float]
) -> float:
    """[s] until those before a robot in a queue have charged; who is not known may be empty."""
    ahead = queue[: queue.index(robot)] if robot in queue else queue
    return sum(lacks.get(one, 1.0) * team.motion_of(one).fill_s for one in ahead)


def _of_tasks(
    team: TeamProfile,
    works: Mapping[TaskId, Work],
    slots: Sequence[tuple[TaskId, int]],
    number: Mapping[tuple[TaskId, int], int],
    robots: Sequence[RobotModel],
    places: _Places,
    now: Circumstances,
) -> dict[str, object]:
    rows: list[tuple[float, ...]] = []
    after: list[Sequence[int]] = []
    groups: dict[TaskId, int] = {}
    row_of = {model.robot: row for row, model in enumerate(robots)}
    absent = {
        work.task_id
        for work in works.values()
        if not (work.is_plain or row_of.keys() >= set(work.crew))
    }
    torn = {works[task_id].group for task_id in absent}
    """Held in part by robots that the problem does not have: the rest is bound to nothing here."""
    anywhere = robots[0].outlook.pose if robots else Pose2D(0.0, 0.0)
    outlines = team.outlines.of_all({task_id: works[task_id].spec for task_id, _ in slots})
    if team.load_kinds:
        motions = [team.motion_of(model.robot) for model in robots]
        outlines = {task_id: one.walked_by(motions) for task_id, one in outlines.items()}
    ends: dict[tuple[Pose2D | None, Pose2D | None], tuple[int, int]] = {}
    """The numbers of the places of entry and exit, which many tasks share."""
    for task_id, role in slots:
        work, outline = works[task_id], outlines[task_id]
        if (poses := (outline.entry, outline.exit)) not in ends:
            entry = places.number(outline.entry or anywhere)
            ends[poses] = entry, places.number(outline.exit or anywhere)
        holder = row_of.get(work.crew[role], -1) if role < len(work.crew) else -1
        company, outside = -1, 0.0
        before: list[int] = []
        if not work.is_plain:
            is_bound = bool(work.group) and work.group not in torn
            if task_id not in absent and (work.size > 1 or is_bound):
                company = groups.setdefault(work.group if is_bound else task_id, len(groups))
            outside = max((now.ends.get(one, 0.0) for one in work.spec.predecessors), default=0.0)
            before = [
                number[one, other]
                for one in work.spec.predecessors
                if one in works
                for other in range(works[one].size)
            ]
        after.append(before)
        rows.append(
            (
                *ends[poses],
                outline.inner_m,
                outline.work_s,
                outline.work_j,
                company,
                holder,
                outside,
                work.is_plain and outline.can_wait,
                outline.is_known,
                *work.terms,
            )
        )
    table = dict(
        zip(_COLUMNS, np.array(rows, dtype=np.float64).reshape(-1, len(_COLUMNS)).T, strict=True)
    )
    start, outsides = table.pop('start') - now.at, table.pop('outside')
    is_awaited = table.pop('is_awaited') > 0.0
    table['earliest'] = np.where(is_awaited, np.maximum(start, 0.0), 0.0)
    table['depart_after'] = np.where(is_awaited, 0.0, np.maximum(start, outsides))
    table['deadline'] = table['deadline'] - now.at
    if now.place_free:
        table['place_free'] = np.array([now.place_free.get(task_id, 0.0) for task_id, _ in slots])
    return {**table, 'after': after}


_TERMS = ('start', 'deadline', 'is_hard', 'late_rate', 'weight')
_COLUMNS = (
    *('entry', 'exit', 'inner_m', 'work_s', 'work_j'),
    *('group', 'holder', 'outside', 'is_awaited', 'is_known'),
    *_TERMS,
)


def _of_pairs(
    team: TeamProfile,
    robots: Sequence[RobotModel],
    works: Mapping[TaskId, Work],
    slots: Sequence[tuple[TaskId, int]],
    holder: Ints,
    now: Circumstances,
) -> tuple[np.ndarray, np.ndarray]:
    """What each slot costs each robot beside the plan, and who may have it.

    Parameters
    ----------
    holder : (slots,) row of the robot that has each slot; -1 for none of these robots.
    """
    private = np.zeros((len(robots), len(slots)))
    busy: dict[TaskId, set[RobotId]] = {}
    for work in works.values():
        if work.group:
            busy.setdefault(work.group, set()).update(work.crew)
    kinds: dict[object, int] = {}
    kind_of = [kinds.setdefault(works[task_id].asks[role], len(kinds)) for task_id, role in slots]
    first = [kind_of.index(kind) for kind in range(len(kinds))]
    able = np.array(
        [
            [
                model.report.is_fit
                and not shortcoming(team, model, works[slots[one][0]].spec, slots[one][1])
                for one in first
            ]
            for model in robots
        ],
        dtype=bool,
    ).reshape(len(robots), len(kinds))
    eligible = able[:, kind_of]
    eligible[[model.outlook.is_held_up for model in robots]] = False
    row_of = {model.robot: row for row, model in enumerate(robots)}
    is_held = np.array([role < len(works[task_id].crew) for task_id, role in slots], dtype=bool)
    eligible[:, is_held & (holder < 0)] = False
    for column, (task_id, _) in enumerate(slots):
        work = works[task_id]
        if not (work.failed_on or work.avoid or work.group):
            continue
        for robot in filter(row_of.__contains__, work.failed_on):
            private[row_of[robot], column] += SECOND_CHANCE_COST
        for robot in filter(row_of.__contains__, set(work.avoid)):
            private[row_of[robot], column] += LAST_CHANCE_COST
        if work.group:
            eligible[[row_of[one] for one in busy[work.group] if one in row_of], column] = False
    taken = np.flatnonzero(holder >= 0)
    eligible[holder[taken], taken] = True
    columns: dict[TaskId, list[int]] = {}
    if now.private or now.refused:
        for column, (task_id, _) in enumerate(slots):
            columns.setdefault(task_id, []).append(column)
    for (robot, task_id), cost in now.private.items():
        if robot in row_of and task_id in columns:
            private[row_of[robot], columns[task_id]] += cost
    for robot, task_id in now.refused:
        if robot in row_of and task_id in columns and robot not in works[task_id].crew:
            eligible[row_of[robot], columns[task_id]] = False
    return private, eligible


def _what_it_asks(spec: TaskSpec, role: int) -> object:
    part = spec.roles[role] if role < len(spec.roles) else None
    own = (part.capabilities, tuple(part.quantities.items())) if part is not None else ()
    return kinds_of(spec), spec.robot, spec.capabilities, tuple(spec.quantities.items()), own
