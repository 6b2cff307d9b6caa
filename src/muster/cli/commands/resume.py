# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster resume`: let the team go on after a pause."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@order_options
def resume(**how: Any) -> None:
    """Resume work after `muster pause`. Robots may move at once."""
    from muster.core.types import Pause, SetPause

    order(lambda request_id: SetPause(request_id, Pause.NONE), 'the team has resumed work', **how)
