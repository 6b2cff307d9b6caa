# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What one source of people saw in one picture: who is there, and which floor is free.

Places are complex numbers in the robot's frame at the time of the picture: the real part is ahead
of the robot's centre, and the imaginary part to its left, in metres.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class SeenPerson:
    """Somebody in a picture."""

    at: complex
    """Where they are. In doubt, the nearest place that agrees with the picture."""
    farthest: complex | None = None
    """None if `at` is measured. Else they are here or nearer, on the line to `at`."""

    @property
    def is_bound(self) -> bool:
        return self.farthest is not None


@dataclass(frozen=True)
class PeopleReading:
    """The result of one picture."""

    source: str
    """Tells the sources of one robot apart. A camera has the name of its ladder."""
    people: tuple[SeenPerson, ...] = ()
    floor: tuple[complex, ...] = ()
    """The corners, counter-clockwise, of the floor on which a standing person would have been
    detected. The polygon need not be convex, and is empty if no floor was seen."""
    eye: complex = 0j
    """The point beneath the camera."""
    blindness: str = ''
    """Why the picture shows nothing, with the remedy. A blind source has seen no floor."""
    is_delay_unknown: bool = False
    """The picture may be older than its stated age."""
