# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model`: the commands for a team's own models."""

from __future__ import annotations

import click

from muster.cli.models.ladder_command import ladder
from muster.cli.models.rollout_commands import COMMANDS
from muster.runtime.preparation import prepare_at_first_use


@click.group()
@click.pass_context
def model(context: click.Context) -> None:
    """Build ladders from your own models, and roll them out."""
    if context.invoked_subcommand != ladder.name:  # the others need ROS
        prepare_at_first_use()


for command in (ladder, *COMMANDS):
    model.add_command(command)
