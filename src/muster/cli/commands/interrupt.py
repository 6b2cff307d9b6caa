# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster interrupt`: stop a task for a while."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.order import order, order_options


@click.command()
@click.argument('task')
@click.option('--resume', is_flag=True, help='Resume an interrupted task.')
@order_options
def interrupt(task: str, resume: bool, **how: Any) -> None:
    """Stop a task until it is resumed.

    TASK is the task's id, such as task_0007. Its robot is free for other work meanwhile. When
    resumed, a mission continues from its current step, and any other task starts again.
    """
    from muster.core.types import Interrupt

    said = '{task} resumed' if resume else '{task} interrupted'
    order(lambda request_id: Interrupt(request_id, task, not resume), said, **how)
