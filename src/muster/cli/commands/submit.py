# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster submit`: ask the team for a task."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import new_request_id, timeout_option
from muster.cli.arguments.stops import StopType
from muster.cli.arguments.task_options import (
    check_together,
    given_fields,
    synchronised,
    task_options,
)
from muster.cli.client.order import ask
from muster.cli.terminal.exits import FailedError, LeftAloneError
from muster.cli.terminal.output import echo, json_option, print_json, print_rich

if TYPE_CHECKING:
    from muster.core.ledger.task import Task
    from muster.core.types import Stop, TaskSpec


@click.command(context_settings={'ignore_unknown_options': True})
@click.argument('kind')
@click.argument('stops', type=StopType(), nargs=-1, required=True, metavar='STOP...')
@task_options
@synchronised
@click.option(
    '--request-id',
    default='',
    metavar='ID',
    help='Asking twice with the same id makes one task, and other work under it is refused; '
    'made up if not given.',
)
@click.option(
    '--wait', is_flag=True, help='Wait until the task has ended; status 1 unless it is done.'
)
@timeout_option('How long to wait for the answer, not for the work.')
@json_option
def submit(stops: tuple[Stop, ...], request_id: str, **options: Any) -> None:
    """Ask the team for a task.

    KIND is a skill (go_to, inspect, carry_parcel, ...). Each STOP is a place of the world by name,
    or x,y or x,y,yaw in metres and radians.

    The request is sent again under the same id until the team's leader has answered; the answer
    is given once a majority of the robots has stored it.

    \b
    Examples:
      muster submit inspect shelf_a_north
      muster submit go_to 1.5,-3.2 --priority 200 --deadline 60
      muster submit carry_parcel pick_north station_1 --parameters '{"parcel": "parcel_1"}' --wait
      muster submit inspect shelf_a_north --duration 20 --spread 5 --soft-deadline 90 --late-cost 3
      muster submit go_to station_1 --not-before 600 --deadline 660
      muster submit inspect shelf_a_north --not-exclusive
      muster submit go_to middle_mid --needs payload_kg=8 --after task_0001 --critical
      muster submit go_to pick_north --role lifter:arms,payload_kg=5 --role guide:camera
    """
    from muster.client import Client
    from muster.core.types import Submit

    check_together(options)
    if options['late_cost'] is not None and not options['soft_deadline']:
        raise click.UsageError('--late-cost is the price of missing a --soft-deadline: give one')
    request_id = request_id or new_request_id()
    with Client() as team:
        spec = _spec(stops, options, team.now())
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


def _spec(stops: tuple[Stop, ...], options: dict[str, Any], now: float) -> TaskSpec:
    from muster.core.types import TaskSpec

    return TaskSpec(
        kind=options['kind'],
        stops=stops,
        starts_with=options['starts_with'],
        requester='muster submit',
        **given_fields(options, now),
    )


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
