# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies the record of who holds which floor, and of what is released to vehicles."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.floor.messages import UNKNOWN_LEVEL, Hold, Strip
from muster.core.ledger.commands import ClearFloor, SetFloor, SetRadio, SetVehicle
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.reach import note_reach
from muster.core.ledger.loads.holders import follow_vehicle, note_carried_away, note_unloaded
from muster.core.ledger.requests import accept, reject
from muster.core.ledger.section import (
    KEPT,
    LOST,
    SHARED,
    Backup,
    Field,
    Names,
    Scope,
    Section,
    fields,
)
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.work import release_all

ANYWHERE = Hold(0, (Strip(UNKNOWN_LEVEL, (0, 0)),))
MOST_LISTED = 32
"""Robots that a refusal names. The ledger keeps its text."""


def set_floor(state: LedgerState, command: SetFloor) -> Applied:
    """Replace the records of some robots. A robot that has left gets no new one."""
    for robot, hold in command.holds.items():
        if hold.strips and state.may_hold_floor(robot):
            state.floor[robot] = hold
        elif robot in state.floor and state.floor[robot].is_cleared:
            del state.floor[robot]
    note_reach(state, command.in_reach or {})
    return Applied()


def set_radio(state: LedgerState, command: SetRadio) -> Applied:
    """Replace the crossings and the dead spots. The groups below follow the duty."""
    before, after = state.duty.crossings, command.crossings
    state.change_duty(crossings=after, dead_spots=command.dead_spots)
    ended = (
        Change('crossing_ended', robot=k, detail=x.area)
        for k, x in before.items()
        if k not in after
    )
    new = (
        Change('crossing_granted', robot=k, detail=x.area)
        for k, x in after.items()
        if k not in before
    )
    return Applied((*ended, *new))


def set_vehicle(state: LedgerState, command: SetVehicle) -> Applied:
    """Replace a vehicle's record. Nothing is released for an attempt that is to stop."""
    name, record = command.vehicle, command.record
    known = state.vehicles.get(name)
    if name in state.members or record.revision != (known.revision if known else 0) + 1:
        return Applied()
    order, before, work = record.order, known.order if known else None, record.work
    is_release = order is not None and (before is None or before.message != order.message)
    if order is not None and is_release and order.is_for_work:
        is_held = work is not None and state.holds(name, work.task_id, work.attempt)
        if work is None or not is_held or state.tasks[work.task_id].trouble:
            return Applied()
    state.vehicles[name] = record
    follow_vehicle(state, name, known.load if known else None, record.load)
    if known is None or known.is_stopped == record.is_stopped:
        return Applied()
    change = Change('vehicle_stopped' if record.is_stopped else 'vehicle_released', robot=name)
    return Applied((change,))


def clear_floor(state: LedgerState, command: ClearFloor) -> Applied:
    """Remove the record of one robot. A vehicle also loses its order and its tasks.

    The record of a robot that may move without radio is only marked. The leader removes it later.
    """
    if (hold := state.floor.pop(command.robot, None)) is None:
        return reject(state, command.request_id, _holds_no_floor(state, command.robot))
    if command.robot in state.duty.crossings or (hold.retreat_m and state.all_have(Feature.RADIO)):
        state.floor[command.robot] = replace(hold, is_cleared=True)
    if (kept := state.kept_work.get(command.robot)) is not None:
        state.kept_work[command.robot] = replace(kept, waits={})
    note_carried_away(state, command.robot)
    cleared, released = Change('floor_cleared', robot=command.robot), []
    if (record := state.vehicles.get(command.robot)) is not None:
        record = replace(record, revision=record.revision + 1, order=None, work=None, load=None)
        state.vehicles[command.robot] = record
        reason = f'an operator has taken {command.robot} off the floor'
        released = list(release_all(state, command.robot, reason, command.at))
        note_unloaded(state, command.robot)
    accepted = accept(state, command.request_id, '', cleared)
    return replace(accepted, changes=(*accepted.changes, *released))


def recorded_falls(state: LedgerState) -> list[str]:
    """Return the robots that have fallen, and are neither known to be up nor cleared away."""
    return [k for k, x in state.floor.items() if x.footprint.is_fallen and not x.is_cleared]


def _holds_no_floor(state: LedgerState, robot: str) -> str:
    if not state.floor:
        return f'robot: {robot!r} holds no floor, and neither does any other'
    names = ', '.join(sorted(state.floor)[:MOST_LISTED])
    more = f' and {len(state.floor) - MOST_LISTED} more' if len(state.floor) > MOST_LISTED else ''
    return f'robot: {robot!r} holds no floor; those that do are {names}{more}'


def _forget_positions(state: LedgerState, backup: Backup) -> None:
    state.floor = {
        name: state.floor[name] if name in state.vehicles else ANYWHERE
        for name in (*backup.walkers, *state.floor)
    }


def _keep_radio_waits(state: LedgerState, correction: Correction) -> None:
    duty, moved = state.duty, correction.shift
    state.adjust_duty(
        crossings={name: replace(x, due_at=moved(x.due_at)) for name, x in duty.crossings.items()},
        dead_spots=tuple(replace(x, found_at=moved(x.found_at)) for x in duty.dead_spots),
    )


def _rename_legs(state: LedgerState, names: Names) -> None:
    """A vehicle would otherwise fetch its load again. Its order stays as it was sent."""
    for name, record in state.vehicles.items() if state.all_have(Feature.SECTIONS) else ():
        if (load := record.load) is not None:
            parts = (leg.partition(' ') for leg in load.legs)
            legs = tuple(f'{kind} {names.get(place, place)}' for kind, _, place in parts)
            state.vehicles[name] = replace(record, load=replace(load, legs=legs))


def _forget_orders(state: LedgerState, backup: Backup) -> None:
    epoch = int(backup.now * 1000) % 2**32
    for name, record in state.vehicles.items():
        state.vehicles[name] = replace(record, epoch=epoch, order=None, work=None)


SECTION = Section(
    'floor',
    Scope.TEAM,
    fields=fields(KEPT, 'floor'),
    rules={SetFloor: set_floor, ClearFloor: clear_floor},
    renamed=None,
    time_stepped=None,
    restored=_forget_positions,
)


RADIO = Section(
    'radio',
    Scope.TEAM,
    fields=(Field('duty.crossings', LOST), Field('duty.dead_spots', SHARED)),
    rules={SetRadio: set_radio},
    renamed=None,
    time_stepped=_keep_radio_waits,
    restored=None,
)


VEHICLES = Section(
    'vehicles',
    Scope.TEAM,
    fields=fields(KEPT, 'vehicles'),
    rules={SetVehicle: set_vehicle},
    renamed=_rename_legs,
    time_stepped=None,
    restored=_forget_orders,
)
