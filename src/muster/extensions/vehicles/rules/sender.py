# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes what the ledger has recorded for a vehicle, and repeats it until the state shows it.

A vehicle of 2.x lists every instant action in its state until its next order. Repetitions
therefore become rare while nothing changes, so that a night's wait adds only a few.
"""

from __future__ import annotations

import math
from collections import Counter

from muster.core.coordinator.base.replica import Replica
from muster.core.services.vehicles.types import messages
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import (
    InstantAction,
    VehicleCommand,
    VehicleState,
)
from muster.core.services.vehicles.types.records import ORDER_PREFIX, Halt, Release, VehicleRecord
from muster.core.types import Pose2D, RobotId
from muster.extensions.vehicles.rules import orders
from muster.extensions.vehicles.rules.link import Heard, Link

REPEAT_S = 1.0
"""[s] between two publications of one command."""
EAGER_COPIES = 12
"""After so many copies without any change, the time between two doubles with each."""
LONGEST_S = 1800.0
ASK_S, ASK_SILENT_S = 2.0, 5.0
"""[s] without a state after which a vehicle with an order is asked for one; or one that is not
heard at all."""
IN_FLIGHT_S = 8.0
"""[s] after which a member's link has handed a command to the broker, or has dropped it."""
FACTSHEET_REQUESTS = 3
"""By one leader. Some vehicles have no factsheet."""
PROBES = 3
"""Requests for a state with which a speaker finds out how the vehicle reads instant actions, so
that its first stop is understood."""
BLIND_RESUMES = 3
"""Copies of `stopPause` for a vehicle that does not say whether it is paused."""
UNPLUGS_S, UNANSWERED_S = 3.0, 20.0
"""[s] that a vehicle gets to stop charging, with and without an answer to `stopCharging`."""
_ORDER = 'order'


