# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a body out of zones that it may not walk in, whatever its skill wants.

Skills say which way they are going (`SkillStep.path`). The guard sees from that which zone comes
next, so that the coordinator can ask for it in time, and tells the skill where to wait until it is
the robot's turn (`BodyView.wait_at`). A skill that does not listen is stopped at the zone's edge;
a body that stands in a zone which is not its own does not move at all.

A robot requests a zone a few metres before it. If the zone is taken, the robot waits outside, on a
spot that no other robot uses. Every 5 s it looks for a detour, and takes one that adds no more
distance than it could have walked during its wait. In a crowd, it accepts only shorter detours.

Robots that are heading for a dock have the highest priority in the queue. A robot that has already
passed a zone during its task moves up by one priority level, so that the floor between zones does
not fill up. A robot that has nothing more to do in a zone walks out; this is shown as the task
`make_way@aisle_12`.
"""

from __future__ import annotations

import dataclasses
import math

import numpy as np

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.progress.checker import ProgressChecker
from muster.core.site.zones import Zones
from muster.core.traffic.spots import Spots, ZoneSpot
from muster.core.types import Outcome, Pose2D, separation
from muster.core.waits import Wait, WaitKind
from muster.execution import speed_limit
from muster.execution.skills import BodyView, SkillStep, Twist2D

ASKS_M = 5.0
"""[m] before a zone at which it is asked for: so a body need not stop where nobody else is."""
QUEUES_M = 30.0
"""[m] up to which a body that is led to a waiting spot keeps its place in the queue."""
WAITS_M = 3.0
"""[m] before a zone from which on a body goes and waits, if the zone is not its own."""
YIELDS_AFTER_S, YIELDS_S, STANDS_M = 20.0, 1.5, 0.3
"""[s] of standing after which a body returns its zone, [s] for how long, and [m] that is no
walk."""
LOOKS_S = 1.5
"""[s] for which a command is taken to go on: a body needs some of it to come to a stop."""
LOOKS_M = 0.15
"""[m] for which it goes on at least. A creeping body would otherwise enter a zone by the error of
its pose."""
EDGE_M = 0.15
"""[m] before a zone at which a body that walks past it stops at the latest, and behind one
at which it has left it whatever the error of its pose."""


class ZoneGuard:
    """Serves one body."""

    def __init__(self, zones: Zones, spots: Spots | None = None) -> None:
        self.whereabouts = Whereabouts()
        """What the coordinator is to know. Replaced as a whole: read it on any thread."""
        self.wait_at: Pose2D | None = None
        """Where the skill is to wait, by what it did last."""
        self.spots = spots
        self._zones = zones
        self._spot = ZoneSpot(zones, spots)
        self._stands = ProgressChecker(STANDS_M)
        self._yields_until = -math.inf

    @property
    def queue(self) -> Wait | None:
        """The wait of a body that is sent to a waiting spot."""
        return None if self.wait_at is None else Wait(WaitKind.ZONE, self.whereabouts.zone)

    def stand(self, here: Pose2D, word: ClearZone, view: BodyView | None = None) -> None:
        """The body has no work."""
        self.wait_at = None
        self._spot.forget()
        zone, last = self._zones.at(here), self.whereabouts
        if not zone and last.is_inside and self._is_at_edge(here, here, last.zone):
            zone = last.zone
        zone = zone or self._coasts_into(here, word.zone, view)
        self.whereabouts = Whereabouts(zone, bool(zone), word.order)

    def let(
        self,
        step: SkillStep,
        here: Pose2D,
        word: ClearZone,
        view: BodyView | None = None,
        awaits_building: bool = False,
    ) -> SkillStep:
        """What the body may do of what its skill wants.

        Parameters
        ----------
        awaits_building : it stands for a door or a lift, so the next robot would do no better.
        """
        if not self._zones:
            return step
        speed = math.hypot(step.command.vx, step.command.vy)
        walks = speed > 0.0
        ahead = speed_limit.ahead(here, step.command, max(LOOKS_S * speed, LOOKS_M * walks))
        zone, metres = self._zones.at(here), math.inf
        # A body may stand on the edge if its walk was broken off, or has led through the zone.
        # One that waits for a door or a lift has stopped where it was meant to.
        is_broken_off = step.outcome not in (None, Outcome.SUCCEEDED)
        may_stand_on_edge = (is_broken_off or self.whereabouts.is_inside) and not awaits_building
        is_unsure = walks or step.path or may_stand_on_edge
        if is_unsure and not zone and self._is_at_edge(here, ahead, word.zone):
            zone = word.zone
        if not (zone or awaits_building) and (is_broken_off or not (walks or step.path)):
            zone = self._coasts_into(here, word.zone, view)
        is_inside = bool(zone)
        if not is_inside and (walks or step.path):
            way = (here, *step.path) if step.path else (here, ahead)
            zone, metres = self._zones.ahead(way, ASKS_M)
            if not zone and view is not None and view.is_led and self.whereabouts.zone:
                zone, metres = self._zones.ahead(way, QUEUES_M)
                zone = zone if zone == self.whereabouts.zone else ''
        may_yield = bool(word.zone) and not (is_inside or awaits_building)
        if view is not None and self._yields(may_yield, here, view):
            zone, metres = '', math.inf
        self.wait_at = None
        if zone != self.whereabouts.zone:
            self._spot.forget()
        if not is_inside and zone and zone != word.zone and metres < WAITS_M:
            refuge = self._zones.nearest_refuge(zone, here)
            self.wait_at = self._spot.near(refuge, here, view.neighbours if view else ())
        entered, room_m = (zone, 0.0) if is_inside else ('', math.inf)
        if walks and not is_inside:
            entered, room_m = self._zones.ahead((here, ahead), ASKS_M)
        is_passing = bool(step.path) and (entered != zone or self.wait_at is not None)
        self.whereabouts = Whereabouts(zone, is_inside, word.order)
        if entered in ('', word.zone):
            return step
        if is_passing and room_m > EDGE_M:  # it heads elsewhere, so it only needs to slow down
            share, wish = (room_m - EDGE_M) / separation(here, ahead), step.command
            slower = Twist2D(share * wish.vx, share * wish.vy, wish.wz)
            return dataclasses.replace(step, command=slower)
        turn = Twist2D(0.0, 0.0, 0.0 if is_inside else step.command.wz)
        return dataclasses.replace(step, command=turn).waiting(Wait(WaitKind.ZONE, entered))

    def follow(self, word: ClearZone) -> None:
        """The body carries a load behind its partner, who has the zones for both."""
        self.wait_at, self.whereabouts = None, Whereabouts('', False, word.order)

    def keep_for(self, follower: Pose2D, here: Pose2D, word: ClearZone) -> None:
        """Keep the zone until the body's follower has left it, unless the next one is due."""
        if word.zone and not self.whereabouts.is_inside and self.wait_at is None:
            behind = self._zones.at(follower) or self._zones.ahead((follower, here), math.inf)[0]
            if behind == word.zone:
                self.whereabouts = Whereabouts(word.zone, True, word.order)

    def _coasts_into(self, here: Pose2D, zone: str, view: BodyView | None) -> str:
        """Return the body's zone if it may get into that before it stands, or has done so since
        its last reading."""
        if view is None or not zone or self.whereabouts.zone != zone:
            return ''
        speed = math.hypot(view.velocity.vx, view.velocity.vy)
        metres = min(speed * (view.sensed_age_s + LOOKS_S), ASKS_M) if speed else 0.0
        way = here, speed_limit.ahead(here, view.velocity, metres)
        return zone if metres and self._zones.ahead(way, ASKS_M)[0] == zone else ''

    def _is_at_edge(self, here: Pose2D, ahead: Pose2D, zone: str) -> bool:
        """Whether a body is so near to its zone that it may truly be in it. It may have just left
        the zone, or have turned back before it."""
        if not (zone and self.whereabouts.zone == zone):
            return False
        (near,) = self._zones.at_points(np.array([(here.x, here.y)]), here.level, EDGE_M)
        return near == zone and not self._zones.ahead((here, ahead), ASKS_M, zone)[0]

    def _yields(self, holds_zone: bool, here: Pose2D, view: BodyView) -> bool:
        """A body that is led and stands before its zone returns it for a moment, because the
        robot that it waits for may need that zone in order to get out of the way."""
        now = view.now_s
        if self._stands.update(here, now, not (holds_zone and view.is_led)) > YIELDS_AFTER_S:
            self._yields_until = now + YIELDS_S
        return now < self._yields_until
