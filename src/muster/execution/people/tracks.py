# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells people who walk from those who stand. Nothing is kept of somebody who is out of sight."""

from __future__ import annotations

import math
from dataclasses import dataclass

from muster.execution.skills import SensedPeople

MATCH_M = 0.4
"""[m] between two detections of one person, beyond what they can have walked."""
SMOOTHING_S = 0.25
STILL_M, STILL_S = 0.25, 0.8
"""Somebody who stays so near to a spot for so long stands."""
WALKING_SPEED = 0.2
"""[m/s] from which a person walks."""
MOST_SCATTER_M, SCATTER_S = 0.2, 1.0
"""The largest scatter of a track, and the time constant with which it fades."""
COURSE_S = 4.0
"""[s] for which a person is expected to walk straight on, or to wait for a robot in their way."""
HELD_UP_M = 1.3
"""[m] from a robot within which a person who stops may be waiting for it."""


@dataclass(frozen=True)
class Track:
    """One person, in the map."""

    at: complex
    velocity: complex
    spot: complex
    since: float
    """They have stayed near `spot` since this time [s]."""
    heading: complex = 0j
    """The direction in which they last walked, as a unit vector; 0 if that was not seen."""
    scatter_m: float = 0.0
    """By how much recent detections have missed their predictions, by noise or sudden steps."""
    was_walking: bool = False
    """They were seen to walk, and have not stood since. A low `velocity` does not show that they
    stand: the detected place jumps, and then barely moves, when their feet leave a picture."""
    came_by: complex = 0j
    """The step by which they reached `spot`. Unlike `heading`, noise does not turn it."""


class PeopleTracks:
    """Of one robot. `top_speed` [m/s] is that of a person."""

    def __init__(self, top_speed: float) -> None:
        self.tracks: list[Track] = []
        self._top_speed, self._taken_at = top_speed, 0.0

    @property
    def standing(self) -> list[complex]:
        return [one.spot for one in self.tracks if self.stood_s(one) >= STILL_S]

    def stood_s(self, person: Track) -> float:
        """Return for how long somebody has stayed on their spot."""
        return self._taken_at - person.since

    def course(self, person: Track, robot: complex) -> tuple[complex, complex]:
        """Return where a person is, and where they will soon be if a robot lets them."""
        if abs(person.velocity) > WALKING_SPEED:
            return person.at, person.at + person.velocity * COURSE_S
        has_paused = self.stood_s(person) < COURSE_S
        is_held_up = has_paused and abs(robot - person.at) < HELD_UP_M
        return person.at, person.at + 2 * HELD_UP_M * is_held_up * person.heading

    def update(self, people: SensedPeople | None, now: float) -> None:
        """Take what is sensed at present, which may be the same as before."""
        if people is None:
            self.tracks = []
            return
        points, taken_at = [complex(at.x, at.y) for at in people.poses], now - people.age_s
        passed_s, old = taken_at - self._taken_at, list(self.tracks)
        if passed_s < 0.01 and points == [one.at for one in old]:
            return
        self._taken_at, self.tracks = taken_at, []
        for at in points:
            last = min(old, key=lambda one: abs(one.at - at), default=None)
            if last is None or abs(last.at - at) > MATCH_M + self._top_speed * passed_s:
                was_walking = last is not None and last.was_walking
                self.tracks.append(Track(at, 0j, at, taken_at, was_walking=was_walking))
                continue
            old.remove(last)
            change = at - last.at - last.velocity * max(passed_s, 0.0)
            velocity = last.velocity + change / max(passed_s, SMOOTHING_S)
            velocity *= self._top_speed / max(abs(velocity), self._top_speed)
            stays = abs(at - last.spot) < STILL_M
            spot, since = (last.spot, last.since) if stays else (at, taken_at)
            if taken_at - passed_s - since < STILL_S <= taken_at - since:
                spot = at  # They have come to rest, somewhat beyond where they slowed down.
            walks = abs(velocity) > WALKING_SPEED
            heading = velocity / abs(velocity) if walks else last.heading
            was_walking = (walks or last.was_walking) and taken_at - since < STILL_S
            faded_m = last.scatter_m * math.exp(-max(passed_s, 0.0) / SCATTER_S)
            scatter_m = min(max(abs(change), faded_m), MOST_SCATTER_M)
            came_by = last.came_by if stays else at - last.spot
            self.tracks.append(
                Track(at, velocity, spot, since, heading, scatter_m, was_walking, came_by)
            )
