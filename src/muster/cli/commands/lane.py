# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster lane`: close and open ways of the roadmap."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.group()
def lane() -> None:
    """Tell the team that a way is blocked, or free again.

    A and B are neighbouring places of the roadmap, in any order. What goes another way is not
    planned anew.
    """


@lane.command()
@click.argument('a')
@click.argument('b')
@order_options
def close(a: str, b: str, **how: Any) -> None:
    """Plan no way between A and B.

    A robot that is on it walks on: its skill sees what is in the way.
    """
    _set(a, b, True, **how)


@lane.command('open')
@click.argument('a')
@click.argument('b')
@order_options
def open_lane(a: str, b: str, **how: Any) -> None:
    """Plan ways between A and B again."""
    _set(a, b, False, **how)


def _set(a: str, b: str, is_closed: bool, **how: Any) -> None:
    from muster.core.types import SetLane

    said = f'lane between {a} and {b} {"closed" if is_closed else "open"}'
    order(lambda request_id: SetLane(request_id, a, b, is_closed), said, **how)
