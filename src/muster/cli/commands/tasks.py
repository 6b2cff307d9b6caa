# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster tasks`: the tasks of the ledger and of the robots' archives."""

from __future__ import annotations

from typing import TYPE_CHECKING

import click

from muster.cli.arguments.task_options import label_option
from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import RefusedError

if TYPE_CHECKING:
    from muster.client import Client
    from muster.core.ledger.history_records import Action
    from muster.core.ledger.task import Task

STATES = ('pending', 'awarded', 'executing', 'done', 'failed', 'cancelled')


@click.command()
@click.argument('task_ids', nargs=-1, metavar='[TASK]...')
@click.option(
    '--state',
    'states',
    type=click.Choice(STATES, case_sensitive=False),
    multiple=True,
    help='Only tasks in this state; repeatable.',
)
@label_option('Only tasks with this label, also from the archives')
@click.option('--csv', 'as_csv', is_flag=True, help='Print CSV, for a spreadsheet.')
@click.option('--archived', is_flag=True, help="Also older tasks, from the robots' archives.")
@click.option(
    '--actions', is_flag=True, help='List the requests instead: who asked for what, and when.'
)
@click.option(
    '--limit',
    type=click.IntRange(1),
    metavar='NUMBER',
    help="Read at most this many of the archives' newest records. By default all are read.",
)
@url_option
@json_option
def tasks(
    task_ids: tuple[str, ...],
    states: tuple[str, ...],
    archived: bool,
    actions: bool,
    limit: int | None,
    as_json: bool,
    labels: dict[str, str] | None = None,
    as_csv: bool = False,
) -> None:
    """List the team's tasks.

    The table shows each task's state, robot and attempts, how long it waited and took, and why
    that robot got it. A TASK that is no longer in the ledger is looked up in the robots' archives.
    """
    if actions and (states or labels or as_csv):
        raise click.UsageError(
            '--state, --label and --csv are for tasks, but --actions lists none'
        )
    if as_csv and as_json:
        raise click.UsageError('--csv and --json: give one of the two')
    from muster.cli.terminal.listing import task_fields
    from muster.core.ledger.task import KEPT

    with connect() as client:
        if actions:
            _show_actions(client.actions(task_ids, limit), as_json)
            return
        in_ledger = client.tasks(limit=None, archived=False)
        most = limit if archived or labels else 0
        shown = _find(client, in_ledger, task_ids, states, most, labels or {})
        listed = sum(task.state.is_final for task in in_ledger)
        status = client.status()
        team, now = status.team, status.now
    if as_json:
        print_json([task_fields(task) for task in shown])
        return
    if as_csv:
        from muster.client.orders.export import tasks_csv

        click.echo(tasks_csv(shown).encode(errors='replace'), nl=False)
    elif not shown:
        echo('no tasks' if not states else f'no tasks are {" or ".join(states)}')
    else:
        from muster.dashboard.tables import tasks_table

        print_rich(tasks_table(shown, now))
    older = team.tasks_done + team.tasks_failed + team.tasks_cancelled - listed
    if older > 0 and listed >= KEPT and not (archived or task_ids or labels):
        echo(f'{older} older tasks have left the ledger: see --archived', err=True)


def _find(
    client: Client,
    in_ledger: list[Task],
    task_ids: tuple[str, ...],
    states: tuple[str, ...],
    limit: int | None,
    labels: dict[str, str],
) -> list[Task]:
    """The matching tasks, oldest first; without ids, with all archived ones or `limit` of them."""
    from muster.core.ledger.task import task_number
    from muster.core.types import TaskState
    from muster.runtime.storage.task_filter import TaskFilter

    if task_ids:
        found = {task.id: task for task in client.tasks(ids=task_ids, limit=None)}
        if missing := [one for one in task_ids if one not in found]:
            raise RefusedError(f'there is no task {missing[0]!r} in the ledger or in any archive')
        chosen = (found[one] for one in dict.fromkeys(task_ids))
        chosen = (task for task in chosen if labels.items() <= task.spec.labels.items())
        return [task for task in chosen if not states or task.state.name.lower() in states]
    older = client.tasks(states, labels, limit=limit) if limit != 0 else []
    wanted = TaskFilter(states=tuple(TaskState[one.upper()] for one in states), labels=labels)
    found = {task.id: task for task in (*wanted.select(in_ledger), *older)}
    return sorted(found.values(), key=lambda task: task_number(task.id))


def _show_actions(actions: list[Action], as_json: bool) -> None:
    from datetime import datetime, timezone

    from rich.table import Table
    from rich.text import Text

    from muster.runtime.files.moments import YEAR_2001_S

    if as_json:
        print_json(actions)
        return
    table = Table('when', 'who', 'request', 'task', 'result', box=None)
    for one in actions:
        when = f'{one.at:.1f} s'
        if one.at > YEAR_2001_S:
            when = f'{datetime.fromtimestamp(one.at, timezone.utc):%Y-%m-%d %H:%M:%S} UTC'
        given = {name: value for name, value in one.arguments.items() if name != 'task_id'}
        kind = given.pop('spec', {}).get('kind', '')
        words = (one.operation, kind, *(f'{name}={value}' for name, value in given.items()))
        result = 'accepted' if one.accepted else f'refused: {one.reason}'
        table.add_row(
            *map(Text, (when, one.by, ' '.join(filter(None, words)), one.task_id, result))
        )
    print_rich(table)
