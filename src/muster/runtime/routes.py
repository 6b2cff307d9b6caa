# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives skills the router and the zones of their world without building them for every attempt."""

from __future__ import annotations

import threading

from muster.core.site.roadmap import Roadmap
from muster.core.site.zones import Zones
from muster.runtime.files.world_file import World

_newest = threading.local()


def zones_of(world: World) -> Zones:
    """The zones of a world, which nothing changes."""
    if getattr(_newest, 'zoned', None) is not world:
        _newest.zones, _newest.zoned = world.one_at_a_time(), world
    zones: Zones = _newest.zones
    return zones


def roadmap_of(world: World) -> Roadmap:
    """A roadmap with all lanes open, for the calling thread alone."""
    if getattr(_newest, 'world', None) is not world:
        _newest.roadmap, _newest.world = world.roadmap(), world
    roadmap: Roadmap = _newest.roadmap
    return roadmap.copy()
