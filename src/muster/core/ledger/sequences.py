# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the sequences into which operators have put the waiting tasks of robots.

A robot begins a task of its sequence only when those before it are over. The tasks outrank all
others, and other robots get them only if their robot cannot take them. A sequence that would wait
for itself is refused. If a later change has that effect, the waiting task leaves the sequence.
"""

from __future__ import annotations

import functools
import itertools
from collections.abc import Callable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from muster.core import refusals
from muster.core.ledger.jobs.claims import IN_USE
from muster.core.ledger.jobs.review import with_jobs
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.stations import Visit, members_of
from muster.core.types import OrderTasks, RobotId, TaskId, TaskState
from muster.core.waits import WaitKind

Sequences = Mapping[RobotId, Sequence[TaskId]]


@rule.register(OrderTasks)
def order_tasks(request: OrderTasks, state: LedgerState, at: float) -> Applied:
    """Replace a robot's sequence."""
    robot, named = request.robot, request.tasks
    for index, task_id in enumerate(named):
        if (task := state.tasks.get(task_id)) is None:
            reason = f'there is no task {task_id!r}; `muster tasks` lists them'
            return reject(state, request.request_id, reason, code=refusals.NOT_FOUND)
        if index and task.state is TaskState.EXECUTING:
            return reject(state, request.request_id, f'{task_id} has begun; leave it out')
    wanted = {k: tuple(x for x in one if x not in named) for k, one in state.sequences.items()}
    wanted = {robot: named} | {k: x for k, x in wanted.items() if k != robot}
    if flaw := next(_flaws(state, wanted), None):
        return reject(state, request.request_id, f'{flaw[1]}; change the order, or leave it out')
    for name, tasks in wanted.items():
        state.change_orders(name, sequence=tasks)
    detail = f'does {", ".join(named)} in this order' if named else 'has no order by hand'
    change = Change('robot_ordered', robot=robot, detail=f'{robot} {detail}')
    return accept(state, request.request_id, '', change)


def with_sequences(state: LedgerState, result: Applied, before: Sequences) -> Applied:
    """Return a command's result with what follows from it for the sequences."""
    taken_back = {one.task_id for one in result.changes if one.kind == 'task_taken_back'}
    members = [task_id for one in (*before.values(), *state.sequences.values()) for task_id in one]
    has_changed = before != state.sequences or any(x.task_id in members for x in result.changes)
    while True:
        if has_changed and (jobs := [one for one in members if one in state.job_records]):
            state.changed_jobs.update({x: None for x in jobs if not state.tasks[x].order})
            result = with_jobs(state, result)  # They claim their stations in their order.
        taken = ((x, f'{x} was taken back') for x in members if x in taken_back & {*state.turns})
        flaws = (*taken, *_flaws(state, state.sequences))
        # A squad leaves this to the team's ledger.
        if not (flaw := next((one for one in flaws if not state.tasks[one[0]].order), None)):
            break
        robot, has_changed = state.turns[flaw[0]].robot, True
        rest = tuple(one for one in state.sequences[robot] if one != flaw[0])
        state.change_orders(robot, sequence=rest)
        if not state.tasks[flaw[0]].state.is_final:
            detail = f'{flaw[1]}, so it leaves the order of {robot}'
            change = Change('robot_ordered', robot=robot, detail=detail)
            result = replace(result, changes=(*result.changes, change))
    for robot, sequence in state.sequences.items():
        _arrange(state, robot, is_new=not _continues(sequence, before.get(robot, ())))
    return result


def _continues(sequence: Sequence[TaskId], before: Sequence[TaskId]) -> bool:
    return list(sequence) == [one for one in before if one in sequence]


