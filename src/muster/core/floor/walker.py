# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the traffic controller knows of one robot: its floor, its goals and its place in queues."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from muster.core.floor.config import TRACK_M
from muster.core.floor.fences import Fence
from muster.core.floor.graph import FloorGraph
from muster.core.floor.holder import Holder
from muster.core.floor.messages import Evacuee, FloorReport, Intent
from muster.core.floor.planning.state import PlanState, Trip
from muster.core.queues import MOST_OVERTAKEN, STARVING, Rank, Urgency, rank
from muster.core.types import RobotId

LONG_STAY_S = 5.0
"""[s] of work at a goal from which others go round or wait aside, and do not queue behind it."""
QUEUES_M = 8.0
"""[m] from a station within which a robot that still walks is in its queue."""


@dataclass(eq=False)
class Walker(Holder):
    """Each field, and each field of its parts, is written by one file only."""

    can_make_room: bool = False
    intent: Intent | None = None
    evacuee: Evacuee | None = None
    goals: list[complex] = field(default_factory=list)
    path: list[complex] = field(default_factory=list)
    """Both as in the request, in the graph's plane."""
    urgency: Urgency = field(default_factory=Urgency)
    begun: int = 0
    """As in its report."""
    is_stalled: bool = False
    """It reports that it makes no progress."""
    overtaken_by: set[tuple[RobotId, float]] = field(default_factory=set)
    """The later requests that got a route to its goal while it waited."""
    waits_for: RobotId = ''
    lacks_voter: RobotId = ''
    """An absent member, for lack of which it was last kept out of an area without radio."""
    makes_room: bool = False
    trip: Trip = field(default_factory=Trip)
    state: PlanState = field(default_factory=PlanState)
    is_deadlocked: bool = False
    """It has stood for a while in a circle of robots that wait for each other."""
    is_stuck: bool = False
    """The monitor of progress does not expect it to get on soon."""
    extended_at: float = -math.inf
    """When it was last granted floor."""
    followed_at: float = -math.inf
    """When another robot last waited for it."""
    refused_for: tuple[object, ...] = ()
    """The state in which its next step was last found blocked."""
    matched: tuple[object, ...] = ()
    """The state in which its record in the ledger was last found to be right."""
    fences_met: tuple[Fence, ...] = ()
    """Those of its fences that its path or a plan has led into, so that its routes avoid them."""

    @property
    def is_on_track(self) -> bool:
        """What it holds is narrow, so a plan can begin at its end."""
        is_granted_wide = self.granted and self.granted[-1].room_m > TRACK_M
        return self.request.held.room_m <= TRACK_M and not is_granted_wide

    @property
    def is_at_rest(self) -> bool:
        """It holds only its spot, and is not about to walk on."""
        stays = self.is_stalled or not (self.goals or self.makes_room)
        return stays and len(self.request.held.centimetres) == 2

    @property
    def can_be_led(self) -> bool:
        """It would follow a plan."""
        is_willing = self.can_make_room or (self.state.is_led and bool(self.goals))
        is_busy = self.is_silent or self.request.is_working or self.is_towed
        return is_willing and self.is_on_track and not is_busy

    @property
    def stops(self) -> list[complex]:
        """The goals that its plan may lead to: none while it queues for a zone."""
        return [] if self.request.waits else self.goals

    @property
    def rank(self) -> Rank:
        """Its place in the queue for its goals."""
        return rank(self.urgency, self.trip.since, len(self.overtaken_by))

    @property
    def fence_room_m(self) -> float:
        """By which its routes stay outside a fence, with something to spare for rounding."""
        return self.room_m + self.margin_m + 0.02

    @property
    def stays_long(self) -> bool:
        return self.request.stay_s > LONG_STAY_S or self.pair is not None

    def take(self, report: FloorReport, graph: FloorGraph, asked_at: float) -> None:
        """Take what a robot wants, after the reservations have taken its request."""
        if self.is_disputed:
            self.goals, self.path, self.intent, self.can_make_room = [], [], None, False
            return
        request, self.intent, self.evacuee = report.request, report.intent, report.evacuee
        self.can_make_room, self.urgency = report.can_make_room, report.urgency or Urgency()
        self.path, self.begun = graph.line(request.path) if request.path else [], report.begun
        self.is_stalled = report.stall is not None
        goals = graph.line(request.goals) if request.goals else []
        if goals != self.goals[-len(goals) :]:
            self.trip, self.waits_for, self.overtaken_by = Trip(asked_at), '', set()
            self.state.schedule()
            self.state.schedule_check()
        self.goals = goals

    def wait_for(self, robot: RobotId) -> None:
        self.waits_for = robot

    def overtake(self, others: Iterable[Walker], asked_at: float) -> None:
        for other in others:
            other.overtaken_by.add((self.name, asked_at))

    def queue(self, team: Iterable[Walker], spacing_m: float) -> Iterator[Walker]:
        """The robots that wait for the spot on which this one stands without goals."""
        here = self.line[0]
        for one in () if self.goals else team:
            if one.stops and not one.is_silent and abs(one.stops[0] - here) < spacing_m:
                is_blocked = len(one.line) == 1 and one.waits_for == self.name
                if is_blocked or abs(one.line[0] - here) < QUEUES_M:
                    yield one

    def contender(self, team: Iterable[Walker], spacing_m: float) -> Urgency | None:
        """The claim of the first in that queue, for which the robot may have to step back."""
        if self.goals or not (queue := list(self.queue(team, spacing_m))):
            return None
        first = min(queue, key=lambda one: one.rank)
        return STARVING if len(first.overtaken_by) >= MOST_OVERTAKEN else first.urgency
