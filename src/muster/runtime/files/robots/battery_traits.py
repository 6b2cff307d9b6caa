# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ways in which a simulated battery is less than ideal, with and without physics."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from pydantic import Field, TypeAdapter, ValidationError

from muster.core.types import ConfigurationError
from muster.runtime.files.yaml_file import Strict


class BatteryTraits(Strict):
    """The gauge and the charging of one robot."""

    gauge_step: float = Field(default=0.0, ge=0, le=0.25)
    """[0..1] Resolution of the battery's gauge; 0.01 for a G1."""
    taper_above: float = Field(default=1.0, gt=0, le=1)
    """[0..1] charge above which the battery takes less and less power."""
    dead_docks: tuple[str, ...] = ()
    """Docks that neither charge nor swap this robot's battery."""


BY_ROBOT = TypeAdapter(dict[str, BatteryTraits])
TRAITS = set(BatteryTraits.model_fields)


def battery_traits_of(text: str) -> dict[str, BatteryTraits]:
    """Read each robot's traits from JSON. Raises ConfigurationError."""
    try:
        return BY_ROBOT.validate_json(text)
    except ValidationError as error:
        first, fields = error.errors()[0], ', '.join(sorted(TRAITS))
        where = '.'.join(map(str, ('bodies', *first['loc'])))
        raise ConfigurationError(f'{where}: {first["msg"]}; a robot has {fields}') from error


def unknown_names(
    bodies: Mapping[str, BatteryTraits], robots: Collection[str], docks: Collection[str]
) -> Iterator[str]:
    """A message for each robot or dock that the team or the world lacks."""
    for name, body in bodies.items():
        if name not in robots:
            yield f'bodies names {name!r}, but robots are {", ".join(robots)}'
        for dock in (one for one in body.dead_docks if one not in docks):
            known = ', '.join(docks) or 'none'
            yield f'bodies.{name}.dead_docks has {dock!r}, but docks are {known}'