def _arrange(state: LedgerState, robot: RobotId, is_new: bool) -> None:
    """Put a new sequence at the front of its robot's plan, and mend a plan that is older than it.
    Planners may then put tasks with deadlines, successors or partners in between."""
    path, sequence = [task.id for task in state.held_by(robot)], state.sequences[robot]
    if not path or (not is_new and _continues([x for x in path if x in sequence], sequence)):
        return
    front = [one for one in path if state.tasks[one].state is TaskState.EXECUTING]
    for task_id in filter(path.__contains__, sequence):
        needed = _reachable(task_id, functools.partial(_predecessors, state))
        front += *filter(needed.__contains__, path), task_id
    state.paths[robot] = tuple(dict.fromkeys((*front, *path)))


def _flaws(state: LedgerState, sequences: Sequences) -> Iterator[tuple[TaskId, str]]:
    """Yield the tasks that cannot keep their places, each with the reason."""
    previous = {b: a for one in sequences.values() for a, b in itertools.pairwise(one)}

    @functools.cache
    def awaited(task_id: TaskId) -> list[TaskId]:
        earlier = [previous[task_id]] if task_id in previous else []
        return [*earlier, *_predecessors(state, task_id), *_rivals(state, task_id, previous)]

    for robot, sequence in sequences.items():
        for task in filter(None, map(state.tasks.get, sequence)):
            if reason := _reason_to_leave(state, task, robot):
                yield task.id, f'{task.id} {reason}'
    for sequence in sequences.values():
        for index, task_id in enumerate(sequence):
            needed = _reachable(task_id, awaited)
            later = next(filter(needed.__contains__, sequence[index + 1 :]), '')
            if later and task_id in state.tasks:
                is_direct = later in _reachable(task_id, functools.partial(_predecessors, state))
                how = 'as its predecessor' if is_direct else "for a station or in another's order"
                yield task_id, f'{task_id} waits for {later} {how}, and cannot come before it'


def _reason_to_leave(state: LedgerState, task: Task, robot: RobotId) -> str:
    if task.state.is_final:
        return f'is {task.state.name}'
    if task.is_interrupted:
        return 'is interrupted'
    if task.group or task.hand_over or task.spec.robots_needed > 1:
        return 'needs partners, who would have to wait for its turn'
    if task.spec.robot not in ('', robot):
        return f'is for {task.spec.robot}'
    is_elsewhere = task.robot in state.vehicles if state.is_of_units else task.robot != robot
    return f'is with {task.robot}' if task.is_held and is_elsewhere else ''


def _reachable(start: TaskId, edges: Callable[[TaskId], list[TaskId]]) -> set[TaskId]:
    found, due = set[TaskId](), [start]
    while due:
        new = set(edges(due.pop())) - found
        found |= new
        due += new
    return found


def _predecessors(state: LedgerState, task_id: TaskId) -> list[TaskId]:
    """Also those of the tasks that it sets out with."""
    if (task := state.index.open.get(task_id)) is None:
        return []
    return [one for mate in state.setting_out_with(task) for one in mate.spec.predecessors]


def _rivals(
    state: LedgerState, task_id: TaskId, held_back: Mapping[TaskId, TaskId]
) -> Iterator[TaskId]:
    """Yield the tasks that keep a station from this one, or that may have to fill or empty it."""
    own, wait = _visits(state, task_id), state.job_wait(task_id)
    is_unready = wait is not None and wait.kind is WaitKind.STATION and wait.detail != IN_USE
    for wanted in (one for one in own if not one.station):
        stations = {wanted.wanted, *members_of(wanted.wanted, state.station_configs())}
        actions = {one.action for one in own if one.wanted == wanted.wanted}
        for other in {*state.job_records.active(), *held_back} - {task_id}:
            for visit in _visits(state, other):
                task = state.tasks[other]
                is_first = visit.station or 0 < visit.turn < (wanted.turn or visit.turn + 1)
                keeps = is_first and (task.is_held or task.progress or task.cargo)
                supplies = is_unready and other in held_back and visit.action not in actions
                if (visit.station or visit.wanted) in stations and (keeps or supplies):
                    yield other


def _visits(state: LedgerState, task_id: TaskId) -> list[Visit]:
    job = state.job_records.get(task_id)
    return [one for one in job.visits if not one.is_over] if job else []
