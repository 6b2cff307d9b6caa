# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether a team's robots need a source of people."""

from __future__ import annotations

from muster.runtime.files.world_file import World


def keeps_separation(separation_m: float, world: World) -> bool:
    """Whether a team with this `separation_m` keeps a separation anywhere on a site."""
    return separation_m > 0.0 or any(area.people for area in world.areas.values())
