# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Publishes what the ledger's record says of one vehicle, until the vehicle's state shows it.

Nothing is published that is not committed. Commands travel without acknowledgement, so they are
repeated. An order is repeated only after a newer state has failed to show it.
"""

from __future__ import annotations

import math

from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.vehicles.link import Heard, Link
from muster.core.types import RobotId
from muster.core.vehicles import messages, orders
from muster.core.vehicles.messages import InstantAction, VehicleCommand, VehicleState
from muster.core.vehicles.records import ORDER_PREFIX, Halt, Release, VehicleRecord

REPEAT_S = 1.0
"""[s] between two publications of one command."""
ASK_S, ASK_SILENT_S = 2.0, 5.0
"""[s] without a state after which a vehicle with an order is asked for one; or one that is not
heard at all."""
IN_FLIGHT_S = 8.0
"""[s] after which the broker has closed a connection that had stalled, by its keep-alive."""
FACTSHEET_REQUESTS = 3
"""By one leader. Some vehicles have no factsheet."""


class Sender:
    """For one commanded vehicle and one term."""

    def __init__(self, name: RobotId, link: Link, top: Replica) -> None:
        self._name, self._link, self._top = name, link, top
        self._sent_at: dict[str, float] = {}
        self._order: tuple[object, float, float] = (None, math.inf, -math.inf)
        """The newest order or cancellation, and when it was first and last published."""
        self._asked: tuple[RobotId, int] = ('', 0)
        """The last speaker that has asked for a state, and how often it has in vain."""
        self._factsheet_requests = 0
        self._unpaused_at = math.inf
        """Since when a vehicle whose pause is to end has not been paused."""
        self.late_copies_until = -math.inf
        """Until then a former speaker's copy of the newest update may yet reach the vehicle. It
        ignores that copy only as long as it has had no later order."""
        record = top.ledger.vehicles.get(name)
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
        return state_at - first_at if key == _key(order) else -math.inf

    def is_settled(self, state_at: float) -> bool:
        """Whether a state has arrived so long after the end of a pause that it stays ended. Each
        member sends its own `startPause`, and a vehicle may act on one after the `stopPause`."""
        return state_at >= self._unpaused_at + REPEAT_S / 2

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
        if record.halt is Halt.WANTED and not (state and state.is_paused):
            self._repeat(messages.START_PAUSE, now)
        order = record.order if record.order and not record.order.is_over else None
        if state is None:
            self._ask_for_news(heard, now)
            return
        self._asked = (self._link.speaker, 0)
        is_unpaused = record.halt is Halt.ENDING and not state.is_paused
        self._unpaused_at = min(self._unpaused_at, now) if is_unpaused else math.inf
        if record.halt is Halt.ENDING and state.is_paused:
            self._repeat(messages.STOP_PAUSE, now)
        if must_unplug:
            self._repeat(messages.STOP_CHARGING, now)
        is_awaited = record.halt is Halt.ENDING or must_unplug
        if order is not None:
            is_awaited |= self._send_order(order, state, heard.state_at, now)
        elif state.nodes_left and state.order_id.startswith(ORDER_PREFIX):
            self._repeat(messages.CANCEL_ORDER, now)  # the ledger has forgotten that order
        patience_s = REPEAT_S if is_awaited else ASK_S if order else math.inf
        if now - max(heard.state_at, self._order[2]) >= patience_s:
            self._repeat(messages.STATE_REQUEST, now, patience_s)
        if heard.factsheet is None and self._factsheet_requests < FACTSHEET_REQUESTS:
            self._factsheet_requests += self._repeat(messages.FACTSHEET_REQUEST, now, ASK_SILENT_S)

    def _ask_for_news(self, heard: Heard, now: float) -> None:
        speaker, count = self._asked
        count = count if speaker == self._link.speaker and not heard.is_offline else 0
        period_s = min(ASK_SILENT_S, REPEAT_S / 2 * 2 ** min(count, 8))
        if not heard.is_offline:
            count += self._repeat(messages.STATE_REQUEST, now, period_s)
        self._asked = (self._link.speaker, count)

    def _send_order(
        self, order: Release, state: VehicleState, state_at: float, now: float
    ) -> bool:
        """Returns whether an answer is awaited."""
        command: VehicleCommand = order.message
        is_shown = (state.order_id, state.update) == (order.id, order.update)
        if order.is_cancelled:
            command = InstantAction(orders.cancel_id(order.id), messages.CANCEL_ORDER)
            is_shown = command.id in state.actions
        key, first_at, last_at = self._order
        if key != _key(order):
            first_at, last_at = now, -math.inf
        elif now - last_at < REPEAT_S or state_at < last_at + REPEAT_S / 2:
            return not is_shown
        if not is_shown:
            last_at = now
            self._link.tell(self._name, command, self._top)
        self._order = (_key(order), first_at, last_at)
        return not is_shown

    def _repeat(self, kind: str, now: float, period_s: float = REPEAT_S) -> bool:
        """Publish an instant action that may be done twice, unless that has just been done."""
        if now - self._sent_at.get(kind, -math.inf) < period_s or not self._link.speaker:
            return False
        self._sent_at[kind] = now
        self._link.tell(self._name, self._link.instant(kind), self._top)
        return True


def _key(order: Release) -> object:
    return order.id, order.update, order.is_cancelled
