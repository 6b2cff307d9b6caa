# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Describes a vehicle to the ledger, from the team file and the vehicle's factsheet."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from msgspec.structs import replace

from muster.core.types import RobotProfile
from muster.core.vehicles.config import VEHICLE, VehicleConfig
from muster.core.vehicles.messages import Factsheet
from muster.core.vehicles.records import VehicleRecord
from muster.core.vehicles.work import actions_of, kinds_of

RADIUS_M, MOST_RADIUS_M = 0.6, 5.0
"""[m] of a vehicle whose size nobody has stated, and the most that a factsheet is believed."""
SPEED = 1.0
"""[m/s] likewise."""
MEAN_OVER_TOP = 0.7
"""Of a vehicle's speed, with turns and stops."""
PAYLOAD = 'payload_kg'
ENDLESS_J = 1e12
"""The standard states no consumption, so plans ignore a vehicle's energy. Thresholds decide."""


def described(
    record: VehicleRecord | None,
    config: VehicleConfig,
    factsheet: Factsheet | None,
    needs: Mapping[str, Collection[str]],
    epoch: int = 0,
) -> VehicleRecord:
    """A vehicle's record as it should be. Without a factsheet, what an earlier one said stays.

    Parameters
    ----------
    needs : the capabilities that each of the team's skills requires. A vehicle has those of the
        skills that it does.
    """
    known = record or VehicleRecord(epoch=epoch, radius_m=RADIUS_M, speed=SPEED)
    sheet = factsheet or Factsheet()
    radius_m = config.radius_m or min(sheet.radius_m, MOST_RADIUS_M) or known.radius_m
    speed = config.speed or sheet.speed or known.speed
    if not config.is_commanded:
        return replace(known, profile=None, radius_m=radius_m, speed=speed, actions={})
    is_kept = factsheet is None and config.actions is None and known.profile is not None
    actions = known.actions if is_kept else actions_of(config, factsheet, needs)
    required = (name for kind in kinds_of(actions) for name in needs.get(kind, ()))
    payload = sheet.payload_kg or (known.profile and known.profile.quantities.get(PAYLOAD))
    profile = RobotProfile(
        capabilities=tuple(sorted({VEHICLE, *config.capabilities, *required})),
        quantities=({PAYLOAD: payload} if payload else {}) | dict(config.quantities),
        motion={'speed': MEAN_OVER_TOP * speed, 'battery_j': ENDLESS_J, 'battery_reserve': 0.0},
    )
    return replace(known, profile=profile, radius_m=radius_m, speed=speed, actions=actions)
