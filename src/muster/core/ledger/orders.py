# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks that come from the group above: a squad has them for as long as its team wants it to."""

from __future__ import annotations

import msgspec

from muster.core.ledger.commands import (
    FollowDuty,
    FollowLanes,
    FollowSeats,
    Order,
    TakeOrders,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.sites import carry_renames_over
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task, first_attempt
from muster.core.types import Duty, TaskState


def take(state: LedgerState, command: TakeOrders) -> Applied:
    """Make tasks of orders. One that was here before, under an earlier order, begins anew, but for
    what is known of the robots that failed at it."""
    changes = []
    for order in command.orders:
        known = state.tasks.get(order.task_id)
        if known is not None and (not known.state.is_final or order.number <= known.order):
            continue
        task = _task(order, known, command.at)
        if order.waits_since and state.all_have(Feature.DISPATCH):
            task = msgspec.structs.replace(task, waits_since=order.waits_since)
        if known is None:
            state.enter(task)
        else:
            state.renew(task)
        mates = tuple(mate for mate in order.spec.starts_with if _can_set_out(state, mate))
        if mates:
            leaders = (state.tasks[mate].group or mate for mate in mates)
            state.regroup((*mates, order.task_id), min(leaders))
        data = {'kind': order.spec.kind, 'order': order.number}
        changes.append(Change('task_ordered', order.task_id, data=data))
    return Applied(tuple(changes))


def follow_lanes(state: LedgerState, command: FollowLanes) -> Applied:
    """Close and open lanes as the group above has them."""
    closed = frozenset(command.closed)
    if closed == state.closed_lanes:
        return Applied()
    state.closed_lanes = closed
    named = ', '.join(f'{a} to {b}' for a, b in command.closed)
    return Applied((Change('lanes_followed', detail=named or 'all are open'),))


def follow_duty(state: LedgerState, command: FollowDuty) -> Applied:
    """Have those work whom the group above wants to work."""
    if command.duty.number <= state.duty.number:
        return Applied()
    # An earlier dismissal is not that of a robot that has joined under the same name since.
    missed = (robot for robot, number in command.duty.left.items() if number > state.duty.number)
    dismissed = state.members.keys() & {*command.duty.leaving, *missed}
    state.leaving |= dismissed
    state.moving = {robot: step for robot, step in state.moving.items() if robot not in dismissed}
    new, old = command.duty.shutdown, state.duty.shutdown
    if new is None or old is None or new.since != old.since:
        state.restarted, state.crashed_at = {}, {}
    before, state.duty = state.duty, command.duty
    fields = 'idle_orders', 'stops', 'hidden_loads', 'edition'
    routine = {name: getattr(before, name) for name in fields}
    same = msgspec.structs.replace(state.duty, number=before.number, **routine)
    if same == before and any(getattr(state.duty, k) != x for k, x in routine.items()):
        return Applied()  # This happens with most tasks, and is no news for operators.
    carry_renames_over(state)
    return Applied((Change('duty_followed', detail=in_words(command.duty)),))


def follow_seats(state: LedgerState, command: FollowSeats) -> Applied:
    """Remember whom to ask for the leader above."""
    state.seats_above = command.seats
    return Applied()


def in_words(duty: Duty) -> str:
    """Who does not work at present."""
    words = []
    if duty.pause:
        words.append('the team is paused')
    if duty.is_evacuating:
        words.append('the site is being evacuated')
    if duty.paused:
        words.append(f'paused: {", ".join(duty.paused)}')
    if duty.inbox:
        words.append(f'waiting for help: {", ".join(one.robot for one in duty.inbox)}')
    if duty.leaving:
        words.append(f'leaving: {", ".join(duty.leaving)}')
    if duty.at_home:
        words.append(f'at home: {", ".join(duty.at_home)}')
    site = f'; version {duty.sites.current.number} of the site' if duty.sites else ''
    return ('; '.join(words) or 'all may work') + site


def _task(order: Order, known: Task | None, at: float) -> Task:
    task = Task(
        id=order.task_id,
        request_id='',
        spec=order.spec,
        attempt=first_attempt(order.number),
        order=order.number,
        submitted_at=at,
    )
    if known is None:
        return task
    return msgspec.structs.replace(
        task, failed_on=known.failed_on, avoid=known.avoid, cargo=known.cargo, loads=known.loads
    )


def _can_set_out(state: LedgerState, mate: str) -> bool:
    task = state.tasks.get(mate)
    return task is not None and task.state in (TaskState.PENDING, TaskState.AWARDED)
