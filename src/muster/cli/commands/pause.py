# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster pause`: have the whole team begin nothing new, or stand still."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@click.option(
    '--hold', is_flag=True, help='Also stop the running tasks, so that robots stand still.'
)
@order_options
def pause(hold: bool, **how: Any) -> None:
    """Pause the team: no new task starts until `muster resume`.

    Robots finish their current tasks. With --hold, they stop at once and stand still, and the
    stopped tasks start again later. Robots at a dock keep charging. Tasks are still accepted and
    awarded, and deadlines keep running.

    Pausing needs a leader, and the pause survives leader changes and restarts. To stop robots at
    once, with or without a leader, use `muster estop`.
    """
    from muster.core.types import Pause, SetPause

    kind = Pause.HOLDING if hold else Pause.FINISHING
    does = 'robots stop, and stand still' if hold else 'robots finish their current tasks'
    said = f'the team is paused: {does}; `muster resume` ends it'
    order(lambda request_id: SetPause(request_id, kind), said, **how)
