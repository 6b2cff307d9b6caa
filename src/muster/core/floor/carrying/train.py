# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The geometry of a pair with a load: the second robot follows in the track of the first, and the
load is the straight line between them."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from muster.core.floor.geometry import Segment, length, segments, to_segment

LAG_M = 0.5
"""[m] by which the two robots may be further apart than the points at which they hold the load."""
CHORD_M = 0.4
"""[m] that a robot walks between two positions of the load that stand for all in between."""
STRAIGHT_M = 0.02


class Train(NamedTuple):
    """A pair at one moment."""

    track: tuple[complex, ...]
    """From the furthest point at which the follower may be, to the leader."""
    span_m: float
    """Between the two robots."""

    @property
    def load(self) -> Segment:
        """From the follower to the leader, if the follower does not lag."""
        return _last(self.track, self.span_m)[0], self.track[-1]

    @property
    def outline(self) -> tuple[Segment, ...]:
        """Segments that cover both robots and the load."""
        return self.sweep(self.track[-1])

    def to(self, point: complex) -> Train:
        """The pair after its leader has walked straight to a point."""
        if point == self.track[-1]:
            return self
        return Train(_last((*self.track, point), self.span_m + LAG_M), self.span_m)

    def sweep(self, point: complex) -> tuple[Segment, ...]:
        """Segments that cover both robots and the load while the leader walks to a point."""
        line = self.track if point == self.track[-1] else (*self.track, point)
        if is_straight(line):
            return ((line[0], point),)
        ends = (self, *self.along(point, 2 * CHORD_M))
        return (*segments(line), *((one.track[0], one.track[-1]) for one in ends))

    def along(self, point: complex, step_m: float) -> Iterator[Train]:
        """The pair at each of its leader's steps to a point, the last of which ends there."""
        head = self.track[-1]
        count = math.ceil(abs(point - head) / step_m)
        return (self.to(head + (point - head) * n / count) for n in range(1, count + 1))


def chords(one: Sequence[complex], other: Sequence[complex], span_m: float) -> list[Segment]:
    """Where a load may be while its carriers are anywhere on two lines, which begin where they
    are. With the lines themselves, these segments enclose all its positions."""
    found = [(one[0], other[0])]
    ends = max(((a, b) for a in one for b in other), key=length)
    if all(to_segment(at, *ends) < STRAIGHT_M for at in (*one, *other)):
        return [ends]
    first, second = _probes(one), _probes(other)
    for near, far in ((first, second), (second, first)):
        for a in near:
            reached = [(a, b) for b in far if abs(b - a) <= span_m + LAG_M]
            found += [max(reached, key=length)] if reached else []
    return found


def is_straight(line: Sequence[complex]) -> bool:
    """Whether a polyline stays on the segment between its ends."""
    return all(to_segment(at, line[0], line[-1]) < STRAIGHT_M for at in line[1:-1])


def _probes(line: Sequence[complex]) -> list[complex]:
    points = [line[0]]
    for a, b in segments(line):
        count = math.ceil(abs(b - a) / CHORD_M)
        points += (a + (b - a) * n / count for n in range(1, count + 1))
    return points


def _last(line: Sequence[complex], metres: float) -> tuple[complex, ...]:
    """The end of a polyline, from its last point at a straight distance from its end."""
    head = line[-1]
    for index in range(len(line) - 2, -1, -1):
        if abs(line[index] - head) > metres:
            inside, step = line[index + 1] - head, line[index] - line[index + 1]
            along = -(inside * step.conjugate()).real / abs(step) ** 2
            share = along + math.sqrt(along**2 + (metres**2 - abs(inside) ** 2) / abs(step) ** 2)
            return (line[index + 1] + share * step, *line[index + 1 :])
    return tuple(line)
