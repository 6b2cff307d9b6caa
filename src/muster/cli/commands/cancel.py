# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster cancel`: take a task out of the team's work."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING, Any

import click

from muster.cli.client.order import order_options, perform

if TYPE_CHECKING:
    from muster.client import Client

PARCEL_S = 4.0
"""[s] to wait for the robot to say where it has left a parcel."""


@click.command()
@click.argument('task')
@order_options
def cancel(task: str, **how: Any) -> None:
    """Cancel a task, whether it is waiting or running.

    TASK is the task's id, such as task_0007. A robot that is working on it stops. If the robot
    carries a parcel, it sets the parcel down, and the answer says where. The request is refused if
    the task has already ended.
    """
    perform('cancel', {'task_id': task}, sequel=_parcel, **how)


def _parcel(team: Client, task_id: str) -> str:
    """Where the parcel of a cancelled task is; empty if it had taken up none."""
    from muster.core.types import CARGO_MARK, CARRIED

    deadline, told = time.monotonic() + PARCEL_S, ''
    while time.monotonic() < deadline:
        task = team.task(task_id)
        if task.state.is_final:
            told = ''.join(task.detail.partition(f'; {CARGO_MARK}')[1:])
            if CARRIED not in told:
                return told
        time.sleep(0.1)
    return told
