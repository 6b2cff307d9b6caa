# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster clock`: show and correct team time."""

from __future__ import annotations

import time
from datetime import datetime
from typing import Any

import click

from muster.cli.arguments.quantities import Moment, TimeLeft
from muster.cli.client.connection import connect, url_option
from muster.cli.client.order import order, order_options
from muster.cli.terminal.output import echo, json_option, print_json


@click.group()
def clock() -> None:
    """Show or correct team time."""


@clock.command()
@url_option
@json_option
def show(as_json: bool) -> None:
    """Show team time, and how far it is from this computer's clock."""
    from muster.core.time_steps import duration_text

    with connect() as team:
        now = team.now()
    ahead_s = now - time.time()
    if as_json:
        print_json({'now': now, 'ahead_s': ahead_s})
    else:
        side = 'ahead of' if ahead_s > 0 else 'behind'
        echo(f"team time is {_date(now)}, {duration_text(ahead_s)} {side} this computer's clock")


@clock.command('set')
@click.argument('moment', required=False, type=Moment(may_be_past=True))
@order_options
def set_time(moment: TimeLeft | None, **how: Any) -> None:
    """Set team time to this computer's clock, or to MOMENT, such as "2027-03-01 17:00".

    The team keeps to it, whatever the robots' clocks show, until all robots are off at once. No
    history is deleted, and a time that was given as a duration keeps its wait. Dates stay.
    """
    from muster.core.types import SetTime

    if moment is None:
        said = "team time set to this computer's clock"
        order(lambda name: SetTime(name, time.time()), said, connects_first=True, **how)
        return
    when = moment.when
    if not isinstance(when, datetime):
        raise click.UsageError('MOMENT is a duration, but must be a date: "2027-03-01 17:00"')
    to = when.timestamp()
    order(lambda request_id: SetTime(request_id, to), f'team time set to {_date(to)}', **how)


def _date(seconds: float) -> str:
    return datetime.fromtimestamp(seconds).astimezone().isoformat(timespec='seconds')
