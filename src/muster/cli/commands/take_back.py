# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster take-back`: have others do a task."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command('take-back')
@click.argument('task')
@order_options
def take_back(task: str, **how: Any) -> None:
    """Take a task from the robots that have it, so that others do it.

    TASK is its id, such as task_0007. Robots that are at it stop and hold, and do not get it
    again. A task that no robot has is refused.
    """
    from muster.core.types import TakeBack

    order(lambda request_id: TakeBack(request_id, task), '{task} taken back', **how)
