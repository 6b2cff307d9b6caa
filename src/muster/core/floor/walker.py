# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the traffic controller knows of one robot."""

from __future__ import annotations

import math
from dataclasses import dataclass, field

from muster.core.floor import geometry
from muster.core.floor.carrying.pair import Pair
from muster.core.floor.config import TRACK_M
from muster.core.floor.geometry import Box
from muster.core.floor.messages import (
    UNKNOWN_LEVEL,
    Doubt,
    Evacuee,
    FloorRequest,
    Footprint,
    Intent,
    Strip,
)
from muster.core.queues import Rank, Urgency, rank
from muster.core.types import RobotId

LONG_STAY_S = 5.0
"""[s] of work at a goal from which others go round or wait aside, and do not queue behind it."""


@dataclass(eq=False)
class Walker:
    """One robot. Until it is heard, its request only says where the ledger has it."""

    name: RobotId
    request: FloorRequest
    heard_at: float
    is_vehicle: bool = False
    """It drives only from node to node, and does not stop when it falls silent."""
    is_silent: bool = False
    can_make_room: bool = False
    intent: Intent | None = None
    evacuee: Evacuee | None = None
    goals: list[complex] = field(default_factory=list)
    path: list[complex] = field(default_factory=list)
    """Both as in the request, in the graph's plane."""

    number: int = 0
    """Of the newest grant."""
    granted: tuple[Strip, ...] = ()
    """The floor of grants that the robot has not acknowledged."""
    shapes: list[tuple[list[complex], float]] = field(default_factory=list)
    """The lines and rooms of all floor that it may be on."""
    box: Box = (0.0, 0.0, 0.0, 0.0)
    """Around those."""
    was_recorded: bool = False
    """The ledger has had a record of it since its last report. If that record is gone, an operator
    has cleared its floor."""
    doubt: Doubt | None = None
    footprint: Footprint = field(default_factory=Footprint)
    """As it last reported, or as the ledger has it."""
    extra_m: float = 0.0
    """By how much that radius exceeds the team's default; negative for a smaller body."""
    pair: Pair | None = None
    """While it holds the floor under a load, together with another robot."""
    is_disputed: bool = False
    """Its first pose is not accepted, so its request still says where the ledger has it."""
    is_recalled: bool = False
    is_deadlocked: bool = False
    """It has stood for a while in a circle of robots that wait for each other."""
    is_stuck: bool = False
    """The monitor of progress does not expect it to get on soon."""

    is_led: bool = False
    """It follows a planned route. Otherwise its skill steers."""
    must_steer_until: float = -math.inf
    """Until when no route is looked for, because the graph has none."""
    wants_since: float = 0.0
    """When it asked for its present goals."""
    urgency: Urgency = field(default_factory=Urgency)
    begun: int = 0
    """As in its report."""
    overtaken_by: set[tuple[RobotId, float]] = field(default_factory=set)
    """The later requests that got a route to its goal while it waited."""
    plans_at: float = -math.inf
    """When its plan is next looked at."""
    checks_at: float = -math.inf
    """When it is next checked whether its skill may steer."""
    waits_for_goals: list[complex] = field(default_factory=list)
    """The goals for which its plan leads to a waiting spot."""
    moves_up_at: float = -math.inf
    """When it next looks for a better waiting spot."""
    planned_at: float = -math.inf
    """When a route to its goals was last searched for."""
    search_share: float = 1.0
    """Of the usual work, that the next such search may take."""
    reviews: int = 0
    has_new_routes: bool = False
    """A lane was opened or an obstacle is gone since its plan was last looked at."""
    sent_aside_at: float = -math.inf
    """When a spot out of somebody's way was last searched for it."""
    yielded_s: float = 0.0
    """By how much its present plan has been delayed in favour of others."""
    fails_since: float = math.inf
    keeps_clear: set[int] = field(default_factory=set)
    """The spots on which it avoids waiting, for as long as it fails to get a route."""
    busy_since: float = math.inf
    """Since when it could not be moved."""
    makes_room: bool = False
    is_beside: bool = False
    waits_for: RobotId = ''
    extended_at: float = -math.inf
    """When it was last granted floor."""
    followed_at: float = -math.inf
    """When another robot last waited for it."""
    refused_for: tuple[object, ...] = ()
    """The state in which its next step was last found blocked."""
    matched: tuple[object, ...] = ()
    """The state in which its record in the ledger was last found to be right."""

    @property
    def margin_m(self) -> float:
        return self.doubt.margin_cm / 100 if self.doubt else 0.0

    @property
    def strips(self) -> tuple[Strip, ...]:
        """All floor that it may be on. What it holds is left out if a grant includes it."""
        held, granted = self.request.held, self.granted
        if not granted:
            return (held,)
        return granted if any(_includes(x, held) for x in granted) else (held, *granted)

    @property
    def is_towed(self) -> bool:
        """It follows its mate, whose plan covers both."""
        return self.pair is not None and self.pair.follower is self

    @property
    def room_m(self) -> float:
        """The room around its planned steps."""
        return TRACK_M + self.extra_m

    @property
    def may_be_anywhere(self) -> bool:
        return self.request.held.level == UNKNOWN_LEVEL

    @property
    def is_acknowledged(self) -> bool:
        """It has seen the newest grant, so its own report says what it holds."""
        return self.request.number >= self.number

    @property
    def is_on_track(self) -> bool:
        """What it holds is narrow, so a plan can begin at its end."""
        is_granted_wide = self.granted and self.granted[-1].room_m > TRACK_M
        return self.request.held.room_m <= TRACK_M and not is_granted_wide

    @property
    def can_be_led(self) -> bool:
        """It would follow a plan."""
        is_willing = self.can_make_room or (self.is_led and bool(self.goals))
        is_busy = self.is_silent or self.request.is_working or self.is_towed
        return is_willing and self.is_on_track and not is_busy

    @property
    def stops(self) -> list[complex]:
        """The goals that its plan may lead to: none while it queues for a zone."""
        return [] if self.request.waits else self.goals

    @property
    def rank(self) -> Rank:
        """Its place in the queue for its goals."""
        return rank(self.urgency, self.wants_since, len(self.overtaken_by))

    @property
    def stays_long(self) -> bool:
        return self.request.stay_s > LONG_STAY_S or self.pair is not None


def _includes(strip: Strip, other: Strip) -> bool:
    """Whether another strip is a part of a strip's line."""
    if strip.level != other.level or strip.room_cm < other.room_cm:
        return False
    line, (first, *rest) = strip.line, other.line
    return any(
        line[n + 1 : n + 1 + len(rest)] == rest and geometry.to_segment(first, a, b) < 0.03
        for n, (a, b) in enumerate(geometry.segments(line))
    )
