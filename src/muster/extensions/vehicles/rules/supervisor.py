# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Watches whether a commanded vehicle does what it was told (invariants I15 and I16).

Times are those at which states arrived, so silence never counts as disobedience. Nothing here is
in the ledger: a new leader begins to count anew.

These rules apply when a vehicle does not obey.

- Does not confirm a pause: If it still drives after 1.5 s, its order is cancelled. After 3 s,
  `vehicle_not_stopped` says that it may still move. Without the field `paused`, a finished
  `startPause` confirms it.
- Does not end a pause within 10 s: `vehicle_unfit`.
- Is more than `stray_m` from its base: It is stopped and its order is cancelled, with
  `vehicle_unfit`. It holds the floor where it is. `muster estop VEHICLE --release` lets it work
  again.
- Refuses an order, or fails an action: The attempt fails. There is no retry once a load has been
  moved.
- Loses an order with a released action, or reports nothing of that action: The task fails without
  a retry, because nobody knows whether the action was done.
- Reports for 20 s without showing its order: The order is given up.
- Gets no further on its base: `vehicle_unfit`, and the order is given up, by the recovery table,
  or at once on `NODE_UNREACHABLE` or a `CRITICAL` error. For five minutes, its routes avoid that
  spot if they can.
- Drops two orders in a row without driving, or returns five times to one place on its way to a
  stop: The order is given up. The alert about returning ends after 15 s.
- Does not cancel an order within 30 s, or end an action within 5 minutes: `vehicle_unfit`. It
  keeps its task.

