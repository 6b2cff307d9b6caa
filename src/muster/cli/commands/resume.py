# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster resume`: let the team go on after a pause."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import click

from muster.cli.client.order import order_options, perform
from muster.core.types import STOPPED, MusterError

if TYPE_CHECKING:
    from muster.client import Client


@click.command()
@click.option('--robot', default='', help='Resume this robot, after `muster pause --robot`.')
@order_options
def resume(robot: str, **how: Any) -> None:
    """Resume work after `muster pause`. Robots may move at once."""
    if robot:
        perform('resume_robot', {'robot': robot}, **how)
    else:
        perform('resume', {}, sequel=_still_stopped, **how)


def _still_stopped(team: Client, _: str) -> str:
    try:
        robots = team.status().robots
    except MusterError:
        return ''  # The team has resumed all the same.
    stopped = sorted(name for name, one in robots.items() if one.unfit_reason == STOPPED)
    remedy = f'`muster estop {" ".join(stopped)} --release` releases them'
    return f', but these robots are still stopped: {", ".join(stopped)}; {remedy}' * bool(stopped)
