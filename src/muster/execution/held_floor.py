# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor that one body holds, and the limit that it sets to commands.

The body gives floor back by itself, behind it and when it stands. It gains floor only by a grant.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Sequence

from muster.core.floor import geometry
from muster.core.floor.config import SLIDES_M, TRACK_M, FloorConfig
from muster.core.floor.messages import Strip
from muster.core.types import Pose2D
from muster.execution.values import Twist2D

PASSED_M = 0.11
"""[m] from a point of the line at which the body has reached it."""
DISPLACED_M = 0.1
"""[m] outside its floor at which a body has been moved by something else."""
SHARES = (1.0, 0.85, 0.7, 0.55, 0.4, 0.25)
"""Of a command's speed, tried in turn."""
CORNER_M = 0.45
"""[m] from a corner within which a body may cut it."""


def stopping_point(config: FloorConfig, here: Pose2D, command: Twist2D) -> complex:
    """Where a body comes to rest if a command is its last."""
    velocity = complex(command.vx, command.vy)
    if not velocity:
        return complex(here.x, here.y)
    turn = command.wz * config.reaction_s / 2
    heading = velocity / abs(velocity) * cmath.rect(1.0, here.yaw + turn)
    return complex(here.x, here.y) + heading * config.stopping_m(abs(velocity))


class HeldFloor:
    """A line that begins at the body, and the room around it."""

    def __init__(self, config: FloorConfig, here: Pose2D) -> None:
        self.level = here.level
        self.line: list[complex] = []
        self.room_m = TRACK_M
        self._config = config
        self._place(here)

    @property
    def strip(self) -> Strip:
        return Strip.of(self.level, self.line, self.room_m)

    @property
    def is_wide(self) -> bool:
        return self.room_m > TRACK_M

    def take(self, strip: Strip, here: Pose2D, stops_at: complex) -> None:
        """Take a grant, if the body is on it and can stop on it."""
        line, at, ahead = strip.line, complex(here.x, here.y), self.line[1:] or self.line
        if strip.level != self.level:
            return
        for first in range(len(line)) if strip.room_m == self.room_m else ():
            if line[first : first + len(ahead)] == ahead:
                before = line[max(0, first - 1)]
                if geometry.to_segment(self.line[0], before, line[first]) < 0.03:
                    self.line += line[first + len(ahead) :]
                    return
        if max(geometry.to_line(point, line) for point in (at, stops_at)) <= strip.room_m:
            self.line, self.room_m = line, strip.room_m

    def follow(self, here: Pose2D, goal: complex | None) -> None:
        """Give back the floor behind the body, but not that of a goal which it has yet to
        reach."""
        at, line = complex(here.x, here.y), self.line
        if here.level != self.level or not geometry.is_within(at, line, self.room_m + DISPLACED_M):
            self._place(here)
            return
        while len(line) > 1:
            on_first = geometry.foot(at, *line[:2])
            on_second = geometry.foot(at, line[1], line[min(2, len(line) - 1)])
            onward_m = abs(at - on_second)
            is_past = on_first == line[1] and onward_m <= self.room_m
            is_at_corner = self.is_wide or abs(at - line[1]) < CORNER_M
            if is_at_corner and len(line) > 3:  # A corner may consist of several short segments.
                bend = geometry.prefix(line[1:], CORNER_M)
                onward_m = min(onward_m, geometry.to_line(at, bend))
            is_nearer = onward_m <= min(abs(at - on_first) - 0.005, self.room_m / 2)
            has_passed = abs(at - line[1]) < PASSED_M or is_past or (is_nearer and is_at_corner)
            if not has_passed or (line[1] == goal and len(line) > 2):
                line[0] = on_first if on_first != line[1] else line[0]
                return
            del line[0]

    def shrink(self, here: Pose2D) -> None:
        """Keep only the floor under a body that stands."""
        at = complex(here.x, here.y)
        if abs(at - self.line[-1]) > TRACK_M - 0.05:
            self.line = [self.track_point(here)]
        self.line, self.room_m = Strip.of('', self.line[-1:]).line, TRACK_M

    def track_point(self, here: Pose2D) -> complex:
        """Return the point nearest to the body around which the floor has room for a track."""
        at = complex(here.x, here.y)
        _, foot = geometry.nearest(at, self.line)
        offset, slack_m = at - foot, self.room_m - TRACK_M
        return foot + offset * min(1.0, slack_m / abs(offset)) if offset else foot

    def turn_back(self, trail: Strip) -> None:
        """Exchange the floor ahead for floor that the body has kept behind it."""
        self.line, self.room_m = trail.line, trail.room_m

    def lie(self, here: Pose2D) -> None:
        """Keep only the point at which a fallen body is."""
        has_slid = abs(complex(here.x, here.y) - self.line[0]) > SLIDES_M
        if len(self.line) > 1 or self.is_wide or has_slid:
            self._place(here)

    def shorten(self, metres: float) -> None:
        """Give back what lies beyond the first point that is at least so far ahead."""
        del self.line[len(geometry.prefix(self.line, metres)) :]

    def cut(self, metres: float) -> None:
        """Give back all that lies more than so far ahead, also the rest of a straight part."""
        if geometry.length(self.line) > metres + TRACK_M:
            *kept, end = geometry.prefix(self.line, metres)
            self.line = [*kept, *Strip.of('', [end]).line]

    def narrow_to(self, line: Sequence[complex]) -> bool:
        """Keep only a narrow track along a line, if that lies within the floor."""
        track = Strip.of('', line).line
        probes = [*track, *((a + b) / 2 for a, b in geometry.segments(track))]
        if any(geometry.to_line(at, self.line) > self.room_m - TRACK_M for at in probes):
            return False
        self.line, self.room_m = track, TRACK_M
        return True

    def stops_at(self, here: Pose2D, command: Twist2D) -> complex:
        """Where the body comes to rest if a command is its last."""
        return stopping_point(self._config, here, command)

    def allowed_share(self, here: Pose2D, command: Twist2D) -> float:
        """The share of a command's speed from which the body can still stop on its floor.

        A body that has drifted off its floor may walk back to it.
        """
        if not (command.vx or command.vy):
            return 1.0
        at, end = complex(here.x, here.y), self.stops_at(here, command)
        is_within, line, room_m = geometry.is_within, self.line, self.room_m
        if is_within(end, line, room_m) and is_within((at + end) / 2, line, room_m):
            return 1.0
        off_m = geometry.to_line(at, self.line)
        for share in SHARES:
            slower = Twist2D(share * command.vx, share * command.vy, command.wz)
            end = self.stops_at(here, slower)
            middle_m, end_m = (geometry.to_line(x, self.line) for x in ((at + end) / 2, end))
            if max(middle_m, end_m) <= self.room_m or end_m < middle_m < off_m:
                return share
        return 0.0

    def _place(self, here: Pose2D) -> None:
        at = complex(here.x, here.y) if math.isfinite(here.x + here.y) else 0j
        self.level, self.line, self.room_m = here.level, Strip.of('', [at]).line, TRACK_M
