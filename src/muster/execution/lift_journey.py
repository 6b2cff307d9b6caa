# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides whether a lift can have reached the level that its controller reports.

Some controllers show the requested level at once, while the doors are still open. So a report
counts only if the doors have been shut, and the time of the ride has passed since they closed.
"""

from __future__ import annotations

import math

SHUT_SHARE = 0.5
"""Of the stated time of a ride, for which the doors must have stayed shut. The site's figure is an
estimate, and doors that reopen for a person are shut for less."""


class Journey:
    """Follows the doors during one ride. Times are those of the site [s]."""

    def __init__(self) -> None:
        self.is_too_short = False
        """The lift was last said to have arrived without having been shut for long enough."""
        self._was_shut, self._shut_since = False, math.inf
        self._longest = 0.0, math.inf
        """The longest time for which the doors were shut, and when that began."""

    def follow(self, is_shut: bool | None, lacks_radio: bool, now: float) -> None:
        """Take whether the lift is shut; None if it is not heard. Its doors then stay as they
        were, except that a lift which `lacks_radio` may shut unheard, unless it has just claimed a
        false arrival."""
        self._was_shut = self._was_shut if is_shut is None else is_shut
        may_move = self._was_shut or (is_shut is None and lacks_radio and not self.is_too_short)
        if now - self._shut_since >= self._longest[0]:
            self._longest = now - self._shut_since, self._shut_since
        self._shut_since = min(self._shut_since, now) if may_move else math.inf

    def can_have_ended(self, travel_s: float, now: float) -> bool:
        """Whether a ride that takes this long can be over."""
        shut_s, since = self._longest
        self.is_too_short = shut_s < SHUT_SHARE * travel_s
        return not travel_s or (not self.is_too_short and now - since >= travel_s)
