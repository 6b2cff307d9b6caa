# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies alerts, their acknowledgements, and the progress of webhooks."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core import refusals
from muster.core.ledger.commands import AcknowledgeAlert, NoteDelivery, SetAlerts
from muster.core.ledger.correction import Correction
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.section import KEPT, LOST, Field, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.types import NOTICES, SKIPPED, Acknowledgement, Response, SkipDelivery, asked_by

MOST_ACKNOWLEDGEMENTS = 500
MOST_DELIVERIES = 100
"""Beyond these numbers, the entry that has not changed for longest is dropped."""


def set_alerts(state: LedgerState, command: SetAlerts) -> Applied:
    """Open, update and end alerts of the leader. Servers post them, so this makes no event."""
    alerts = {one.id: one for one in (*state.alerts, *command.changed)}
    state.alerts = tuple(one for key, one in alerts.items() if key not in command.ended)
    return Applied()


def acknowledge(state: LedgerState, command: AcknowledgeAlert) -> Applied:
    """Record who has seen an alert. Not all are in the ledger, so any code or id is taken."""
    key = command.robot, command.code
    others = [one for one in state.acknowledgements if (one.robot, one.code) != key]
    new = Acknowledgement(*key, asked_by(command.request_id), command.at)
    state.acknowledgements = (*others, new)[-MOST_ACKNOWLEDGEMENTS:]
    code, is_id, _ = command.code.partition(':')
    data = {'id': command.code} if is_id else {}
    change = Change('alert_acknowledged', robot=command.robot, detail=code, data=data)
    return accept(state, command.request_id, '', change)


def note_delivery(state: LedgerState, command: NoteDelivery) -> Applied:
    """Replace a webhook's record by its next version.

    The version number makes a repetition harmless, so the request leaves no receipt. It makes no
    event either, which would have to be delivered in turn.
    """
    new = command.delivery
    old = next((one for one in state.deliveries if one.name == new.name), None)
    if new != old:
        if new.number != (old.number + 1 if old else 1):
            reason = 'another server has changed the record of this webhook; read it again'
            refusal = Response(command.request_id, False, reason=reason, code=refusals.CONFLICT)
            return Applied(response=refusal)
        others = [one for one in state.deliveries if one is not old]
        state.deliveries = (*others, new)[-MOST_DELIVERIES:]
    return Applied(response=Response(command.request_id, True))


@rule.register(SkipDelivery)
def skip_delivery(request: SkipDelivery, state: LedgerState, at: float) -> Applied:
    """Mark the failing records of a webhook. Only its sender knows which event fails."""
    names = (request.name, request.name + NOTICES)
    failing = [one for one in state.deliveries if one.name in names and one.is_failing]
    if not failing:
        reason = f'no webhook {request.name[:64]!r} is failing; see `muster webhook status`'
        return reject(state, request.request_id, reason)
    state.deliveries = tuple(
        replace(one, number=one.number + 1, error=SKIPPED) if one in failing else one
        for one in state.deliveries
    )
    return accept(state, request.request_id, '', Change('webhook_skipped', detail=request.name))


def _keep_order(state: LedgerState, correction: Correction) -> None:
    """An acknowledgement from the future would cover alerts that nobody has seen."""
    moved = correction.keep_order
    state.alerts = tuple(replace(x, since=moved(x.since), at=moved(x.at)) for x in state.alerts)
    state.acknowledgements = tuple(replace(x, at=moved(x.at)) for x in state.acknowledgements)


SECTION = Section(
    'alerts',
    Scope.TEAM,
    fields=(*fields(LOST, 'alerts', 'acknowledgements'), Field('deliveries', KEPT)),
    rules={AcknowledgeAlert: acknowledge, SetAlerts: set_alerts, NoteDelivery: note_delivery},
    renamed=None,
    time_stepped=_keep_order,
    restored=None,
)
