# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which reservations of aisles are granted: those that conflict with no other robot's.

Requests are served in the order of all queues. One that waits keeps later ones out, so the robots
inside drain and the direction changes. It lets `OVERTAKERS` pass first, because a robot that
follows closely costs it less time than a change of direction costs that robot.
"""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.ledger.state import AISLE, LedgerState, Reservation
from muster.core.traffic.slots import conflict

OVERTAKERS = 1


def grantable(state: LedgerState) -> Iterator[Reservation]:
    """Waiting reservations whose turn it is. The caller grants each before it takes the next."""
    waiting = (one for one in state.reservations.values() if one.kind == AISLE and one.is_waiting)
    for one in sorted((one for one in waiting if not one.is_shared), key=state.turn_of):
        others = rivals(state, one)
        if not any(_keeps_out(state, other, one) for other in others):
            for other in others:
                state.overtaken[other.number] = state.overtaken.get(other.number, 0) + 1
            yield one


def rivals(state: LedgerState, wait: Reservation) -> list[Reservation]:
    """Conflicting reservations that are granted, or come before this one."""
    aisles = [one for one in state.reservations.values() if one.kind == AISLE]
    own = (one.names for one in aisles if one.robot == wait.robot and one.is_granted)
    new = set(wait.names).difference(*own)
    return [
        one
        for one in aisles
        if one.robot != wait.robot
        and (one.is_granted or state.turn_of(one) < state.turn_of(wait))
        and conflict(new, one.names)
    ]


def _keeps_out(state: LedgerState, rival: Reservation, wait: Reservation) -> bool:
    if rival.is_granted:
        return True
    if wait.is_inside or _has_partner_inside(state, wait):
        return False  # the rival may be waiting for this very robot to leave
    is_patient = state.overtaken.get(rival.number, 0) < OVERTAKERS
    return rival.is_inside or rival.priority > wait.priority or not is_patient


def _has_partner_inside(state: LedgerState, wait: Reservation) -> bool:
    """Robots that carry one thing together cannot go on without each other."""
    return bool(wait.task_id) and any(
        one.is_granted and one.kind == AISLE and one.task_id == wait.task_id
        for one in state.reservations.values()
        if one.robot != wait.robot
    )
