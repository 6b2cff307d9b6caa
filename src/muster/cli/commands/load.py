# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster load`: its subcommands are generated from the table of operations."""

from __future__ import annotations

import click


@click.group()
def load() -> None:
    """Tell the team where a load is that a person has moved."""
