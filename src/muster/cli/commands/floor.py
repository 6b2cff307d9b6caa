# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster floor`: free the floor of a robot that was carried away."""

from __future__ import annotations

import click


@click.group()
def floor() -> None:
    """Free the floor that a robot holds."""
