# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster loads`: where loads were last known to be, and how they got there."""

from __future__ import annotations

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich


@click.command()
@click.argument('name', required=False)
@url_option
@json_option
def loads(name: str | None, as_json: bool) -> None:
    """List where the loads are, or show the history of the load NAME."""
    from rich.table import Table
    from rich.text import Text

    from muster.client.errors import RefusedError
    from muster.core.time_steps import duration_text

    with connect() as team:
        records, now = [one for one in team.loads() if name in (None, one.name)], team.now()
    if name is not None and not records:
        raise RefusedError(f'no robot has moved a load {name!r} recently; see `muster loads`')
    if as_json:
        print_json(records)
        return
    if not records:
        echo('no robot has moved a load recently')
        return
    table = Table('load', 'event', 'where', 'by', 'task', 'ago', 'now', box=None, pad_edge=False)
    for load in records:
        for one in load.history if name else load.history[-1:]:
            event, ago = one.event + ' (assumed)' * one.is_assumed, duration_text(now - one.time)
            by = one.robot or ('' if one.event == 'reported' else 'operator')
            now_at = load.summary if one is load.history[-1] else ''
            cells = load.name, event, one.where, by, one.task_id, ago, now_at
            table.add_row(*map(Text, cells))
    print_rich(table)
