# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Options that several `muster model` commands share."""

import click

max_samples_option = click.option(
    '--max-samples',
    'most_samples',
    default=200,
    show_default=True,
    type=click.IntRange(min=1),
    help='Use at most this many samples, from the start.',
)
