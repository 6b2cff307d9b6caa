# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster confirm`: let a mission go on."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@click.argument('task')
@order_options
def confirm(task: str, **how: Any) -> None:
    """Continue a mission that is waiting for a confirmation.

    TASK is the mission's id, such as task_0007. The request is refused unless a robot is waiting
    at a confirm step.
    """
    from muster.core.types import Confirm

    order(lambda request_id: Confirm(request_id, task), '{task} confirmed', **how)
