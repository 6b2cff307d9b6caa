# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures the progress of one body by its true pose."""

from __future__ import annotations

from muster.core.types import Pose2D, separation

STRIDE_M = 0.7
PASSES = 4
"""Walks over the same floor that count as progress, for one piece of work."""
MOVED_M = 0.05
"""[m] between two looks from which a body walks."""


class Track:
    """Belongs to one robot or vehicle."""

    def __init__(self, pose: Pose2D) -> None:
        self.pose = self.heard_pose = pose
        """Where it is, and where it was when the team could last hear it."""
        self.lost_pose = pose
        """Where it was last heard before its latest silence."""
        self.seen_on = {pose.level: 0.0}
        """When it was last on each level."""
        self.work: object = None
        """Identifies its task and step, but not the attempt: a new attempt is no progress."""
        self.stalled_s = 0.0
        """[s] that it has spent on this work since it last got on."""
        self.cut_off_s = 0.0
        """[s] of those in which it had no majority, and so could not work."""
        self.advanced_at = 0.0
        self.moved_at = self.heard_at = 0.0
        self.lives = 1
        """How often its process has been started."""
        self.worked_s = 0.0
        """[s] of this attempt that have counted as work on the spot."""
        self.share = self.battery = 0.0
        self.attempt: object = None
        self._marks = [pose]
        self._loads: set[tuple[object, object]] = set()

    def note(self, work: object, pose: Pose2D, now: float, period_s: float) -> None:
        """Take one look. Without work, the body keeps its record, in case that work returns."""
        if separation(self.pose, pose) > MOVED_M:
            self.moved_at = now
        self.pose, self.seen_on[pose.level] = pose, now
        if work is None:
            return
        self.stalled_s += period_s
        if work != self.work:
            self.work, self._marks, self.stalled_s, self.cut_off_s = work, [pose], 0.0, 0.0
        if separation(self._marks[-1], pose) > STRIDE_M:
            if sum(separation(x, pose) < STRIDE_M for x in self._marks) <= 2 * PASSES:
                self.advance(now)
            self._marks.append(pose)

    def hold(self, load: object, now: float) -> None:
        """Picking a load up is progress, but only once for each piece of work."""
        if load and (self.work, load) not in self._loads:
            self._loads.add((self.work, load))
            self.advance(now)

    def advance(self, now: float) -> None:
        """The work has got on."""
        self.advanced_at, self.stalled_s, self.cut_off_s = now, 0.0, 0.0
