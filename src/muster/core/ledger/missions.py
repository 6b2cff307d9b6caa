# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the ledger keeps of missions: the step reached, confirmations, and clean-up tasks.

A robot records each step before it begins it, and waits until the top group has cleared it. So the
team always knows where to go on, even when a whole squad is lost.
"""

from __future__ import annotations

from typing import Any

import msgspec
from msgspec.structs import replace

from muster.core.conditions import result_key
from muster.core.ledger.cargo import is_handed_over, last_taken
from muster.core.ledger.commands import ClearStep, FollowSteps, NoteStep
from muster.core.ledger.features import Feature
from muster.core.ledger.loads.hand_overs import handed_over, note_hand_overs
from muster.core.ledger.loads.history import newest_of
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.ledger.task import awaits_confirmation as awaits_confirmation
from muster.core.ledger.task import awaits_partner as awaits_partner
from muster.core.loads import open_picks
from muster.core.missions import (
    CLEANUP_OF,
    PICK,
    STEP_ERROR,
    first_open_step,
    from_step,
    has_rules,
    is_later,
    is_same_step,
    restart_point,
    step_in_words,
    with_deliveries_done,
    with_kept_steps,
)
from muster.core.types import (
    CONFIRM,
    MEET,
    MISSION,
    WAITS,
    Outcome,
    Progress,
    StepStatus,
    TaskResult,
    TaskSpec,
    TaskState,
)

CLEANUP_PRIORITY = 255
MOST_REACHED = 8
"""Earlier attempts whose last step a task remembers."""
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
    is_plain = is_top and task.id not in state.job_records  # `jobs.review` decides the others.
    progress = replace(command.progress, is_cleared=is_plain and steps[index].kind not in WAITS)
    changes = []
    if task.state is TaskState.AWARDED:  # word of its start is sent lazily, and may be lost
        task = state.move(task, TaskState.EXECUTING, started_at=command.at)
        changes.append(Change('task_started', task.id, task.attempt, task.robot))
    result = progress.result.after(task.result) if progress.result else task.result
    if task.progress is not None and task.progress.attempt == progress.attempt:
        is_left = task.progress.step != index
        changes += finish_step(state, task, progress.result, command.at) if is_left else []
    elif task.progress is not None and is_top and state.all_have(Feature.KEPT_FACTS):
        _note_reached(state, task, task.progress)
    task = state.move(state.tasks[task.id], task.state, progress=progress, result=result)
    if task.loads and is_top:
        changes += note_hand_overs(state, task)
        task = state.tasks[task.id]
    if task.cargo is not None and is_handed_over(task, task.cargo):
        state.move(task, task.state, cargo=None)
    if is_plain:
        changes.append(step_change(task))
    return Applied(tuple(changes))


def _note_reached(state: LedgerState, task: Task, last: Progress) -> None:
    """A silent robot may yet report that a receiver has taken its load at that step."""
    if open_picks(task.spec.steps, last.step):
        reached = [*(task.reached or {}).items(), (last.attempt, last.step)]
        state.move(task, task.state, reached=dict(reached[-MOST_REACHED:]))


def step_change(task: Task) -> Change:
    """Return the change which says that a mission's current step begins."""
    assert task.progress is not None
    steps, index = task.spec.steps, task.progress.step
    data = {'step': index + 1, 'kind': steps[index].kind, 'robot': task.progress.robot}
    return Change(
        'confirmation_needed' if steps[index].kind == CONFIRM else 'step_started',
        task.id,
        task.attempt,
        task.robot,
        step_in_words(steps, index),
        data,
    )


def finish_step(
    state: LedgerState, task: Task, result: TaskResult | None, at: float
) -> list[Change]:
    """Mark the step that a robot has left with this result, if it is `once` or has failed."""
    if task.id not in state.job_records or task.progress is None:
        return []
    index, step = task.progress.step, task.spec.steps[task.progress.step]
    values = (result.values if result else {}).get(result_key(step, index), {})
    if step.optional and STEP_ERROR in values and step.status not in StepStatus.FINAL:
        return end_step(state, task, index, StepStatus.FAILED, at, values, str(values[STEP_ERROR]))
    if step.status == StepStatus.STARTED:
        set_step_status(state, task, index, StepStatus.DONE)
    return []


def set_step_status(state: LedgerState, task: Task, index: int, status: str) -> Task:
    """Change the status of one step."""
    steps = list(task.spec.steps)
    steps[index] = replace(steps[index], status=status)
    spec = replace(task.spec, steps=tuple(steps))
    if task.state is TaskState.PENDING:
        spec = from_step(spec, first_open_step(steps, spec.first_step))
    return state.move(task, task.state, spec=spec)


