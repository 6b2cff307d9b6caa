# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rules about which loads a mission holds, shared by the ledger, the planner and the robots."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence

from muster.core.types import Step

PICK, DROP = 'pick', 'drop'
"""Kinds of steps between which the robot carries a load."""
CARRY = 'carry_parcel'
"""The kind of task or step that picks a load and drops it."""
PARCEL = 'parcel'
"""The task parameter that names a load."""
LOADS = 'loads'
"""The quantity by which a robot states how many loads it can hold at once."""
LIES_AT_M = 1.0
"""[m] within which a load counts as lying at a place."""
_NOT_PERFORMED = ('skipped', 'failed')


def capacity_of(quantities: Mapping[str, float]) -> int:
    """Return how many loads a robot with these quantities can hold."""
    return max(1, int(quantities.get(LOADS, 1)))


def named_load(parameters: str) -> str:
    """Return the load that a task's or step's parameters name, or '' if they name none."""
    try:
        given = json.loads(parameters or '{}')
    except (ValueError, RecursionError):
        return ''  # The skill says what is wrong with them.
    return str(given.get(PARCEL) or '') if isinstance(given, dict) else ''


def open_picks(steps: Sequence[Step], index: int) -> tuple[int, ...]:
    """Return the steps whose loads the robot holds when `steps[index]` begins, oldest first.

    A drop sets everything down unless it names a load. It then closes the pick of that name, or
    else the newest pick without a name.
    """
    held: list[int] = []
    for number, step in enumerate(steps[:index]):
        if step.status in _NOT_PERFORMED:
            continue
        if step.kind == PICK:
            held.append(number)
        elif step.kind == DROP and (name := named_load(step.parameters)):
            by_name = {named_load(steps[pick].parameters): pick for pick in held}
            held = [pick for pick in held if pick != by_name.get(name, by_name.get(''))]
        elif step.kind == DROP:
            held = []
    return tuple(held)


def open_pick(steps: Sequence[Step], index: int) -> int | None:
    """Return the newest of `open_picks`, or None if the robot holds nothing."""
    return max(open_picks(steps, index), default=None)
