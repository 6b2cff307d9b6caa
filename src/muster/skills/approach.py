# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walking to where the work is: how most skills begin, and how carrying goes on."""

from __future__ import annotations

from muster.execution.skills import BodyView, SkillStep
from muster.skills.navigation import Leg


class Approach:
    """Turns the legs of a way into steps of a skill, whose progress never goes back.

    Parameters
    ----------
    until : [0..1] progress of the skill at the end of the way.
    carries : keep hold of what is in the hands, such as an earlier step of a mission has picked.
    """

    def __init__(self, until: float, carries: bool = False) -> None:
        self._progress = 0.0
        self.set_out(0.0, until, carries)

    def set_out(self, since: float, until: float, carries: bool = False) -> None:
        """Another way begins, which makes up this part of the progress. Whoever carries nothing
        on it lets go of what is in its hands."""
        self._since, self._until, self._carries = since, until, carries
        self._total_m = 0.0

    def step(
        self, leg: Leg, body: BodyView, activity: str, final_yaw: float | None = None
    ) -> SkillStep:
        """Go on. `final_yaw` is the heading that the skill needs at the end of the way."""
        self._total_m = max(self._total_m, leg.remaining_m)
        done = 1.0 - leg.remaining_m / max(self._total_m, 1e-6)
        progress = self._since + (self._until - self._since) * done
        self._progress = max(self._progress, progress)
        return SkillStep(
            command=leg.command,
            grip=False if body.is_holding and not self._carries else None,
            progress=self._progress,
            activity=activity,
            path=leg.path,
            obstacle=leg.obstacle,
            final_yaw=final_yaw,
        )
