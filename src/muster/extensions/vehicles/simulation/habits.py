# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How real vehicles differ from the text of VDA 5050.

The makes imitate the sources of those implementations, and share no data with the team's dialects.
"""

from __future__ import annotations

import random
from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Habits:
    """The defaults follow the standard, and ignore keys that they do not know."""

    instant_key: str = 'actions'
    """Where it looks for the list of instant actions."""
    only_known_keys: bool = False
    """It drops a message with any other key."""
    needs_theta: bool = False
    needs_hard: bool = False
    """It refuses a pause or a cancellation of another blocking type."""
    pause_types: tuple[str, str] = ('startPause', 'stopPause')
    stitches_after_horizon: bool = False
    """An update must begin with the last node of the order, even if that was not released."""
    takes_updates: bool = True
    """If not, it ignores orders while it has one, and otherwise begins whatever arrives."""
    drives_horizon: bool = False
    keeps_cancelled_nodes: bool = False
    reports_events: bool = True
    """If not, it sends a state only when that is due or asked for."""
    answers_state_requests: bool = True
    charges_by_contact: bool = False
    """It has no `stopCharging`, and simply drives off."""
    says_online_again: bool = True
    omits: tuple[str, ...] = ()
    """Of `paused`, `loads` and `position`."""
    freezes: tuple[str, ...] = ()
    """Of `paused`, `loads` and `driving`: it sends them, but they do not follow what it does."""


MAKES = {
    'standard': Habits(only_known_keys=True),
    'vda-5050-lib': Habits(instant_key='instantActions', says_online_again=False),
    'libvda5050pp': Habits(needs_hard=True),
    'inorbit': Habits(
        only_known_keys=True, needs_theta=True, stitches_after_horizon=True, reports_events=False
    ),
    'isaac': Habits(
        instant_key='instantActions',
        only_known_keys=True,
        pause_types=('startTeleop', 'stopTeleop'),
        takes_updates=False,
        drives_horizon=True,
        keeps_cancelled_nodes=True,
        answers_state_requests=False,
        charges_by_contact=True,
        freezes=('paused', 'loads', 'driving'),
    ),
}
"""By the name of the dialect that each needs."""
NEED_THEIR_DIALECT = ('inorbit', 'isaac')
"""The team finds out by itself how to talk to the others."""
SHARE = 0.25
"""Of the vehicles that have each further habit."""


def draw_habits(rng: random.Random) -> tuple[Habits, str | None]:
    """A vehicle's habits, and the dialect that its entry in the team file names."""
    make = rng.choice(sorted(MAKES))
    habits, is_named = MAKES[make], make in NEED_THEIR_DIALECT or rng.random() < 0.5
    fields = ('paused', 'loads', 'position')
    habits = replace(
        habits,
        omits=tuple(name for name in fields if rng.random() < SHARE),
        charges_by_contact=rng.random() < SHARE or habits.charges_by_contact,
        says_online_again=rng.random() >= SHARE and habits.says_online_again,
    )
    return habits, make if is_named else None
