# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses how to write a message to a vehicle whose dialect the team file does not name.

The first copy has every spelling that a tolerant vehicle may look for. Repetitions of a message
that the vehicle does not show try the others in turn. What has worked is used from then on.
"""

from __future__ import annotations

from muster.core.services.vehicles.types.messages import (
    ActionStatus,
    InstantAction,
    VehicleOrder,
    VehicleState,
)
from muster.runtime.files.vehicles.dialect import CONTROLS, Blocking, Dialect, InstantKey

KEYS: tuple[InstantKey, ...] = ('both', 'actions', 'instantActions')
COPIES = 3
"""Of orders in each spelling, while the vehicle shows none of them."""
NEW_STOP_S = 5.0
"""[s] after the last copy of a stop or a cancellation from which the next is no repetition."""
MOST_REMEMBERED = 32


class Spelling:
    """For one vehicle and one member."""

    def __init__(self, version: str, dialect: Dialect | None) -> None:
        self._given = dialect
        self._is_strict = False
        """Orders have only the keys of the standard's text, and an orientation at every node."""
        self._order: tuple[tuple[str, int], int] = (('', 0), 0)
        """The newest update, and how many copies were written since the vehicle showed one."""
        self._key: InstantKey | None = 'actions' if version == '3.0' else None
        self._blocking: Blocking | None = 'NONE' if version == '3.0' else None
        self._copies: dict[str, tuple[int, float]] = {}
        """By action type: how many were written in a row, and when the last."""
        self._sent: dict[str, set[tuple[InstantKey, Blocking | None]]] = {}
        """By action id: how it was written. Only stops and cancellations have a blocking type."""

    def for_order(self, order: VehicleOrder) -> Dialect:
        """The dialect for the next copy of an order."""
        if self._given is not None:
            return self._given
        count = self._order[1]
        self._order = ((order.id, order.update), count + 1)
        self._is_strict ^= count > 0 and count % COPIES == 0
        return Dialect(theta='always') if self._is_strict else Dialect(schema_keys=True)

    def for_instant(self, action: InstantAction, now: float) -> Dialect:
        """The dialect for the next copy of an instant action."""
        if self._given is not None:
            return self._given
        count, last_at = self._copies.get(action.type, (0, now))
        is_control = action.type in CONTROLS
        count = 0 if is_control and abs(now - last_at) > NEW_STOP_S else count
        self._copies[action.type] = (count + 1, now)
        key = self._key or KEYS[count % len(KEYS)]
        turn = count if self._key else count // len(KEYS)
        blocking: Blocking = self._blocking or ('NONE' if turn % 2 else 'HARD')
        self._sent.setdefault(action.id, set()).add((key, blocking if is_control else None))
        if len(self._sent) > MOST_REMEMBERED:
            del self._sent[next(iter(self._sent))]
        table = dict.fromkeys(CONTROLS, blocking)
        return Dialect(instant_key=key, schema_keys=key == 'both', blocking=table)

    def take_answers(self, state: VehicleState) -> None:
        """Learn from a state of the vehicle. An action id with two spellings shows nothing."""
        actions = state.actions
        if (state.order_id, state.update) == self._order[0]:
            self._order = (self._order[0], 0)
        for name in [one for one in self._sent if one in actions]:
            (key, blocking), *others = self._sent[name]
            self._key = self._key or (None if others else key)
            if actions[name] is ActionStatus.FINISHED and not others:
                self._blocking = self._blocking or blocking
