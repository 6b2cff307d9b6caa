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
    """Have ROBOT leave the team.

    It takes no more work, ends what it is at, and gives back the rest. Then the others forget
    it: it can be switched off, and another robot can join under its name. One that is lost for
    good is forgotten as soon as its work is free.
    """
    from muster.core.types import Leave

    said = f'{robot} leaves the team: `muster status` shows it until it has left'
    order(lambda request_id: Leave(request_id, robot), said, **how)
