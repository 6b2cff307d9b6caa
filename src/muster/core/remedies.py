# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an operator can do about an alert, as data from which a page makes a button."""

from __future__ import annotations

import msgspec


class Remedy(msgspec.Struct, frozen=True):
    """One request that ends the cause of an alert."""

    label: str
    """The text of its button, such as "I have carried g1_2 away"."""
    operation: str
    """The name of a row in the table of operations; or `get_up`, `locate`, `confirm_pose`,
    `lift_limits` or `release_estop`, which take a `robot`."""
    arguments: dict[str, str | bool] = {}
    """The fields of that row's request."""


_LABELS = {
    'clear_floor': 'I have carried {} away',
    'end_evacuation': 'End the evacuation',
    'get_up': 'Let {} get up',
    'help_take': 'Help {}',
    'release_estop': 'Release {}',
    'resume': 'Resume the team',
    'resume_robot': 'Resume {}',
}


def remedy_for(operation: str, robot: str = '') -> Remedy:
    """Return the button that ends a state of a robot, or of the team."""
    label = _LABELS[operation]
    return Remedy(label.format(robot), operation, {'robot': robot} if '{}' in label else {})
