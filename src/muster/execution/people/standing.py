# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The people who stand, as far as a body's routes have to know of them."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from muster.execution.people.precedence import IN_WAY_M

MOST_PEOPLE = 8


class StandingPeople:
    """Keeps those whom a detour has taken out of sight, or the body would turn back to them."""

    def __init__(self) -> None:
        self.places: tuple[complex, ...] = ()
        """The newest first. The object stays the same for as long as its content does."""
        self._goal: object = None

    def update(
        self, sensed: Sequence[complex], goal: object, is_visible: Callable[[complex], bool]
    ) -> None:
        """Take those who are sensed. Others are forgotten on sight, or with the body's goal."""
        kept = [
            at
            for at in (self.places if goal == self._goal else ())
            if all(abs(at - one) > IN_WAY_M for one in sensed) and not is_visible(at)
        ]
        places, self._goal = (*sensed, *kept)[:MOST_PEOPLE], goal
        if {*places} != {*self.places}:
            self.places = places
