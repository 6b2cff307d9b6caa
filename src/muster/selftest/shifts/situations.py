# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The situations that a sweep of shifts must reach, and the watch that notices them.

A sweep that passes proves nothing about a situation that it never met. As with the code probes of
FoundationDB's simulation, each one is therefore declared, and a full sweep fails if it misses one.
A stored shift names its situations too, and fails once it no longer reaches them.
"""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.ledger.hand_over.parts import PART
from muster.core.types import RobotId, TaskId, TaskState, separation
from muster.core.waits import WaitKind
from muster.execution.pilot import STANDING
from muster.runtime.faults.failures import DEAD_SPOT
from muster.scenarios.checks.causes import CRATES
from muster.scenarios.checks.routes import AROUND_M
from muster.scenarios.checks.truth import DOWN, Fact, Truth
from muster.scenarios.checks.waits import StatedWaits
from muster.selftest.shifts.features import LABEL
from muster.selftest.shifts.shift import Moment, Situation
from muster.selftest.shifts.site import IN_CORRIDOR
from muster.simulation.bodies.base import is_charge
from muster.simulation.referees.rules import IN_CABIN_M

RETREATED_M = 0.3
AT_SOURCE_M = 3.0
STRUCK = {
    Moment.WALKS: Situation.DOWN_WHILE_WALKING,
    Moment.CARRIES: Situation.DOWN_WITH_LOAD,
    Moment.CARRIES_IN_PAIR: Situation.DOWN_IN_PAIR,
    Moment.IS_IN_LIFT: Situation.DOWN_IN_LIFT,
    Moment.CHARGES: Situation.DOWN_WHILE_CHARGING,
    Moment.LEADS: Situation.LEADER_DOWN,
}
"""What it means that a robot goes down at each moment."""
ACTIVITIES = {
    Moment.CARRIES: Situation.LOAD_CARRIED,
    Moment.CARRIES_IN_PAIR: Situation.PAIR_CARRIES,
    Moment.IS_IN_LIFT: Situation.LIFT_USED,
    Moment.CHARGES: Situation.CHARGED,
}
AT_WORK = {
    Fact.STOPPED: Situation.STOPPED_AT_WORK,
    Fact.DISPLACED: Situation.MOVED_AT_WORK,
    Fact.EVACUATING: Situation.EVACUATION_AT_WORK,
}
WAITS = {
    WaitKind.ZONE: Situation.QUEUE_FOR_LIFT,
    WaitKind.TOOL: Situation.QUEUE_FOR_TOOL,
    WaitKind.DOCK: Situation.QUEUE_FOR_DOCK,
    WaitKind.HELP: Situation.HELP_NEEDED,
    WaitKind.CONFIRMATION: Situation.CONFIRMATION_NEEDED,
    WaitKind.PARTNER: Situation.PARTNER_AWAITED,
}


def moments_of(robot: RobotId, truth: Truth) -> set[Moment]:
    """What a robot is truly in the middle of."""
    run, body = truth.run, truth.bodies[robot]
    if body.work is None or body.has_fallen or run.robots[robot].is_stalled:
        return set()
    is_walking = truth.tracks[robot].moved_at == truth.now
    cabins = (truth.world.pose_of(x) for one in truth.world.lifts.values() for x in one.places)
    task, stops = truth.tasks.get(body.work.task_id), body.work.spec.stops
    to_group = truth.holds(robot, Fact.LOADED) and any(stop.group for stop in stops)
    progress = task.progress if task and to_group else None
    job = truth.ledger.job_records.get(body.work.task_id)
    moments = {
        Moment.WORKS: True,
        Moment.WALKS: is_walking,
        Moment.LEADS: run.leader == robot,
        Moment.CARRIES: is_walking and truth.holds(robot, Fact.LOADED),
        Moment.CARRIES_IN_PAIR: bool(run.terrain.parcels.carriers_of(robot)),
        Moment.CARRIES_TO_GROUP: is_walking and progress is not None,
        Moment.CHANGES_STATION: bool(progress and (progress.is_outdated or progress.asked)),
        Moment.PREFETCHES: bool(job and job.waits_at) and truth.holds(robot, Fact.LOADED),
        Moment.IS_IN_LATER_STEP: is_walking and body.work.spec.first_step > 0,
        Moment.IS_IN_LIFT: any(separation(body.pose, at) < IN_CABIN_M for at in cabins),
        Moment.CHARGES: is_charge(body.work) and not is_walking and not body.path,
    }
    return {moment for moment, holds in moments.items() if holds}


class SituationWatch:
    """Call `look` after each check of the referee."""

    def __init__(self, truth: Truth, waits: StatedWaits) -> None:
        self.reached: set[Situation] = set()
        self.moments: dict[RobotId, set[Moment]] = {name: set() for name in truth.bodies}
        """Those of each robot at the last look."""
        self._truth, self._waits = truth, waits
        self._workers: dict[TaskId, tuple[RobotId, bool]] = {}
        """The last robot of each open task, and whether it had got past a mission's first step."""
        self._areas = set(truth.world.areas)
        self._carriers: dict[TaskId, RobotId] = {}
        self._cut_off_in: dict[RobotId, object] = {}
        """The attempt in which each robot last stood without radio."""
        self._goals: dict[tuple[TaskId, int], str] = {}
        """The station to which the load of each step was first carried."""

    def look(self) -> None:
        truth = self._truth
        for name in truth.bodies:
            self.reached.update(self._faults(name), self._takeovers(name), self._blockers(name))
            self.reached.update(self._radio(name))
            self.moments[name] = moments_of(name, truth)
            self.reached.update(self._work(name), self._stations(name))
        self.reached.update(self._of_team())
        for task in truth.ledger.tasks.values():
            labels = task.spec.labels
            is_whole = labels.get(PART, 'unload') == 'unload'
            if task.state is TaskState.DONE and LABEL in labels and is_whole:
                truth.run.bites[f'work: {labels[LABEL]}'] = 1

    def _faults(self, name: RobotId) -> Iterator[Situation]:
        truth, before = self._truth, self.moments[name]
        if truth.holds(name, *DOWN):
            yield from (STRUCK[one] for one in before & STRUCK.keys())
        elif before:
            yield from (
                x for k, x in AT_WORK.items() if truth.holds(name, k) or truth.holds('', k)
            )
            if not truth.run.links.is_linked(name):
                yield Situation.CUT_OFF_AT_WORK

    def _radio(self, name: RobotId) -> Iterator[Situation]:
        truth, run, body = self._truth, self._truth.run, self._truth.bodies[name]
        robot, track = run.robots[name], truth.tracks[name]
        if self.moments[name] and not (robot.is_up or robot.is_known_dead):
            yield Situation.UNTOLD_DEATH
        if body.work is None:
            return
        if (stay := run.radios.stays.get(name)) is None:
            if track.advanced_at == truth.now and self._cut_off_in.pop(name, None) is body.work:
                yield Situation.RESUMED
                yield from [Situation.RESUMED_WITH_LOAD] * truth.holds(name, Fact.LOADED)
            if truth.holds(name, Fact.SLOW_DISK) and run.bites['slow syncs']:
                yield Situation.SLOW_DISK
        elif mark := next((x for x in run.terrain.marks if x.covers(body.pose)), None):
            if mark.name not in truth.world.areas:
                yield Situation.LIFT_CROSSED
            elif track.moved_at == truth.now:
                yield Situation.AREA_CROSSED
        else:
            if body.last.command == STANDING:
                self._cut_off_in[name] = body.work
            spots = (x for x in run.radios.outages if x.failure.failure == DEAD_SPOT)
            if any(one.silences(name, body.pose, truth.now) for one in spots):
                yield Situation.IN_DEAD_SPOT
            if stay.walked_m > RETREATED_M and not truth.holds(name, Fact.CROSSING):
                yield Situation.RETREAT

    def _work(self, name: RobotId) -> Iterator[Situation]:
        truth, body, moments = self._truth, self._truth.bodies[name], self.moments[name]
        yield from (ACTIVITIES[one] for one in moments & ACTIVITIES.keys())
        if Moment.WALKS in moments and separation(body.pose, IN_CORRIDOR) < 1.5:
            yield Situation.CORRIDOR_USED
        if moments and truth.run.robots[name].contacts:
            yield Situation.WORK_AFTER_REJOINING
        if moments and truth.crates_near(body.pose, AROUND_M, within_s=0.0):
            yield Situation.NEAR_CRATES
        is_working = truth.tracks[name].advanced_at == truth.now and body.last.command == STANDING
        if is_working and body.path and truth.holds(name, Fact.STANDING):
            yield Situation.SKILL_STANDS
        if truth.holds(name, Fact.SENT_HOME):
            yield Situation.SENT_HOME

    def _stations(self, name: RobotId) -> Iterator[Situation]:
        truth, body, moments = self._truth, self._truth.bodies[name], self.moments[name]
        if body.work and moments & {Moment.CARRIES_TO_GROUP, Moment.CHANGES_STATION}:
            step, goal = (body.work.task_id, body.work.spec.first_step), body.work.spec.stops[-1]
            first = self._goals.setdefault(step, goal.place)
            if goal.place != first and Moment.CHANGES_STATION in moments:
                yield Situation.STATION_CHANGED
        if Moment.PREFETCHES in moments:
            yield Situation.PART_PREFETCHED
        order = truth.ledger.duty.idle_orders.get(name)
        if order and order.post and not body.work and not truth.holds(name, *DOWN):
            names = {one.schedule.whenever for one in truth.ledger.schedules.values()}
            sources = map(truth.world.pose_of, names & truth.world.places.keys())
            if any(separation(body.pose, at) < AT_SOURCE_M for at in sources):
                yield Situation.SOURCE_AWAITED

    def _takeovers(self, name: RobotId) -> Iterator[Situation]:
        truth, work = self._truth, self._truth.bodies[name].work
        if work is None or work.task_id not in truth.tasks or work.spec.robots_needed > 1:
            return
        if not truth.holds(name, Fact.AT_WORK):
            return
        former, was_past_first = self._workers.get(work.task_id, (name, False))
        self._workers[work.task_id] = name, work.spec.first_step > 0
        if former != name:
            yield Situation.TASK_TAKEN_OVER
            if was_past_first:
                yield Situation.MISSION_TAKEN_OVER
            if truth.run.robots[former].squad != truth.run.robots[name].squad:
                yield Situation.TAKEN_OVER_BY_SQUAD
        if (
            truth.holds(name, Fact.LOADED)
            and self._carriers.setdefault(work.task_id, name) != name
        ):
            yield Situation.LOAD_TAKEN_OVER

    def _blockers(self, name: RobotId) -> Iterator[Situation]:
        truth, wait = self._truth, self._waits.stated.get(name)
        if wait is None or not truth.holds(name, Fact.STALLED, Fact.STANDING):
            return
        if wait.kind in WAITS:
            yield WAITS[wait.kind]
        for blocker in self._waits.blockers[name] - {name}:
            if blocker.startswith(CRATES):
                yield Situation.BEHIND_CRATES
            elif truth.holds(blocker, Fact.BROKEN):
                yield Situation.BEHIND_BUILDING_FAULT
            elif wait.kind is WaitKind.FLOOR and blocker in truth.vehicles:
                yield Situation.BEHIND_VEHICLE
            elif wait.kind is WaitKind.FLOOR and blocker in truth.bodies:
                is_down = truth.holds(blocker, *DOWN, Fact.STOPPED, Fact.DISPLACED)
                yield Situation.BEHIND_ROBOT_DOWN if is_down else Situation.BEHIND_TEAMMATE

    def _of_team(self) -> Iterator[Situation]:
        truth = self._truth
        awaited = {one for task in truth.tasks for one in self._waits.blockers.get(task, ())}
        if any(truth.holds(one, Fact.KEEP_OUT) for one in awaited):
            yield Situation.TASK_BEHIND_AREA
        areas, self._areas = self._areas, set(truth.world.areas)
        if areas != self._areas and any(truth.holds(name, *DOWN) for name in truth.bodies):
            yield Situation.SITE_CHANGES
        if all(one.is_stopped for one in truth.bodies.values()):
            yield Situation.ALL_STOPPED
        if all(truth.holds(name, Fact.SILENT) for name in truth.bodies):
            yield Situation.TEAM_SILENT
        for name in (one for one in truth.vehicles if truth.holds(one, Fact.AT_WORK)):
            if truth.holds(name, *DOWN):
                yield Situation.VEHICLE_DOWN
            elif truth.holds(name, Fact.STALLED):
                yield Situation.VEHICLE_HELD_UP
