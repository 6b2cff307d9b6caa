# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster evacuate`: send all robots to the marked places."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options
from muster.client.errors import NoTeamError


@click.command()
@click.option('--end', is_flag=True, help='End the evacuation, so that work resumes.')
@order_options
def evacuate(end: bool, **how: Any) -> None:
    """Evacuate the site: robots leave their work and walk to the marked places.

    Each robot walks to the nearest place of `kind: evacuation` that needs no lift, or else to a
    parking place. Anybody may start an evacuation, and only an operator can end it. It needs a
    leader: to stop robots without one, use `muster estop`.
    """
    from muster.core.types import SetEvacuation

    said = 'the site is being evacuated; `muster evacuate --end` ends that'
    said = 'the evacuation has ended' if end else said
    try:
        order(lambda request_id: SetEvacuation(request_id, not end), said, **how)
    except NoTeamError as error:
        remedy = (
            '' if end else '\nNo evacuation was started. `muster estop --all` stops the robots.'
        )
        raise NoTeamError(f'{error}{remedy}') from None
