# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a detector that has died, or is late, from one that publishes only on change.

A detector must keep publishing if the team file names it, or once it has steadily repeated that it
detects nothing. Other repeats prove nothing: a driver may publish only while it sees something.
A message that is too old when it arrives is no better than silence. But a detector whose messages
have always been old may only have a clock that is behind, so it slows the robot down instead.

A robot stands, with `sensor_failed`, when its messages have become older than `sensing_timeout_s`,
and 0.5 s older than the quickest. If they have always been that old, it multiplies its speed by
the timeout divided by the age, but keeps at least a quarter of it. It then raises
`input_unstamped`, as it does for stamps of another clock or of zero. A stamp up to 10 s behind the
clock of the robot, of its odometry or of the sender's computer is taken as a true age. Humble does
not report the last of these.

A detector of objects takes longer when it has something to measure, and protects nobody. Its delay
therefore only slows the robot, unless pictures queue up before it or the delay has grown by 10 s.

A late message on `sightings` counts only if the robot has not moved since. Skills find its age in
`Sight.age_s`.

muster watches an unnamed detector only once it has published empty results at 2 Hz for 2 s. Until
then, muster assumes that it publishes only on change, and its last message stays valid. After
a message that cannot be used, it has failed until it sends a valid one.
"""

from __future__ import annotations

import math
from collections.abc import Sequence

from muster.core.health.stamp_age import AHEAD_S, BEHIND_S, StampAge
from muster.execution.senses.inputs import Stamps

REPEATS_S, PERIOD_S = 2.0, 0.6
"""[s] for which a periodic driver repeats an empty reading, and at most between two of those."""
SLOWEST = 0.25
"""The lowest share of its speed to which an old detection limits a robot."""
QUEUE_S, QUEUE_MESSAGES = 1.5, 5
"""Pictures queue up if the delay has grown with every message for so long, and so many times."""


class DetectorWatch:
    """Follows one topic. Times are those of the site."""

    def __init__(self, senses_people: bool = True) -> None:
        self._senses_people = senses_people
        self._grows_since, self._growths = math.inf, 0
        self.is_expected = False
        """Its silence is a failure."""
        self.is_required = False
        """It is expected from its first message on."""
        self.max_age_s = 0.0
        """[s] for which a picture counts, where a ladder states that."""
        self.age = StampAge()
        self.age_s = 0.0
        """[s] of the newest message when it arrived."""
        self.invalid_since = math.inf
        """When the first of the unusable messages since the last valid one came."""
        self._late_since = math.inf
        self._stamps = Stamps()
        self._heard_at, self._empty_since = -math.inf, math.inf

    def hear(
        self,
        reading: object,
        now: float,
        stamp_s: float | None = None,
        clocks: Sequence[float] = (),
        sent_s: float = 0.0,
    ) -> bool:
        """Note a valid message, and return whether it is new. A reading is false if nothing is
        detected. `clocks` and `sent_s` are as for `StampAge`."""
        if stamp_s is not None:
            if self._stamps.repeats(stamp_s, reading):
                return False
            age_s = self.age.age_s(stamp_s, now, *clocks, sent_s=sent_s)
            if age_s > self.age_s:
                self._grows_since, self._growths = min(self._grows_since, now), self._growths + 1
            else:
                self._grows_since, self._growths = math.inf, 0
            self.age_s = age_s
        self.invalid_since = math.inf
        since = now if now - self._heard_at > PERIOD_S else min(self._empty_since, now)
        self._heard_at, self._empty_since = now, math.inf if reading else since
        self.is_expected |= self.is_required or now - self._empty_since >= REPEATS_S
        return True

    def has_paused(self, now: float) -> bool:
        """Whether it has been silent for longer than a periodic driver is."""
        return now - self._heard_at > PERIOD_S

    @property
    def was_heard(self) -> bool:
        return math.isfinite(self._heard_at)

    def reading_age_s(self, now: float, timeout_s: float) -> float:
        """[s] since its newest reading was taken. That of a driver which publishes only on change
        stays valid, so its silence counts up to the timeout."""
        silent_s = now - self._heard_at
        return self.age_s + (silent_s if self.is_expected else min(silent_s, timeout_s))

    def silent_s(self, now: float) -> float:
        """[s] since its last valid message; 0 if it need not publish."""
        return now - self._heard_at if self.is_expected else max(now - self.invalid_since, 0.0)

    def failed_s(self, now: float, timeout_s: float) -> float:
        """[s] for which it has been silent or late beyond a timeout; not positive if it works."""
        if self.max_age_s:
            is_late = self.age_s > self.max_age_s
            self._late_since = min(self._late_since, self._heard_at) if is_late else math.inf
            return max(self.silent_s(now) + self.age_s - self.max_age_s, now - self._late_since)
        if self.age_s <= timeout_s:  # Nearly every step ends here.
            self._late_since = math.inf
            return self.silent_s(now) - timeout_s
        allowed_s = AHEAD_S if self._senses_people or self._has_queue else BEHIND_S
        is_late = self._age_s(now) > max(timeout_s, self.age.least_s + allowed_s)
        self._late_since = min(self._late_since, self._heard_at) if is_late else math.inf
        return max(self.silent_s(now) - timeout_s, now - self._late_since + 1e-9)

    def speed_factor(self, now: float, timeout_s: float) -> float:
        """The share of its speed at which a robot covers no more during the delay than it
        otherwise would in the timeout. A ladder sets its own limit."""
        age_s = 0.0 if self.max_age_s else self._age_s(now)
        return max(timeout_s / max(age_s, timeout_s), SLOWEST)

    @property
    def _has_queue(self) -> bool:
        return self._growths >= QUEUE_MESSAGES and self._heard_at - self._grows_since >= QUEUE_S

    def _age_s(self, now: float) -> float:
        """A driver that publishes only on change has nothing under way once it is silent."""
        return self.age_s if self.is_expected or now - self._heard_at <= REPEATS_S else 0.0
