# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The names of a body's inputs, and what all of them need from their driver."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from muster.core.health.stamp_age import StampAge

ODOMETRY, BATTERY, IS_HOLDING = 'odom', 'battery', 'is_holding'
NEIGHBOURS, PEOPLE, OBJECTS, SIGHTINGS = 'neighbours', 'people', 'objects', 'sightings'
IS_FALLEN, IS_SITTING, LEVEL = 'is_fallen', 'is_sitting', 'level'
SCAN, POINTS, BODY_LIMITS = 'scan', 'points', 'limits'
"""Each input has the name of its topic, as in a team file's `sensors`."""
INFERENCE = 'inference/'
"""How the source of a ladder's limits begins. The name of the ladder follows."""


@dataclass(frozen=True)
class Setup:
    """A driver's clocks and settings. Any thread may call these functions."""

    time: Callable[[], float]
    """[s] on a clock that never jumps, and passes as fast as the site's time."""
    work_time: Callable[[], float]
    """[s] on the steady clock, except that it keeps pace with a slow simulator."""
    node_time: Callable[[], float]
    """[s] on the clock by which the robot's own drivers stamp their readings."""
    timeout_s: Callable[[], float] = lambda: 1.0
    """[s] of silence or delay after which an input has failed."""
    topic_of: Callable[[str], str] = str
    """Names an input for a person who is to repair it."""
    has_source: Callable[[str], bool] = lambda name: True
    """Whether the robot has a driver for an input, even if that is silent."""


class Stamps:
    """Recognises a driver that goes on publishing its last measurement after its sensor has hung.

    It follows one input. Stamps are compared only with each other, since clocks may differ.
    """

    def __init__(self) -> None:
        self._stamp_s: float | None = None
        self._content: object = None
        self._have_advanced = False

    def repeats(self, stamp_s: float, content: object) -> bool:
        """Whether a reading equals the last. That says nothing if the driver never stamps."""
        before_s, before = self._stamp_s, self._content
        self._stamp_s, self._content = stamp_s, content
        if stamp_s != before_s:
            self._have_advanced |= before_s is not None
            return False
        return self._have_advanced and bool(stamp_s) and content == before


class Delay:
    """Tells how late the readings of the odometry or of a range sensor are.

    A delay that has always been there cannot be told from a clock that is behind, so only the
    growth beyond the quickest reading counts.
    """

    def __init__(self, setup: Setup) -> None:
        self._setup, self._age = setup, StampAge()

    def of(self, stamp_s: float, now: float) -> float:
        """Take a reading, and return by how much it is late [s]."""
        age_s = self._age.age_s(stamp_s, now, self._setup.node_time())
        return max(age_s - self._age.least_s, 0.0)