def end_step(
    state: LedgerState,
    task: Task,
    index: int,
    status: str,
    at: float,
    values: dict[str, Any] | None = None,
    detail: str = '',
) -> list[Change]:
    """End a step for good. If one fails that is not optional, its mission fails."""
    task, step = set_step_status(state, task, index, status), task.spec.steps[index]
    if status == StepStatus.FAILED:
        values = {**(values or {}), STEP_ERROR: detail}
    if values:
        result = TaskResult(values).of_step(index + 1, step.name).after(task.result)
        task = state.move(task, task.state, result=result)
    words = step_in_words(task.spec.steps, index) + (detail and f': {detail}')
    about = task.id, task.attempt, task.robot, words
    if status == StepStatus.FAILED and not step.optional:
        state.move(task, TaskState.FAILED, detail=words, failure='', ended_at=at)
        return [Change('task_failed', *about, {'outcome': Outcome.TASK_FAILED.name})]
    return [Change('step_ended', *about, {'step': index + 1, 'status': status})]


def follow_steps(state: LedgerState, command: FollowSteps) -> Applied:
    """Take a mission's steps from the group above. A robot may have reached one that is gone."""
    task = state.tasks.get(command.task_id)
    if task is None or task.order != command.order or task.state.is_final:
        return Applied()
    steps, progress = command.steps, task.progress
    if progress is not None and progress.step >= len(steps):
        gone = task.spec.steps[len(steps) : progress.step + 1]
        steps += tuple(replace(one, status=StepStatus.SKIPPED) for one in gone)
        progress = replace(progress, is_cleared=True, action=steps[-1])
    spec = from_step(replace(task.spec, steps=steps), task.spec.first_step)
    state.move(task, task.state, spec=spec, progress=progress)
    return Applied((Change('steps_followed', task.id, task.attempt, task.robot),))


def needs_team_ledger(state: LedgerState, task: Task) -> bool:
    """Whether only the team's ledger can tell how a task goes on, so a squad must not retry it."""
    steps, progress = task.spec.steps, task.progress
    if any(one.kind == MEET for one in steps) or task.found_empty or task.id in state.duty.holds:
        return True
    if task.findings or any(one.is_kept for one in newest_of(task).values()):
        return True
    if progress is None or not state.all_have(Feature.JOBS):
        return False
    is_decided = progress.action is not None or has_rules(task.spec)
    is_decided |= bool(handed_over(state, task))
    return is_decided or with_deliveries_done(steps, progress.step) != steps


def clear_step(state: LedgerState, command: ClearStep) -> Applied:
    """The group above lets the robot go ahead."""
    task = state.tasks.get(command.task_id)
    if task is not None and is_same_step(command.progress, task.progress):
        state.move(task, task.state, progress=cleared(command.progress))
    return Applied()


def cleared(progress: Progress) -> Progress:
    """The same progress, with leave to go ahead."""
    return msgspec.structs.replace(progress, is_cleared=True)


def steps_done(task: Task) -> int:
    """How many steps of a mission are done and stay so: the index of the current or next one."""
    if task.state is TaskState.DONE:
        return len(task.spec.steps)
    is_current = task.state is TaskState.EXECUTING or task.state.is_final
    return task.progress.step if task.progress and is_current else task.spec.first_step


def next_attempt(
    task: Task, amended: TaskSpec | None, state: LedgerState | None = None
) -> tuple[TaskSpec, Progress | None]:
    """The specification and progress with which a task waits for its next attempt. An amended
    mission keeps its progress if the steps that are done stay as they were."""
    spec, progress = with_kept_steps(task.spec, amended) if amended else task.spec, task.progress
    if progress is None:
        return spec if amended is None else from_step(spec, 0), None
    done = progress.step
    if done >= len(spec.steps) or spec.steps[:done] != task.spec.steps[:done]:
        return from_step(spec, 0), None
    # No robot stands at the step any more, so there is nothing to confirm. A squad still has to
    # report it.
    kept = progress if task.order else cleared(progress)
    is_by_robot = state is not None and not (task.hand_over or progress.robot in state.vehicles)
    if state is not None and is_by_robot and state.all_have(Feature.JOBS):
        spec = replace(spec, steps=with_deliveries_done(spec.steps, done))
    return from_step(spec, first_open_step(spec.steps, restart_point(spec.steps, done))), kept


def restart_after_hand_overs(state: LedgerState, task: Task) -> None:
    """A load was handed over after its attempt had ended, so the next one need not fetch it."""
    spec, progress = next_attempt(task, None, state)
    state.move(task, task.state, spec=spec, progress=progress)


def with_cleanups(state: LedgerState, result: Applied) -> Applied:
    """Make a clean-up task for each begun mission that a command has cancelled or failed."""
    ended = [state.tasks[one.task_id] for one in result.changes if one.kind in _ENDS]
    made = [change for task in ended if (change := _clean_up(state, task)) is not None]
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
        load_kind=mission.load_kind,
        labels={**mission.labels, CLEANUP_OF: task.id},
    )
    cleanup = state.make_task(f'cleanup:{task.id}', spec, task.ended_at)
    picks = [index for index, step in enumerate(steps) if step.kind == PICK]
    if picks and (taken := last_taken(state, task)) is not None:
        source = steps[picks[0]].stops[0] if steps[picks[0]].stops else taken.source
        cargo = msgspec.structs.replace(taken, attempt=0, step=picks[0], source=source)
        state.move(cleanup, cleanup.state, cargo=cargo)
    data = {'kind': MISSION, 'request_id': cleanup.request_id, CLEANUP_OF: task.id}
    return Change('task_submitted', cleanup.id, data=data)
