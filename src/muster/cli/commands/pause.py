# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster pause`: have the whole team begin nothing new, or stand still."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order_options, perform


@click.command()
@click.option(
    '--hold', is_flag=True, help='Also stop the running tasks, so that robots stand still.'
)
@click.option('--robot', default='', help='Pause only this robot, without taking its tasks.')
@order_options
def pause(hold: bool, robot: str, **how: Any) -> None:
    """Pause the team: no new task starts until `muster resume`.

    Robots finish their current tasks. With --hold, they stop at once and stand still, and the
    stopped tasks start again later. Robots at a dock keep charging. Tasks are still accepted and
    awarded, and deadlines keep running.

    With --robot, that robot stops walking at once. It keeps its running and queued tasks, and gets
    no more. Work that needs no walking goes on.

    Pausing needs a leader, and the pause survives leader changes and restarts. To stop robots at
    once, with or without a leader, use `muster estop`.
    """
    if robot and hold:
        raise click.UsageError('--hold is for the whole team; a paused robot stops walking anyway')
    if robot:
        perform('pause_robot', {'robot': robot}, **how)
    else:
        perform('hold' if hold else 'pause', {}, **how)
