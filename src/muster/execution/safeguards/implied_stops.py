# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the stops of a skill that reports a `path` and no `stops`.

Such a skill may plan again from wherever it is led, and then only the end of its path counts. Or
it may insist on each point, as skills written for release 0.2 do. Its behaviour shows which.
"""

from __future__ import annotations

import math

from muster.core.types import Pose2D, separation
from muster.execution.itinerary import THERE_M
from muster.execution.skills import STANDING, BodyView, PathWithStops, SkillStep
from muster.execution.values import replace

OWN_M = 1.0
"""[m] to its next point within which a skill that steers is not led."""
LEFT_M = 0.4
"""[m] from a point that it has reached at which a body has gone on."""
BACK_M = 1.5
"""[m] from its end beyond which a path shows points that the body was led past."""
BLOCKED_S = 5.0
"""[s] of waiting for one point, after which the body is led past it, once."""


class ImpliedStops:
    """Follows the steps of one body's attempts."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        """Forget the last skill."""
        self._insists = self._has_reached = False
        self._skipped: Pose2D | None = None
        self._waits_since = math.inf
        self._path: tuple[Pose2D, ...] = ()
        self._passed = 0

    def read(
        self, step: SkillStep, view: BodyView, is_waiting: bool, now: float
    ) -> tuple[SkillStep, bool]:
        """The step with its stops, and whether the skill has to steer at present."""
        if step.stops or len(step.path) < 2:
            return step, False
        if isinstance(step.path, PathWithStops):
            return replace(step, stops=step.path.stops), False
        here, steers = view.pose, step.command != STANDING and view.wait_at is None
        path = self._ahead(step.path, here, steers and view.piloting is None)
        if steers and separation(here, path[-1]) < THERE_M:
            self._insists |= any(BACK_M < separation(here, at) < math.inf for at in path)
        elif steers and view.is_led and view.piloting is None and self._skipped is None:
            self._insists = True
        self._waits_since = min(self._waits_since, now) if is_waiting else math.inf
        if self._insists and now - self._waits_since > BLOCKED_S and self._skipped != path[0]:
            self._insists, self._skipped = False, path[0]
        if not self._insists:
            return replace(step, path=path) if self._passed else step, False
        is_near = separation(here, path[0]) < (THERE_M if view.is_led else OWN_M)
        return replace(step, path=path, stops=path), is_near

    def _ahead(self, path: tuple[Pose2D, ...], here: Pose2D, steers: bool) -> tuple[Pose2D, ...]:
        """Leave out the points behind a skill that always reports its whole route."""
        if path != self._path:
            self._path, self._passed, self._has_reached = path, 0, False
        if steers and self._passed < len(path) - 1:
            metres = separation(here, path[self._passed])
            if self._has_reached and metres > LEFT_M:
                self._passed += 1
                self._has_reached = separation(here, path[self._passed]) <= LEFT_M
            self._has_reached |= metres < THERE_M
        return path[self._passed :]
