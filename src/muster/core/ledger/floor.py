# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies the record of who holds which floor."""

from __future__ import annotations

from muster.core.ledger.commands import ClearFloor, SetFloor
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.state import Applied, Change, LedgerState

MOST_LISTED = 32
"""Robots that a refusal names. The ledger keeps its text."""


def set_floor(state: LedgerState, command: SetFloor) -> Applied:
    """Replace the records of some robots. A robot that has left the team gets none."""
    for robot, hold in command.holds.items():
        if hold.strips and (state.is_of_units or robot in state.members):
            state.floor[robot] = hold
    return Applied()


def clear_floor(state: LedgerState, command: ClearFloor) -> Applied:
    """Remove the record of one robot."""
    known = state.answer_to(command.request_id)
    if known is not None:
        return Applied(response=known)
    if state.floor.pop(command.robot, None) is None:
        return reject(state, command.request_id, _holds_no_floor(state, command.robot))
    return accept(state, command.request_id, '', Change('floor_cleared', robot=command.robot))


def _holds_no_floor(state: LedgerState, robot: str) -> str:
    if not state.floor:
        return f'robot: {robot!r} holds no floor, and neither does any other'
    names = ', '.join(sorted(state.floor)[:MOST_LISTED])
    more = f' and {len(state.floor) - MOST_LISTED} more' if len(state.floor) > MOST_LISTED else ''
    return f'robot: {robot!r} holds no floor; those that do are {names}{more}'
