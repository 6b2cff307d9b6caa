# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster pause`: have the whole team begin nothing new, or stand still."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@click.option('--hold', is_flag=True, help='Robots stop what they are at, and stand still.')
@order_options
def pause(hold: bool, **how: Any) -> None:
    """Have the team begin nothing new until `muster resume`.

    Robots end what they are at. With --hold they stop it, and stand still where they are; what
    they stopped is begun again later. Those that charge at a dock go on charging. Tasks are still
    taken and given out, and deadlines go on.

    It takes a leader, and stays so whoever leads, also after a restart. To stop robots at once,
    leader or not: `muster estop`.
    """
    from muster.core.types import Pause, SetPause

    kind = Pause.HOLDING if hold else Pause.FINISHING
    does = 'robots stop, and stand still' if hold else 'robots end what they are at'
    said = f'the team is paused: {does}; `muster resume` ends it'
    order(lambda request_id: SetPause(request_id, kind), said, **how)