class Sender:
    """For one commanded vehicle and one term."""

    def __init__(self, vehicle: VehicleConfig, link: Link, top: Replica) -> None:
        self._name, self._link, self._top = vehicle.name, link, top
        self._vehicle, self._heard = vehicle, Heard()
        self._ordered_at = -math.inf
        self._sent_at: dict[str, float] = {}
        self._copies: Counter[str] = Counter()
        """By action type, since the situation last changed."""
        self._situation: tuple[object, Pose2D | None] = (None, None)
        self._order: tuple[object, float, int] = (None, math.inf, 0)
        """The newest order or cancellation, when it was first published, and how often."""
        self._factsheet_requests = self._resumes = 0
        self._probes: tuple[RobotId, list[str] | None] = ('', [])
        """The speaker, and the ids of its requests; None once the vehicle has listed one."""
        self._unpaused_at = math.inf
        """Since when a vehicle whose pause is to end has not been paused."""
        self._unplugging: tuple[float, set[str]] = (math.inf, set())
        """Since when it is told to stop charging, and the ids of those actions."""
        self.late_copies_until = -math.inf
        """Until then a former speaker's copy of the newest update may yet reach the vehicle. It
        ignores that copy only as long as it has had no later order."""
        record = top.ledger.vehicles.get(vehicle.name)
        self._published_by = (record.order.message if record and record.order else None, '')

    def note_unseen(self, order: Release, now: float) -> None:
        """The vehicle does not show an update, so a copy of it may be on its way."""
        message, speaker = self._published_by
        if message == order.message and speaker != self._link.speaker:
            self.late_copies_until = now + IN_FLIGHT_S
        self._published_by = (order.message, self._link.speaker)

    def waited_s(self, order: Release, state_at: float) -> float:
        """[s] from the first publication of an update or its cancellation to a state."""
        key, first_at, _ = self._order
        return state_at - first_at if key == order.key else -math.inf

    def copies(self, order: Release) -> int:
        """How often an update or its cancellation has been published, each time after a state."""
        return self._order[2] if self._order[0] == order.key else 0

    def is_settled(self, state: VehicleState, state_at: float) -> bool:
        """Whether a state has arrived so long after the end of a pause that it stays ended. Each
        member sends its own `startPause`, and a vehicle may act on one after the `stopPause`."""
        return not state.is_paused and state_at >= self._unpaused_at + REPEAT_S / 2

    def has_tried_to_unplug(self, state: VehicleState, now: float) -> bool:
        """Whether `stopCharging` is in vain, as for a vehicle that stands on contacts."""
        since, ids = self._unplugging
        if not self._vehicle.stops_charging:
            return True
        return now - since >= (UNANSWERED_S if ids.isdisjoint(state.actions) else UNPLUGS_S)

    def send(
        self,
        record: VehicleRecord,
        heard: Heard,
        state: VehicleState | None,
        must_unplug: bool,
        now: float,
    ) -> None:
        """Publish what is due.

        Parameters
        ----------
        state : None while the vehicle is silent.
        """
        order, self._heard = record.open_order, heard
        self._note_situation(record, heard, state, must_unplug)
        is_due = record.halt is Halt.WANTED and not self._link.passes_on_stop(self._name)
        if is_due and not (state and state.is_paused):
            self._repeat(messages.START_PAUSE, now)
        if not (state and must_unplug):
            self._unplugging = (math.inf, set())
        if state is None:
            count = min(self._copies[messages.STATE_REQUEST], 8)
            self._repeat(messages.STATE_REQUEST, now, min(ASK_SILENT_S, REPEAT_S / 2 * 2**count))
            return
        is_awaited = self._send_pause_end(record, state, now) or must_unplug
        if must_unplug and (sent := self._repeat(messages.STOP_CHARGING, now)):
            self._unplugging = (min(self._unplugging[0], now), {sent, *self._unplugging[1]})
        if order is not None:
            is_awaited |= self._send_order(order, state, heard.state_at, now)
        elif state.nodes_left and (
            state.order_id.startswith(ORDER_PREFIX) or record.number_of(state.order_id)
        ):
            self._repeat(messages.CANCEL_ORDER, now)  # the ledger has forgotten that order
        is_parked = record.halt is Halt.WANTED and state.is_paused and not state.is_driving
        is_awaited |= record.halt is Halt.WANTED and not is_parked
        patience_s = REPEAT_S if is_awaited else ASK_S if order and not is_parked else math.inf
        is_nearly_silent = now - heard.state_at >= max(self._vehicle.silent_s - ASK_S, ASK_S)
        if order is not None and is_nearly_silent:
            patience_s, self._copies[messages.STATE_REQUEST] = ASK_S, 0
        if now - max(heard.state_at, self._sent_at.get(_ORDER, -math.inf)) >= patience_s:
            self._repeat(messages.STATE_REQUEST, now, patience_s)
        self._probe(state, now)
        is_wanted = heard.factsheet is None and self._factsheet_requests < FACTSHEET_REQUESTS
        if is_wanted and self._repeat(messages.FACTSHEET_REQUEST, now, ASK_SILENT_S):
            self._factsheet_requests += 1

    def _probe(self, state: VehicleState, now: float) -> None:
        speaker, ids = self._probes
        ids = ids if speaker == self._link.speaker else []
        if ids is None or len(ids) >= PROBES or any(one in state.actions for one in ids):
            ids = None
        elif sent := self._repeat(messages.STATE_REQUEST, now):
            ids.append(sent)
        self._probes = (self._link.speaker, ids)

    def _note_situation(
        self, record: VehicleRecord, heard: Heard, state: VehicleState | None, must_unplug: bool
    ) -> None:
        """Any change makes repetitions frequent again."""
        order, pose = record.order, state.pose if state is not None else None
        facts = (
            *(self._link.speaker, heard.is_offline, record.halt, must_unplug),
            order and (order.key, order.is_over),
            state and (state.order_id, state.update, state.last_sequence, state.is_paused),
            state and (state.is_automatic, state.is_driving),
            state and (order and orders.status_of(order, state)),
        )
        if facts != self._situation[0] or orders.has_moved(self._situation[1], pose):
            self._situation = (facts, pose)
            self._copies.clear()

    def _send_pause_end(self, record: VehicleRecord, state: VehicleState, now: float) -> bool:
        """Returns whether an answer is awaited."""
        is_ending = record.halt is Halt.ENDING
        self._resumes *= is_ending
        may_be_paused = state.is_paused or (state.lacks_pause and self._resumes < BLIND_RESUMES)
        if is_ending and may_be_paused and self._repeat(messages.STOP_PAUSE, now):
            self._resumes += BLIND_RESUMES if state.is_paused else 1
        is_unpaused = is_ending and not may_be_paused
        self._unpaused_at = min(self._unpaused_at, now) if is_unpaused else math.inf
        return is_ending

    def _send_order(
        self, order: Release, state: VehicleState, state_at: float, now: float
    ) -> bool:
        """Returns whether an answer is awaited."""
        command: VehicleCommand = order.message
        is_shown = orders.shows(state, order.message)
        if order.is_cancelled:
            command = InstantAction(orders.cancel_id(order.id), messages.CANCEL_ORDER)
            is_shown = command.id in state.actions
        key, first_at, count = self._order
        if key != order.key:
            first_at, count = now, 0
            self._sent_at.pop(_ORDER, None)
        last_at = self._sent_at.get(_ORDER, -math.inf)
        is_answered = state_at >= last_at + REPEAT_S / 2
        if not (self._vehicle.takes_updates or order.is_cancelled):
            # It would carry out a second copy too, so none may be on its way.
            is_answered = state_at >= max(last_at + IN_FLIGHT_S, self.late_copies_until)
        sheet, kind = (
            self._heard.factsheet,
            messages.CANCEL_ORDER if order.is_cancelled else _ORDER,
        )
        if kind == _ORDER and sheet and now < self._ordered_at + sheet.order_interval_s:
            first_at = first_at if count else now
        elif (
            not is_shown
            and is_answered
            and self._allows(kind, now)
            and self._is_due(_ORDER, now, REPEAT_S)
        ):
            count += 1
            self._ordered_at = now if kind == _ORDER else self._ordered_at
            self._link.tell(self._name, command, self._top)
        self._order = (order.key, first_at, count)
        return not is_shown

    def _repeat(self, kind: str, now: float, period_s: float = REPEAT_S) -> str:
        """Publish an instant action that may be done twice, if that is due; returns its id."""
        if not (self._allows(kind, now) and self._is_due(kind, now, period_s)):
            return ''
        action = self._link.instant(kind)
        self._link.tell(self._name, action, self._top)
        return action.id

    def _allows(self, kind: str, now: float) -> bool:
        return self._heard.allows(kind, self._vehicle.silent_s, now)

    def _is_due(self, kind: str, now: float, period_s: float) -> bool:
        """Whether to publish another copy, which is then counted."""
        doublings = min(max(self._copies[kind] - EAGER_COPIES, 0), 16)
        due_at = self._sent_at.get(kind, -math.inf) + min(period_s * 2**doublings, LONGEST_S)
        if now < due_at or not self._link.speaker:
            return False
        self._sent_at[kind] = now
        self._copies[kind] += 1
        return True
