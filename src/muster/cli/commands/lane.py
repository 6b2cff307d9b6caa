# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster lane`: close and open ways of the roadmap."""

from __future__ import annotations

from datetime import datetime
from typing import Any

import click

from muster.cli.arguments.quantities import Moment, TimeLeft
from muster.cli.client.connection import connect
from muster.cli.client.order import order_options, perform
from muster.runtime.files.moments import team_time


@click.group()
def lane() -> None:
    """Close a lane of the roadmap, or open it again.

    A and B are the places at the lane's ends, in any order.
    """


@lane.command()
@click.argument('a')
@click.argument('b')
@click.option(
    '--until',
    type=Moment(is_deadline=True),
    metavar='WHEN',
    help='Open it again by itself: after a duration such as 20m, or at a date and time.',
)
@order_options
def close(a: str, b: str, until: TimeLeft | None, **how: Any) -> None:
    """Close the lane between A and B.

    Robots plan their routes again at once, and a robot that is on the lane leaves it by the nearer
    end. Tasks that need the lane wait until it is opened.
    """
    if until is None:
        perform('close_lane', {'a': a, 'b': b}, **how)
    elif isinstance(until.when, datetime):
        with connect() as team:
            at = team_time(until.when, team.now())
        perform('close_lane_until', {'a': a, 'b': b, 'until': at}, **how)
    else:
        perform('close_lane_until', {'a': a, 'b': b, 'for_s': until.when}, **how)
