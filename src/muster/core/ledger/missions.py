# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the ledger keeps of missions: the step reached, confirmations, and clean-up tasks.

A robot records each step before it begins it, and waits until the top group has cleared it. So the
team always knows where to go on, even when a whole squad is lost.
"""

from __future__ import annotations

import msgspec

from muster.core.ledger.cargo import is_handed_over, last_taken
from muster.core.ledger.commands import ClearStep, NoteStep
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.missions import (
    CLEANUP_OF,
    PICK,
    from_step,
    is_later,
    is_same_step,
    restart_point,
    step_in_words,
)
from muster.core.types import CONFIRM, MEET, MISSION, WAITS, Progress, TaskSpec, TaskState

CLEANUP_PRIORITY = 255
_ENDS = ('task_cancelled', 'task_failed')


def is_news(state: LedgerState, note: NoteStep) -> bool:
    """Whether the ledger would record this."""
    if not state.holds(note.robot, note.task_id, note.attempt):
        return False
    task, progress = state.tasks[note.task_id], note.progress
    if not 0 <= progress.step < len(task.spec.steps):
        return False
    if is_later(progress, task.progress):
        return True
    following = msgspec.structs.replace(progress, step=progress.step + 1)
    return is_same_step(following, task.progress) and may_leave_meeting(state, task)


def may_leave_meeting(state: LedgerState, task: Task) -> bool:
    """Whether a vehicle that waits in a hand-over may go back one step, so as to make room."""
    return awaits_partner(task) and lacks_partner(state, task)


def lacks_partner(state: LedgerState, task: Task) -> bool:
    """Whether this is a vehicle's mission of a hand-over, and no humanoid waits for that vehicle
    or reaches over it."""
    if not task.hand_over or task.id != task.hand_over.parts[1]:
        return False
    partners = (state.tasks.get(one) for one in task.hand_over.parts if one != task.id)
    return not any(one is not None and _is_meeting(one) for one in partners)


def _is_meeting(task: Task) -> bool:
    """The present attempt is at a `MEET` step or at the one after it."""
    progress = task.progress
    if progress is None or task.state is not TaskState.EXECUTING:
        return False
    steps = task.spec.steps[: progress.step + 1][-2:]
    return task.includes(progress.attempt) and any(one.kind == MEET for one in steps)


def note_step(state: LedgerState, command: NoteStep) -> Applied:
    """A robot has done all steps before this one."""
    if not is_news(state, command):
        return Applied()
    task, index = state.tasks[command.task_id], command.progress.step
    steps, is_top = task.spec.steps, not task.order
    needs_confirmation = steps[index].kind == CONFIRM
    progress = msgspec.structs.replace(
        command.progress, is_cleared=is_top and steps[index].kind not in WAITS
    )
    changes = []
    if task.state is TaskState.AWARDED:  # word of its start is sent lazily, and may be lost
        task = state.move(task, TaskState.EXECUTING, started_at=command.at)
        changes.append(Change('task_started', task.id, task.attempt, task.robot))
    result = progress.result.after(task.result) if progress.result else task.result
    task = state.move(task, task.state, progress=progress, result=result)
    if task.cargo is not None and is_handed_over(task, task.cargo):
        state.move(task, task.state, cargo=None)
    if is_top:
        data = {'step': index + 1, 'kind': steps[index].kind, 'robot': progress.robot}
        about = task.id, task.attempt, task.robot, step_in_words(steps, index), data
        changes.append(
            Change('confirmation_needed' if needs_confirmation else 'step_started', *about)
        )
    return Applied(tuple(changes))


def clear_step(state: LedgerState, command: ClearStep) -> Applied:
    """The group above lets the robot go ahead."""
    task = state.tasks.get(command.task_id)
    if task is not None and is_same_step(command.progress, task.progress):
        state.move(task, task.state, progress=cleared(command.progress))
    return Applied()


def cleared(progress: Progress) -> Progress:
    """The same progress, with leave to go ahead."""
    return msgspec.structs.replace(progress, is_cleared=True)


def awaits_confirmation(task: Task) -> bool:
    """A robot stands at a `CONFIRM` step. To be asked of the top group's task."""
    return _is_waiting(task) and not awaits_partner(task)


def awaits_partner(task: Task) -> bool:
    """A robot or a vehicle stands at a `MEET` step."""
    steps = task.spec.steps[task.progress.step :] if task.progress is not None else ()
    return _is_waiting(task) and bool(steps) and steps[0].kind == MEET


def _is_waiting(task: Task) -> bool:
    is_at_work = task.state is TaskState.EXECUTING and not task.trouble
    return is_at_work and task.progress is not None and not task.progress.is_cleared


def steps_done(task: Task) -> int:
    """How many steps of a mission are done and stay so: the index of the current or next one."""
    if task.state is TaskState.DONE:
        return len(task.spec.steps)
    is_current = task.state is TaskState.EXECUTING or task.state.is_final
    return task.progress.step if task.progress and is_current else task.spec.first_step


def next_attempt(task: Task, amended: TaskSpec | None) -> tuple[TaskSpec, Progress | None]:
    """The specification and progress with which a task waits for its next attempt. An amended
    mission keeps its progress if the steps that are done stay as they were."""
    spec, progress = amended or task.spec, task.progress
    if progress is None:
        return spec if amended is None else from_step(spec, 0), None
    done = progress.step
    if done >= len(spec.steps) or spec.steps[:done] != task.spec.steps[:done]:
        return from_step(spec, 0), None
    # No robot stands at the step any more, so there is nothing to confirm. A squad still has to
    # report it.
    kept = progress if task.order else cleared(progress)
    return from_step(spec, restart_point(spec.steps, done)), kept


def with_cleanups(state: LedgerState, result: Applied) -> Applied:
    """Make a clean-up task for each begun mission that a command has cancelled or failed."""
    ended = [state.tasks[one.task_id] for one in result.changes if one.kind in _ENDS]
    made = tuple(change for task in ended if (change := _clean_up(state, task)) is not None)
    return msgspec.structs.replace(result, changes=(*result.changes, *made)) if made else result


def _clean_up(state: LedgerState, task: Task) -> Change | None:
    mission = task.spec
    steps = mission.on_cancel if task.state is TaskState.CANCELLED else mission.on_failure
    if task.order or task.progress is None or not steps:
        return None
    spec = TaskSpec(
        kind=MISSION,
        steps=steps,
        robot=task.progress.robot,
        priority=CLEANUP_PRIORITY,
        requester=mission.requester,
        labels={**mission.labels, CLEANUP_OF: task.id},
    )
    cleanup = state.make_task(f'cleanup:{task.id}', spec, task.ended_at)
    picks = [index for index, step in enumerate(steps) if step.kind == PICK]
    if picks and (taken := last_taken(task)) is not None:
        source = steps[picks[0]].stops[0] if steps[picks[0]].stops else taken.source
        cargo = msgspec.structs.replace(taken, attempt=0, step=picks[0], source=source)
        state.move(cleanup, cleanup.state, cargo=cargo)
    data = {'kind': MISSION, 'request_id': cleanup.request_id, CLEANUP_OF: task.id}
    return Change('task_submitted', cleanup.id, data=data)
