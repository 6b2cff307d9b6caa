# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster lane`: close and open ways of the roadmap."""

from __future__ import annotations

import click


@click.group()
def lane() -> None:
    """Close a lane of the roadmap, or open it again.

    A and B are the places at the lane's ends, in any order.
    """
