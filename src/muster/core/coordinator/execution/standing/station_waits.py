# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stops a robot while the ledger holds its step, and reports the stations that it finds empty.

If a station breaks down or fills up while a robot walks there, the robot gives the task back. If
the load has nowhere else to go, the robot goes on holding it instead. It stops waiting only when
another task that is half done needs a robot, or when it bars the way of the task that has claimed
its station.
"""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import BodySensed, SkillEnded
from muster.core.coordinator.base.running import Running
from muster.core.ledger.jobs.exclusion import OCCUPIED
from muster.core.ledger.jobs.steps import RUNNING
from muster.core.ledger.ledger import Ledger
from muster.core.loads import CARRY, LIES_AT_M, PICK, TRANSFERS, named_load
from muster.core.stations import steps_of
from muster.core.traffic.spots import on_grid
from muster.core.types import Pose2D, TaskHold, separation
from muster.core.waits import Wait

STOPS_SHORT_M = 1.5
"""[m] before a station that is not ready, from which a robot stands even in a doorway."""


class StationWaits:
    """Follows the hold on one robot's task. Steps count from 1, and 0 means no mission."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger) -> None:
        self.wait: Wait | None = None
        self.is_overdue = False
        self.reason_to_stop = ''
        """Set when the task should wait without this robot."""
        self._config, self._ledger = config, ledger
        self._since = math.inf

    def tick(
        self,
        running: Running | None,
        step: int,
        body: BodySensed,
        now: float,
        is_walking: bool = False,
    ) -> None:
        """Update the fields at a work time. A robot keeps a load that has nowhere else to go."""
        hold = self._ledger.duty.holds.get(running.task_id) if running is not None else None
        if hold is None or hold.step != max(step - 1, 0) or self._is_own_load(hold, body):
            self.wait, self.is_overdue, self.reason_to_stop = None, False, ''
            self._since = math.inf
            return
        assert running is not None
        # The time in which robots leave a machine is no part of the wait for its cycle.
        has_started = self.wait and (self.wait.detail, hold.wait.detail) == (OCCUPIED, RUNNING)
        # Nor is the walk with a prefetched load.
        is_coming = is_walking and bool(hold.waits_at)
        self.wait = hold.wait
        self._since = now if has_started or is_coming else min(self._since, now)
        self.is_overdue = now - self._since > self._config.recovery.station.give_back_s
        current = steps_of(running.spec)[hold.step]
        is_loading = current.transfer in TRANSFERS and hold.wait.detail == RUNNING
        must_finish = is_loading or (current.once and current.is_skill and current.status)
        is_in_way = self._config.obstructions.named(self._config.me) is not None
        may_leave = (hold.frees_robot or is_in_way or not body.is_holding) and not must_finish
        self.reason_to_stop = f'it waits for {hold.wait.words}' * (self.is_overdue and may_leave)

    def standstill(self, here: Pose2D) -> Wait | None:
        """Return why the body must stand. Among people it first walks out of a doorway, unless
        that is at the station."""
        config, wait = self._config, self.wait
        if wait is None or config.people is None or config.spots is None:
            return wait
        here, station = config.roadmap.on_level(here), config.roadmap.places.get(wait.blocked_by)
        is_far = station is not None and separation(station, here) > STOPS_SHORT_M
        return None if is_far and config.spots.is_in_doorway(on_grid(here)) else wait

    def _is_own_load(self, hold: TaskHold, body: BodySensed) -> bool:
        """Whether a station is full of this robot's load. A sensor may see it in the hands."""
        roadmap = self._config.roadmap
        if not hold.only_if_loaded or (place := roadmap.places.get(hold.wait.blocked_by)) is None:
            return False
        is_near = separation(place, roadmap.on_level(body.report.pose)) < LIES_AT_M
        return not body.is_holding or (is_near and self.wait is None)

    def found_empty(self, running: Running, end: SkillEnded, step: int) -> str:
        """Return the station at which a pick of any load has found none, if that is this end."""
        task, index = self._ledger.tasks.get(running.task_id), max(step - 1, 0)
        if not (end.found_nothing and task):
            return ''
        current = (task.progress and task.progress.action) or steps_of(running.spec)[index]
        has_lifted = any(one and one.step == index for one in (task.cargo, *(task.loads or ())))
        if current.kind not in (PICK, CARRY) or has_lifted or named_load(current.parameters):
            return ''
        place = current.stops[0].place if current.stops else ''
        return place if place in self._config.stations else ''
