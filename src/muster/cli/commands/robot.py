# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster robot`: the commands for robots, gathered under one name."""

from __future__ import annotations

import click

from muster.cli.commands.estop import estop
from muster.cli.commands.get_up import get_up
from muster.cli.commands.lift_limits import lift_limits
from muster.cli.commands.locate import locate


@click.group(commands=[estop, locate, get_up, lift_limits])
def robot() -> None:
    """Stop, locate, pause or retire single robots."""
