# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where runs are made."""

from __future__ import annotations

import click

scheduler_option = click.option(
    '--scheduler',
    default='',
    metavar='ADDRESS',
    help='Run on the workers of this Dask scheduler instead of local processes.',
)
