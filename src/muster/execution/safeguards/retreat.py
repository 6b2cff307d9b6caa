# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a body back into radio coverage, on floor that it has kept for that.

The same walk ends a stay in a marked area, and leads out of a marked lift. It executes no task,
and stays within the distance, speed and time of the coordinator's `OfflinePermit`.

With `retreat_m`, a robot rides an unmarked lift only if the leader hears it from inside the cabin,
and otherwise steps out again. A retreat stops for what it senses, and before doors that it does
not know to be open.
"""

from __future__ import annotations

import itertools
import math

from muster.core.coordinator.base.effects import OfflinePermit
from muster.core.floor import geometry
from muster.core.floor.config import LAPSE_S, TRACK_M
from muster.core.floor.messages import Strip
from muster.core.radio import RETREAT_AFTER_S, RETREAT_SPEED, SPARE_S
from muster.core.site.local_rules import RADIO_MARGIN_M, Rulebook
from muster.core.types import Pose2D, separation
from muster.execution.held_floor import HeldFloor
from muster.execution.route_follower import RESTS_M
from muster.execution.safeguards.trail import Trail
from muster.execution.skills import BodyView, SkillStep

EARLIER_S = 1.5
"""[s] before its last answered report to which a body goes back. A radio keeps its link farther
into a dead spot than where it finds the link again."""
DONE_S = 1.0
"""[s] without work or floor after which a body leaves a marked area."""
EDGE_M = 1.7
"""[m] from the end of a retreat within which the radio returns if a dead spot was the cause."""
ONWARD_M = 0.6
"""[m] that a body walks on after its radio has returned."""


class Retreat:
    """Belongs to one body. Times are steady."""

    def __init__(self) -> None:
        self.is_on = False
        self.is_outranked = False
        """A higher row of the coordinator's table of activities has the body, so it stands."""
        self.speed = math.inf
        """[m/s] that the body may not exceed at present."""
        self.lift_exit: Strip | None = None
        """The floor that the body needs to leave the marked lift ahead."""
        self.dead_spot: Pose2D | None = None
        """Where the body has just retreated from, until the leader has heard of it."""
        self._trail = Trail()
        self._granted_exit: Strip | None = None
        self._turned_at: Pose2D | None = None
        self._turned_at_mark = False
        """The site marks that place as without radio, so it is no news."""
        self._last_spot: Pose2D | None = None
        self._walked_at = self._busy_at = self._found_at = self._covered_at = -math.inf

    @property
    def kept(self) -> tuple[Strip, ...]:
        """The floor that the body keeps besides its strip."""
        return tuple(filter(None, (self._trail.strip, self._granted_exit)))

    def take_exit(self, strip: Strip | None) -> None:
        """Take the exit that has come with a new grant."""
        self._granted_exit = strip or self._granted_exit

    def look_ahead(self, step: SkillStep, level: str, book: Rulebook, has_zone: bool) -> None:
        """Find the exit of the next lift on a path. Do not call it during a ride."""
        beyond = list(itertools.dropwhile(lambda at: at.level in ('', level), step.path))
        self.lift_exit = _exit_along(beyond, book) if beyond and has_zone else None
        if self.lift_exit is None:
            self._granted_exit = None

    def update(
        self,
        permit: OfflinePermit | None,
        held: HeldFloor,
        view: BodyView,
        book: Rulebook,
        is_busy: bool,
        is_riding: bool,
        now: float,
    ) -> None:
        """Follow the body, and begin or end the walk. It then is the line of `held`.

        Parameters
        ----------
        is_busy : the body has an attempt that does not wait for floor.
        """
        here, at = view.pose, complex(view.pose.x, view.pose.y)
        is_offline = permit is not None and now >= permit.contact_at + LAPSE_S
        self.speed = permit.speed if permit and (is_offline or self.is_on) else math.inf
        if not is_offline and self._turned_at is not None:
            must_repeat = view.is_holding or (permit is not None and permit.is_new_leader)
            self._note_contact(self._turned_at, held, here, must_repeat, now)
        if permit is None or permit.contact_at > self._found_at + LAPSE_S:
            self.dead_spot = None
        if permit is None or now >= permit.until or view.is_fallen:
            self.is_on, self._granted_exit = False, None
            self._trail.lay(None, now)
            return
        if self.is_on:
            self._walked_at = now
            self.is_on = len(held.line) > 1 or abs(held.line[0] - at) > 1.5 * RESTS_M
            self.is_on &= is_offline or not self.is_outranked
            return
        if self._granted_exit is not None and self._granted_exit.level == here.level:
            self._trail.lay(self._granted_exit, now)
            self._granted_exit = None
        is_inside = book.without_radio_at(here.level, at, RADIO_MARGIN_M) is not None
        if not (permit.is_crossing and is_inside):  # Whatever it hears in there may not last.
            self._covered_at = permit.contact_at
        since = self._covered_at - EARLIER_S
        self._trail.follow(here.level, held.track_point(here), since, permit.metres, now)
        self._busy_at = now if is_busy else self._busy_at
        if not is_offline or is_riding or (trail := self._trail.strip) is None:
            return
        is_due = now >= permit.contact_at + RETREAT_AFTER_S
        if permit.is_crossing:
            needed_s = SPARE_S + trail.length_m / min(RETREAT_SPEED, permit.speed)
            is_done = now - self._busy_at > (DONE_S if is_inside else RETREAT_AFTER_S)
            is_due = is_done or now + needed_s >= permit.until
        if is_due and not self.is_outranked:
            self.is_on, self._turned_at, self._turned_at_mark = True, here, is_inside
            held.turn_back(trail)
            self._trail.lay(None, now)

    def _note_contact(
        self, turned_at: Pose2D, held: HeldFloor, here: Pose2D, must_repeat: bool, now: float
    ) -> None:
        """The radio has returned. If that is where it was lost, the place was the cause.

        A gap can look the same by chance, so a body with a load tries a second time. So does
        one whose team had no leader meanwhile.
        """
        is_at_edge = geometry.length(held.line) < EDGE_M and now - self._walked_at < LAPSE_S
        if is_at_edge and separation(turned_at, here) > TRACK_M and not self._turned_at_mark:
            last, self._last_spot = self._last_spot, turned_at
            if not must_repeat or (last is not None and separation(last, turned_at) < EDGE_M):
                self.dead_spot, self._found_at = turned_at, now
        self._turned_at = None
        held.line = Strip.of('', geometry.prefix(held.line, ONWARD_M)).line


def _exit_along(path: list[Pose2D], book: Rulebook) -> Strip | None:
    """Return the first part of a path from a lift's cabin, up to where there is radio again."""
    level = path[0].level
    line = [complex(x.x, x.y) for x in itertools.takewhile(lambda x: x.level == level, path)]
    for count in range(math.ceil(geometry.length(line) / RADIO_MARGIN_M) + 1):
        part = geometry.prefix(line, count * RADIO_MARGIN_M)
        if book.without_radio_at(level, part[-1], RADIO_MARGIN_M) is None:
            return Strip.of(level, part, TRACK_M) if count else None
    return None
