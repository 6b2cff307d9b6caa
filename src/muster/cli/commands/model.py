# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model`: the commands for a team's own models."""

from __future__ import annotations

import click

from muster.cli.models.ladder_command import ladder


@click.group()
def model() -> None:
    """Prepare your own models for the robots."""


model.add_command(ladder)
