# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster amend`: change a task."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import (
    new_request_id,
    request_id_option,
    timeout_option,
)
from muster.cli.arguments.stops import StopType
from muster.cli.arguments.task_options import (
    check_together,
    given_fields,
    given_times,
    removable,
    task_options,
)
from muster.cli.client.connection import connect, url_option
from muster.cli.client.order import ask
from muster.cli.client.submission import refusals_located
from muster.cli.terminal.output import echo, json_option, print_json
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.client import Client
    from muster.core.types import Stop

_PLAIN = dict(removable())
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
@click.option(
    '--if-match',
    metavar='REVISION',
    help='Refuse the change unless the task still has this revision: see `muster tasks --json`.',
)
@click.option(
    '--steps',
    type=UserPath(dir_okay=False, path_type=Path),
    metavar='FILE',
    help='Take all steps from this mission file.',
)
@request_id_option
@timeout_option('How long to wait for the answer.')
@url_option
@json_option
def amend(
    task: str,
    stops: tuple[Stop, ...],
    dropped: tuple[str, ...],
    request_id: str,
    timeout: float,
    as_json: bool,
    if_match: str | None = None,
    steps: Path | None = None,
    **options: Any,
) -> None:
    """Change a task. Fields that you do not give keep their values.

    TASK is the task's id, such as task_0007. A running task goes on if only its priority, its
    labels or steps that have not begun change. Otherwise its robots stop, and it is awarded again.
    Each STOP is a place, or x,y or x,y,yaw. Without any STOP, the task keeps its stops.

    \b
    Examples:
      muster amend task_0007 --priority 250
      muster amend task_0007 shelf_b_south --without deadline
      muster amend task_0007 --needs payload_kg=12 --soft-deadline 90 --late-cost 3
    """
    from muster.client.models import MissionModel
    from muster.core.patches import patch_of
    from muster.runtime.files.moments import as_stated
    from muster.runtime.files.yaml_file import read_yaml

    check_together(options)
    new_steps = {'steps': read_yaml(steps, MissionModel).to_spec(0.0).steps} if steps else {}
    if not (stops or dropped or steps or given_fields(options, 0.0)):
        raise click.UsageError(
            'nothing to change: give STOPs, options, or --without what is asked for no more'
        )
    request_id = request_id or new_request_id()
    with connect() as team, refusals_located(steps):
        fields = {field: value for name in dropped for field, value in _PLAIN[name].items()}
        fields |= (
            given_fields(options, team.now()) | ({'stops': stops} if stops else {}) | new_steps
        )
        if options['late_cost'] is not None and not _has_soft_deadline(team, task, fields):
            raise click.UsageError(
                '--late-cost is the price of missing a --soft-deadline: give one'
            )
        patch = patch_of(
            request_id,
            task,
            fields,
            keeps_labels='labels' in fields and 'label' not in dropped,
            if_match=() if if_match is None else (if_match,),
            times=as_stated(given_times(options)),
        )
        response = ask(team, patch, timeout)
    if as_json:
        print_json(response)
    else:
        echo(f'{response.task_id} amended')


def _has_soft_deadline(team: Client, task_id: str, fields: dict[str, Any]) -> bool:
    """Once these fields are changed."""
    if 'deadline_is_soft' in fields:
        return bool(fields['deadline_is_soft'])
    task = team.task(task_id)
    return (task.amended or task.spec).deadline_is_soft
