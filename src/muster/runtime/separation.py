# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether a team's robots need a source of people."""

from __future__ import annotations

from muster.core.floor.people import PeopleConfig
from muster.runtime.files.world_file import World


def keeps_separation(separation_m: float, world: World) -> bool:
    """Whether a team with this field or separation keeps a distance anywhere on a site."""
    return separation_m > 0.0 or any(area.people for area in world.areas.values())


def people_on(world: World, stated: PeopleConfig | None) -> PeopleConfig | None:
    """Return what applies on a site. An area with people counts as an empty section `people`."""
    has_area = any(one.people for one in world.areas.values())
    return PeopleConfig() if stated is None and has_area else stated
