# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stops of a task as they are typed: `shelf_a_north`, `1.5,-2` or `1.5,-2,3.14`."""

from __future__ import annotations

import math
import re
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.quantities import read_angle

if TYPE_CHECKING:
    from muster.core.types import Stop

PLACE_PREFIX = 'place:'
"""Marks a name that looks like coordinates or like an option."""
_NUMBER = r'\s*[-+]?(?:[\d._]+(?:e[-+]?\d+)?|nan|inf(?:inity)?)\s*'
_COORDINATES = re.compile(rf'{_NUMBER},(?:{_NUMBER})?(?:[,@]|$)', re.IGNORECASE)


class StopType(click.ParamType):
    """A place by name, or `x,y[,yaw]` in metres and radians in the map frame, perhaps
    followed by `@` and a level."""

    name = 'stop'

    def convert(
        self, value: Any, param: click.Parameter | None, ctx: click.Context | None
    ) -> Stop:
        from muster.core.types import LEVEL_MARK, Pose2D, Stop

        if not isinstance(value, str):
            return Stop() if value is None else value
        if value.startswith(PLACE_PREFIX):
            return Stop(place=value.removeprefix(PLACE_PREFIX))
        if not _COORDINATES.match(value):
            if value.startswith('-'):
                # Negative coordinates look like options, so the parser lets unknown options
                # through.
                raise click.NoSuchOption(value, ctx=ctx)
            return Stop(place=value)
        coordinates, _, level = value.partition(LEVEL_MARK)
        x, y, *yaw = coordinates.split(',')
        try:
            numbers = [float(x), float(y), *map(read_angle, yaw)]
        except ValueError:
            numbers = []
        if len(numbers) not in (2, 3) or not all(map(math.isfinite, numbers)):
            self.fail(
                f'{value!r} is neither the name of a place nor x,y or x,y,yaw; if it is a name, '
                f'write {PLACE_PREFIX}{value}',
                param,
                ctx,
            )
        east, north, heading = (*numbers, 0.0)[:3]
        return Stop(pose=Pose2D(east, north, heading, level))
