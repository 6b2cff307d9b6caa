# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stops as people type them, in options, order lists and the API alike."""

from __future__ import annotations

import math
import re
from collections.abc import Callable

from muster.core.types import LEVEL_MARK, Pose2D, Stop
from muster.runtime.files.units import parse_angle

PLACE_PREFIX = 'place:'
"""Marks a name that looks like coordinates or like an option."""
_NUMBER = r'\s*[-+]?(?:[\d._]+(?:e[-+]?\d+)?|nan|inf(?:inity)?)\s*'
_COORDINATES = re.compile(rf'{_NUMBER},(?:{_NUMBER})?(?:[,@]|$)', re.IGNORECASE)


def _angle(text: str) -> float:
    return parse_angle(text.strip())[0]


def stop_of(text: str, read_angle: Callable[[str], float] = _angle) -> Stop:
    """A place by name, or `x,y[,yaw][@level]`; ValueError if the coordinates are wrong."""
    if text.startswith(PLACE_PREFIX) or not _COORDINATES.match(text):
        return Stop(place=text.removeprefix(PLACE_PREFIX))
    coordinates, _, level = text.partition(LEVEL_MARK)
    x, y, *yaw = coordinates.split(',')
    try:
        numbers = [float(x), float(y), *map(read_angle, yaw)]
    except ValueError:
        numbers = []
    if len(numbers) not in (2, 3) or not all(map(math.isfinite, numbers)):
        raise ValueError(
            f'{text!r} is neither the name of a place nor x,y or x,y,yaw; if it is a name, '
            f'write {PLACE_PREFIX}{text}'
        )
    east, north, heading = (*numbers, 0.0)[:3]
    return Stop(pose=Pose2D(east, north, heading, level))
