# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Describes a vehicle to the ledger, from the team file and the vehicle's factsheet.

A vehicle holds a circle around its pivot. The radius is `radius_m`, or else reaches the farthest
corner of the factsheet's outlines and loads. A factsheet with only a length and a width does not
say where the pivot is, so the circle allows for a pivot at one end. Without any size, the radius
is 0.6 m. In both cases `vehicle_size_unknown` asks for `radius_m`. The circle grows while the
vehicle reports a load whose `loadDimensions` reach beyond it.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping

from msgspec.structs import replace

from muster.core.services.vehicles.types.config import VEHICLE, VehicleConfig
from muster.core.services.vehicles.types.messages import Factsheet
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.services.vehicles.types.work import actions_of, kinds_of
from muster.core.types import RobotProfile

RADIUS_M, MOST_RADIUS_M = 0.6, 5.0
"""[m] of a vehicle whose size nobody has stated, and the most that a factsheet is believed."""
SPEED = 1.0
"""[m/s] likewise."""
MEAN_OVER_TOP = 0.7
"""Of a vehicle's speed, with turns and stops."""
PAYLOAD = 'payload_kg'
ENDLESS_J = 1e12
"""The standard states no consumption, so plans ignore a vehicle's energy. Thresholds decide."""
LOAD_JITTER_M = 0.1
"""[m] by which a measured load may shrink without a change of the record."""


def described(
    record: VehicleRecord | None,
    config: VehicleConfig,
    factsheet: Factsheet | None,
    needs: Mapping[str, Collection[str]],
    epoch: int = 0,
    load_radius_m: float | None = None,
) -> VehicleRecord:
    """A vehicle's record as it should be. Without a factsheet, what an earlier one said stays.

    Parameters
    ----------
    needs : the capabilities that each of the team's skills requires. A vehicle has those of the
        skills that it does.
    load_radius_m : of what it reports that it carries; None while it is not heard.
    """
    known = record or VehicleRecord(epoch=epoch, radius_m=RADIUS_M, speed=SPEED)
    sheet = factsheet or Factsheet()
    known = _sized(known, config, sheet, load_radius_m)
    speed = config.speed or sheet.speed or known.speed
    if not config.is_commanded:
        return replace(known, profile=None, speed=speed, actions={})
    is_kept = factsheet is None and config.actions is None and known.profile is not None
    actions = known.actions if is_kept else actions_of(config, factsheet, needs)
    required = (name for kind in kinds_of(actions) for name in needs.get(kind, ()))
    payload = sheet.payload_kg or (known.profile and known.profile.quantities.get(PAYLOAD))
    profile = RobotProfile(
        capabilities=tuple(sorted({VEHICLE, *config.capabilities, *required})),
        quantities=({PAYLOAD: payload} if payload else {}) | dict(config.quantities),
        motion={'speed': MEAN_OVER_TOP * speed, 'battery_j': ENDLESS_J, 'battery_reserve': 0.0},
    )
    if factsheet is not None:
        known = replace(known, unbraked_speed=max(speed, sheet.speed) * sheet.ignores_speed_limits)
    return replace(known, profile=profile, speed=speed, actions=actions)


def _sized(
    known: VehicleRecord, config: VehicleConfig, sheet: Factsheet, load_radius_m: float | None
) -> VehicleRecord:
    stated_m = config.radius_m or min(sheet.radius_m, MOST_RADIUS_M)
    empty_m = stated_m or known.empty_radius_m or known.radius_m
    loaded_m = known.radius_m if known.empty_radius_m else 0.0
    if load_radius_m is not None:
        if load_radius_m <= empty_m:
            loaded_m = 0.0
        elif not loaded_m - LOAD_JITTER_M < load_radius_m <= loaded_m:
            loaded_m = math.ceil(100 * min(load_radius_m, MOST_RADIUS_M) - 1e-9) / 100
    is_guessed = sheet.lacks_outline if stated_m else known.is_size_guessed or empty_m == RADIUS_M
    return replace(
        known,
        radius_m=max(empty_m, loaded_m),
        empty_radius_m=empty_m if loaded_m > empty_m else 0.0,
        is_size_guessed=is_guessed and not config.radius_m,
        most_loads=config.most_loads or sheet.most_loads or known.most_loads,
    )
