# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model`: the commands for a team's own models."""

from __future__ import annotations

import click

from muster.cli.models.ladder_command import ladder
from muster.cli.models.rollout_commands import COMMANDS


@click.group()
def model() -> None:
    """Make ladders of your own models, and roll them out."""


for command in (ladder, *COMMANDS):
    model.add_command(command)
