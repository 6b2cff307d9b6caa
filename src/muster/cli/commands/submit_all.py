# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster submit-all`: ask a running team for an order list, or for the work of a scenario."""

from __future__ import annotations

import random
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import asked_again, new_request_id
from muster.cli.arguments.quantities import Duration
from muster.cli.client.connection import url_option, uses_ros
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import FailedError, LeftAloneError
from muster.runtime.paths import user_path

if TYPE_CHECKING:
    from muster.core.ledger.task import Task
    from muster.core.types import Response


def _known_encoding(_context: click.Context, _option: click.Parameter, name: str) -> str:
    try:
        'a'.encode(name or 'utf-8')
    except (LookupError, UnicodeError):
        raise click.BadParameter(f'{name!r} is not known; use a name such as cp1250') from None
    return name


@click.command('submit-all')
@click.argument('scenario', metavar='FILE')
@click.option(
    '--dry-run', is_flag=True, help='Have the running team check the list; send nothing.'
)
@click.option(
    '--ignore-column',
    'ignored',
    multiple=True,
    metavar='HEADING',
    help='Skip this column of a CSV or Excel file; repeatable.',
)
@click.option(
    '--encoding',
    default='',
    metavar='NAME',
    callback=_known_encoding,
    help='Of a CSV file whose code page is not recognised, such as cp1250.',
)
@url_option
@click.option(
    '--faults', is_flag=True, help="Also inject the scenario's faults into the team's simulator."
)
@click.option(
    '--wait-for-robots',
    type=Duration(min=0.1),
    metavar='SECONDS',
    help="Wait up to this long for all robots of the scenario's team to be fit.",
)
@click.option(
    '--request-id',
    default='',
    metavar='ID',
    help='Names this batch: a second run with the same id submits only the tasks that are new.',
)
@json_option
def submit_all(
    scenario: str,
    faults: bool,
    wait_for_robots: float | None,
    request_id: str,
    as_json: bool,
    dry_run: bool = False,
    encoding: str = '',
    ignored: tuple[str, ...] = (),
) -> None:
    """Submit an order list, or the tasks of a scenario, to a running team.

    An order list is a CSV, Excel (.xlsx) or JSON Lines file. All rows are checked before any is
    sent, and running the command again creates no duplicates. The command ends when the team has
    accepted the orders.

    A scenario is a YAML file, or the name of one in config/scenarios. Each task is sent at its
    time, as `muster demo` does with its own simulated team. Faults are injected only with
    --faults. The scenario's time limit then applies, and a killed robot is restarted by whatever
    started it. The exit status is 0 only if every task was done and every injected fault took
    effect.

    \b
    Examples:
      muster submit-all orders.csv --dry-run
      muster submit-all warehouse
      muster submit-all partition --faults
      muster submit-all my_shift.yaml --request-id monday_early --json
    """
    from muster.client.orders.reading import SUFFIXES, WORKBOOKS

    if scenario.lower().endswith((*SUFFIXES, *WORKBOOKS)):
        from muster.cli.orders.submission import submit_orders

        if faults or wait_for_robots:
            raise click.UsageError('--faults and --wait-for-robots are for scenarios')
        options: dict[str, Any] = {'ignored': ignored, 'encoding': encoding, 'as_json': as_json}
        submit_orders(user_path(scenario), batch=request_id, is_dry_run=dry_run, **options)
    elif dry_run or ignored or encoding or not uses_ros():
        raise click.UsageError(
            '--dry-run, --ignore-column, --encoding and --url are for .csv, .xlsx and .jsonl files'
        )
    else:
        _play(scenario, faults, wait_for_robots, request_id, as_json)


def _play(
    scenario: str, faults: bool, wait_for_robots: float | None, request_id: str, as_json: bool
) -> None:
    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.runtime.files.scenario_file import read_scenario
    from muster.runtime.files.share import find_config
    from muster.scenarios.play.director import Director
    from muster.scenarios.play.guest import Guest

    stage = read_scenario(find_config(scenario, 'scenarios'))
    stage.for_processes()
    with TeamLink(team_environment()) as link:
        if wait_for_robots:
            link.find_robots({robot.name for robot in stage.team.robots}, wait_for_robots)
        team = link.find_team()
        if team.team != stage.team.team:
            echo(f'{scenario} is for the team {stage.team.team}, not {team.team}', err=True)
        stage = read_scenario(stage.scenario_file)  # its moments count from now
        work = stage.scenario if faults else stage.scenario.model_copy(update={'faults': ()})
        batch = request_id or new_request_id()
        # Not a slash: the part of an id before its last slash is taken for the operator's name.
        director = Director(work, batch, random.Random(0), separator=':')
        guest = Guest(link, director, lambda line: echo(line, err=True))
        if not request_id:
            echo(
                'warning: running this again would do every task again. To repeat it safely: '
                + asked_again(batch),
                err=True,
            )
        try:
            tasks = guest.play()
        except KeyboardInterrupt:
            raise LeftAloneError(
                'interrupted; the team goes on with what it has accepted: see `muster tasks`'
            ) from None
        now = link.now
    _tell(
        [one for one in tasks if one.id not in guest.cancelled],
        list(link.desk.answers.values()),
        now,
        as_json,
    )
    if guest.harmless:
        raise FailedError(f'had no effect: {", ".join(guest.harmless)}')


def _tell(tasks: list[Task], answers: list[Response], now: float, as_json: bool) -> None:
    from muster.cli.terminal.listing import task_fields
    from muster.core.types import TaskState
    from muster.dashboard.tables import tasks_table

    if as_json:
        print_json([task_fields(task) for task in tasks])
    else:
        print_rich(tasks_table(tasks, now))
    refused = sum(not answer.accepted for answer in answers)
    undone = [task.id for task in tasks if task.state is not TaskState.DONE]
    if refused or undone:
        parts = [f'{refused} refused' if refused else '', ', '.join(undone)]
        raise FailedError(f'not done: {"; ".join(filter(None, parts))}')
