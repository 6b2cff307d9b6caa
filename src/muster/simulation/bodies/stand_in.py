# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A stand-in for skills that cannot run in virtual time: visit the stops, and work at each."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Protocol

from muster.core.types import Outcome, Pose2D
from muster.execution.skills import BodyView, SkillStep
from muster.skills.fitness import failed
from muster.skills.navigation import Getting, Leg


class Walker(Protocol):
    """Takes a body to one goal, as `Navigator` does."""

    def step(self, body: BodyView) -> Leg: ...


class VisitStops:
    """One attempt.

    Parameters
    ----------
    walk_to : makes the walker for a stop.
    work_s : [s] at all stops together. Without stops, the work is done on the spot.
    """

    def __init__(
        self, stops: Sequence[Pose2D], walk_to: Callable[[Pose2D], Walker], work_s: float
    ) -> None:
        self._stops = stops
        self._walk_to = walk_to
        self._count = max(1, len(stops))
        self._stay_s = work_s / self._count
        self._done = 0
        self._walker = walk_to(stops[0]) if stops else None
        self._longest_m = 1e-9
        self._since_s: float | None = None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        if self._walker is not None:
            leg = self._walker.step(body)
            self._longest_m = max(self._longest_m, leg.remaining_m)
            progress = self._progress((self._longest_m - leg.remaining_m) / body.top_speed, body)
            if leg.getting is Getting.NOWHERE:
                return failed(leg.detail, leg.trouble, progress)
            if leg.getting is Getting.UNDER_WAY:
                return SkillStep(
                    leg.command,
                    progress=progress,
                    activity='walking',
                    path=leg.path,
                    obstacle=leg.obstacle,
                )
            self._walker = None
        self._since_s = body.now_s if self._since_s is None else self._since_s
        if (worked_s := body.now_s - self._since_s) < self._stay_s - 1e-6:
            progress = self._progress(self._longest_m / body.top_speed + worked_s, body)
            return SkillStep(progress=progress, activity='working')
        self._done += 1
        if self._done == self._count:
            return SkillStep(progress=1.0, outcome=Outcome.SUCCEEDED)
        self._walker = self._walk_to(self._stops[self._done])
        self._since_s, self._longest_m = None, 1e-9
        return self.step(body)

    def _progress(self, spent_s: float, body: BodyView) -> float:
        """[0..1] after so much of the time that the present stop takes, with the walk to it."""
        share = spent_s / (self._longest_m / body.top_speed + self._stay_s)
        return (self._done + share) / self._count
