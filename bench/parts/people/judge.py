# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures how near robots come to people, from true poses and velocities alone.

It excuses nothing and blames nobody. The checker of I22 decides which encounters are breaches.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from parts.people.walkers import STEP_S, Mover

CONTACT_M = 0.5
"""Between the centres of a robot and a person who touch."""
WALKING, FAST = 0.1, 0.3
"""[m/s] above which a robot walks, and is fast."""
NEAR_M = 1.0
SAME_EVENT_S = 2.0


class Judge:
    """Call `look` every `STEP_S`.

    Parameters
    ----------
    excuse : why the robot with a number is not to blame for touching a person now; or empty.
    """

    def __init__(self, excuse: Callable[[int, str], str]) -> None:
        self.touches: list[dict[str, Any]] = []
        """Each time that a robot walked towards somebody whom it touched."""
        self.nearest_m = math.inf
        """To a robot that walks."""
        self.fast_and_near_s = 0.0
        self._excuse = excuse
        self._touched_at: dict[tuple[int, str], float] = {}

    def look(self, now: float, robots: Sequence[Mover], people: Mapping[str, Mover]) -> None:
        for number, robot in enumerate(robots):
            if abs(robot.velocity) <= WALKING or not people:
                continue
            offsets = {name: one.at - robot.at for name, one in people.items()}
            metres = min(map(abs, offsets.values()))
            self.nearest_m = min(self.nearest_m, metres)
            self.fast_and_near_s += STEP_S * (abs(robot.velocity) > FAST and metres < NEAR_M)
            for name, offset in offsets.items():
                closes = (robot.velocity * offset.conjugate()).real > WALKING * abs(offset)
                if abs(offset) >= CONTACT_M or not closes:
                    continue
                if now - self._touched_at.get((number, name), -math.inf) > SAME_EVENT_S:
                    self.touches.append(
                        {
                            'time_s': round(now, 1),
                            'robot': number,
                            'person': name,
                            'robot_state': _row(robot),
                            'person_state': _row(people[name]),
                            'excuse': self._excuse(number, name),
                        }
                    )
                self._touched_at[number, name] = now


def _row(one: Mover) -> list[float]:
    """x, y and their velocities."""
    return [round(x, 2) for part in one for x in (part.real, part.imag)]
