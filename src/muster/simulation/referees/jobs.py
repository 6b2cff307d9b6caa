# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks missions and schedules: I11, order of steps; I12, one task each time; I18, `once`."""

from __future__ import annotations

from collections.abc import Container, Sequence
from itertools import pairwise

from muster.core.conditions import find_step
from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.status.occurrences import MISSED_AFTER_S
from muster.core.ledger.commands import ApplyRequest, Command, ConfirmTask
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.schedules import OCCURRENCE
from muster.core.missions import GO_TO, REVIVES, restart_point
from muster.core.types import GroupId, Revive, RobotId, Step, TaskId, TaskState
from muster.simulation.referees.judge import Judge
from muster.simulation.robot import Surroundings


class JobReferee(Judge):
    """Judges by what bodies begin, not by what the ledger says of it."""

    def __init__(
        self, shared: Surroundings, vehicles: Container[RobotId] = (), every_s: float | None = None
    ) -> None:
        self._every_s = every_s
        """The interval of the team's only schedule, if that is known."""
        self._vehicles = vehicles
        """Their steps are judged by the referee of vehicles."""
        self._newest, self._bites, self._fail = shared.newest, shared.bites, shared.referee.fail
        self._begun: dict[TaskId, tuple[int, int]] = {}
        """By mission: the attempt and the step that a body began last."""
        self._once: set[tuple[TaskId, int]] = set()
        """The `once` steps that a body has begun, and that nobody has asked to have repeated."""

    def agreed(self, group: GroupId, command: Command | None, ledger: Ledger) -> None:
        """Take note of a person's decision that a step is to run again, unless it is refused."""
        if isinstance(command, ConfirmTask) and command.outcome == 'repeat':
            answer = ledger.requests.get(command.request_id)
            task = ledger.tasks.get(command.task_id) if answer and answer.accepted else None
            index = find_step(task.spec.steps, command.step) if task else None
            self._once -= {(command.task_id, index)}
        for task in ledger.open_tasks() if _is_revival(command) else ():
            old = task.revives or task.spec.labels.get(REVIVES, '')
            if old in self._begun and task.id not in self._begun:  # It is the same work.
                self._begun[task.id] = -1, self._begun[old][1]
                self._once |= {(task.id, index) for one, index in self._once if one == old}

    def began(self, robot: RobotId, start: StartTask) -> None:
        """A body begins a task, or a step."""
        task = self._newest().tasks.get(start.task_id)
        if task is None:
            return
        if task.spec.robot not in ('', robot):
            self._fail('I11', f'{robot} begins {task.id}, which names {task.spec.robot}')
        steps, index = task.spec.steps, start.spec.first_step
        if not steps:
            return
        if (
            index < len(steps)
            and steps[index].once
            and start.spec.kind == steps[index].kind != GO_TO
        ):
            asked = self._newest().duty.help_for(robot)
            is_ordered = start.repeat and asked is not None and asked.answer == 'retry'
            if (task.id, index) in self._once and not is_ordered:
                self._fail('I18', f'{robot} begins step {index + 1} of {task.id} a second time')
            self._once.add((task.id, index))
        attempt, last = self._begun.get(task.id, (start.attempt, -1))
        following = _next_on_body(steps, last + 1)
        # After a person has had the robot between two steps, the next one has a `repeat` too.
        allowed = {last, following} if start.repeat else {following}
        if attempt != start.attempt:
            # The earlier attempt may have got as far as the next step without beginning it.
            # An amendment may have removed the step at which it was.
            reached = range(min(last, len(steps) - 1), min(following + 1, len(steps)))
            allowed = {_next_on_body(steps, one) for one in _restarts(steps, reached)}
            self._bites['missions taken over after their first step'] += index > 0
        # A step that the ledger has ended is passed, or replaced by a walk to its stop.
        is_passed = all(x.status or not x.is_skill for x in steps[min(allowed) : index])
        if index not in allowed and not (index > min(allowed) and is_passed):
            self._fail('I11', f'{robot} begins step {index} of {task.id} after step {last}')
        self._begun[task.id] = start.attempt, index

    def check_missions(self) -> None:
        """Judge the missions that are done."""
        for task in self._newest().tasks.values():
            steps, last = task.spec.steps, self._begun.get(task.id, (0, -1))[1]
            is_by_robot = task.robot in task.ended  # a person may mark it done at any step
            if (
                steps
                and task.state is TaskState.DONE
                and is_by_robot
                and task.robot not in self._vehicles
            ):
                self._bites['missions done'] += 1
                if any(one.is_skill and not one.status for one in steps[last + 1 :]):
                    self._fail('I11', f'{task.id} is done after step {last} of {len(steps)}')

    def review(self, ledger: Ledger, is_final: bool) -> None:
        self.check_missions()
        if self._every_s is not None:
            self._check_occurrences(self._every_s)

    def _check_occurrences(self, every_s: float) -> None:
        tasks = self._newest().tasks.values()
        made = [task for task in tasks if OCCURRENCE in task.spec.labels]
        self._bites['occurrences'] += len(made)
        for one, other in pairwise(made):
            due, next_due = (float(task.spec.labels[OCCURRENCE]) for task in (one, other))
            was_missed = one.submitted_at - due >= MISSED_AFTER_S
            if next_due <= due or (abs(next_due - due - every_s) > 0.01 and not was_missed):
                self._fail('I12', f'{one.id} was due at {due:.3f}, {other.id} at {next_due:.3f}')


def _is_revival(command: Command | None) -> bool:
    return isinstance(command, ApplyRequest) and isinstance(command.request, Revive)


def _next_on_body(steps: Sequence[Step], index: int) -> int:
    """The first step from this one on that a body performs; their number if there is none."""
    return next((n for n in range(index, len(steps)) if steps[n].is_skill), len(steps))


def _restarts(steps: Sequence[Step], reached: Sequence[int]) -> set[int]:
    """Where a later attempt may begin, also after attempts that began nothing."""
    found = {restart_point(steps, index) for index in reached}
    while more := {restart_point(steps, index) for index in found} - found:
        found |= more
    return found
