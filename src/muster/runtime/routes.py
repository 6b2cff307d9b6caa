# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives skills the router of their world without building it for every attempt."""

from __future__ import annotations

import threading

from muster.core.site.roadmap import Roadmap
from muster.runtime.files.world_file import World

_newest = threading.local()


def roadmap_of(world: World) -> Roadmap:
    """A roadmap with all lanes open, for the calling thread alone."""
    if getattr(_newest, 'world', None) is not world:
        _newest.roadmap, _newest.world = world.roadmap(), world
    roadmap: Roadmap = _newest.roadmap
    return roadmap.copy()
