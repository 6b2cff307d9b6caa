# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Has a body look for a remembered person who keeps it from walking on.

The body turns towards their place. If that shows neither them nor free floor, it creeps back over
the floor that it has just walked. After that its skill may go round, and an alert tells if the
body stays held up. A pair with a load, and a body that a person drives, do not look by themselves.
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass

from muster.core.floor import geometry
from muster.core.floor.people import CREEP_SPEED
from muster.core.progress.checker import ProgressChecker
from muster.core.types import Pose2D
from muster.execution.people.memory import SAME_M
from muster.execution.route_follower import TURN_GAIN, TURN_LIMIT
from muster.execution.route_obstacles import things_ahead
from muster.execution.seen_floor import Remembered
from muster.execution.skills import BodyView, SkillStep
from muster.execution.values import Hindered, Twist2D, replace

NEAR_M, IN_WAY_M = 2.0, 0.9
"""[m] from the body and from its path within which somebody may be what holds it up."""
STANDS_S, DITHERS_S = 1.0, 6.0
"""[s] without any motion, or without getting anywhere, after which a body is held up."""
UNSEEN_S = 3.0
"""[s] after which somebody's place is worth another look."""
FACES_RAD, LEAST_TURN = 0.12, 0.3
ASIDE_RAD = 0.5
"""[rad] from the middle of a picture, beyond which a turn shows more of somebody."""
BACK_M, WALKED_S = 1.2, 30.0
"""[m] that a body creeps back at most, over floor that it has walked within so many [s]."""
TRAIL_M = 0.15
"""[m] between two points of that floor."""
AIM_M = 0.3
"""[m] back along that floor at which a body aims. Its last step may have been one to the side, and
retracing that would not lead away from the person."""
MOST_S, AGAIN_S = 30.0, 60.0
"""[s] that one look may take, and after which one that has shown nothing is repeated."""
STRAIGHT_M = 3.0
"""[m] in the direction of its command that a skill without a path is taken to want."""


@dataclass
class _Look:
    person: Remembered
    began_at: float
    moved_at: float
    back: list[complex]
    """The points over which the body may still creep back."""
    creeps: bool = False


