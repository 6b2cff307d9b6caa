# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives skills the roadmap, zones and waiting spots of their world.

Building these takes long on a large site. The thread that commands the body therefore keeps them
between attempts, and takes those of a new version from the thread that has read it.
"""

from __future__ import annotations

import threading
from typing import NamedTuple

from muster.core.site.roadmap import Roadmap
from muster.core.site.zones import Zones
from muster.core.traffic.spots import Spots
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import spots_of

_newest = threading.local()


class Routes(NamedTuple):
    """What is derived from one world. Only one thread at a time may use the roadmap."""

    world: World
    roadmap: Roadmap
    zones: Zones
    spots: Spots

    @classmethod
    def build(cls, world: World) -> Routes:
        return cls(world, world.roadmap(), world.one_at_a_time(), spots_of(world))


def adopt(routes: Routes) -> None:
    """Let the calling thread use what another one has built."""
    _newest.routes = routes


def routes_of(world: World) -> Routes:
    """Return those of the calling thread. Do not change their roadmap."""
    routes: Routes | None = getattr(_newest, 'routes', None)
    if routes is None or routes.world is not world:
        adopt(routes := Routes.build(world))
    return routes


def roadmap_of(world: World) -> Roadmap:
    """A roadmap with all lanes open, for the calling thread alone."""
    return routes_of(world).roadmap.copy()
