# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team's learned model in the ledger, and the operators' requests that steer it."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.commands import SetModel, SteerLearning
from muster.core.ledger.correction import Correction
from muster.core.ledger.requests import accept
from muster.core.ledger.section import KEPT, Backup, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.services.learning.types.model import TeamModel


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


def _keep_rounds(state: LedgerState, correction: Correction) -> None:
    if before := state.learned.own:
        own = {k: replace(x, begins_at=correction.shift(x.begins_at)) for k, x in before.items()}
        state.learned = replace(state.learned, own=own)


def _drop_own_models(state: LedgerState, backup: Backup) -> None:
    """Their weights are not in a backup."""
    state.learned = replace(state.learned, own={})


SECTION = Section(
    'learning',
    Scope.COPIED,
    fields=fields(KEPT, 'learned'),
    rules={SetModel: set_model, SteerLearning: steer},
    renamed=None,
    time_stepped=_keep_rounds,
    restored=_drop_own_models,
)
