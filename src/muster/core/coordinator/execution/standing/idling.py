# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a robot without work to its home, to where the team's leader expects work, or out of the
way of people."""

from __future__ import annotations

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, go_and_wait
from muster.core.coordinator.execution.rest import Rest
from muster.core.coordinator.execution.standing.courtesy import spot_out_of_the_way
from muster.core.coordinator.execution.way_ahead import THERE_M, WAY_AHEAD
from muster.core.ledger.ledger import Ledger
from muster.core.types import Outcome, Pose2D, Stop, separation

SETTLES_S = 2.0
"""[s] without work after which a robot leaves a place that people need, and between two looks."""
UNREACHABLE = 'its waiting place cannot be reached'


class Idling:
    """Makes each such walk once, so a robot that was asked to make room does not come back."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self._config, self._ledger = config, ledger
        self._name = f'{WAY_AHEAD}idle.{incarnation}'
        self._walks = 0
        self._done: Stop | None = None
        self._aside: Running | None = None
        """The newest walk out of the way of people."""
        self._rest, self._looks_at = Rest(), 0.0

    def is_stepping_aside(self, running: Running) -> bool:
        return running is self._aside

    def step_aside(self, here: Pose2D, now: float) -> Running | None:
        """Return the walk out of the way of people, if one is wanted at a work time."""
        config = self._config
        if now < max(self._looks_at, self._rest.until) or WALK not in config.skills:
            return None
        self._looks_at = now + SETTLES_S
        spot = spot_out_of_the_way(config, self._ledger, here, self._rest.failures)
        if spot is None:
            return None
        self._walks += 1
        self._aside = go_and_wait(self._name, self._walks, Stop(pose=spot), config, Errand.IDLE)
        return self._aside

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
        is_held_up = is_stalled or running.blocker is not None
        if running is self._aside:
            return UNREACHABLE if is_held_up else ''
        if is_held_up:
            self._done = running.spec.stops[0]
            return UNREACHABLE
        return '' if running.spec.stops == (self._goal(),) else 'it is to wait elsewhere'

    def ended(self, running: Running, outcome: Outcome, now: float) -> None:
        """Take the end of any task or errand, at a work time."""
        self._looks_at = now + SETTLES_S
        if running is self._aside:
            has_failed = running.stopping_because == UNREACHABLE
            self._rest.walked(Outcome.TASK_FAILED if has_failed else outcome, now)
        elif running.errand not in (Errand.IDLE, Errand.MAKE_ROOM, Errand.WAY_OUT):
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
