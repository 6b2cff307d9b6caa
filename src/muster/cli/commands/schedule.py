# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster schedule`: recurring tasks."""

from __future__ import annotations

from datetime import datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.quantities import Duration
from muster.cli.arguments.stops import StopType
from muster.cli.arguments.task_options import (
    check_together,
    given_fields,
    given_times,
    task_options,
)
from muster.cli.client.connection import connect, url_option
from muster.cli.client.order import order, order_options
from muster.cli.client.submission import refusals_located
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.core.types import Schedule, ScheduleStatus, Stop


@click.group()
def schedule() -> None:
    """Manage recurring tasks, by interval or cron expression."""


@schedule.command(context_settings={'ignore_unknown_options': True})
@click.argument('name')
@click.argument('kind', required=False)
@click.argument('stops', type=StopType(), nargs=-1, metavar='[STOP...]')
@click.option(
    '--mission',
    type=UserPath(dir_okay=False, path_type=Path),
    metavar='FILE',
    help='Schedule this mission file instead of KIND and STOPs.',
)
@click.option(
    '--every',
    type=Duration(min=1),
    metavar='DURATION',
    help='The interval, such as 90, 15m or 2h.',
)
@click.option(
    '--cron',
    default='',
    metavar='EXPRESSION',
    help='A cron expression, such as "30 6 * * mon-fri" or @daily.',
)
@click.option(
    '--time-zone', metavar='ZONE', help='Time zone of --cron, such as Europe/Berlin or UTC.'
)
@click.option(
    '--whenever',
    default='',
    metavar='STATION',
    help='Make a task whenever this station has a load, or room, for one.',
)
@click.option(
    '--after-success',
    type=Duration(min=1),
    metavar='DURATION',
    help='Make a task at once, and then this long after the last one that has succeeded.',
)
@click.option('--skip-missed', is_flag=True, help='Make no task for missed occurrences.')
@click.option(
    '--skip-if-open', is_flag=True, help='Make no task while the last one has not ended.'
)
@task_options
@order_options
def add(name: str, kind: str | None, stops: tuple[Stop, ...], **options: Any) -> None:
    """Add a schedule, or replace the one called NAME.

    KIND, STOPs and the task's options are those of `muster submit`. --deadline and --not-before
    are durations, counted from each occurrence.

    \b
    Examples:
      muster schedule add shelves inspect shelf_a_north --every 15m
      muster schedule add totes carry_parcel conveyor rack --whenever conveyor
      muster schedule add dawn --mission patrol.yaml --cron "0 6 * * *" --time-zone Europe/Berlin
    """
    from muster.cli.client.submission import with_options
    from muster.client.models import MissionModel
    from muster.core.types import Schedule, SetSchedule, TaskSpec
    from muster.runtime.files.yaml_file import read_yaml

    check_together(options)
    if any(isinstance(when, datetime) for when in given_times(options).values()):
        raise click.UsageError(
            'the times of a recurring task count from each occurrence: give a duration, such as 2h'
        )
    if bool(kind) == bool(options['mission']):
        raise click.UsageError('give either KIND and STOPs, or --mission')
    if sum(bool(options[name]) for name in ('every', 'cron', 'whenever', 'after_success')) != 1:
        raise click.UsageError(
            'give either --every or --cron, or else --whenever or --after-success'
        )
    if bool(options['cron']) != bool(options['time_zone']):
        raise click.UsageError(
            '--cron needs a --time-zone, such as Europe/Berlin; --every has none'
        )
    if kind:
        spec = TaskSpec(kind=kind, stops=stops)
    else:
        model = read_yaml(options['mission'], MissionModel)
        if model.deadline or model.earliest_start:
            raise click.UsageError(
                'a recurring mission needs deadline_in_s or earliest_start_in_s'
            )
        spec = model.to_spec(0.0)
    recurring = Schedule(
        name=name,
        spec=with_options(spec, given_fields(options, 0.0), 'muster schedule'),
        every_s=options['every'] or 0.0,
        cron=options['cron'],
        time_zone=options['time_zone'] or 'UTC',
        skips_missed=options['skip_missed'],
        skips_if_open=options['skip_if_open'],
        whenever=options['whenever'],
        after_success_s=options['after_success'] or 0.0,
    )
    how = {one: options[one] for one in ('request_id', 'timeout', 'as_json')}
    with refusals_located(options['mission']):
        order(lambda request_id: SetSchedule(request_id, recurring), 'the schedule is set', **how)


@schedule.command('list')
@click.option('--overdue', is_flag=True, help='Only work that is overdue, the longest first.')
@url_option
@json_option
def list_(overdue: bool, as_json: bool) -> None:
    """List the schedules, and when each is next due."""
    from rich.table import Table
    from rich.text import Text

    from muster.cli.terminal.listing import all_fields
    from muster.dashboard.tables import what

    with connect() as team:
        found, now = team.overdue() if overdue else team.schedules(), team.now()
    if as_json:
        print_json(all_fields(found))
    elif not found:
        echo('nothing is overdue' if overdue else 'no schedules')
    else:
        table = Table('schedule', 'what', 'when', 'next', 'tasks', 'last', box=None)
        for one in found:
            recurring = one.schedule
            cells = (
                recurring.name,
                what(recurring.spec),
                _when(recurring),
                _state(one, now),
            )
            table.add_row(*map(Text, (*cells, str(one.tasks_made), one.last_task)))
        print_rich(table)


def _state(status: ScheduleStatus, now: float) -> str:
    if late_s := status.overdue_s(now):
        return f'overdue by {timedelta(seconds=round(late_s))}'
    is_untimed = status.schedule.whenever or (status.due_by and not status.next_at)
    return '' if is_untimed else _next(status.next_at, now)


def _when(recurring: Schedule) -> str:
    if recurring.after_success_s:
        return f'{recurring.after_success_s:g} s after its last success'
    if recurring.whenever:
        return f'whenever {recurring.whenever} is ready'
    if recurring.cron:
        return f'{recurring.cron} ({recurring.time_zone})'
    return f'every {recurring.every_s:g} s'


def _next(at: float, now: float) -> str:
    """In this computer's time, unless it is soon."""
    if not at:
        return 'never'
    if at - now < 600.0:
        return f'in {max(at - now, 0.0):.0f} s'
    due = datetime.fromtimestamp(datetime.now().timestamp() + at - now + 30.0).astimezone()
    return f'{due:%Y-%m-%d %H:%M %Z}'
