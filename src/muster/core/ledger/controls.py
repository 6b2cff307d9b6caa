# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies paused robots, evacuations, emergency stops and shutdowns.

A pause is a ledger value that each robot checks before starting anything. The leader keeps
awarding tasks meanwhile, so the plan is ready on resume. The value is numbered, so a late message
cannot end a newer pause.

After a shutdown:

- Work resumes by itself when most of the robots that are on have restarted. Witnesses are not
  counted. A restart within a minute of a crash does not count either, unless most robots of the
  squad come back together. A pause that an operator has ordered stays in force.
- Robots that are still off 15 minutes after work has resumed raise their alerts, and may lose
  their votes. A robot that has found no leader 15 minutes after its start raises `no_leader`.
- A robot that was already off does not know of the shutdown. Switch it on last, or it raises
  `no_leader`.
"""

from __future__ import annotations

from typing import NamedTuple

from msgspec.structs import replace

from muster.core import refusals
from muster.core.ledger import orders, requests
from muster.core.ledger import revival as revival  # These register their rules.
from muster.core.ledger import robot_orders as robot_orders
from muster.core.ledger.commands import (
    FollowDuty,
    NoteStartUp,
    PauseRobot,
    SetEvacuation,
    SetHome,
    SetPause,
    SetStops,
)
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.loads.holders import note_unloaded
from muster.core.ledger.requests import accept, reject, rule
from muster.core.ledger.section import LOST, SHARED, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.stops.table import NO_STOPS
from muster.core.text import no_such_robot
from muster.core.types import Pause, PlannedAbsence, RobotId, ShutDown

START_UP_S = 900.0
"""[s] for which robots are awaited after a shutdown, before their silence is a fault again."""
SETTLE_S = 30.0
"""[s] in which the morning's first leader records the robots that were switched off last."""


class Restarts(NamedTuple):
    """Counts the robots that are on during a shutdown."""

    restarted: int
    left_on: int


def pause_robot(state: LedgerState, command: PauseRobot) -> Applied:
    """Pause one robot, or let it go on."""
    robot, paused = command.robot, {*state.duty.paused}
    if command.is_paused:
        if not (state.is_of_units or robot in state.members or state.commands_vehicle(robot)):
            return reject(state, command.request_id, no_such_robot(robot), code=refusals.INVALID)
        paused.add(robot)
    elif robot not in paused and robot in state.vehicles and state.vehicles[robot].load:
        record = state.vehicles[robot]  # An operator has unloaded it by hand.
        state.vehicles[robot] = replace(record, revision=record.revision + 1, load=None)
    elif robot not in paused:
        reason = f'{robot[:64]} is not paused; `muster resume` without a robot resumes the team'
        return reject(state, command.request_id, reason)
    else:
        paused.remove(robot)
    if not command.is_paused:
        note_unloaded(state, robot)
    state.change_duty(paused=tuple(sorted(paused)))
    change = Change('robot_paused' if command.is_paused else 'robot_resumed', robot=robot)
    return accept(state, command.request_id, '', change)


def set_evacuation(state: LedgerState, command: SetEvacuation) -> Applied:
    """Start or end an evacuation. Every robot reports a fire alarm, and only the first counts."""
    is_on = command.is_evacuating
    change = Change('evacuation_started' if is_on else 'evacuation_ended')
    accepted = accept(state, command.request_id, '', change)
    if is_on == state.duty.is_evacuating:
        return Applied(response=accepted.response)
    state.change_duty(is_evacuating=is_on)
    return accepted


# A shutdown is a pause that ends when the robots have been switched on again.


def set_stops(state: LedgerState, command: SetStops) -> Applied:
    """Merge the leader's table into the ledger's, so that only a release can end a stop."""
    before = state.duty.stops or NO_STOPS
    after = before.merge(command.stops)
    if after.open != before.open:
        state.change_duty(stops=after.summary(before.open))
    return Applied()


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
    state.restarted, state.crashed_at = {}, {}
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


def note_restart(state: LedgerState, robot: RobotId, follows_crash: bool, at: float) -> None:
    """Record a start during a shutdown. Robots crash one by one, so if most of them come back
    together, somebody has killed and started them."""
    if not follows_crash:
        state.restarted[robot] = at
    elif state.all_have(Feature.FEWER_GUESSES):
        recent = {k: when for k, when in state.crashed_at.items() if at - when < SETTLE_S}
        state.crashed_at = recent | {robot: at}
        robots = {name for name, one in state.members.items() if not one.is_witness}
        if len(robots & state.crashed_at.keys()) > max(len(robots) / 2, 1):
            state.restarted |= state.crashed_at


def count_restarts(state: LedgerState) -> Restarts:
    """Count in the ledger of a squad. Witnesses may run all night, so they are left out."""
    on = {k for k, has in state.members.items() if state.is_present(k) and not has.is_witness}
    return Restarts(len(on & state.restarted.keys()), len(on - state.restarted.keys()))


def _keep_start_up(state: LedgerState, correction: Correction) -> None:
    state.restarted = {robot: correction.shift(at) for robot, at in state.restarted.items()}
    state.crashed_at = {robot: correction.shift(at) for robot, at in state.crashed_at.items()}
    # Until the start-up, `since` only tells one shutdown from another.
    if (shutdown := state.duty.shutdown) is not None and shutdown.is_starting:
        state.adjust_duty(shutdown=replace(shutdown, since=correction.shift(shutdown.since)))


SECTION = Section(
    'controls',
    Scope.TEAM,
    fields=(
        *fields(SHARED, 'duty.number', 'duty.pause', 'duty.paused', 'duty.at_home'),
        *fields(SHARED, 'duty.is_evacuating', 'duty.stops', 'duty.robot_orders'),
        *fields(LOST, 'duty.shutdown', 'restarted', 'crashed_at'),
    ),
    rules={
        PauseRobot: pause_robot,
        SetEvacuation: set_evacuation,
        NoteStartUp: note_start_up,
        SetStops: set_stops,
        SetPause: requests.set_pause,
        SetHome: requests.set_home,
        FollowDuty: orders.follow_duty,
    },
    renamed=None,
    time_stepped=_keep_start_up,
    restored=None,
)
