# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where a humanoid stands to load or unload a vehicle, when, and what its skills are told there.

Bodies hold floor, so the humanoid stands clear of all lanes, and reaches over the gap.
"""

from __future__ import annotations

import math

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.floor.config import FloorConfig
from muster.core.ledger.hand_over.meetings import parts_with
from muster.core.ledger.hand_over.parts import (
    DECK,
    LOADER_MEETS,
    MOST_REACH_M,
    REACH,
    UNLOADER_MEETS,
)
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.parameters import with_parameters
from muster.core.types import Pose2D, Step, Stop, TaskState, separation

OFF_SPOT_M = 0.3
"""[m] by which a robot may come to rest beside its spot."""
DIRECTIONS = 24
RING_M = 0.1
ROOM_M = 2.5
"""[m] from a spot within which a keep-out area and the waiting vehicle may bar the way to it."""
LOADING_S = 3.0


def spot_beside(
    config: CoordinatorConfig, ledger: LedgerState, place: Stop, towards: Stop
) -> Pose2D | None:
    """The nearest spot beside a place that leaves the lanes free for any vehicle; None if none is
    within reach. It prefers those far from keep-out areas, and then the side of `towards`.

    It faces past the vehicle, so that a robot that gives up sets its parcel on the floor.
    """
    roadmap = config.roadmap
    centre, other = roadmap.pose_of(place), roadmap.pose_of(towards)
    if centre is None or other is None:
        return None
    floor = config.floor.config if config.floor is not None else FloorConfig()
    radii = [one.radius_m for one in ledger.vehicles.values() if one.profile is not None]
    clear_m = floor.spacing_m - floor.radius_m + max(radii, default=0.0) + OFF_SPOT_M
    for ring in range(math.floor((MOST_REACH_M - OFF_SPOT_M - clear_m) / RING_M + 1e-6) + 1):
        metres = clear_m + ring * RING_M
        around = (_around(centre, metres, math.tau * n / DIRECTIONS) for n in range(DIRECTIONS))
        free = [
            spot
            for spot in around
            if not roadmap.lanes_near(spot, clear_m - RING_M / 2)
            and not (config.obstacle_at(spot) or config.zones.at(spot))
            and roadmap.is_reachable(spot)
            and roadmap.is_clear(centre, spot, 0.0)
        ]
        if free:
            return min(free, key=lambda spot: (-_room_m(config, spot), separation(spot, other)))
    return None


def _room_m(config: CoordinatorConfig, spot: Pose2D) -> float:
    """The distance to the nearest keep-out area, up to `ROOM_M`."""
    level, at = config.roadmap.on_level(spot).level, complex(spot.x, spot.y)
    areas = (x for x in config.roadmap.rules.local.areas if not x.speed and level in x.regions)
    return min([ROOM_M, *(one.regions[level].least_distance([at]) for one in areas)])


def _around(centre: Pose2D, metres: float, angle: float) -> Pose2D:
    x, y = centre.x + metres * math.cos(angle), centre.y + metres * math.sin(angle)
    return Pose2D(x, y, math.remainder(angle + math.pi / 2, math.tau), centre.level)


def step_for_body(
    config: CoordinatorConfig, ledger: LedgerState, task: Task, index: int, step: Step
) -> Step:
    """A step as the body is to get it. Only those of loaders and unloaders change."""
    parts = parts_with(ledger, task)
    if parts is None:
        return step
    steps, is_loader = task.spec.steps, task.id == parts.load.id
    meeting = LOADER_MEETS if is_loader else UNLOADER_MEETS
    place, towards = steps[meeting - 1].stops[0], steps[0 if is_loader else -1].stops[0]
    if index == meeting - 1:
        spot = spot_beside(config, ledger, place, towards)
        return step if spot is None else replace(step, stops=(Stop(pose=spot),))
    if index == meeting + 1:
        return _with(step, {REACH: MOST_REACH_M})
    if is_loader and parts.carry.is_loaded:
        return _with(step, {DECK: place.place})  # an earlier attempt may have loaded it
    return step


def _with(step: Step, parameters: dict[str, object]) -> Step:
    return replace(step, parameters=with_parameters(step.parameters, parameters))


def meeting_ahead(
    config: CoordinatorConfig, ledger: LedgerState, task: Task
) -> tuple[Pose2D, float] | None:
    """An unloader's spot, and [s] from when the loader has the parcel until the vehicle is there.
    None before that moment, and for any other task."""
    parts = parts_with(ledger, task)
    if parts is None or task.id != parts.unload.id or parts.load.state is not TaskState.EXECUTING:
        return None
    load, vehicle = parts.load, ledger.vehicles.get(parts.carry.robot)
    if vehicle is None or load.progress is None or not load.progress.step:
        return None
    stops = (*load.spec.stops[:2], task.spec.stops[0])
    poses = [pose for pose in map(config.roadmap.pose_of, stops) if pose is not None]
    spot = spot_beside(config, ledger, task.spec.stops[0], task.spec.stops[-1])
    if spot is None or len(poses) < len(stops):
        return None
    walk_m, drive_m = map(config.roadmap.distance, poses, poses[1:])
    return spot, walk_m / config.motion.speed + LOADING_S + drive_m / vehicle.speed
