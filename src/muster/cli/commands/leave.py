# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster leave`: have a robot leave the team."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@click.argument('robot')
@order_options
def leave(robot: str, **how: Any) -> None:
    """Remove ROBOT from the team.

    The robot finishes its current task, returns the others and takes no new ones. It is then
    removed from the roster: you can switch it off, and another robot can join under its name. A
    robot that is permanently lost is removed as soon as its tasks have been released.
    """
    from muster.core.types import Leave

    said = f'{robot} leaves the team: `muster status` shows it until it has left'
    order(lambda request_id: Leave(request_id, robot), said, **how)
