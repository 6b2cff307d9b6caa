# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster amend`: change a task."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import (
    new_request_id,
    request_id_option,
    timeout_option,
)
from muster.cli.arguments.stops import StopType
from muster.cli.arguments.task_options import check_together, given_fields, task_options
from muster.cli.client.order import ask
from muster.cli.terminal.output import echo, json_option, print_json

if TYPE_CHECKING:
    from muster.core.ledger.task import Task
    from muster.core.types import Stop, TaskSpec

_PLAIN: dict[str, dict[str, Any]] = {
    'deadline': {'deadline_s': 0.0, 'deadline_is_soft': False, 'late_cost': 1.0},
    'not-before': {'earliest_start_s': 0.0},
    'not-exclusive': {'exclusive': True},
    'duration': {'duration_s': 0.0, 'duration_spread_s': 0.0},
    'capability': {'capabilities': ()},
    'needs': {'quantities': {}},
    'role': {'roles': ()},
    'after': {'predecessors': ()},
    'critical': {'is_critical': False},
    'robot': {'robot': ''},
    'label': {'labels': {}},
    'interruptible': {'is_interruptible': False},
    'parameters': {'parameters': ''},
}
"""What a task is without something that may have been asked for."""


@click.command(context_settings={'ignore_unknown_options': True})
@click.argument('task')
@click.argument('stops', type=StopType(), nargs=-1, metavar='[STOP...]')
@task_options
@click.option(
    '--without',
    'dropped',
    type=click.Choice(tuple(_PLAIN)),
    multiple=True,
    help='Remove this setting from the task; repeatable.',
)
@request_id_option
@timeout_option('How long to wait for the answer.')
@json_option
def amend(
    task: str,
    stops: tuple[Stop, ...],
    dropped: tuple[str, ...],
    request_id: str,
    timeout: float,
    as_json: bool,
    **options: Any,
) -> None:
    """Change a task. Fields that you do not give keep their values.

    TASK is the task's id, such as task_0007. Its robots stop, and it is awarded again. Each STOP
    is the name of a place, or x,y or x,y,yaw. Without any STOP, the task keeps its stops.

    \b
    Examples:
      muster amend task_0007 --priority 250
      muster amend task_0007 shelf_b_south --without deadline
      muster amend task_0007 --needs payload_kg=12 --soft-deadline 90 --late-cost 3
    """
    from muster.client import Client
    from muster.core.types import Amend

    check_together(options)
    if not stops and not dropped and not given_fields(options, 0.0):
        raise click.UsageError(
            'nothing to change: give STOPs, options, or --without what is asked for no more'
        )
    request_id = request_id or new_request_id()
    with Client() as team:
        spec = _changed(team.task(task), stops, dropped, options, team.now())
        response = ask(team, Amend(request_id, task, spec), timeout)
    if as_json:
        print_json(response)
    else:
        echo(f'{response.task_id} amended')


def _changed(
    task: Task,
    stops: tuple[Stop, ...],
    dropped: tuple[str, ...],
    options: dict[str, Any],
    now: float,
) -> TaskSpec:
    """What the task is to be; a change that waits for its robots to stop is built upon."""
    import msgspec

    fields: dict[str, Any] = {}
    for name in dropped:
        fields |= _PLAIN[name]
    fields |= given_fields(options, now)
    if stops and task.spec.steps:
        raise click.UsageError(f'{task.id} is a mission, whose stops are those of its steps')
    if 'label' not in dropped:
        fields['labels'] = (task.amended or task.spec).labels | fields.get('labels', {})
    if stops:
        fields['stops'] = stops
    spec = msgspec.structs.replace(task.amended or task.spec, **fields)
    if options['late_cost'] is not None and not spec.deadline_is_soft:
        raise click.UsageError('--late-cost is the price of missing a --soft-deadline: give one')
    return spec
