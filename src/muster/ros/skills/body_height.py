# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How high a frame of the body is above the floor, where no file and no frame on the floor says.

A z in the map also changes on ramps, in lifts and by drift. The feet tell the height directly.
Without them, a body is taken to walk at one height, so that only a z that falls on the spot is a
crouch.
"""

from __future__ import annotations

import re

FOOT = re.compile(r'ankle|foot(?!print)|(?<!con)sole|toe', re.IGNORECASE)
"""In the names of the frames of a foot."""
SOLE_M = 0.04
"""[m] by which the lowest of those is taken to be above the floor."""
AGREES_M = 0.12
"""[m] from the height by the feet within which a z is used, since it is the more exact."""
STEP_M = (0.3, 1.0)
"""[m] between two places of a body that walks. Further apart, its pose has jumped."""
RISES_M = 0.1
"""[m] by which a body may be higher than when it walks."""


class WalkingHeight:
    """Follows a frame that is above the floor, which is at z = 0 until the body has walked."""

    def __init__(self) -> None:
        self.walking_m: float | None = None
        """The height at which the frame walks."""
        self._at: complex | None = None
        self._z = 0.0
        """Of the frame, when it came to `_at`."""

    def of(self, at: complex, z: float) -> float:
        """Take the frame's place in the map, and return its height [m]."""
        if self._at is None or (metres := abs(at - self._at)) > STEP_M[0]:
            if self._at is not None and self.walking_m is None and metres < STEP_M[1]:
                self.walking_m = z
            self._at, self._z = at, z
        if self.walking_m is None:
            return z
        height_m = self.walking_m + z - self._z
        return height_m if 0.0 <= height_m <= self.walking_m + RISES_M else self.walking_m
