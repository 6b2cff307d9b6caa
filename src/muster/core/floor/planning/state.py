# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The planning state of one robot: who steers it, and when its plan is next looked at."""

import math
from dataclasses import dataclass, field


@dataclass(slots=True)
class Trip:
    """A robot's way to one set of goals. New goals begin a new trip."""

    since: float = 0.0
    is_beside: bool = False
    must_steer_until: float = -math.inf
    """Until when no route is looked for, because the graph has none."""
    gives_way: bool = False
    """The graph has no route, and its plan only leads out of another robot's way."""
    yielded_s: float = 0.0
    """By how much its present plan has been delayed in favour of others."""
    fails_since: float = math.inf


@dataclass(slots=True)
class PlanState:
    """What outlasts a trip. The first three fields change only through the methods."""

    is_led: bool = False
    """It follows a planned route. Otherwise its skill steers."""
    plans_at: float = -math.inf
    """When its plan is next looked at."""
    checks_at: float = -math.inf
    """When it is next checked whether its skill may steer."""
    has_new_routes: bool = False
    """A lane was opened or an obstacle is gone since its plan was last looked at."""
    reviews: int = 0
    waits_for_goals: list[complex] = field(default_factory=list)
    """The goals for which its plan leads to a waiting spot."""
    moves_up_at: float = -math.inf
    """When it next looks for a better waiting spot."""
    planned_at: float = -math.inf
    """When a route to its goals was last searched for."""
    search_share: float = 1.0
    """Of the usual work, that the next such search may take."""
    sent_aside_at: float = -math.inf
    """When a spot out of somebody's way was last searched for it."""
    keeps_clear: set[int] = field(default_factory=set)
    """The spots on which it avoids waiting, for as long as it fails to get a route."""
    busy_since: float = math.inf
    """Since when it could not be moved."""

    def schedule(self, at: float = -math.inf) -> None:
        """Look at the plan at a given time, or at once."""
        self.plans_at = at

    def lead(self, plans_at: float) -> None:
        """The robot follows a plan. If that is new, it is planned at the given time."""
        self.is_led, self.plans_at = True, self.plans_at if self.is_led else plans_at

    def release(self) -> None:
        """The robot's skill steers."""
        self.is_led = False

    def schedule_check(self, at: float = -math.inf) -> None:
        self.checks_at = at
