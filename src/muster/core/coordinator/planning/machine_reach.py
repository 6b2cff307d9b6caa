# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects the ledger's stations to the fences of the traffic controller."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.floor.controller import TrafficController
from muster.core.floor.fences import Fence
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Hold
from muster.core.ledger.commands import SetFloor
from muster.core.ledger.jobs.reach import kept_clear
from muster.core.ledger.ledger import Ledger
from muster.core.stations import reach_of
from muster.core.types import Pose2D, RobotId


def fences_of(ledger: Ledger, graph: FloorGraph, places: Mapping[str, Pose2D]) -> list[Fence]:
    """Return the fences that the ledger's commands need."""
    fences, body_m = [], graph.config.apart_m / 2
    for name in kept_clear(ledger):
        reach = reach_of(name, ledger.station_configs()).items()
        circles = tuple((graph.point(places[k]), m + body_m) for k, m in reach if k in places)
        fences.append(Fence(name, circles, ledger.stations[name].open_command is not None))
    return fences


def floor_entry(
    holds: dict[RobotId, Hold], controller: TrafficController, ledger: Ledger, at: float
) -> SetFloor | None:
    """Return the entry that records some grants, and who is within a machine's reach with them."""
    found = ((k, x) for k, x in controller.in_reach().items() if k in ledger.stations)
    changed = {name: robots for name, robots in found if robots != ledger.stations[name].in_reach}
    if changed:
        return SetFloor(holds, changed, at)
    return SetFloor(holds) if holds else None
