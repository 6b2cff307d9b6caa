# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster resume`: let the team go on after a pause."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order_options, perform


@click.command()
@click.option('--robot', default='', help='Resume this robot, after `muster pause --robot`.')
@order_options
def resume(robot: str, **how: Any) -> None:
    """Resume work after `muster pause`. Robots may move at once."""
    if robot:
        perform('resume_robot', {'robot': robot}, **how)
    else:
        perform('resume', {}, **how)
