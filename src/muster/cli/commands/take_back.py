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
    """Take a task from its robots, so that other robots do it.

    TASK is the task's id, such as task_0007. Robots that are working on it stop, and do not get it
    again. The request is refused if no robot has the task.
    """
    from muster.core.types import TakeBack

    order(lambda request_id: TakeBack(request_id, task), '{task} taken back', **how)
