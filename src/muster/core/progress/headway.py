# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures how long one robot has made no progress.

A body that wants to walk makes progress by reaching floor that it has not paced yet. A body that
works on the spot makes progress when its skill reports more than ever before.

A robot that walks makes progress when it reaches new floor, so pacing up and down does not count.
A robot that works on the spot makes progress when its skill reports more `progress` than before. A
skill may stand to work anywhere on its path.
"""

from __future__ import annotations

import math
from collections import deque

from muster.core.progress.checker import ProgressChecker
from muster.core.types import Pose2D, separation

STRIDE_M = 1.0
"""[m] between two judgements of a body's track, and the radius of the spot that is judged."""
MOST_WALKED_M = 2.2
"""[m] of track on that spot, weighted by nearness, up to which it counts as progress. This allows
for two passes, so that a body may walk back out of a dead end."""
MOST_REMEMBERED = 2048
STANDS_M = 0.3
"""[m] within which a body has not moved between two aims."""


class Headway:
    """Belongs to one robot. Times are work time.

    Without `counts_aims`, a new aim is no progress by itself: it only lets the floor and the work
    count anew.
    """

    def __init__(self, counts_aims: bool = True) -> None:
        self.since = math.inf
        """When the robot last made progress; infinite while none is expected of it. Set it to
        infinity when the robot has nothing to do."""
        self.aimed_at = math.inf
        """When it turned to its present aim."""
        self._counts_aims = counts_aims
        self._aim: object = None
        self._aims_here: set[object] = set()
        """Those that it has had since it came to stand where it does."""
        self._spot, self._stride = ProgressChecker(STANDS_M), ProgressChecker(STRIDE_M)
        self._best = 0.0
        self._track: deque[tuple[Pose2D, float]] = deque(maxlen=MOST_REMEMBERED)
        """Points on the way to the present aim, each with the metres that have led to it."""
        self._earlier: deque[tuple[Pose2D, float]] = deque(maxlen=MOST_REMEMBERED)
        """Those on the way to earlier aims."""

    def note(
        self,
        aim: object,
        pose: Pose2D,
        share: float,
        now: float,
        waits: bool = False,
        repeats: bool = False,
    ) -> None:
        """Take the robot's state.

        Parameters
        ----------
        aim : identifies the attempt and its next goal. Another one counts as progress, unless the
            body has had it before and has not moved since.
        share : [0..1] of the work on the spot that is done. No rise counts while the body `waits`.
        repeats : the work has failed before, and has not got further since. Neither the share nor
            the floor then counts anew.
        """
        if self.since == math.inf or self._spot.has_left(pose):
            self._aims_here = {self._aim}
            self._spot.update(pose, now, restart=True)
            metres = separation(self._track[-1][0], pose) if self._track else STRIDE_M
            self._track.append((pose, min(STRIDE_M, metres)))
        if aim not in self._aims_here or self.since == math.inf:
            if len(self._aims_here) >= MOST_REMEMBERED:
                self._aims_here.clear()
            self._aims_here.add(aim)
            self._aim, self._best, self.aimed_at = aim, share, now
            self._earlier.extend(self._track)
            self._track.clear()
            if self.since == math.inf:
                self._earlier.clear()
            if self._counts_aims or self.since == math.inf:
                self._stride.update(pose, now, restart=True)
                self.since = now
        if share > self._best:
            self._best, self.since = share, self.since if waits or repeats else now
        if math.isfinite(pose.x + pose.y) and self._stride.has_left(pose):
            self._stride.update(pose, now)
            track = (*self._earlier, *self._track) if repeats else self._track
            gaps = ((separation(at, pose), m) for at, m in track if at.level == pose.level)
            walked_m = sum(m * (1 - gap / STRIDE_M) for gap, m in gaps if gap < STRIDE_M)
            self.since = now if walked_m <= MOST_WALKED_M else self.since

    def seconds(self, now: float) -> float:
        """[s] without progress."""
        return max(0.0, now - self.since)
