# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Zones with room for one robot: when a robot's body may walk in one, and when it steps out.

The body says which zone it is in, or has to pass next (`Whereabouts`). The robot then reserves
that zone, and its body waits outside, with nothing, until it may enter. It may walk in a zone only
while the ledger gives it the zone and the authority lease runs, as for docks (invariants I1 and
I6); where the lease lapses it stands still.

Robots can never wait for each other's zones: each has one at a time, and whoever has one needs
nothing else to leave it (docs/design/resources.md). So a robot that has nothing to do, or has to
wait for anything, does not tarry in a zone but makes way: it walks to the nearest refuge. It gives
a zone back when its body has said that it is outside, and knows that it may not enter any more.

A robot may find itself in a zone that is not its own: it was started there, or was lost and comes
back. It stands still, and is the next to have it, before all that wait outside.

A robot returns a zone when its body has reported both that it is outside and that it has seen the
withdrawal of permission. The first report alone could be older than the permission.

A robot that finds itself in a zone it does not hold, for example after a restart, stands still and
moves to the front of the zone's queue. A holder that has not yet entered yields to it.

Two robots can be inside at once, as when a pair sets its load down there. If the one that waits
blocks the holder, the holder ends its work and steps out, on the other side if it must. The same
goes for a holder on a landing, who cannot call the lift while the other stands in the cabin.
"""

from __future__ import annotations

import math

from msgspec.structs import replace

from muster.core.coordinator.base.claims import Claims
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.base.standstill import standstill
from muster.core.coordinator.execution.rest import Rest
from muster.core.ledger.commands import FreeResources, ReserveResources
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import ZONE, Reservation
from muster.core.ledger.task import Task
from muster.core.progress.recovery import STALL_S
from muster.core.queues import Urgency
from muster.core.types import Pose2D, Standing, TaskId, TaskSpec
from muster.core.waits import Wait

FIRST = 255
"""Priority of a robot on its way to a dock, say: as that of the most urgent task."""
BLOCKED_INSIDE = 'a teammate blocks its way through a zone'


class RightOfWay:
    """One robot's way through the zones."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, claims: Claims, outbox: Outbox
    ) -> None:
        self._me = config.me
        self._config = config
        self._ledger = ledger
        self._claims = claims
        self._outbox = outbox
        self._seen = Whereabouts()
        self._cleared = ''
        self._order = 0
        """Of the newest word to the body."""
        self.standstill: Wait | None = None
        self._must_tell = bool(ledger.duty.number)
        """The body may have been told otherwise in another squad."""
        self._permits: tuple[bool, bool, bool, TaskSpec | None] = True, False, False, None
        self._asked_for = ''
        self._passed: tuple[TaskId, int] | None = None
        """The newest attempt during which the body was in a zone."""
        self._over: set[int] = set()
        """Reservations that were given back, though the ledger still shows them."""
        self.must_turn_back = False
        """A robot that waits in the same zone has blocked this one's work."""
        self._refuge: Pose2D | None = None
        """The goal of the newest way out of the zone that the body is in, unless it is barred."""
        self._barred_refuge: Pose2D | None = None
        """One that lies behind a robot which waits in that zone, or behind a person."""
        self._set_out_at = -math.inf
        self._ways_made = 0
        """Counts on with the numbers of reservations, for the body may know some from a life in
        another squad."""
        self.rest = Rest()

    def sensed(self, whereabouts: Whereabouts) -> bool:
        """The body has told where it is among the zones; returns whether that is news."""
        if whereabouts.zone and whereabouts.zone not in self._config.zones.names:
            # The body still goes by an earlier version of the site.
            whereabouts = replace(whereabouts, zone='', is_inside=False)
        before, self._seen = self._seen, whereabouts
        if not whereabouts.is_inside:
            self.must_turn_back, self._refuge, self._barred_refuge = False, None, None
        return whereabouts != before

    def site_changed(self) -> None:
        """Forget a zone that the site has no more."""
        self.sensed(self._seen)

    @property
    def is_stuck(self) -> bool:
        """The body stands in a zone in which it may not walk."""
        return self._seen.is_inside and self._cleared != self._seen.zone

    @property
    def lacking_zone(self) -> str:
        """The zone that the body is in, unless the ledger gives it to this robot."""
        seen, mine = self._seen, self._ledger.reservation_of(self._me, ZONE)
        is_own = mine is not None and mine.is_granted and mine.names == (seen.zone,)
        return seen.zone if seen.is_inside and not is_own else ''

    def permit(
        self, may_retreat: bool, must_return: bool, people_go_first: bool, drive: TaskSpec | None
    ) -> None:
        """Set the fields of `ClearZone` with these names. The next `tick` tells the body."""
        permits = may_retreat, must_return, people_go_first, drive
        self._must_tell |= permits != self._permits
        self._permits = permits

    def tick(
        self,
        running: Running | None,
        is_present: bool,
        has_authority: bool,
        hold: Wait | None = None,
    ) -> None:
        """Bring reservation and body in line with what the body needs.

        Parameters
        ----------
        is_present : the ledger knows this life of this robot.
        hold : a station's reason for the body to stand.
        """
        wait = standstill(self._config, self._ledger) or hold
        if wait != self.standstill or self._must_tell:
            self.standstill, self._must_tell = wait, False
            self._tell()
        if not (self._config.zones or self._config.site_version):
            return
        if not is_present:
            self._clear('')
            return
        ledger, seen = self._ledger, self._seen
        if seen.is_inside and running is not None:
            self._passed = (running.task_id, running.attempt)
        self._over &= ledger.reservations.keys()
        mine = ledger.reservation_of(self._me, ZONE)
        is_wanted = mine is not None and mine.number not in self._over and self._wants(mine)
        may_pass = mine is not None and is_wanted and mine.is_granted and has_authority
        self._clear(seen.zone if may_pass else '')
        if mine is None:
            self._ask(running)
        elif not is_wanted and seen.heard == self._order:
            self._over.add(mine.number)
            self._claims.make(FreeResources(self._me, mine.number))

    def _wants(self, mine: Reservation) -> bool:
        """The body still needs what is reserved, and nobody needs it more."""
        seen = self._seen
        if mine.names != (seen.zone,):
            return False
        if seen.is_inside:
            return mine.is_granted or mine.is_inside
        return mine.standing is not Standing.IN_THE_WAY

    def _ask(self, running: Running | None) -> None:
        zone = self._seen.zone
        if zone != self._asked_for:
            self._asked_for = zone
            self._claims.withdraw(ReserveResources, ZONE)
        if not zone:
            return
        task_id, attempt = (running.task_id, running.attempt) if running else ('', 0)
        urgency = urgency_of(running, self._ledger)
        priority = urgency.priority
        if (task_id, attempt) == self._passed and not self._seen.is_inside:
            # Otherwise robots fill the floor between two zones until nobody can leave either.
            priority = min(priority + 1, FIRST)
        self._claims.make(
            ReserveResources(
                self._me,
                ZONE,
                (zone,),
                task_id,
                attempt,
                priority,
                self._seen.is_inside,
                deadline_s=urgency.deadline_s,
            )
        )

    def _clear(self, zone: str) -> None:
        if zone != self._cleared:
            self._cleared = zone
            self._tell()

    def _tell(self) -> None:
        self._order += 1
        self._outbox.clear(ClearZone(self._cleared, self._order, self.standstill, *self._permits))

    # Making way

    def should_step_out(self, next_task: Task | None) -> bool:
        """The body stands in a zone and would tarry there.

        Parameters
        ----------
        next_task : what the robot would begin, or stand ready for.
        """
        zone = self._seen.zone
        if not self._seen.is_inside:
            return False
        if next_task is None or next_task.awaits_others or self.must_turn_back:
            return True
        stops = next_task.spec.stops
        pose = self._config.roadmap.pose_of(stops[0]) if stops else None
        stays = pose is None or self._config.zones.at(pose) == zone
        mine = self._ledger.reservation_of(self._me, ZONE)
        return stays and (mine is None or mine.standing is not Standing.HAS)

    def step_out(self, here: Pose2D, now: float) -> Running | None:
        """What the body is to be at in order to make way; None while it may not walk."""
        zone = self._seen.zone
        mine = self._ledger.reservation_of(self._me, ZONE)
        if mine is None or self._cleared != zone or now < self.rest.until:
            return None
        if self._seen.is_riding:  # the nearest refuge is on the level where the ride ends
            return None
        self._ways_made = max(self._ways_made + 1, mine.number)
        refuge = min(self._config.zones.refuges(zone), key=lambda spot: self._cost(here, spot))
        self._refuge, self._set_out_at = refuge, now
        return walk(way_out_of(zone), self._ways_made, refuge, self._me, Errand.WAY_OUT)

    def _cost(self, here: Pose2D, refuge: Pose2D) -> float:
        """Return the distance, less that from a barred refuge. This is least on the other side."""
        distance, barred = self._config.roadmap.distance, self._barred_refuge
        metres = distance(here, refuge)
        return (
            metres if barred is None or metres == math.inf else metres - distance(barred, refuge)
        )

    def note_blocked(self, running: Running, now: float) -> None:
        """Take that a teammate has blocked the body for `STALL_S`, at a work time."""
        mine = self._ledger.reservation_of(self._me, ZONE)
        if not self._seen.is_inside or mine is None or mine.standing is not Standing.IN_THE_WAY:
            return
        if running.errand is not Errand.WAY_OUT:
            # The rules for recovery decide about work that an immobile robot blocks.
            self.must_turn_back |= running.blocker is None
        elif self._refuge and now - self._set_out_at > STALL_S:  # Earlier, it is the last walk's.
            self._refuge, self._barred_refuge = None, self._refuge

    def avoid_refuge(self, refuge: Pose2D) -> None:
        """Take that a person keeps the body from a refuge. If the other side is blocked too, the
        robot stays, so that an alert calls for help."""
        if self._seen.is_inside and self._barred_refuge is None:
            self._refuge, self._barred_refuge = None, refuge

    def reason_to_end_way_out(self) -> str:
        """Return why the walk to a refuge must end, or nothing."""
        return 'its exit is blocked' if self._barred_refuge and not self._refuge else ''


def urgency_of(running: Running | None, ledger: Ledger) -> Urgency:
    """What a robot claims in queues. An operator may have changed that since its task began."""
    if running is not None and running.errand is Errand.IDLE:
        return Urgency(0)
    if running is None or running.errand not in (None, Errand.WAY_AHEAD, Errand.MAKE_ROOM):
        return Urgency(FIRST)
    task = ledger.tasks.get(running.task_id)
    return Urgency.of(running.spec) if task is None else ledger.urgency_of(task)


def way_out_of(zone: str) -> TaskId:
    """The name under which a body makes way."""
    return f'make_way@{zone}'
