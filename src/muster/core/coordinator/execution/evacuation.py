# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses where a robot walks during an evacuation."""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.rest import Rest
from muster.core.ledger.ledger import Ledger
from muster.core.types import Outcome, Pose2D

EVACUATING = 'the site is being evacuated'
ALARM_S = 5.0
"""[s] within which a request to evacuate reaches the ledger, or a robot's lease runs out."""


class Evacuation:
    """One robot's part in evacuations, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self.must_stand = False
        """The robot has heard a request to evacuate, and has no leader to give it floor."""
        self._alarmed_at: float | None = None
        self._config = config
        self._ledger = ledger
        self._name = f'evacuate@{config.me}.{incarnation}'
        self._walks = 0
        self._rest = Rest()
        self._goal: Pose2D | None = None
        self._failed: set[Pose2D] = set()
        self._has_arrived = False

    @property
    def is_on(self) -> bool:
        return self._ledger.duty.is_evacuating

    def hear_alarm(self, now: float) -> None:
        """Somebody asks for an evacuation, which no leader may be there to record."""
        self._alarmed_at = now

    def tick(self, has_lease: bool, now: float) -> None:
        """Update `must_stand`. Once there is a leader again, the ledger alone decides."""
        if self._alarmed_at is not None and has_lease and now > self._alarmed_at + ALARM_S:
            self._alarmed_at = None
        self.must_stand = self._alarmed_at is not None and not has_lease

    def reset(self) -> None:
        """Forget the last evacuation."""
        self._has_arrived = False
        self._failed.clear()
        self._rest.forget()

    def set_out(self, here: Pose2D, now: float) -> Running | None:
        """The walk to the nearest place that needs no lift; None if there is none to make.

        A robot that has arrived does not return after it has made room for the next one.
        """
        if self._has_arrived or now < self._rest.until or WALK not in self._config.skills:
            return None
        for places in self._config.evacuation_places:
            if reachable := [place for place in places if self._needs_no_lift(here, place)]:
                distance = self._config.roadmap.distance
                self._goal = min(
                    reachable, key=lambda at: (at in self._failed, distance(here, at))
                )
                self._walks += 1
                return walk(self._name, self._walks, self._goal, self._config.me, Errand.EVACUATE)
        self._rest.ended(Outcome.ROBOT_FAILED, now)
        return None

    def ended(self, outcome: Outcome, now: float) -> None:
        """The walk is over. After a failure, the robot prefers another place."""
        self._has_arrived = outcome is Outcome.SUCCEEDED
        if outcome in (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED) and self._goal is not None:
            self._failed.add(self._goal)
            self._rest.ended(Outcome.ROBOT_FAILED, now)

    def _needs_no_lift(self, here: Pose2D, place: Pose2D) -> bool:
        roadmap = self._config.roadmap
        level = roadmap.on_level(here).level
        return (
            place.level == level
            and math.isfinite(roadmap.distance(here, place))
            and all(point.level == level for point in roadmap.route(here, place))
        )
