# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operations on tasks, schedules and saved jobs."""

from __future__ import annotations

from functools import partial

from muster.core import types
from muster.core.ledger.features import Feature
from muster.core.operations.row import Cli, Http, Operation, Role
from muster.core.operations.stations import VALUES_OPTION, values_flaw


def _features_of(request: types.SetSchedule | types.SaveJob | types.Submit | types.Patch) -> int:
    """Return the features that a request for work needs beyond those of every team."""
    if isinstance(request, types.SetSchedule):
        own = Feature.ROUNDS * bool(request.schedule.after_success_s)
        return own | Feature.REVISIONS * bool(request.if_match) | _needs(request.schedule.spec)
    is_guarded = isinstance(request, types.SaveJob) and bool(request.if_match)
    return Feature.REVISIONS * is_guarded | _needs(request.spec)


def _needs(spec: types.TaskSpec) -> int:
    needed = Feature.ROUNDS * spec.any_order | Feature.LOAD_KINDS * bool(spec.load_kind)
    for step in (*spec.steps, *spec.on_cancel, *spec.on_failure):
        needed |= Feature.REACH * step.may_stay | (_needs(step.task) if step.task else 0)
    return needed


_row = partial(Operation, role=Role.DISPATCHER)
_work = partial(_row, check=lambda request, team: team.check_work(request), feature=_features_of)
_interrupt = partial(_row, request=types.Interrupt, command='InterruptTask')

ROWS = (
    _work('submit', types.Submit, command='SubmitTask', cli=Cli('submit')),
    _work('check', types.Check, is_forwarded=False),
    _work('replace_task', types.Amend, command='AmendTask'),
    _work(
        'amend',
        types.Patch,
        command='AmendTask',
        cli=Cli('amend'),
    ),
    _row(
        'cancel',
        types.Cancel,
        command='CancelTask',
        http=Http(
            'POST',
            '/tasks/{task_id}/cancel',
            'End a task, wherever it is in its life.',
            'cancel_task',
        ),
        cli=Cli('cancel', '{task} cancelled'),
    ),
    _row(
        'take_back',
        types.TakeBack,
        command='TakeBackTask',
        http=Http(
            'POST',
            '/tasks/{task_id}/take-back',
            'Take a task from its robots, so that others do it.',
            'take_back_task',
        ),
        cli=Cli(
            'take-back',
            '{task} taken back',
            'Take a task from its robots, so that other robots do it.\n\n'
            "TASK is the task's id, such as task_0007. Robots that are working on it stop, and do "
            'not get it again. The request is refused if no robot has the task.',
            'task take-back',
        ),
    ),
    _row(
        'revive',
        types.Revive,
        http=Http(
            'POST',
            '/tasks/{task_id}/revive',
            'Let a failed or cancelled task go on as a new one, with its successors.',
            'revive_task',
        ),
        cli=Cli(
            'task revive',
            'it goes on as {task}',
            'Let a failed or cancelled task go on as a new one, with its successors.\n\n'
            'A mission keeps the steps that are done. A `once` step that has begun is repeated '
            'only if you say so with `muster confirm --outcome repeat`. If its clean-up may undo '
            'those steps, or if a load that it needs was moved since, the request is refused.',
        ),
    ),
    _row(
        'confirm',
        types.Confirm,
        check=lambda request, team: values_flaw(request.values),
        command='ConfirmTask',
        http=Http(
            'POST',
            '/tasks/{task_id}/confirm',
            'Answer a `confirm` step, or decide a step whose outcome is unknown.',
            'confirm_task',
        ),
        cli=Cli(
            'confirm',
            '{task} confirmed',
            'Continue a mission that is waiting for a confirmation.\n\n'
            "TASK is the mission's id, such as task_0007. The request is refused unless a robot "
            'is waiting at a confirm step, or --step names a step whose outcome is unknown.',
            'task confirm',
            options={
                'step': ('--step', 'STEP', 'The number or name of the step that you mean.'),
                'outcome': ('--outcome', 'OUTCOME', 'done (the default), repeat or failed.'),
                **VALUES_OPTION,
            },
        ),
    ),
    _interrupt(
        'interrupt',
        fixed={'is_interrupted': True},
        http=Http(
            'POST',
            '/tasks/{task_id}/interrupt',
            'Stop a task, and keep it waiting until it is resumed.',
            'interrupt_task',
        ),
        cli=Cli(
            'interrupt',
            '{task} interrupted',
            'Stop a task until it is resumed.\n\n'
            "TASK is the task's id, such as task_0007. Its robot is free for other work "
            'meanwhile. When resumed, a mission continues from its current step, and any other '
            'task starts again.',
            'task interrupt',
        ),
    ),
    _interrupt(
        'resume_task',
        fixed={'is_interrupted': False},
        http=Http('POST', '/tasks/{task_id}/resume', 'Let an interrupted task go on.'),
        cli=Cli(
            'interrupt --resume', '{task} resumed', 'Resume an interrupted task.', 'task resume'
        ),
    ),
    _work(
        'set_schedule',
        types.SetSchedule,
        command='SetSchedule',
        cli=Cli('schedule add', 'the schedule is set'),
    ),
    _row(
        'remove_schedule',
        types.RemoveSchedule,
        command='RemoveSchedule',
        http=Http(
            'DELETE', '/schedules/{name}', 'End a schedule; the tasks that it has made stay.'
        ),
        cli=Cli(
            'schedule remove',
            'the schedule is removed',
            'Remove a schedule. Tasks that it has already created are kept.',
        ),
    ),
    _work(
        'save_job',
        types.SaveJob,
    ),
    _row(
        'remove_job',
        types.RemoveJob,
        http=Http('DELETE', '/jobs/{name}', 'Forget a saved job.'),
    ),
)
