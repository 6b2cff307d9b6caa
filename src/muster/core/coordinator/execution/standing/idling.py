# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a robot without work to its home, or to where the team's leader expects work."""

from __future__ import annotations

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, go_and_wait
from muster.core.coordinator.execution.way_ahead import THERE_M, WAY_AHEAD
from muster.core.ledger.ledger import Ledger
from muster.core.types import Outcome, Pose2D, Stop, separation


class Idling:
    """Makes each such walk once, so a robot that was asked to make room does not come back."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self._config, self._ledger = config, ledger
        self._name = f'{WAY_AHEAD}idle.{incarnation}'
        self._walks = 0
        self._done: Stop | None = None

    def set_out(self, here: Pose2D) -> Running | None:
        """The walk, if one is wanted."""
        goal, config = self._goal(), self._config
        if goal is None or goal == self._done or (at := config.roadmap.pose_of(goal)) is None:
            return None
        is_seat = goal.place in config.seats
        if not config.has_radio_at(at) if is_seat else separation(at, here) <= THERE_M:
            self._done = goal
            return None
        self._walks += 1
        return go_and_wait(self._name, self._walks, goal, config, Errand.IDLE)

    def reason_to_stop(self, running: Running, is_stalled: bool) -> str:
        """Nothing depends on the walk, so it ends rather than waits."""
        if is_stalled or running.blocker is not None:
            self._done = running.spec.stops[0]
            return 'its waiting place cannot be reached'
        return '' if running.spec.stops == (self._goal(),) else 'it is to wait elsewhere'

    def ended(self, running: Running, outcome: Outcome) -> None:
        """Take the end of any task or errand."""
        if running.errand not in (Errand.IDLE, Errand.MAKE_ROOM, Errand.WAY_OUT):
            self._done = None
        elif running.errand is Errand.IDLE and outcome is not Outcome.STOPPED:
            self._done = running.spec.stops[0]

    def _goal(self) -> Stop | None:
        config = self._config
        if config.idle == 'stay' or WALK not in config.skills:
            return None
        if config.idle == 'home':
            return None if config.home is None else Stop(pose=config.home)
        order = self._ledger.duty.idle_orders.get(config.me)
        return None if order is None else order.post
