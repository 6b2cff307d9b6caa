# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team's learned model in the ledger, and the operators' requests that steer it."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.learning.model import TeamModel
from muster.core.ledger.commands import NoteDemand, SetIdleOrders, SetModel, SteerLearning
from muster.core.ledger.requests import accept
from muster.core.ledger.state import Applied, Change, LedgerState


def set_model(state: LedgerState, command: SetModel) -> Applied:
    """Take a newer model. One that a leader made before an operator's request is not newer."""
    before, model = state.learned, command.model
    if model.number <= before.number:
        return Applied()
    state.learned = model
    if command.is_from_above or model.version == before.version:
        return Applied()
    detail = f'version {model.version} predicts recent work better'
    return Applied((Change('model_learned', detail=detail, data={'version': model.version}),))


def note_demand(state: LedgerState, command: NoteDemand) -> Applied:
    """Record the orders of a minute."""
    state.demand = state.demand.after(command.minute, command.ahead, command.origins)
    return Applied()


def set_idle_orders(state: LedgerState, command: SetIdleOrders) -> Applied:
    """Record what follows from the forecast. The groups below follow the duty."""
    if command.orders != state.duty.idle_orders:
        state.change_duty(idle_orders=command.orders)
    return Applied()


def steer(state: LedgerState, command: SteerLearning) -> Applied:
    """Freeze, thaw or reset. A frozen model stays frozen when it is reset."""
    model, action = state.learned, command.action
    if action == 'reset':
        model = TeamModel(
            version=model.version + 1, resets=model.resets + 1, is_frozen=model.is_frozen
        )
    else:
        model = replace(model, is_frozen=action == 'freeze', candidate={})
    state.learned = replace(model, number=state.learned.number + 1)
    change = Change('learning_steered', detail=action, data={'action': action})
    return accept(state, command.request_id, '', change)
