# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies a planned shutdown: a pause that ends when the robots have been switched on again.

Until all are back, no voter loses its seat and a silent robot is no fault.
"""

from __future__ import annotations

from typing import NamedTuple

from msgspec.structs import replace

from muster.core.ledger.commands import NoteStartUp
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.types import Pause, PlannedAbsence, RobotId, ShutDown

START_UP_S = 900.0
"""[s] for which robots are awaited after a shutdown, before their silence is a fault again."""
SETTLE_S = 30.0
"""[s] in which the morning's first leader records the robots that were switched off last."""


class Restarts(NamedTuple):
    """Counts the robots that are on during a shutdown."""

    restarted: int
    left_on: int


@rule.register(ShutDown)
def shut_down(request: ShutDown, state: LedgerState, at: float) -> Applied:
    """Pause the team, and expect every robot to fall silent."""
    duty = state.duty
    if duty.is_evacuating:
        reason = 'the site is being evacuated; run `muster evacuate --end` first'
        return reject(state, request.request_id, reason)
    is_own_pause = duty.shutdown is not None and duty.shutdown.ends_pause
    shutdown = PlannedAbsence(at, ends_pause=is_own_pause or not duty.pause)
    state.change_duty(pause=duty.pause or Pause.FINISHING, shutdown=shutdown)
    state.restarted = {}
    return accept(state, request.request_id, '', Change('team_paused', detail='it shuts down'))


def note_start_up(state: LedgerState, command: NoteStartUp) -> Applied:
    """Let work resume, record who is back, or stop waiting for the rest."""
    shutdown = state.duty.shutdown
    if shutdown is None or shutdown.since != command.since:
        return Applied()
    after = replace(shutdown.starting(command.at), back=command.back)
    state.change_duty(shutdown=None if command.is_over else after)
    if not shutdown.ends_pause:
        return Applied()
    state.change_duty(pause=Pause.NONE)
    return Applied((Change('team_resumed', detail='the robots are switched on again'),))


def note_loss(state: LedgerState, member: RobotId, at: float) -> bool:
    """Return whether a member's silence was planned.

    While robots are still being switched off, an earlier restart was not that of the morning.
    """
    if state.duty.is_shut_down and member not in state.restarted:
        state.restarted = {k: when for k, when in state.restarted.items() if at - when < SETTLE_S}
    return state.duty.is_shut_down if state.is_of_units else state.duty.may_be_off(member)


def count_restarts(state: LedgerState) -> Restarts:
    """Count in the ledger of a squad. Witnesses may run all night, so they are left out."""
    on = {k for k, has in state.members.items() if state.is_present(k) and not has.is_witness}
    return Restarts(len(on & state.restarted.keys()), len(on - state.restarted.keys()))
