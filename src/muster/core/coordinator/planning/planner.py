# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plans on the ledger's tasks: how this robot prices them, how a leader sees the whole team."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Collection, Container, Iterable, Mapping, Sequence

import scipy
from msgspec.structs import replace

from muster.core.allocation import bidder
from muster.core.allocation.formulation import (
    Circumstances,
    Formulation,
    TeamProfile,
    Work,
    formulate,
    shortcoming,
)
from muster.core.allocation.messages import Bid, RobotModel
from muster.core.allocation.mission_profile import skill_of
from muster.core.allocation.outline import UNKNOWN_SKILL
from muster.core.allocation.place_queues import (
    Visit,
    free_for_all,
    free_for_each,
    visit_of,
    with_queues,
)
from muster.core.allocation.priority import CHARGING, interrupted, may_interrupt
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import workforce
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.planning.blocked_routes import stops_ahead
from muster.core.coordinator.planning.own_costs import OwnCosts
from muster.core.coordinator.planning.people_delays import delay_s, delay_to_s
from muster.core.coordinator.planning.site_rules import body_of
from muster.core.coordinator.planning.unknown import DECLINED, UnknownWork
from muster.core.coordinator.planning.zone_queues import has_zone_queue, zone_wait_s
from muster.core.floor.messages import FloorRequest
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.ranking.ranks import Ranks
from muster.core.ledger.task import Task
from muster.core.load_kinds import leg_speeds
from muster.core.missions import CHARGE
from muster.core.progress.obstructions import refusal_for
from muster.core.queues import rank
from muster.core.services.learning.types.corrections import STATED, Corrections
from muster.core.types import (
    Outlook,
    Pose2D,
    RobotId,
    RobotProfile,
    RobotReport,
    TaskId,
    TaskSpec,
    TaskState,
)

REMEMBERED = 1024
"""Attempts that are known to have been checked."""
LEAST_WORKS = 128
"""Tasks that are kept in the form that planners read, before it is seen which of them are over."""


