# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides how long an attempt stays suspended without a lease, and counts what gaps cost."""

from __future__ import annotations

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.running import Running
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.robots import kept_tasks
from muster.core.types import TaskId, separation

LAPSED = 'its authority has lapsed: no leader with a quorum answers'
WORKED_S = 5.0
"""[s] of work on the spot from which it is worth waiting for a silent robot."""
NEAR_M = 3.0
"""[m] from a stop within which a robot could pick a load up there before its lease lapses."""
MOST_COUNTED = 8


class Suspension:
    """Tracks the waits that one robot asks for, and how often its tasks have restarted."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger) -> None:
        self.waits: dict[TaskId, float] = {}
        """[s] for which the team is to keep the running task if the robot falls silent."""
        self.restarts: dict[TaskId, int] = {}
        self._config, self._ledger = config, ledger
        self.is_urgent = False
        """The leader should hear of `waits` at once."""
        self._is_holding = self._can_wait = False
        self._interrupted_calls = 0

    def follow(self, running: Running | None, body: BodySensed) -> None:
        """Take the body's newest report."""
        self._is_holding, self.waits = body.is_holding, {}
        self._can_wait = body.floor is not None and body.can_suspend
        before, self._interrupted_calls = self._interrupted_calls, body.interrupted_calls
        if running is None or running.errand or running.is_alone:
            return
        if body.floor is None or not body.can_suspend:
            return
        if body.interrupted_calls > before:
            self.count_restart(running.task_id)
        radio, spec = self._config.radio, running.spec
        is_working = spec.kind != WALK and body.wait is None and body.floor.goals is None
        if is_working and running.worked_s >= WORKED_S:
            running.has_worked = True
        if body.is_holding or (spec.kind != WALK and self._may_pick_up(running, body)):
            self.waits = {running.task_id: radio.load_wait_s}
        elif running.has_worked:
            self.waits = {running.task_id: radio.work_wait_s}

    def keep_from_now(self, running: Running) -> None:
        """Ask for the wait before a `once` step begins, since no other robot could resume it."""
        running.has_worked = True
        if self._can_wait and running.task_id not in self.waits:
            self.waits, self.is_urgent = {running.task_id: self._config.radio.work_wait_s}, True

    def reason_to_give_up(self, running: Running, has_other_work: bool, silent_s: float) -> str:
        """Return why a suspended attempt must end, or nothing.

        A load must be down by the time that a teammate is sent for it. Work that needs no leader
        goes before an attempt that nobody keeps for this robot. Otherwise it waits for however
        long the outage lasts, and the ledger then says whether it is still this robot's.
        """
        if not (self._is_holding or has_other_work):
            return ''
        config = self._config
        limit_s = kept_tasks(self._ledger, config.me).get(running.task_id, 0.0)
        return LAPSED if silent_s > max(limit_s, config.membership.release_wait_s) else ''

    def count_restart(self, task_id: TaskId) -> None:
        """Note that a lapsed lease has made work start over."""
        others = [one for one in self.restarts.items() if one[0] != task_id]
        self.restarts = dict(others[1 - MOST_COUNTED :]) | {
            task_id: self.restarts.get(task_id, 0) + 1
        }

    def _may_pick_up(self, running: Running, body: BodySensed) -> bool:
        """The leader must know of the wait before the gap in which the hands close."""
        roadmap = self._config.roadmap
        stops = filter(None, map(roadmap.pose_of, running.spec.stops[:-1]))
        return any(separation(at, roadmap.on_level(body.report.pose)) < NEAR_M for at in stops)