A vehicle whose order was given up is unfit for 15 s, and for twice as long each further time, up
to ten minutes. Its task goes back without using a retry, unless the vehicle carries its load. The
alert ends when the vehicle drives an order again.
"""

from __future__ import annotations

import math
from collections import Counter

from muster.core.floor import geometry
from muster.core.progress.recovery import DEFAULT_TABLE, Recovery
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import (
    ActionStatus,
    OrderNode,
    VehicleError,
    VehicleState,
)
from muster.core.services.vehicles.types.records import Halt, Release, VehicleRecord, Work
from muster.core.types import Pose2D
from muster.extensions.vehicles.rules import orders
from muster.extensions.vehicles.rules.orders import Standing

CANCELS_S, STOPS_S = 1.5, 3.0
"""[s] after a pause at which a vehicle that drives on has its order cancelled, and at which
operators are told that it has not confirmed the pause."""
POSE_LAG_S = 2.0
RESUMES_S = 10.0
"""[s] that it gets to end a pause."""
IGNORED_S, IGNORED_COPIES = 20.0, 8
"""An order is ignored once the vehicle has reported for so long, and after so many copies, without
showing it."""
ACTION_S = 300.0
"""[s] after which operators are told of an action that does not end. It is not cancelled, since
nobody would know how far it has got."""
MOST_RETURNS = 5
"""Orders of one leg that end at the same place, after which the vehicle is taken to pace."""
FIRST_REST_S, LONGEST_REST_S = 15.0, 600.0
"""[s] for which a vehicle takes no work after an order was given up. It doubles each time."""
PACES = 'drives to and fro'
UNSAID = 'it did not say why'


class Supervisor:
    """For one vehicle and one term. Call `follow` first in each round."""

    def __init__(self, vehicle: VehicleConfig, row: Recovery = DEFAULT_TABLE.vehicle) -> None:
        self.complaint = ''
        """What has gone wrong with its present order or its last, until one goes well."""
        self.unconfirmed_stop = ''
        self.stays_paused = ''
        """Its words for not ending a pause, if it has not."""
        self.ignores_pause = False
        """It drives on, though it was told to pause a while ago."""
        self.first_heard_at = math.inf
        self._vehicle, self._row = vehicle, row
        self._advice = f'check its `dialect` with `muster doctor --broker --try {vehicle.name}`'
        self._now = self._state_at = self._still_since = -math.inf
        self._halted_at = math.inf
        """Since when it is to be paused without confirming that."""
        self._has_stopped = False
        """Its last state has confirmed the present pause."""
        self._resumed_at = math.inf
        self._bases: tuple[tuple[OrderNode, ...], tuple[OrderNode, ...]] = ((), ())
        """Of the update before the newest, and of the newest."""
        self._mark: tuple[object, Pose2D | None] = (None, None)
        """How far it was when it last made progress."""
        self._sent: tuple[object, float] = (None, 0.0)
        """The newest update, and since when the vehicle could have shown it."""
        self._old_errors: tuple[VehicleError, ...] | None = None
        """Those that it had before its present order or pause."""
        self._rests_until, self._rest_s = -math.inf, FIRST_REST_S
        self._has_progressed = False
        self._futile_orders = 0
        self._ends: tuple[Work | None, Counter[str]] = (None, Counter())
        """Its present leg, and the places where orders for that have ended."""

    @property
    def breakdown(self) -> str:
        """Why it takes no work for now; empty if it does."""
        return self.complaint if self._now < self._rests_until else ''

    @property
    def may_be_stuck(self) -> bool:
        """It has an order, and stands, so a complaint may follow."""
        return self._sent[0] is not None and self._now - self._still_since > POSE_LAG_S

    def follow(
        self, record: VehicleRecord, state: VehicleState | None, state_at: float, now: float
    ) -> None:
        """Note the progress of the vehicle. `state` is None while it is silent."""
        order = record.open_order
        self._now, self._state_at = now, state_at
        self._follow_pause(record, order, state)
        if record.work != self._ends[0]:
            self._ends = (record.work, Counter())
        if order is None and self._rests_until == math.inf:  # An operator has cleared its floor.
            self._rests_until = now
        if order is None and now > self._rests_until + LONGEST_REST_S:
            self.complaint = ''
        if now >= self._rests_until and self.complaint.startswith(PACES):
            self.complaint = ''  # It was the traffic, so no order has to show that it can drive.
        if order is not None and order.base != self._bases[1]:
            self._bases = (self._bases[1], order.base)
        is_held = state is None or record.halt or state.is_paused or state.is_estopped
        key = order and order.key
        if is_held or key != self._sent[0]:
            self._sent, self._still_since = (key, now), now
        if state is None:
            return
        self.first_heard_at = min(self.first_heard_at, now)
        if self._old_errors is None or not (order or record.halt):
            self._old_errors = state.errors
        mark = order and (order.id, state.last_sequence, orders.status_of(order, state))
        has_driven = orders.has_moved(self._mark[1], state.pose)
        has_driven |= state.lacks_position and state.is_driving
        if has_driven or mark != self._mark[0]:
            self._mark, self._still_since = (mark, state.pose), now
        if order is not None and has_driven and state.order_id == order.id:
            self._has_progressed = True
            self.complaint = self.breakdown

    def straying(self, order: Release, state: VehicleState) -> str:
        """How a vehicle has left its base; empty if it has not."""
        at, nodes = state.pose, order.base
        is_current = state.order_id == order.id and state.last_sequence >= nodes[0].sequence
        if at is None or not (is_current and state.is_automatic):
            return ''
        # A position may be older than the node that the same state names as reached.
        behind = self._bases[0] if order.update else ()
        if order.update and not behind and self._now - self.first_heard_at < POSE_LAG_S:
            return ''
        if order.is_cancelled:  # It may have been stopped for this, and now end the edge.
            nodes = (*nodes, *order.nodes[len(nodes) :][:1]) if state.is_driving else ()
        lines = ([complex(x.pose.x, x.pose.y) for x in base] for base in (behind, nodes) if base)
        gaps = (geometry.to_line(complex(at.x, at.y), line) for line in lines)
        if not nodes or any(metres <= self._vehicle.stray_m for metres in gaps):
            return ''
        advice = 'raise its `stray_m` if it may drive round obstacles'
        if orders.overrun(order, state) and not order.is_complete:
            advice = (
                'set `horizon: false` in its `dialect` if it drives nodes that are not released'
            )
        return (
            f'has left its released route at ({at.x:.1f}, {at.y:.1f}), and was told to stop '
            f'({advice}; then run `muster estop {self._vehicle.name} --release`)'
        )

    def gives_up(
        self, order: Release, state: VehicleState, standing: Standing, copies: int
    ) -> bool:
        """Whether an order that is not over is to be cancelled now.

        Parameters
        ----------
        copies : how often its newest update has been published.
        """
        still_s, status = self._state_at - self._still_since, orders.status_of(order, state)
        if status is ActionStatus.RUNNING:
            if still_s >= ACTION_S and order.action is not None:
                self._complain(f'does not end its {order.action.type}', order, state)
        elif order.is_cancelled:
            if still_s >= self._row.alert_s:
                self._complain(f'does not cancel its order ({self._advice})', order, state)
        elif standing is Standing.UNSEEN:
            is_enough = copies >= (IGNORED_COPIES if self._vehicle.takes_updates else 3)
            if is_enough and self._state_at - self._sent[1] >= IGNORED_S:
                self._complain(f'has not taken its order ({self._advice})', order, state)
                return self.give_up(self.complaint)
        elif standing is Standing.UNDER_WAY:
            is_final = not state.is_driving and any(x.ends_order for x in state.errors)
            is_due = order.is_complete or state.last_sequence < order.base[-1].sequence
            if is_final or (is_due and still_s >= self._row.alert_s):
                where = f' at ({state.pose.x:.1f}, {state.pose.y:.1f})' if state.pose else ''
                self._complain(f'gets no further{where}', order, state)
                is_over = is_final or still_s >= self._row.give_back_s
                return is_over and self.give_up(self.complaint)
        return False

    def give_up(self, complaint: str) -> bool:
        """Have the vehicle rest once its order has ended. Returns True."""
        self.complaint, self._rests_until = complaint, math.inf
        return True

    def ended(self, order: Release, state: VehicleState, standing: Standing, now: float) -> None:
        """An order is over. One that is lost is not held against the vehicle, but two are."""
        status, has_progressed = orders.status_of(order, state), self._has_progressed
        self._has_progressed = False
        (work, ends), end = self._ends, order.base[-1].place
        ends[end] += work is not None and has_progressed and not order.is_cancelled
        if self._rests_until == math.inf or order.is_cancelled:
            pass
        elif ends[end] >= MOST_RETURNS:
            ends.clear()
            self.give_up(f'{PACES} near {end}, because others are in its way')
        elif status is ActionStatus.FAILED and order.action and not order.is_for_work:
            self._complain(f'has failed its {order.action.type}', order, state)
            self.give_up(self.complaint)
        elif standing is Standing.ARRIVED or has_progressed:
            self.complaint, self._futile_orders, self._rest_s = '', 0, FIRST_REST_S
        elif (count := self._futile_orders + 1) > 1 and state.is_automatic:
            self._complain('drops its orders without driving', order, state)
            self.give_up(self.complaint)
        else:
            self._futile_orders = count
        if self._rests_until == math.inf:
            self._rests_until = now + self._rest_s
            self._rest_s = min(2 * self._rest_s, LONGEST_REST_S)

    def words(self, order: Release | None, state: VehicleState) -> str:
        """The vehicle's own reason for trouble with an order. An older error is about something
        else, unless it names the order or its action."""
        action = order.action.id if order is not None and order.action is not None else None
        if action in state.failures:
            return state.failures[action]
        ids = {action, order.id if order is not None else None}
        named = [x for x in state.errors if x.ends_order or ids & {x.order_id, x.action_id}]
        new = [one for one in state.errors if one not in (self._old_errors or ())]
        return (named or new)[-1].words[:200] if named or new else UNSAID

    def _complain(self, what: str, order: Release, state: VehicleState) -> None:
        words = self.words(order, state)
        if words == UNSAID and state.errors:
            words += f', but has reported this for longer: {state.errors[-1].words[:200]}'
        self.complaint = f'{what}: {words}'

    def _follow_pause(
        self, record: VehicleRecord, order: Release | None, state: VehicleState | None
    ) -> None:
        """A silent vehicle that has no order, or had confirmed the pause, has nowhere to drive."""
        is_wanted = record.halt is Halt.WANTED
        if state is not None:
            self._has_stopped = (state.is_paused or state.is_estopped) and not state.is_driving
        self._has_stopped &= is_wanted
        is_open = is_wanted and not self._has_stopped and (state is not None or order is not None)
        self._halted_at = min(self._halted_at, self._now) if is_open else math.inf
        limit_s = STOPS_S if state is not None and state.is_paused else CANCELS_S
        is_late = self._state_at - self._halted_at >= limit_s
        self.ignores_pause = is_late and state is not None and state.is_driving
        is_overdue = record.halt is Halt.ENDING and state is not None and state.is_paused
        is_overdue &= state is not None and state.is_automatic
        self._resumed_at = min(self._resumed_at, self._now) if is_overdue else math.inf
        is_overdue &= self._state_at - self._resumed_at >= RESUMES_S
        self.stays_paused = self.words(None, state) if state and is_overdue else ''
        self.unconfirmed_stop = ''
        if self._now - self._halted_at >= STOPS_S:
            words = 'it is not heard' if state is None else self.words(None, state)
            if state is not None and not state.is_automatic:
                words = 'it is not in automatic mode, so only the person at it can stop it'
            self.unconfirmed_stop = f'has not confirmed that it is paused: {words}'
