# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster home`: send a robot home, and call it back."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@click.argument('robot')
@click.option('--release', is_flag=True, help='Call it back to work.')
@order_options
def home(robot: str, release: bool, **how: Any) -> None:
    """Send ROBOT home, where it stays until it is called back with --release.

    It ends what it is at, gives back the rest, and takes no more work; it still charges when it
    has to. Home is what the team file says, or where it stood at the start.
    """
    from muster.core.types import SetHome

    goes = 'it ends what it is at, goes home, and stays there'
    said = f'{robot} works again' if release else f'{robot}: {goes}'
    order(lambda request_id: SetHome(request_id, robot, not release), said, **how)
