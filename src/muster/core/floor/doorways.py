# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses where a robot's floor ends, so that it does not wait in a doorway that people need."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.floor.graph import FloorGraph
from muster.core.floor.reservations import Claim
from muster.core.floor.walker import Walker
from muster.core.types import RobotId


def end_outside_doorways(
    walker: Walker, claim: Claim, graph: FloorGraph, walkers: Mapping[RobotId, Walker]
) -> None:
    """Cut back the claim of a robot that will have to wait at its end.

    The claim ends at the last of its points that blocks no doorway. A robot for which its own
    blocker waits gets all that is free, because otherwise neither would move.
    """
    if claim.free is None or _waits_in_circle(walker, walkers):
        return
    line, level, held = claim.free[0], walker.request.held.level, len(walker.line) - 1
    ends = reversed(range(held, len(line)))
    end = min(ends, key=lambda n: graph.blocks_doorway(level, line[n]))
    claim.cut(end + 1 if end > held else 0)


def _waits_in_circle(walker: Walker, walkers: Mapping[RobotId, Walker]) -> bool:
    other: Walker | None = walker
    for _ in walkers:
        other = walkers.get(other.waits_for) if other is not None else None
        if other is walker:
            return True
    return False
