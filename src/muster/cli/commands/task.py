# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster task`: the commands for tasks, gathered under one name."""

from __future__ import annotations

import click

from muster.cli.commands.amend import amend
from muster.cli.commands.cancel import cancel
from muster.cli.commands.explain import explain
from muster.cli.commands.mission import mission
from muster.cli.commands.result import result
from muster.cli.commands.submit import submit
from muster.cli.commands.tasks import tasks


@click.group(commands=[submit, mission, amend, cancel, explain, result])
def task() -> None:
    """Give, change and look at tasks."""


task.add_command(tasks, 'list')
