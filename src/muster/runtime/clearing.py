# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Computes how long before its schedule closes a keep-out area robots must begin to keep out.

From then on the area is in force for them: none enters, and those that are inside walk out. The
time is that of the longest walk through the area, so the last one to enter has left in time.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
import scipy

from muster.core.site.local_rules import ADJOINS_M, Rule
from muster.core.site.regions import Region
from muster.core.site.rules import SiteRules

REACTION_S = 5.0
"""[s] to end a step of work, turn round, and be granted floor."""
ALLOWANCE = 1.25
"""Of the time at full speed, for bends and for meeting others."""
MARGIN_M = 0.55
"""[m] around an area that count as part of the walk."""


def clearing_times(world: Any, site: SiteRules, areas: Sequence[Rule]) -> dict[str, float]:
    """[s] at the site's planning speed, for each keep-out area of a `World` that has a schedule.
    Adjoining ones count as one, because the way out of one may lead through the next."""
    times: dict[str, float] = {}
    for level in world.levels or ('',):
        regions = {x: x.regions[level] for x in areas if level in x.regions}
        timed = [x for x in regions if x.period.cron and not x.speed]
        if not timed:
            continue
        slow = {regions[x]: x.speed for x in regions if x.speed}
        adjoin = [[regions[a].is_within(regions[b], ADJOINS_M) for a in timed] for b in timed]
        count, labels = scipy.sparse.csgraph.connected_components(np.array(adjoin))
        for label in range(count):
            group = [x for x, own in zip(timed, labels, strict=True) if own == label]
            region = Region(one.tolist() for x in group for one in regions[x].polygons)
            seconds = REACTION_S + ALLOWANCE * _longest_walk_s(world, site, level, region, slow)
            times |= {x.name: seconds for x in group}
    return times


def _longest_walk_s(
    world: Any, site: SiteRules, level: str, region: Region, slow: Mapping[Region, float]
) -> float:
    """The longest of the quickest walks along the parts of lanes that lie in a region."""
    poses = {name: world.pose_of(name) for name in world.places}
    at = {name: complex(x.x, x.y) for name, x in poses.items() if x.level == level}
    nodes: dict[object, int] = {}
    arcs: dict[tuple[int, int], float] = {}
    for a, b in world.lanes:
        if a not in at or not region.may_be_near((at[a], at[b]), MARGIN_M):
            continue
        line = np.array([at[a]]), np.array([at[b]])
        if not (metres := float(region.walks(*line, MARGIN_M)[0][0])):
            continue
        # Lanes that meet outside the region are separate ways through it.
        keys = (x if region.distance(at[x]) < MARGIN_M else (x, a, b) for x in (a, b))
        first, second = (nodes.setdefault(key, len(nodes)) for key in keys)
        for arc, ends in (((a, b), (first, second)), ((b, a), (second, first))):
            if arc[::-1] not in site.one_way:
                speed = min(site.speed, site.speed_limits.get(arc, math.inf))
                arcs[ends] = metres * (1 / speed + site.delays.get(arc, 0.0)) + sum(
                    min(metres, one.walks(*line, MARGIN_M)[0][0]) * max(0.0, 1 / x - 1 / speed)
                    for one, x in slow.items()
                )
    corners = np.concatenate(region.polygons)
    across_m = min(np.ptp(corners.real), np.ptp(corners.imag)) + 2 * MARGIN_M
    from_free_pose_s = float(min(world.access_m, across_m) / site.speed)
    if not arcs:
        return from_free_pose_s
    graph = scipy.sparse.csr_matrix(([*arcs.values()], np.array([*arcs]).T), (len(nodes),) * 2)
    seconds = scipy.sparse.csgraph.dijkstra(graph)
    return max(from_free_pose_s, float(seconds[np.isfinite(seconds)].max()))
