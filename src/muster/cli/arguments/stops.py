# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stops of a task as they are typed: `shelf_a_north`, `1.5,-2` or `1.5,-2,3.14`."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.arguments.quantities import read_angle
from muster.core.types import Stop
from muster.runtime.files.stops import PLACE_PREFIX, stop_of


class StopType(click.ParamType):
    """A place by name, or `x,y[,yaw]` in metres and radians in the map frame, perhaps
    followed by `@` and a level."""

    name = 'stop'

    def convert(
        self, value: Any, param: click.Parameter | None, ctx: click.Context | None
    ) -> Stop:
        if not isinstance(value, str):
            return Stop() if value is None else value
        try:
            stop = stop_of(value, read_angle)
        except ValueError as error:
            self.fail(str(error), param, ctx)
        if stop.place.startswith('-') and not value.startswith(PLACE_PREFIX):
            # Negative coordinates look like options, so the parser lets unknown options through.
            raise click.NoSuchOption(value, ctx=ctx)
        return stop
