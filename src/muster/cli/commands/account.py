# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster account`: what was done in a period, what is late, and where the robots' time went."""

from __future__ import annotations

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import json_option, print_json, print_rich


@click.command()
@click.option('--since', metavar='TIME', help='The start, such as "2027-03-01 06:00".')
@click.option('--until', metavar='TIME', help='The end; by default, now.')
@click.option(
    '--last',
    metavar='DURATION',
    help='The length of the period, such as 8h, in place of --since; by default 24h.',
)
@click.option('--csv', 'as_csv', is_flag=True, help='Print CSV, for a spreadsheet.')
@url_option
@json_option
def account(
    since: str | None, until: str | None, last: str | None, as_csv: bool, as_json: bool
) -> None:
    """Sum up a shift.

    It shows what was done, what is late and why, where the robots' time went, and the station or
    passage that limits the work. It reads the robots' archives, so switch the robots on first.
    """
    if as_csv and as_json:
        raise click.UsageError('--csv and --json: give one of the two')
    with connect() as client:
        found = client.account(since, until, last)
    if as_json:
        print_json(found)
    elif as_csv:
        from muster.client.orders.export import account_csv

        click.echo(account_csv(found).encode(errors='replace'), nl=False)
    else:
        from muster.dashboard.account_tables import account_tables

        print_rich(account_tables(found))
