# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells people who walk from those who stand. Nothing is kept of somebody who is out of sight."""

from __future__ import annotations

from dataclasses import dataclass

from muster.execution.skills import SensedPeople

MATCH_M = 0.4
"""[m] between two detections of one person, beyond what they can have walked."""
SMOOTHING_S = 0.25
STILL_M, STILL_S = 0.25, 0.8
"""Somebody who stays so near to a spot for so long stands."""


@dataclass(frozen=True)
class Track:
    """One person, in the map."""

    at: complex
    velocity: complex
    spot: complex
    since: float
    """They have stayed near `spot` since this time [s]."""


class PeopleTracks:
    """Of one robot. `top_speed` [m/s] is that of a person."""

    def __init__(self, top_speed: float) -> None:
        self.tracks: list[Track] = []
        self._top_speed, self._taken_at = top_speed, 0.0

    @property
    def standing(self) -> list[complex]:
        return [one.spot for one in self.tracks if self._taken_at - one.since >= STILL_S]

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
                self.tracks.append(Track(at, 0j, at, taken_at))
                continue
            old.remove(last)
            change = at - last.at - last.velocity * max(passed_s, 0.0)
            velocity = last.velocity + change / max(passed_s, SMOOTHING_S)
            velocity *= self._top_speed / max(abs(velocity), self._top_speed)
            stays = abs(at - last.spot) < STILL_M
            spot, since = (last.spot, last.since) if stays else (at, taken_at)
            self.tracks.append(Track(at, velocity, spot, since))
