# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster floor`: free the floor of a robot that was carried away."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.group()
def floor() -> None:
    """Free the floor that a robot holds."""


@floor.command()
@click.argument('robot')
@order_options
def clear(robot: str, **how: Any) -> None:
    """Free the floor of ROBOT, which was switched off and carried away.

    A silent robot keeps its floor, because its body may still be there. Take the body away first:
    after this command, other robots walk where it was.
    """
    from muster.core.types import ClearFloor

    order(lambda request_id: ClearFloor(request_id, robot), f'floor of {robot} cleared', **how)
