# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The options of commands that read the site files of other tools."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

import click

Command = TypeVar('Command', bound=Callable[..., Any])

OPTIONS = (
    click.option(
        '--graph',
        type=click.IntRange(0),
        metavar='INDEX',
        help='RMF building map: the navigation graph.  [default: all that are connected]',
    ),
    click.option(
        '--keep-offset',
        is_flag=True,
        help='Georeferenced RMF file: keep projected coordinates; do not subtract its offset.',
    ),
    click.option(
        '--map',
        'map_file',
        type=click.Path(dir_okay=False, path_type=Path),
        help='Nav2 route graph: the map YAML that supplies the obstacles.',
    ),
    click.option(
        '--vehicle-type',
        default='',
        metavar='ID',
        help='LIF: the vehicle type whose nodes and edges are read.  [default: all]',
    ),
)


def import_options(command: Command) -> Command:
    """Add the keyword arguments of `muster.sites.load_site` to a command."""
    for option in reversed(OPTIONS):
        command = option(command)
    return command
