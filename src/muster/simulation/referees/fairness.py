# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the bound on waiting, by the order in which bodies truly begin their tasks.

A task that is more than two periods of `aging_s` younger than another of its priority does not go
first. Nor does one of a higher priority, once the other has waited for `promote_after_s`. A robot
may still have such tasks in its schedule, so it is allowed one schedule of them.
"""

from __future__ import annotations

import math
from collections import Counter

from muster.core.allocation.capabilities import slots
from muster.core.allocation.config import AUCTION
from muster.core.allocation.mission_profile import skill_of
from muster.core.allocation.outline import UNKNOWN_SKILL
from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.task import Task
from muster.core.queues import PROMOTED
from muster.core.types import RobotId, TaskId, TaskSpec
from muster.simulation.referees.judge import Judge
from muster.simulation.referees.progress import has_ample_charge, has_route, is_equipped
from muster.simulation.robot import SimulatedRobot, Surroundings


class FairnessReferee(Judge):
    """Counts how often each robot passes each old task."""

    def __init__(self, shared: Surroundings) -> None:
        self.starved: set[TaskId] = set()
        """The tasks that any robot has passed too often, even if it could not have done them."""
        self._shared, self._robots = shared, shared.robots
        self._auction = next(iter(shared.robots.values())).config.auction
        self._passed: dict[TaskId, Counter[RobotId]] = {}
        self._unexcused: dict[TaskId, Counter[RobotId]] = {}
        self._begun: set[TaskId] = set()

    def began(self, robot: RobotId, start: StartTask) -> None:
        """Judge a start. The run ends if all who could begin an old task keep passing it."""
        ledger, auction = self._shared.newest(), self._auction
        new = ledger.tasks.get(start.task_id)
        if new is None or new.id in self._begun or robot not in self._robots:
            return
        self._begun.add(new.id)
        self._passed.pop(new.id, None)
        self._unexcused.pop(new.id, None)
        if not _is_plain(new) or new.id in ledger.index.successors or new.id in ledger.turns:
            return
        aged_before, promoted_before = _since(new) - 2 * auction.aging_s, -math.inf
        if auction.promote_after_s and new.spec.priority <= PROMOTED:
            due = ledger.last_stamp - auction.promote_after_s
            promoted_before = due if _since(new) > due else aged_before
        for old in ledger.open_tasks():
            if _since(old) >= max(aged_before, promoted_before):
                break
            is_due = old.spec.priority >= new.spec.priority or _since(old) < promoted_before
            is_waiting = old.id not in self._begun and old.robot not in ledger.vehicles
            is_due &= old.id not in ledger.turns  # An operator has decided its turn.
            is_due &= new.spec.exclusive or not old.spec.exclusive  # It may lack a lease.
            if is_due and is_waiting and _is_plain(old) and not ledger.job_wait(old.id):
                self._count(self._robots[robot], old)

    def _count(self, robot: SimulatedRobot, old: Task) -> None:
        allowed = self._auction.schedule_capacity
        passed = self._passed.setdefault(old.id, Counter())
        passed[robot.name] += 1
        if passed[robot.name] > allowed:
            self.starved.add(old.id)
        answerable = self._answerable(old)
        if robot.name in answerable and _could_begin(robot, old):
            unexcused = self._unexcused.setdefault(old.id, Counter())
            unexcused[robot.name] += 1
            if all(unexcused[name] > allowed for name in answerable):
                text = f'{robot.name} keeps beginning much younger tasks before {old.id}'
                self._shared.referee.fail('starvation', text)

    def _answerable(self, task: Task) -> list[RobotId]:
        """The robot that holds a task in its squad's ledger, or else all that could get it."""
        up = [one for one in self._robots.values() if one.takes_part]
        for one in up:
            own = one.coordinator.ledger.tasks.get(task.id) if one.coordinator else None
            if own is not None and own.is_held and own.robot == one.name:
                return [one.name]
        if self._auction.allocator != AUCTION or any(one.config.costs for one in up):
            return []  # A plug-in may hold a task back.
        return [one.name for one in up if _is_equipped(one, task.spec)]


def _since(task: Task) -> float:
    """A correction of team time makes no task older."""
    return task.waits_since or task.submitted_at


def _is_plain(task: Task) -> bool:
    spec = task.spec
    is_timed = spec.deadline_s or spec.earliest_start_s or spec.predecessors
    is_shared = task.group or task.hand_over or spec.robots_needed > 1
    return not (is_timed or is_shared or task.is_interrupted)


def _is_equipped(robot: SimulatedRobot, spec: TaskSpec) -> bool:
    config = robot.config
    is_able = not (config.profile.is_witness or robot.body.unfit_reason)
    is_known = skill_of(spec, config.skills) is not None
    return (
        is_able and is_known and is_equipped(robot, config.profile, spec, config, slots(spec)[0])
    )


def _could_begin(robot: SimulatedRobot, task: Task) -> bool:
    """Whether it needs no tool or turn, has a route, and its true charge is ample."""
    machine, config, spec = robot.coordinator, robot.config, task.spec
    skill = skill_of(spec, config.skills) or UNKNOWN_SKILL
    if (
        machine is None
        or skill.tools
        or robot.name in task.avoid
        or machine.floor.awaits_turn(task)
    ):
        return False
    return has_route(robot, task) and has_ample_charge(robot, [task])
