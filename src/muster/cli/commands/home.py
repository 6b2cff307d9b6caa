# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster home`: send a robot home, and call it back."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@click.argument('robot')
@click.option('--release', is_flag=True, help='Call the robot back to work.')
@order_options
def home(robot: str, release: bool, **how: Any) -> None:
    """Send ROBOT home, and keep it there until you call it back with --release.

    The robot finishes its current task, returns the others and takes no new ones. It still charges
    when it needs to. It goes to its `home` in the team file, or else to its starting position.
    """
    from muster.core.types import SetHome

    goes = 'it finishes its task, goes home, and stays there'
    said = f'{robot} works again' if release else f'{robot}: {goes}'
    order(lambda request_id: SetHome(request_id, robot, not release), said, **how)
