# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Counts how near robots come to people, from true poses and velocities alone."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from people_walkers import STEP_S, Mover

CONTACT_M = 0.5
"""Between the centres of a robot and a person who touch."""
WALKING, CREEPING, FAST = 0.1, 0.17, 0.3
"""[m/s] above which a robot walks, no longer creeps, and is fast."""
CLOSING = 0.03
"""[m/s] towards a person above which a creeping robot approaches."""
NEAR_M, SIGHT_M = 1.0, 5.0
AGE_S, REACTION_S, DECELERATION = 0.25, 0.6, 0.8
"""The oldest detection of the simulated sensor, and the default bounds of a body."""
FORESEEN_M = 0.3
"""By which a person may miss the point to which the earlier velocity, or standing, would lead."""
STANDING = 0.2
"""[m/s] below which a person stands, so that a robot may creep away from them."""
SAME_EVENT_S = 2.0
COUNTS = (
    'walked_into',
    'touched_while_walking',
    'separation_broken',
    'surprised_while_creeping',
    'field_broken',
)


class Judge:
    """Call `look` every `STEP_S`.

    Parameters
    ----------
    is_open : whether nothing solid lies between two points.
    """

    def __init__(
        self,
        separation_m: float,
        is_open: Callable[[complex, complex], bool],
        field_m: float = 0.0,
    ) -> None:
        self._field_m = field_m
        self.counts = dict.fromkeys(COUNTS, 0)
        self.events: list[dict[str, Any]] = []
        self.nearest_m = math.inf
        """To a robot that walks."""
        self.fast_and_near_s = 0.0
        self._separation_m, self._is_open = separation_m, is_open
        self._past: deque[tuple[Sequence[Mover], Mapping[str, Mover]]] = deque(maxlen=50)
        self._last_s: dict[tuple[str, int, str], float] = {}

    def look(self, now: float, robots: Sequence[Mover], people: Mapping[str, Mover]) -> None:
        self._past.append((robots, people))
        for number, robot in enumerate(robots):
            if abs(robot.velocity) <= WALKING or not people:
                continue
            gaps = {name: abs(one.at - robot.at) for name, one in people.items()}
            self.nearest_m = min(self.nearest_m, *gaps.values())
            if abs(robot.velocity) > FAST and min(gaps.values()) < NEAR_M:
                self.fast_and_near_s += STEP_S
            for name, metres in gaps.items():
                if metres < max(CONTACT_M, self._separation_m, self._field_m):
                    for kind in self._faults(number, name):
                        self._count(kind, now, number, name)

    def _faults(self, number: int, name: str) -> list[str]:
        robot, person = self._past[-1][0][number], self._past[-1][1][name]
        offset, speed, found = person.at - robot.at, abs(robot.velocity), []
        closing = (robot.velocity * offset.conjugate()).real / max(abs(offset), 1e-9)
        steps = math.ceil((AGE_S + REACTION_S + speed / DECELERATION) / STEP_S)
        past = [(bodies[number], people.get(name)) for bodies, people in self._past][-steps - 1 :]
        known = [(body, one) for body, one in past if one is not None]
        if len(known) <= steps:
            return []  # A recorded person has only just appeared.
        was_seen = all(
            abs(one.at - body.at) <= SIGHT_M and self._is_open(body.at, one.at)
            for body, one in known
        )
        body, then = known[0]
        was_behind = ((then.at - body.at) * robot.velocity.conjugate()).real < 0.0
        was_overtaken = speed <= CREEPING and was_behind and abs(then.velocity) < STANDING
        had_time = was_seen and not was_overtaken
        foreseen = (then.at, then.at + then.velocity * steps * STEP_S)
        is_to_blame = had_time and any(abs(at - person.at) < FORESEEN_M for at in foreseen)
        if abs(offset) < CONTACT_M and closing > WALKING:
            found += ['touched_while_walking', *['walked_into'] * is_to_blame]
        may_creep = speed <= CREEPING and any(abs(one.velocity) < STANDING for _, one in known)
        if abs(offset) < self._field_m and closing > WALKING and is_to_blame and not may_creep:
            found.append('field_broken')
        if abs(offset) < self._separation_m:
            if speed > CREEPING or (closing > CLOSING and had_time):
                found.append('separation_broken')
            elif closing > CLOSING:
                found.append('surprised_while_creeping')
        return found

    def _count(self, kind: str, now: float, number: int, name: str) -> None:
        if now - self._last_s.get((kind, number, name), -math.inf) > SAME_EVENT_S:
            self.counts[kind] += 1
            robot, person = self._past[-1][0][number], self._past[-1][1][name]
            event = {'kind': kind, 'time_s': round(now, 1), 'robot': number, 'person': name}
            self.events.append(event | {'robot_state': _row(robot), 'person_state': _row(person)})
        self._last_s[kind, number, name] = now


def _row(one: Mover) -> list[float]:
    """x, y and their velocities."""
    return [round(x, 2) for part in one for x in (part.real, part.imag)]
