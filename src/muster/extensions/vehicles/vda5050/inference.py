# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Works out what a vehicle's state leaves out, from the states before it."""

from __future__ import annotations

from collections.abc import Sequence

from muster.core.services.vehicles.types.messages import AT_NODE_M, START_PAUSE, STOP_PAUSE
from muster.core.types import Pose2D
from muster.extensions.vehicles.vda5050.messages import State
from muster.runtime.files.vehicles.dialect import Dialect


class PauseHistory:
    """Whether a vehicle without the field `paused` is paused: its last finished action says so."""

    def __init__(self, dialect: Dialect) -> None:
        self._types = {dialect.name_of(START_PAUSE): True, dialect.name_of(STOP_PAUSE): False}
        self._seen: set[str] = set()
        self._is_paused = self._has_stood = False

    def is_paused(self, state: State, is_driving: bool) -> bool:
        """Take the next state. An action state need not have a type, so our ids end in theirs."""
        if is_driving and self._has_stood:
            self._is_paused = False  # Somebody has resumed or restarted it.
        before, self._seen = self._seen, set()
        for one in (*state.action_states, *state.instant_action_states):
            own = {START_PAUSE: True, STOP_PAUSE: False}.get(one.action_id.rpartition('-')[2])
            pauses = self._types.get(one.action_type or '', own)
            if pauses is not None and one.action_status == 'FINISHED':
                self._seen.add(one.action_id)
                self._is_paused = self._is_paused if one.action_id in before else pauses
        self._has_stood = self._is_paused and not is_driving
        return self._is_paused


class EdgeHistory:
    """The edge on which a vehicle without coordinates may have stopped, after its last node."""

    def __init__(self) -> None:
        self._node = ''
        self._edge: tuple[Pose2D, ...] = ()
        self._has_driven = False

    def stopped_on(self, state: State, ahead: Sequence[Pose2D]) -> tuple[Pose2D, ...]:
        """Take the next state. Returns the line of that edge up to its end, if that is known
        and not released now.

        Parameters
        ----------
        ahead : the line of the released edge that begins at its last node; empty if there is none.
        """
        if state.last_node_id != self._node:
            self._node, self._edge, self._has_driven = state.last_node_id, (), False
        metres = state.distance_since_last_node
        has_left = self._has_driven if metres is None else abs(metres) > AT_NODE_M
        if ahead and not (has_left and self._edge):
            self._edge = tuple(ahead)
        # The state in which it sets out may be lost, so a released edge counts as begun.
        self._has_driven |= bool(ahead)
        if not has_left or (ahead and self._edge == tuple(ahead)):
            return ()
        return self._edge
