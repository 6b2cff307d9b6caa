# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model`: the commands for a team's own models."""

from __future__ import annotations

import click

from muster.cli.commands.split import split
from muster.cli.commands.statistics import statistics
from muster.cli.models.ladder_command import ladder
from muster.cli.models.rollout_commands import rollout, status


@click.group()
def model() -> None:
    """Build ladders from your own models, and roll them out."""


for command in (ladder, rollout, status, split, statistics):
    model.add_command(command)
