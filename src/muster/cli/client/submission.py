# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster submit` and `muster mission` share: send one task, and perhaps wait for it."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import new_request_id, timeout_option
from muster.cli.arguments.task_options import check_together
from muster.cli.client.order import ask
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import FailedError, LeftAloneError

if TYPE_CHECKING:
    from muster.core.ledger.task import Task
    from muster.core.types import TaskSpec


def submission_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """The options that `submit_task` reads, beside those of the task."""
    request_id = click.option(
        '--request-id',
        default='',
        metavar='ID',
        help='Asking twice with the same id makes one task, and other work under it is refused; '
        'made up if not given.',
    )
    wait = click.option(
        '--wait', is_flag=True, help='Wait until the task has ended; status 1 unless it is done.'
    )
    timeout = timeout_option('How long to wait for the answer, not for the work.')
    return request_id(wait(timeout(json_option(command))))


def with_options(spec: TaskSpec, fields: dict[str, Any], requester: str) -> TaskSpec:
    """A task with the fields that were typed. Labels are added to those that it has."""
    import msgspec

    labels = spec.labels | fields.get('labels', {})
    own = {'labels': labels, 'requester': spec.requester or requester}
    return msgspec.structs.replace(spec, **fields | own)


def submit_task(make: Callable[[float], TaskSpec], options: dict[str, Any]) -> None:
    """Submit what `make` returns for the team's time, and tell what came of it."""
    from muster.client import Client
    from muster.core.types import Submit

    check_together(options)
    if options['late_cost'] is not None and not options['soft_deadline']:
        raise click.UsageError('--late-cost is the price of missing a --soft-deadline: give one')
    request_id = options['request_id'] or new_request_id()
    with Client() as team:
        spec = make(team.now())
        response = ask(team, Submit(request_id, spec), options['timeout'])
        if not options['wait']:
            if options['as_json']:
                print_json(response)
            else:
                echo(f'{response.task_id} accepted (request {request_id})')
            return
        try:
            if not options['as_json']:
                echo(f'{response.task_id} accepted (request {request_id}), waiting ...', err=True)
            task = team.wait(response.task_id)
        except KeyboardInterrupt:
            raise LeftAloneError(
                f'interrupted; the team goes on with {response.task_id}. To take it back:\n'
                f'  muster cancel {response.task_id}'
            ) from None
    _tell(task, task.ended_at, options['as_json'])


def _tell(task: Task, now: float, as_json: bool) -> None:
    from muster.core.types import TaskState
    from muster.dashboard.tables import tasks_table

    if as_json:
        from muster.cli.terminal.listing import task_fields

        print_json(task_fields(task))
    else:
        print_rich(tasks_table([task], now))
    if task.state is not TaskState.DONE:
        raise FailedError(f'{task.id} is {task.state.name}: {task.detail}')