class Planner:
    """States what the ledger holds as problems of allocation."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, own: OwnCosts | None = None
    ) -> None:
        self._config = config
        self._corrections = STATED
        self._me = config.me
        self._motion = config.own_motion
        self._ledger = ledger
        self.floor: FloorRequest | None = None
        """The body's newest request, which says where it sees people stand."""
        self.ranks = Ranks(ledger, config.auction.aging_s, config.auction.promote_after_s)
        self._own = own
        self._works: dict[TaskId, tuple[Task, Work]] = {}
        """What tasks are to planners, which stays while they do not change."""
        self._most_works = LEAST_WORKS
        self._effort: tuple[object, tuple[float, float, Pose2D]] | None = None
        """Of the running task, and what it was worked out from."""
        self._unknown = UnknownWork(config)
        self._declined: set[TaskId] = set()
        self._checked_with: RobotProfile | None = None
        self.take_site()

    def take_site(self) -> None:
        """Plan on the site that the configuration has now."""
        config = self._config
        self.team = TeamProfile(
            roadmap=config.roadmap,
            motion=config.motion,
            skills=config.skills,
            auction=config.auction,
            robots=workforce(config, self._ledger),
            docks=config.docks if CHARGE in config.skills else (),
            can_wait_at=config.can_wait_at,
            learned=self._learned if config.learning else lambda: STATED,
            radius_m=body_of(config).radius_m,
            load_kinds=config.load_kinds,
        )
        self.team_alone = dataclasses.replace(self.team, can_wait_at=lambda pose: False)
        """Where nobody leads: then no robot goes anywhere before it is time."""
        self.docks = self.team.docks
        """Those that this robot can use at present."""
        self._checked: set[tuple[TaskId, int]] = set()
        """Attempts for which the robot has all that its own files ask."""

    def use_docks(self, docks: tuple[str, ...]) -> None:
        """Plan this robot's own work with only these docks."""
        self.docks = docks

    def _learned(self) -> Corrections:
        """The ledger's model; the same object until that changes."""
        team = self._ledger.learned
        if not team.parameters:
            return STATED
        if team.version != self._corrections.team.version:
            deviations = float(scipy.special.ndtri(self.team.auction.duration_quantile))
            self._corrections = Corrections(team, deviations)
        return self._corrections

    # One robot

    def outlook(self, report: RobotReport, running: Running | None) -> Outlook:
        """Where this robot will be when it has done what its body is at."""
        if running is None:
            return Outlook(report.pose, 0.0, report.battery)
        start = report.pose
        if running.start is not None and running.progress > 0 and running.spec.stops:
            start = running.start
        team = self.team
        body = (start, report.pace, report.speed_factor)
        basis = (running.spec, body, team.roadmap.version, team.learned())
        if self._effort is None or self._effort[0] != basis:
            self._effort = basis, self.effort(running.spec, start, report)
        seconds, joules, end = self._effort[1]
        if team.roadmap.closed and math.isinf(team.roadmap.distance(report.pose, end)):
            end = report.pose  # It would otherwise win more work beyond the closure.
        left = 1.0 - min(max(running.progress, 0.0), 1.0)
        spec = running.spec
        if left and seconds and len(spec.stops) == 1 and not spec.steps:
            # Progress is no share of time: a skill may count its walk as most of a long task.
            left = max(left, min(1.0, (spec.duration_s - running.worked_s) / seconds))
        if left and seconds and team.load_kinds and (loaded := team.outlines.of(spec).loaded):
            # Nor does it show that the last leg is the slowest.
            metres, speed = loaded[-1]
            if leg_speeds(team.load_kinds, spec)[-1] < math.inf:
                slow_s = min(metres, team.roadmap.distance(report.pose, end)) / speed
                left = max(left, min(1.0, slow_s / seconds))
        battery = max(0.0, report.battery - joules * left / self._motion.battery_j)
        seconds *= left
        if (floor := self.floor) is not None and floor.people and floor.path:
            seconds += delay_s(self._config, floor, floor.path.line)
        return Outlook(end, round(seconds, 2), round(battery, 4), running.task_id)

    def bids(
        self, me: RobotModel, schedule: Sequence[Task], lots: Sequence[TaskId], at: float
    ) -> tuple[Bid, ...]:
        """This robot's bids; a lot that its ledger does not show as waiting is refused."""
        tasks = [self._ledger.tasks.get(task_id) for task_id in dict.fromkeys(lots)]
        known = [
            task
            for task in tasks
            if task is not None and task.state is TaskState.PENDING and not task.is_interrupted
        ]
        declined = {one.id: Bid(refusal=why) for one in known if (why := self.declines(one))}
        known = [task for task in known if task.id not in declined]
        held = [self.work_of(task) for task in schedule]
        extras = {task.id: self.extra(me, task, at) for task in known}
        for task in known if has_zone_queue(self._config, self._ledger) else ():
            if wait_s := zone_wait_s(self._config, self._ledger, me, task.spec):
                extras[task.id] = extras[task.id] | {'zone_queue': round(wait_s, 2)}
        team = self.team
        for task in known if self.floor and self.floor.people else ():
            if lost_s := delay_to_s(
                self._config, self.floor, team.roadmap, me.outlook.pose, task.spec
            ):
                extras[task.id] = extras[task.id] | {'people': lost_s}
        if self.docks != team.docks:
            team = dataclasses.replace(team, docks=self.docks)
        works = [self.work_of(one) for one in known]
        now = self.circumstances(works, at)
        priced = bidder.price(
            team, me, held, works, now, extras, self.running(me), self.priorities
        )
        by_task = dict(zip((task.id for task in known), priced, strict=True)) | declined
        return tuple(by_task.get(one, Bid(refusal='does not know it')) for one in lots)

    def circumstances(self, lots: Sequence[Work], at: float) -> Circumstances:
        """The queues that bids on these lots count."""
        visits = self._visits(lots, at)
        held = self._held_visits({lot.task_id for lot in lots}, {}, at) if visits else []
        place_free = free_for_each(visits, held)
        return Circumstances(at, queues=self._ledger.queues(), place_free=place_free)

    def _visits(self, works: Iterable[Work], at: float) -> dict[TaskId, Visit]:
        """Of the tasks that are tied to no other: only for those is the arrival known."""
        outline = self.team.outlines.of
        return {
            work.task_id: visit
            for work in works
            if work.is_plain and (visit := visit_of(work.spec, outline(work.spec), at))
        }

    def _held_visits(
        self, but: Container[TaskId], ends: Mapping[TaskId, float], at: float
    ) -> list[Visit]:
        """Of the tasks that robots hold, except some.

        Parameters
        ----------
        ends : [s] until running tasks end, where their robots have told it. The ledger shows only
            when a robot set out, so the others count as if there had been no walk. Only one of
            them can have begun its work at each place.
        """
        in_use, tasks = set(), self._ledger.tasks
        visits = [
            Visit(one.place, 0.0, one.left_s, rank(one.urgency, one.left_s), is_under_way=True)
            for one in self._config.team_queues.newest.stays
            if one.task_id not in but
            if one.task_id not in tasks or tasks[one.task_id].is_returned
        ]
        for task in self._ledger.held_tasks():
            if task.id in but:
                continue
            visit = visit_of(task.spec, self.team.outlines.of(task.spec), at)
            if visit is None:
                continue
            if task.id in ends:
                visits.append(visit.under_way(ends[task.id]))
            elif task.state is TaskState.EXECUTING:
                done_s = 0.0 if visit.place in in_use else at - task.started_at
                visits.append(visit.under_way(visit.work_s - done_s))
                in_use.add(visit.place)
            elif self.work_of(task).is_plain:
                visits.append(visit)
        return visits

    def running(self, model: RobotModel) -> TaskSpec | None:
        """The task that a robot is at on its own, if any."""
        if model.outlook.task_id.startswith(f'{CHARGE}@'):
            return None if self.team.motion_of(model.robot).swap_s else CHARGING
        task = self._ledger.tasks.get(model.outlook.task_id)
        if task is None or task.sets_out_together or self._ledger.turn_of_task(task):
            return None
        return self._ledger.promoted(task).spec

    def would_interrupt(self, model: RobotModel, priority: int) -> bool:
        """Whether a robot would drop its running task for one of this priority."""
        running = self.running(model)
        return running is not None and may_interrupt(self.team.skills, running, priority)

    def priorities(self, stated: Formulation) -> list[int]:
        """The rank of each slot."""
        return self.ranks.of_all([self._ledger.tasks[task_id] for task_id, _ in stated.slots])

    def blocked(self, start: Pose2D, task_id: TaskId, spec: TaskSpec) -> str:
        """The refusal that names a teammate on every route of a task; empty if there is none."""
        config = self._config
        stops = stops_ahead(spec, self._ledger.tasks.get(task_id))
        found = config.obstructions.blocker(config.floor, config.roadmap, start, stops)
        return refusal_for(found) if found is not None else ''

    def declines(self, task: Task) -> str:
        """Why this robot's files or its disk rule a task out; empty when they do not."""
        missing = self._unknown.of(task)
        reason = f'{DECLINED}{missing}' if missing else self._config.result_room.refusal(task.spec)
        if reason:
            self._declined.add(task.id)
        return reason

    def has_declined(self) -> bool:
        """A task is open that this robot has declined: a leader cannot foresee its bids."""
        if self._declined:
            tasks = filter(None, map(self._ledger.tasks.get, self._declined))
            self._declined = {task.id for task in tasks if not task.state.is_final}
        return bool(self._declined)

    def shortcoming(self, report: RobotReport, task: Task) -> str:
        """Why this robot cannot do its part in a task that it has; empty when it can."""
        is_nominal = not report.lost_capabilities and not report.limits
        if (profile := self._ledger.members.get(self._me)) is not self._checked_with:
            self._checked, self._checked_with = set(), profile
        if is_nominal and (task.id, task.attempt) in self._checked:
            return ''
        me = RobotModel(robot=self._me, report=report, outlook=Outlook(report.pose))
        role = task.crew.index(self._me)
        reason = self.declines(task) or shortcoming(self.team, me, task.spec, role)
        if not reason:
            if len(self._checked) >= REMEMBERED:
                self._checked.clear()
            self._checked.add((task.id, task.attempt))
        elif is_nominal:  # the leader's files ask less of the robot than its own
            self._declined.add(task.id)
        return reason

    def private_cost(self, me: RobotModel, task_id: TaskId, at: float) -> float:
        """[cost units] what a task costs this robot that the leader does not know of."""
        task = self._ledger.tasks.get(task_id)
        return sum(self.extra(me, task, at).values()) if task is not None else 0.0

    def extra(self, me: RobotModel, task: Task, at: float) -> dict[str, float]:
        """[cost units] the robot's own terms, by name; ``inf`` where it must not do the task."""
        if self._own is None:
            return {}
        return {'files': math.inf} if self.declines(task) else self._own.terms(task, me.report, at)

    # The team

    def formulate(
        self,
        robots: Sequence[RobotModel],
        lots: Iterable[Task],
        at: float,
        private: Mapping[tuple[RobotId, TaskId], float],
        refused: frozenset[tuple[RobotId, TaskId]] = frozenset(),
    ) -> Formulation:
        """The problem of giving lots to robots that have tasks already."""
        ledger = self._ledger
        outlooks = {model.robot: model.outlook for model in robots}
        held: dict[RobotId, list[TaskId]] = {}
        works = {}
        ends = {}
        for robot, outlook in outlooks.items():
            held[robot] = []
            for task in ledger.held_by(robot):
                if task.state is TaskState.AWARDED and task.id != outlook.task_id:
                    held[robot].append(task.id)
                    works[task.id] = self.work_of(task)
                else:
                    ends[task.id] = outlook.free_in_s
        for task in lots:
            works[task.id] = self.work_of(task)
        top = max([work.spec.priority for work in works.values()], default=0)
        robots = [interrupted(one) if self.would_interrupt(one, top) else one for one in robots]
        if ledger.sequences:
            refused |= self._bind_to_sequences(works, outlooks.keys(), refused)
        now = Circumstances(at, ends, private, refused, ledger.queues())
        stated = formulate(self.team, robots, held, works, now)
        if not stated.problem.work_s.any():
            return stated
        visits, others = self._visits(works.values(), at), self._held_visits(works, ends, at)
        return with_queues(stated, free_for_all(stated, visits, others))

    def _bind_to_sequences(
        self,
        works: dict[TaskId, Work],
        robots: Collection[RobotId],
        refused: Container[tuple[RobotId, TaskId]],
    ) -> set[tuple[RobotId, TaskId]]:
        """Make each task of a sequence follow the one before it. Returns the robots that must not
        have it: all others, unless its own cannot take it, or may be too late."""
        ledger, barred = self._ledger, set[tuple[RobotId, TaskId]]()
        for task in map(ledger.tasks.__getitem__, works.keys() & ledger.turns):
            turn, work = ledger.turn_of_task(task), works[task.id]
            if turn is None or turn.robot not in robots or (turn.robot, task.id) in refused:
                continue
            before = [one for one in ledger.ordered_before(task) if one in works][-1:]
            spec = replace(work.spec, predecessors=(*work.spec.predecessors, *before))
            works[task.id] = dataclasses.replace(work, spec=spec)
            if task.is_held or not spec.deadline_s or spec.deadline_is_soft:
                barred.update((robot, task.id) for robot in robots if robot != turn.robot)
        return barred

    def work_of(self, task: Task) -> Work:
        """`work_of` a task, kept for the next time."""
        known = self._works.get(task.id)
        ledger = self._ledger
        priority = ledger.priority_of(task) if ledger.has_successors else task.spec.priority
        if not known or known[0] is not task or known[1].spec.priority != priority:
            if len(self._works) >= self._most_works:
                tasks = self._ledger.tasks
                self._works = {
                    key: one for key, one in self._works.items() if tasks.get(key) is one[0]
                }
                self._most_works = max(LEAST_WORKS, 2 * len(self._works))
                self._unknown.forget_unused()
            known = self._works[task.id] = task, work_of(self._ledger.promoted(task))
        return known[1]

    def effort(
        self, spec: TaskSpec, start: Pose2D, report: RobotReport
    ) -> tuple[float, float, Pose2D]:
        """[s], [J] and final pose of a task that is begun at a pose."""
        motion = self._motion.at(report.pace)
        skill = skill_of(spec, self.team.skills) or UNKNOWN_SKILL
        roadmap = self.team.roadmap
        poses = [pose for pose in map(roadmap.pose_of, spec.stops) if pose is not None]
        way = sum(map(roadmap.distance, [start, *poses], poses))
        work_s = spec.duration_s or skill.duration_s
        work_j, watts = spec.energy_j, motion.idle_w + skill.power_w
        if (learned := self.team.learned()) is not STATED:
            outline = self.team.outlines.of(spec)
            work_s, work_j, watts = outline.work_s, outline.work_j, motion.idle_w
            if poses:
                first = roadmap.distance(start, poses[0])
                way = learned.leg_m(first, start, poses[0]) + outline.inner_m
        if self.team.load_kinds:
            way += self.team.outlines.of(spec).extra_m(self._motion.speed)
        if math.isinf(way):
            way = 0.0
        speed = max(motion.speed * report.speed_factor, 1e-3)
        joules = way / speed * motion.walking_w + work_j
        joules += work_s * watts
        return way / speed + work_s, joules, poses[-1] if poses else start


def work_of(task: Task) -> Work:
    """A task of the ledger as planners see it."""
    return Work(
        task_id=task.id,
        spec=task.spec,
        group=task.group,
        crew=task.crew,
        failed_on=task.failed_on,
        avoid=task.avoid,
    )
