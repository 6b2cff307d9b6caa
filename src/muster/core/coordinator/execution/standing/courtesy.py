# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a spot for an idle robot that stands in the way of people, whether it senses any or not.

It is in their way in a doorway, in an aisle, and at a station that needs a person.
"""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.traffic.spots import STAY_M, STEP_M
from muster.core.types import IdleOrder, Pose2D, separation

AT_STATION_M = 1.2
"""[m] from a station's place within which a robot keeps a person from working there."""


def spot_out_of_the_way(
    config: CoordinatorConfig, ledger: Ledger, here: Pose2D, tries: int
) -> Pose2D | None:
    """Return where an idle robot is to stand instead, or None if it may stay.

    Parameters
    ----------
    tries : how many such walks have failed. Each try takes the next spot.
    """
    spots, here = config.spots, config.roadmap.on_level(here)
    if spots is None or spots.is_for_stays(here) or config.zones.at(here):
        return None
    if (
        config.home is not None
        and config.idle == 'home'
        and separation(config.home, here) < STAY_M
    ):
        return None
    post = ledger.duty.idle_orders.get(config.me, IdleOrder()).post
    if post and not post.place and separation(post.pose, here) < STEP_M:
        return None  # The leader has chosen it clear of stations.
    stations = _stations_that_need_a_person(config, ledger)

    def is_in_way(at: Pose2D) -> bool:
        return spots.blocks_passage(at) or any(separation(at, x) < AT_STATION_M for x in stations)

    if not is_in_way(here):
        return None
    anchor = (spots.way_out(here) or [here])[-1]
    free = [
        at
        for at in spots.near(anchor)
        if config.can_wait_at(at) and not any(map(is_in_way, _around(at)))
    ]
    return free[tries % len(free)] if free else None


def _around(at: Pose2D) -> list[Pose2D]:
    """Return points at which a walk to a spot may end."""
    offsets = ((0, 0), (STEP_M, 0), (-STEP_M, 0), (0, STEP_M), (0, -STEP_M))
    return [Pose2D(at.x + x, at.y + y, 0.0, at.level) for x, y in offsets]


def _stations_that_need_a_person(config: CoordinatorConfig, ledger: Ledger) -> list[Pose2D]:
    """Return the places of those that can raise `station_blocked` or `outcome_unknown`."""
    return [
        config.roadmap.places[name]
        for name, one in ledger.stations.items()
        if name in config.roadmap.places
        and (one.state != 'ready' or one.open_command or one.misses)
    ]
