# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies paused robots, evacuations, acknowledged alerts and the progress of webhooks."""

from __future__ import annotations

from muster.core.ledger.commands import AcknowledgeAlert, NoteDelivery, PauseRobot, SetEvacuation
from muster.core.ledger.requests import accept, no_such_robot, reject
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.types import Acknowledgement, Response, asked_by

MOST_ACKNOWLEDGEMENTS = 500
MOST_DELIVERIES = 100
"""Beyond these numbers, the entry that has not changed for longest is dropped."""


def pause_robot(state: LedgerState, command: PauseRobot) -> Applied:
    """Pause one robot, or let it go on."""
    if (known := state.answer_to(command.request_id)) is not None:
        return Applied(response=known)
    robot, paused = command.robot, {*state.duty.paused}
    if command.is_paused:
        if not state.is_of_units and robot not in state.members:
            return reject(state, command.request_id, no_such_robot(robot))
        paused.add(robot)
    elif robot not in paused:
        reason = f'{robot[:64]} is not paused; `muster resume` without a robot resumes the team'
        return reject(state, command.request_id, reason)
    else:
        paused.remove(robot)
    state.change_duty(paused=tuple(sorted(paused)))
    change = Change('robot_paused' if command.is_paused else 'robot_resumed', robot=robot)
    return accept(state, command.request_id, '', change)


def set_evacuation(state: LedgerState, command: SetEvacuation) -> Applied:
    """Start or end an evacuation. Every robot reports a fire alarm, and only the first counts."""
    if (known := state.answer_to(command.request_id)) is not None:
        return Applied(response=known)
    is_on = command.is_evacuating
    change = Change('evacuation_started' if is_on else 'evacuation_ended')
    accepted = accept(state, command.request_id, '', change)
    if is_on == state.duty.is_evacuating:
        return Applied(response=accepted.response)
    state.change_duty(is_evacuating=is_on)
    return accepted


def acknowledge(state: LedgerState, command: AcknowledgeAlert) -> Applied:
    """Record who has seen an alert. Alerts are not in the ledger, so any code is taken."""
    if (known := state.answer_to(command.request_id)) is not None:
        return Applied(response=known)
    key = command.robot, command.code
    others = [one for one in state.acknowledgements if (one.robot, one.code) != key]
    new = Acknowledgement(*key, asked_by(command.request_id), command.at)
    state.acknowledgements = (*others, new)[-MOST_ACKNOWLEDGEMENTS:]
    change = Change('alert_acknowledged', robot=command.robot, detail=command.code)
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
            return Applied(response=Response(command.request_id, False, reason=reason))
        others = [one for one in state.deliveries if one is not old]
        state.deliveries = (*others, new)[-MOST_DELIVERIES:]
    return Applied(response=Response(command.request_id, True))
