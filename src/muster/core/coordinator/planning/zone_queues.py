# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Estimates how long a robot would wait for the zones and lifts on its way to and through a task.

It counts the queues that there are now, as far as they will not have cleared by then.
"""

from __future__ import annotations

import itertools

from muster.core.allocation.messages import RobotModel
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import ZONE
from muster.core.queues import Urgency, rank
from muster.core.types import Pose2D, TaskSpec, separation

MOUTHS_M = 4.0
"""[m] that each robot walks between the waiting spots and the ends of a zone."""


def has_zone_queue(config: CoordinatorConfig, ledger: Ledger) -> bool:
    """Whether any robot waits for a zone or a lift."""
    own = (one.kind == ZONE and one.is_waiting for one in ledger.reservations.values())
    return bool(config.team_queues.newest.zones) or any(own)


def zone_wait_s(
    config: CoordinatorConfig, ledger: Ledger, me: RobotModel, spec: TaskSpec
) -> float:
    """[s] for the robots that would be served before this one."""
    mine, speed = rank(Urgency.of(spec), ledger.turns_taken + 1), config.own_motion.speed
    ahead = [
        one.names[0]
        for one in ledger.reservations.values()
        if one.kind == ZONE and one.robot != me.robot
        if one.is_granted or ledger.turn_of(one) < mine
    ]
    ahead += (
        one.zone
        for one in config.team_queues.newest.zones
        if not ledger.is_present(one.robot)
        if one.is_granted or not Urgency.of(spec).outranks(one.urgency)
    )
    roadmap, zones = config.roadmap, config.zones
    here = roadmap.on_level(me.outlook.pose)
    stops = [here, *(at for at in map(roadmap.pose_of, spec.stops) if at is not None)]
    route = [here, *(at for leg in itertools.pairwise(stops) for at in roadmap.route(*leg))]
    now_s, waited_s = me.outlook.free_in_s, 0.0
    for a, b in itertools.pairwise(route):
        zone = zones.at(Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, 0.0, b.level))
        if zone in ahead:
            wait_s = max(0.0, ahead.count(zone) * _passage_s(config, zone, speed) - now_s)
            now_s, waited_s = now_s + wait_s, waited_s + wait_s
        now_s += separation(a, b) / speed if a.level == b.level else 0.0
    return waited_s


def _passage_s(config: CoordinatorConfig, zone: str, speed: float) -> float:
    """[s] for which one robot has a zone."""
    roadmap = config.roadmap
    for lift in roadmap.rules.lifts.values():
        if config.zones.at(roadmap.places[next(iter(lift.stops))]) == zone:
            return lift.wait_s + lift.travel_s + (MOUTHS_M + lift.width_m) / speed
    lanes = config.zones.lanes_of(zone)
    return (
        MOUTHS_M + sum(separation(roadmap.places[a], roadmap.places[b]) for a, b in lanes)
    ) / speed
