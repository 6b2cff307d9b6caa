# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies the record of who holds which floor."""

from __future__ import annotations

from muster.core.ledger.commands import SetFloor
from muster.core.ledger.state import Applied, LedgerState


def set_floor(state: LedgerState, command: SetFloor) -> Applied:
    """Replace the records of some robots. A robot that has left the team gets none."""
    for robot, hold in command.holds.items():
        if hold.strips and (state.is_of_units or robot in state.members):
            state.floor[robot] = hold
    return Applied()
