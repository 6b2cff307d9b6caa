# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster station`: list the stations, and report on them."""

from __future__ import annotations

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich


@click.group()
def station() -> None:
    """List the stations, or report their states and commands."""


@station.command('list')
@url_option
@json_option
def list_(as_json: bool) -> None:
    """List each station with its state, its loads and the tasks that have claimed it."""
    from rich.table import Table
    from rich.text import Text

    with connect() as team:
        stations = team.stations()
    if as_json:
        print_json(stations)
        return
    if not stations:
        echo('no stations: list them under `stations` in the team file')
        return
    table = Table(
        'station', 'group', 'state', 'loads', 'claimed by', 'waiting', 'command', box=None
    )
    for one in stations:
        state = one.state + (one.reason and f': {one.reason}')
        loads = f'{"?" if one.count is None else one.count} of {one.capacity}'
        command = one.command and f'{one.command.number} {one.command.name}: {one.command.state}'
        cells = state, loads, ', '.join(one.claims), str(one.waiting), command or ''
        table.add_row(*map(Text, (one.name, one.group, *cells)))
    print_rich(table)