class Lookout:
    """Serves one body. Times are those of the site."""

    def __init__(self) -> None:
        self.way: Sequence[complex] = ()
        """The path that the body last wanted to walk."""
        self.waits_for: complex | None = None
        """The place of somebody who holds the body up, and which no look has shown."""
        self._held_at, self._wanted_at = 0j, -math.inf
        self._look: _Look | None = None
        self._in_vain: dict[complex, float] = {}
        """When the last look at each place ended."""
        self._trail: deque[tuple[complex, float]] = deque(maxlen=round(BACK_M / TRAIL_M) + 1)
        self._motion, self._headway = ProgressChecker(0.1, 0.3), ProgressChecker(0.4)

    @property
    def is_looking(self) -> bool:
        return self._look is not None

    def see(self, view: BodyView, now: float) -> None:
        """Note where the body is, and drop what concerns people who are no longer remembered."""
        here, trail = complex(view.pose.x, view.pose.y), self._trail
        if trail and abs(here - trail[0][0]) > BACK_M / 2:
            trail.clear()  # It was carried, or located anew.
        if self._look is None and (not trail or abs(here - trail[0][0]) >= TRAIL_M):
            trail.appendleft((here, now))
        self._in_vain = {
            one.at: when for at, when in self._in_vain.items() if (one := _same(at, view))
        }
        if self._look is not None:
            if (person := _same(self._look.person.at, view)) is None:
                self.rest()
            else:
                self._look.person = person
        has_got_on = abs(here - self._held_at) > NEAR_M
        if self.waits_for is not None and (has_got_on or _same(self.waits_for, view) is None):
            self.waits_for = None

    def follow(self, step: SkillStep, here: Pose2D) -> None:
        """Note where a step leads, if anywhere."""
        if step.path:
            on_level = itertools.takewhile(lambda at: at.level in ('', here.level), step.path)
            self.way = [complex(at.x, at.y) for at in on_level]
        elif velocity := complex(step.command.vx, step.command.vy):
            ahead = velocity / abs(velocity) * cmath.rect(STRAIGHT_M, here.yaw)
            self.way = [complex(here.x, here.y) + ahead]

    def rest(self) -> None:
        """End the look under way, and count anew for how long the body is held up."""
        if self._look is not None and self._look.creeps:
            self._trail.clear()
        self._look, self._motion.since, self._headway.since = None, math.inf, math.inf

    def plan(self, step: SkillStep, view: BodyView, slowed_m: float, now: float) -> SkillStep:
        """Replace the step of a body that is to look.

        Parameters
        ----------
        slowed_m : within which a person may be what has slowed the body; 0 if nobody has.
        """
        if self._look is None:
            self._begin(step, view, slowed_m, now)
        if (look := self._look) is None:
            return step
        if (command := self._command(look, view, now)) is None:
            self._in_vain[look.person.at] = now
            self.rest()
            return step
        return replace(step, command=command, path=(), stops=(), obstacle=None)

    def _begin(self, step: SkillStep, view: BodyView, slowed_m: float, now: float) -> None:
        here, command = complex(view.pose.x, view.pose.y), step.command
        line = geometry.prefix([here, *self.way], NEAR_M)

        def is_in_way(at: complex) -> bool:
            is_near = abs(at - here) < NEAR_M and geometry.is_within(at, line, IN_WAY_M)
            return is_near or abs(at - here) < slowed_m

        is_led = view.is_led and bool(step.path) and geometry.length(line) > 2 * TRAIL_M
        wants = bool(command.vx or command.vy or slowed_m or is_led)
        if wants := wants or isinstance(command, Hindered):
            self._wanted_at = now
        is_idle = now - self._wanted_at > STANDS_S  # A skill may pause between two tries.
        still_s = self._motion.update(view.pose, now, is_idle)
        if self._headway.update(view.pose, now, is_idle) < DITHERS_S and still_s < STANDS_S:
            return
        if not wants:
            return
        places = {one.at for one in view.remembered}
        seen = (complex(at.x, at.y) for at in (view.people.poses if view.people else ()))
        others = [at for at in seen if at not in places and is_in_way(at)]
        for one in sorted(view.remembered, key=lambda x: abs(x.at - here)):
            if not is_in_way(one.at) or (one.is_hidden and abs(one.at - here) > IN_WAY_M):
                continue
            # One on the line of sight may be the same person, cut off by the picture's edge.
            apart = [at for at in others if not geometry.is_within(at, (here, one.at), SAME_M)]
            may_be_cut = apart != others and abs(_bearing_error(one, view)) > ASIDE_RAD
            is_recent = one.unseen_s < UNSEEN_S and not may_be_cut
            if is_recent or any(abs(at - here) < abs(one.at - here) for at in apart):
                return
            if one.at in self._in_vain and self.waits_for is None:
                self.waits_for, self._held_at = one.at, here
            if now - self._in_vain.get(one.at, -math.inf) > AGAIN_S:
                self._look = _Look(one, now, now, self._way_back(one.at, here, now))
                return

    def _way_back(self, person: complex, here: complex, now: float) -> list[complex]:
        """Return the floor just walked, as far as it leads away from somebody."""
        points, metres = [], abs(person - here) - TRAIL_M / 2
        for at, when in self._trail:
            if now - when > WALKED_S or abs(person - at) < metres:
                break
            points.append(at)
            metres = abs(person - at)
        return points

    def _command(self, look: _Look, view: BodyView, now: float) -> Twist2D | None:
        """Return None once the look has shown nothing."""
        here, yaw, person = complex(view.pose.x, view.pose.y), view.pose.yaw, look.person
        error = _bearing_error(person, view)
        rate = min(max(TURN_GAIN * abs(error), LEAST_TURN), TURN_LIMIT)
        turn = math.copysign(rate, error) if abs(error) > FACES_RAD else 0.0
        while look.back and abs(look.back[0] - here) < (AIM_M if look.back[1:] else TRAIL_M / 2):
            del look.back[0]
        if look.back and things_ahead(view, [here, *look.back]):
            look.back = []
        has_waited = now - look.moved_at > person.answers_s
        look.creeps |= has_waited and bool(look.back)
        velocity = 0j
        if look.creeps and look.back:
            velocity = cmath.rect(CREEP_SPEED, cmath.phase(look.back[0] - here) - yaw)
        if now - look.began_at > MOST_S or (has_waited and not velocity):
            return None
        if velocity or turn:
            look.moved_at = now
        return Twist2D(velocity.real, velocity.imag, turn)


def _bearing_error(person: Remembered, view: BodyView) -> float:
    """[rad] by which the body must turn to have somebody in the middle of its picture."""
    offset = person.at - complex(view.pose.x, view.pose.y)
    return cmath.phase(offset * cmath.rect(1.0, -view.pose.yaw - person.bearing))


def _same(at: complex, view: BodyView) -> Remembered | None:
    """The place of somebody who is still partly in view moves a little with every picture."""
    near = (one for one in view.remembered if abs(one.at - at) < SAME_M)
    return min(near, key=lambda one: abs(one.at - at), default=None)
