# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster lane`: close and open ways of the roadmap."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.group()
def lane() -> None:
    """Close a lane of the roadmap, or open it again.

    A and B are the places at the lane's ends, in any order.
    """


@lane.command()
@click.argument('a')
@click.argument('b')
@order_options
def close(a: str, b: str, **how: Any) -> None:
    """Close the lane between A and B.

    Robots plan their routes again at once, and a robot that is on the lane leaves it by the nearer
    end. Tasks that need the lane wait until it is opened.
    """
    _set(a, b, True, **how)


@lane.command('open')
@click.argument('a')
@click.argument('b')
@order_options
def open_lane(a: str, b: str, **how: Any) -> None:
    """Open the lane between A and B again."""
    _set(a, b, False, **how)


def _set(a: str, b: str, is_closed: bool, **how: Any) -> None:
    from muster.core.types import SetLane

    said = f'lane between {a} and {b} {"closed" if is_closed else "open"}'
    order(lambda request_id: SetLane(request_id, a, b, is_closed), said, **how)
