# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The result of an import, and the options that steer it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from muster.runtime.files.world_file import PARKING, World


@dataclass(frozen=True)
class ImportOptions:
    """Choices that a file leaves open. Each applies to some formats only."""

    graph: int | None = None
    """RMF building map or site file: the navigation graph. By default, they are merged."""
    keep_offset: bool = False
    """Georeferenced RMF files: keep projected coordinates instead of subtracting the offset."""
    map_file: Path | None = None
    """Nav2 route graph: the `map_server` YAML that supplies the obstacles."""
    vehicle_type: str = ''
    """LIF: the vehicle type whose nodes and edges are read. By default, those of every type."""
    restrict_types: bool = False
    """LIF: lanes that are not for every vehicle type get a restriction."""
    keepout_mask: Path | None = None
    """Nav2 map or route graph: the `map_server` YAML of a keepout filter's mask."""
    speed_mask: Path | None = None
    """Likewise of a speed filter's mask."""
    speed_filter: tuple[float, float, float] | None = None
    """The type, base and multiplier of that filter."""
    inside: tuple[float, float] | None = None
    """SDF world: [m] a point of the area that gets the roadmap."""
    skip_missing: bool = False
    """SDF world: leave out models and meshes that are not found, and list them."""
    doorways: tuple[tuple[float, float, float], ...] = ()
    """Nav2 map or route graph: [m] x, y and true width of doorways that the map narrows."""


@dataclass(frozen=True)
class Site:
    """A world, with a report of how it differs from the file that it was read from."""

    world: World
    format: str
    """The name of the file's format, for people."""
    left_out: tuple[str, ...] = ()
    """Elements of the file that are not in the world, each with the reason."""
    notes: tuple[str, ...] = ()
    """Assumptions that were made, and elements that were changed."""
    sources: tuple[Path, ...] = ()
    """Further files that were read, such as the image of a map."""

    @property
    def found(self) -> dict[str, int]:
        """How many elements of each kind the world has; absent kinds are omitted."""
        world = self.world
        counts = {
            'levels': len(world.levels),
            'places': len(world.places),
            'lanes': len(world.lanes),
            'one-way lanes': len(world.one_way),
            'lanes with a speed limit': len(
                {frozenset(ends) for limit in world.speed_limits for ends in limit.lanes}
            ),
            'docks': len(world.docks()),
            'parking spots': sum(place.kind == PARKING for place in world.places.values()),
            'doors': len(world.doors),
            'lifts': len(world.lifts),
            'zones': len(world.zones),
            'areas': len(world.areas),
            'restrictions': len(world.restrictions),
            'walls': len(world.walls),
            'occupancy maps': len(world.maps),
        }
        return {kind: count for kind, count in counts.items() if count}


def listed(names: Iterable[str], most: int = 8) -> str:
    """Names separated by commas; a long list is cut short and says by how many."""
    every = list(names)
    more = f' and {len(every) - most} more' if len(every) > most else ''
    return ', '.join(every[:most]) + more
