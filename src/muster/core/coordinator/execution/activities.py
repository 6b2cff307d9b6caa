# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ordered table that says which activity has a robot's body.

Earlier rows outrank later ones. Three rules read the table:

1. A free body goes to the first row that is wanted and either begins something or `holds` it.
2. A wanted row that `interrupts` ends the work of every later row, except those that it `spares`.
3. A body begins no retreat while a row above `RETREAT` is wanted.

Suspended work keeps its row, and resumes through `gate`.

A robot whose battery is nearly empty first goes on with a running `once` step, for as long as one
more percentage point of charge lasts.

A robot begins no retreat while a row above `RETREAT` applies. The walk out of a marked area goes
on during a hold, because the robot could otherwise never hear that the hold has ended.
"""

from __future__ import annotations

import enum
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeAlias

from muster.core.coordinator.base.running import Errand, Running
from muster.core.coordinator.execution.energy.last_stop import NEARLY_EMPTY
from muster.core.coordinator.execution.errands import Errands
from muster.core.coordinator.execution.evacuation import EVACUATING
from muster.core.coordinator.execution.right_of_way import BLOCKED_INSIDE
from muster.core.ledger.help_requests import TAKEN_REASON

PAUSED = 'the team is paused'


class Activity(enum.Enum):
    """What can have the body besides an `Errand`."""

    STOP = 'stands, because it is stopped or unfit'
    SWAP = 'stands while its battery is swapped'
    HOLD = 'stands while the team is held'
    PAUSE = 'stands while it is paused, or lacks the newest site'
    CYCLE = 'stands while a machine performs a step of its mission'
    RETREAT = 'walks back into radio coverage'
    CROSSING = 'begins nothing, because it would not hear of a cancellation'
    TURN_BACK = 'ends its work, because a teammate that waits in the same zone blocks it'
    STEP_ASIDE = 'lets a teammate pass during an evacuation'
    DOCKED = 'charges at a dock'
    HELP = 'waits for a person, or is driven by one'
    ONCE = 'performs a step that must not be repeated'
    STANDBY = 'puts its next task off for a moment'
    TASK = 'performs a task'
    LEADERLESS = 'performs a task that it has won without a leader'


Key: TypeAlias = Activity | Errand


@dataclass(frozen=True)
class Row:
    """One activity. Without `is_wanted`, the row only ranks work that another row has begun."""

    key: Key
    is_wanted: Callable[[Errands], object] | None = None
    begin: Callable[[Errands], Running | None] | None = None
    holds: bool = False
    """While it is wanted, later rows wait even if it has nothing to begin."""
    interrupts: Callable[[Errands], str] | None = None
    """Gives the reason with which it ends the work of later rows."""
    spares: tuple[Key, ...] = ()
    reason_to_end: Callable[[Errands, Running], str] = lambda errands, running: ''
    needs_lease: bool = True
    """To begin."""


ACTIVITIES = (
    Row(
        Errand.LET_GO,
        lambda x: x.unloading.refused,
        Errands.let_go,
        reason_to_end=Errands.reason_to_end_unloading,
        needs_lease=False,
    ),
    Row(
        Activity.STOP,
        lambda x: x.state.reason_to_rest(),
        holds=True,
        interrupts=lambda x: x.state.reason_to_rest(),
        spares=(Activity.HELP,),
    ),
    Row(
        Activity.SWAP,
        lambda x: x.state.charging.swap.dock,
        Errands.charge,
        holds=True,
        reason_to_end=Errands.reason_to_end_charge,
    ),
    Row(
        Activity.HOLD,
        lambda x: x.state.is_holding() and not x.state.evacuation.is_on,
        holds=True,
        interrupts=lambda x: PAUSED,
        spares=(Activity.DOCKED, Activity.HELP),
    ),
    Row(
        Errand.DRIVEN,
        lambda x: x.state.control.is_taken,
        Errands.be_driven,
        holds=True,
        interrupts=lambda x: TAKEN_REASON,
        spares=(Activity.HELP, Activity.ONCE, Activity.TASK),
        reason_to_end=Errands.reason_to_end_driving,
    ),
    Row(Activity.PAUSE, lambda x: x.state.is_paused(), holds=True),
    Row(Activity.CYCLE, Errands.awaits_machine, holds=True),
    Row(Activity.RETREAT, lambda x: x.state.whereabouts.is_retreating, holds=True),
    Row(Activity.CROSSING, lambda x: x.is_crossing, holds=True),
    Row(
        Errand.WAY_OUT,
        Errands.must_leave_zone,
        Errands.leave_zone,
        holds=True,
        reason_to_end=Errands.reason_to_end_way_out,
    ),
    Row(
        Activity.TURN_BACK,
        lambda x: x.way.must_turn_back,
        interrupts=lambda x: BLOCKED_INSIDE,
        spares=(Activity.HELP, Activity.ONCE),
    ),
    Row(
        Errand.SET_DOWN,
        lambda x: x.unloading.is_busy,
        lambda x: x.unloading.set_out(x.now.work),
        holds=True,
        reason_to_end=Errands.reason_to_end_unloading,
    ),
    Row(
        Errand.LAST_STOP,
        lambda x: x.state.last_stop.is_wanted,
        lambda x: x.state.last_stop.set_out(x.state.report),
        holds=True,
        interrupts=lambda x: NEARLY_EMPTY,
        spares=(Activity.ONCE,),
        reason_to_end=lambda x, running: x.state.last_stop.reason_to_stop(running),
    ),
    Row(Activity.STEP_ASIDE, reason_to_end=Errands.reason_to_end_making_room),
    Row(
        Errand.EVACUATE,
        Errands.is_alarmed,
        Errands.evacuate,
        holds=True,
        interrupts=lambda x: EVACUATING,
        spares=(Activity.DOCKED,),
        reason_to_end=lambda x, running: x.state.evacuation.reason_to_stop(running),
    ),
    Row(Activity.DOCKED, reason_to_end=Errands.reason_to_end_charge),
    Row(
        Errand.CHARGE,
        Errands.may_charge,
        Errands.charge,
        reason_to_end=Errands.reason_to_end_charge,
    ),
    Row(Activity.HELP, reason_to_end=Errands.reason_to_go_charging),
    Row(Activity.ONCE, reason_to_end=Errands.reason_to_end_task),
    Row(Activity.STANDBY, Errands.stands_by, holds=True),
    Row(
        Activity.TASK,
        lambda x: x.prospect.has_work,
        Errands.begin_task,
        interrupts=lambda x: 'something can begin',
        spares=(Activity.LEADERLESS, Errand.WAY_HOME),
        reason_to_end=Errands.reason_to_end_task,
        needs_lease=False,
    ),
    Row(
        Activity.LEADERLESS,
        lambda x: not x.state.replica.leader,
        Errands.begin_leaderless_task,
        reason_to_end=Errands.reason_to_end_leaderless_task,
        needs_lease=False,
    ),
    Row(
        Errand.WAY_HOME,
        lambda x: x.state.way_home.is_wanted,
        lambda x: x.state.way_home.set_out(x.state.report.pose, x.now.work),
        reason_to_end=lambda x, _: '' if x.state.way_home.is_wanted else 'it is called back',
    ),
    Row(
        Errand.WAY_AHEAD,
        lambda x: x.state.schedule and x.may_walk(),
        Errands.go_ahead,
        reason_to_end=Errands.reason_to_end_going_ahead,
    ),
    Row(
        Errand.MAKE_ROOM,
        lambda x: x.room.spot is not None and x.may_walk(),
        lambda x: x.room.set_out(x.now.work),
        holds=True,
        reason_to_end=Errands.reason_to_end_making_room,
    ),
    Row(
        Errand.IDLE,
        lambda x: x.is_idle() or x.may_step_aside(),
        Errands.idle,
        reason_to_end=Errands.reason_to_end_idling,
    ),
)
_ROWS = {row.key: row for row in ACTIVITIES}
_ABOVE = {row.key: ACTIVITIES[:rank] for rank, row in enumerate(ACTIVITIES)}
_INTERRUPTERS = {
    key: [
        (row.is_wanted, row.interrupts)
        for row in above
        if row.is_wanted and row.interrupts and key not in row.spares
    ]
    for key, above in _ABOVE.items()
}


def row_of(running: Running, errands: Errands) -> Row:
    """Return the row of the work that the body is at."""
    state = errands.state
    key: Key = running.errand or (Activity.LEADERLESS if running.is_alone else Activity.TASK)
    if running.is_charging and state.charging.swap.dock:
        key = Activity.SWAP
    elif running.is_charging and state.charging.is_docked(state.report):
        key = Activity.DOCKED
    elif key is Errand.MAKE_ROOM and errands.is_alarmed():
        key = Activity.STEP_ASIDE
    elif state.help.request is not None:
        key = Activity.HELP
    elif errands.is_at_once_step() and state.last_stop.can_wait(state.report):
        key = Activity.ONCE
    return _ROWS[key]


def next_work(errands: Errands) -> Running | None:
    """Return what a free body begins, if anything."""
    for row in ACTIVITIES:
        if row.is_wanted is None or not row.is_wanted(errands):
            continue
        may_begin = errands.state.has_lease or not row.needs_lease
        running = row.begin(errands) if row.begin is not None and may_begin else None
        if running is not None or row.holds:
            return running
    return None


def reason_to_yield(row: Row, errands: Errands) -> str:
    """Return why a higher row ends the work of a row, or nothing."""
    for is_wanted, reason in _INTERRUPTERS[row.key]:
        if is_wanted(errands):
            return reason(errands)
    return ''


def may_retreat(errands: Errands) -> bool:
    """Return whether a retreat would get the body."""
    return not any(row.is_wanted and row.is_wanted(errands) for row in _ABOVE[Activity.RETREAT])
