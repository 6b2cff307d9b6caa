# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The section `stations` of a team file."""

from __future__ import annotations

import difflib
from collections.abc import Collection, Iterator, Mapping

from pydantic import Field

from muster.core.stations import Reach, StationConfig
from muster.runtime.files.yaml_file import Strict


class StationEntry(Strict):
    """A place that holds loads or has a machine. Its key is the name of the place."""

    capacity: int = Field(default=1, ge=1, le=1_000_000)
    """The number of loads that it holds."""
    group: str = Field(default='', pattern='^([a-z][a-z0-9_]{0,30})?$')
    """A stop that names the group gets the free station with the shortest walk."""
    reported: bool = False
    """[Equipment](docs/reference/stations.md) or your program reports its state, which is
    `unknown` until then."""
    count: int = Field(default=0, ge=0)
    """The loads on it when the team first starts, unless it is `reported`."""
    reach_m: float = Field(default=Reach().metres, gt=0, le=50)
    """How far from the place its machine [reaches](docs/reference/stations.md#reach). No command
    starts while a robot is that near."""
    machine: str = Field(default='', pattern='^([a-z][a-z0-9_]{0,30})?$')
    """Stations that give the same name belong to one machine, so a command at any of them keeps
    robots from all."""

    def config(self) -> StationConfig:
        """Return the station as the core takes it."""
        return StationConfig(
            capacity=self.capacity,
            group=self.group,
            is_reported=self.reported,
            count=self.count,
            reach=Reach(self.reach_m, self.machine),
        )


def station_mistakes(
    stations: Mapping[str, StationEntry], places: Collection[str]
) -> Iterator[str]:
    """Say what is wrong with the stations of a team whose world has these places."""
    for name, entry in stations.items():
        if name not in places:
            alike = ''.join(f', such as {x}' for x in difflib.get_close_matches(name, places, 1))
            yield f'stations.{name} is no place of the world; name one of its places{alike}'
        if entry.group in places:
            yield f'stations.{name}.group is {entry.group!r}, which is a place; choose another'
        if entry.count > entry.capacity:
            yield f'stations.{name}.count is above its capacity of {entry.capacity}; raise that'
        if entry.count and entry.reported:
            yield f'stations.{name}.count means nothing to a reported station; remove it'
