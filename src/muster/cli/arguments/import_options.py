# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The options of commands that read the site files of other tools."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

import click

from muster.runtime.files.path_option import UserPath

Command = TypeVar('Command', bound=Callable[..., Any])

OPTIONS = (
    click.option(
        '--graph',
        type=click.IntRange(0),
        metavar='INDEX',
        help='RMF building map or site file: the navigation graph.  [default: all, merged]',
    ),
    click.option(
        '--keep-offset',
        is_flag=True,
        help='Georeferenced RMF file: keep projected coordinates; do not subtract its offset.',
    ),
    click.option(
        '--map',
        'map_file',
        type=UserPath(dir_okay=False, path_type=Path),
        help='Nav2 route graph: the map YAML that supplies the obstacles.',
    ),
    click.option(
        '--vehicle-type',
        default='',
        metavar='ID',
        help='LIF: the vehicle type whose nodes and edges are read.  [default: all]',
    ),
    click.option(
        '--restrict-types',
        is_flag=True,
        help='LIF: a lane admits only robots with a capability named after its vehicle types.',
    ),
    click.option(
        '--keepout-mask',
        type=UserPath(dir_okay=False, path_type=Path),
        help="Nav2 map or route graph: the map YAML of a keepout filter's mask.",
    ),
    click.option(
        '--speed-mask',
        type=UserPath(dir_okay=False, path_type=Path),
        help="Nav2 map or route graph: the map YAML of a speed filter's mask.",
    ),
    click.option(
        '--speed-filter',
        type=(int, float, float),
        metavar='TYPE BASE MULTIPLIER',
        help='The parameters of that filter, such as 1 100 -1. Type 1 is percent, 2 is m/s.',
    ),
    click.option(
        '--doorway',
        'doorways',
        type=(float, float, float),
        multiple=True,
        metavar='X Y WIDTH',
        help='Nav2 map or route graph: the true width [m] of a doorway that the map narrows.',
    ),
    click.option(
        '--inside',
        type=(float, float),
        metavar='X Y',
        help='SDF world: a point of the area that gets the roadmap, in metres.',
    ),
    click.option(
        '--skip-missing',
        is_flag=True,
        help='SDF world: leave out models and meshes that are not found, and list them.',
    ),
)


def import_options(command: Command) -> Command:
    """Add the keyword arguments of `muster.sites.load_site` to a command."""
    for option in reversed(OPTIONS):
        command = option(command)
    return command
