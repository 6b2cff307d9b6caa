# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster squads`: who belongs to which squad, and who is to stay there."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.client.order import order_options, perform
from muster.cli.terminal.output import json_option, print_json, print_rich


@click.group(invoke_without_command=True)
@url_option
@json_option
@click.pass_context
def squads(context: click.Context, as_json: bool) -> None:
    """Show which robots belong to which squad.

    For each squad, the table shows its leader, its robots, how many of them vote, which are
    pinned, and which came from other squads. The team moves robots between squads when a squad has
    lost its majority, or has become too small or too large. `muster explain` gives the details of
    one squad.
    """
    if context.invoked_subcommand is None:
        _show(as_json)


@squads.command()
@click.argument('name')
@click.option(
    '--to',
    'squad',
    default='',
    metavar='SQUAD',
    help='Move the robot to SQUAD, and keep it there.',
)
@order_options
def pin(name: str, squad: str, **how: Any) -> None:
    """Keep a robot in its squad, or keep a whole squad as it is.

    NAME is a robot or a squad. The team does not move pinned robots to other squads. A pinned
    squad is not split or merged, and adopts no robots. If it loses its majority, it is not
    dissolved, and waits until enough of its robots return.

    \b
    Examples:
      muster squads pin alpha
      muster squads pin g1_3
      muster squads pin g1_3 --to beta
    """
    perform(
        'pin',
        {'name': name, 'squad': squad},
        '{name} is pinned' + ' to {squad}' * bool(squad),
        **how,
    )


def _show(as_json: bool) -> None:
    import msgspec

    from muster.dashboard.squads_table import squad_rows, squads_table

    with connect() as team:
        views = team.survey().squads
        rows = squad_rows(team.status().team.robots, views)
    if as_json:
        print_json(msgspec.to_builtins(rows))
    else:
        print_rich(squads_table(rows))
