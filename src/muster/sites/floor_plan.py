# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Derives the lanes of a building whose file has walls and floors, but no lanes."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field

import numpy as np
import scipy
from PIL import Image, ImageDraw

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import Floor
from muster.runtime.files.occupancy import FREE, OCCUPIED, encode_map
from muster.runtime.files.site_entries import OccupancyMap
from muster.runtime.files.world_file import Point, World
from muster.sites.assembly import empty_world
from muster.sites.derivation import CutOffError, derive_roadmap
from muster.sites.draft import Draft
from muster.sites.free_space import FINE_M, require_derivable
from muster.sites.site import listed
from muster.sites.walkable import clear_places, merge_stacked

Polygon = list[Point]


@dataclass
class FloorPlan:
    """Where one level has a floor. Without `floors`, that is the convex hull of its walls."""

    floors: list[Polygon]
    holes: list[Polygon] = field(default_factory=list)
    cabins: list[Polygon] = field(default_factory=list)
    """Lifts, which have a floor also in a hole."""


def derive_lanes(draft: Draft, plans: Mapping[str, FloorPlan]) -> None:
    """Add a roadmap through the draft's places. It stays on the floors, and so indoors."""
    if not (draft.walls or any(plan.floors for plan in plans.values())):
        raise ConfigurationError(
            'has no lanes, and no walls or floors from which to derive them; draw some'
        )
    merge_stacked(draft)
    shell = empty_world(draft)
    require_derivable(shell.bounds)
    maps = tuple(_as_map(shell, level, plan) for level, plan in plans.items())
    shell = shell.model_copy(update={'maps': maps})
    for level in plans:
        clear_places(draft, Floor(shell, level))
    world = _derived(shell, draft)
    if not world.lanes:
        raise ConfigurationError('has no free area in which a robot can walk; check its scale')
    draft.places = dict(world.places)
    for a, b in world.lanes:
        draft.add_arc(a, b)
        draft.add_arc(b, a)
    draft.notes.append(
        'the file has no lanes, so the roadmap is derived from its walls and floors; it may lead '
        'through furniture'
    )


def _derived(shell: World, draft: Draft) -> World:
    """Places that no way reaches are left out, for one level after the other."""
    while True:
        left_out: list[str] = []
        try:
            world = derive_roadmap(shell.model_copy(update={'places': draft.places}), left_out)
        except CutOffError as error:
            draft.left_out.append(f'{listed(error.places)}: {error.cause}')
            draft.remove(error.places)
        else:
            draft.left_out += left_out
            return world


def _as_map(shell: World, level: str, plan: FloorPlan) -> OccupancyMap:
    """A map that is free where the level has a floor."""
    x0, y0, x1, y1 = shell.bounds
    size = math.ceil((x1 - x0) / FINE_M), math.ceil((y1 - y0) / FINE_M)
    image = Image.new('L', size, OCCUPIED)
    floors = plan.floors or [_hull(shell, level)]
    for polygons, shade in ((floors, FREE), (plan.holes, OCCUPIED), (plan.cabins, FREE)):
        for polygon in (one for one in polygons if len(one) > 2):
            corners = [((x - x0) / FINE_M, (y - y0) / FINE_M) for x, y in polygon]
            # The outline closes hairline gaps between floors that were drawn side by side.
            ImageDraw.Draw(image).polygon(corners, fill=shade)
            if shade == FREE:
                ImageDraw.Draw(image).line([*corners, corners[0]], fill=FREE, width=3)
    return encode_map(np.asarray(image), FINE_M, (x0, y0, 0.0), level)


def _hull(shell: World, level: str) -> Polygon:
    ends = [end for wall in shell.walls if wall.level == level for end in (wall.start, wall.end)]
    if len(ends) < 3:
        return []
    try:
        return [ends[index] for index in scipy.spatial.ConvexHull(ends).vertices]
    except scipy.spatial.QhullError:  # All walls lie on one line.
        return []
