# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the one wait that a robot reports, and notes when it began."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.execution.departure import Departure
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.ledger.state import DOCK, TOOL, ZONE
from muster.core.waits import Wait, WaitKind


class Waiting:
    """One robot's."""

    def __init__(
        self, config: CoordinatorConfig, replica: Replica, state: WorkState, departure: Departure
    ) -> None:
        self.wait: Wait | None = None
        self.of_body: Wait | None = None
        """From the body's newest report."""
        self._config, self._replica, self._state = config, replica, state
        self._departure = departure

    def tick(self, standstill: Wait | None, now: float) -> None:
        """Update `wait`, given why the body must stand, and the team time."""
        running = self._state.running
        wait = standstill or (
            running.wait or self.of_body if running is not None else self._while_idle()
        )
        self.wait = wait.after(self.wait, now) if wait is not None else None

    def _while_idle(self) -> Wait | None:
        ledger, state, me = self._replica.ledger, self._state, self._config.me
        if state.evacuation.is_on:
            return state.evacuation.wait
        if ledger.duty.pause:
            return Wait(WaitKind.PAUSE)
        for one in ledger.reservations.values():
            if one.robot == me and one.is_waiting and one.kind in (DOCK, TOOL, ZONE):
                return Wait(WaitKind(one.kind), ', '.join(one.names))
        if not state.schedule:
            return None
        if not state.has_lease:
            return Wait(WaitKind.LEADER)
        for task in state.schedule:
            if me in task.ready:
                return Wait(WaitKind.PARTNER)
        return self._departure.wait
