# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records what operators ask of single robots: to charge, to work in order, or to be driven.

Each robot reads its own record. It follows an order to charge once. Control of a robot lasts until
a person answers its request for help.
"""

from __future__ import annotations

from typing import Any

from muster.core.ledger.features import Feature
from muster.core.ledger.help_requests import begin_control
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.types import (
    ChargeNow,
    SetInOrder,
    TakeControl,
    TaskState,
    person_of,
)


@rule.register(ChargeNow)
def charge_now(request: ChargeNow, state: LedgerState, at: float) -> Applied:
    """Have a robot charge after its present task, or withdraw that."""
    number = state.duty.number + 1 if request.is_wanted else 0
    detail = 'is to charge' if request.is_wanted else 'need not charge'
    return _order(state, request, detail, charge=number)


@rule.register(SetInOrder)
def set_in_order(request: SetInOrder, state: LedgerState, at: float) -> Applied:
    """Have a robot do its tasks as they arrived, or as planned."""
    detail = 'works in the order of arrival' if request.is_in_order else 'works as planned'
    return _order(state, request, detail, is_in_order=request.is_in_order)


@rule.register(TakeControl)
def take_control(request: TakeControl, state: LedgerState, at: float) -> Applied:
    """Have a robot stand, and open a request for help that the operator has taken."""
    if state.all_have(Feature.KEPT_FACTS):
        return begin_control(state, request, at)
    robot = request.robot
    if any(one.robot == robot for one in state.duty.inbox):
        reason = f'{robot} waits for help already; take that with `muster assist take {robot}`'
        return reject(state, request.request_id, reason)
    # With several squads, this ledger does not know what each robot works at.
    tasks = [one for one in state.held_by(robot) if one.state is TaskState.EXECUTING]
    if not state.is_of_units and (not tasks or tasks[0].sets_out_together):
        reason = f'{robot} works at no task by itself; to move it, submit a `go_to` that names it'
        return reject(state, request.request_id, reason)
    person = person_of(request.request_id)
    detail = 'stops, so that a person can drive it'
    return _order(state, request, detail, takeover=state.duty.number + 1, driver=person)


def _order(
    state: LedgerState, request: ChargeNow | SetInOrder | TakeControl, detail: str, **fields: Any
) -> Applied:
    robot = request.robot
    state.change_orders(robot, **fields)
    change = Change('robot_ordered', robot=robot, detail=f'{robot} {detail}')
    return accept(state, request.request_id, '', change)
