# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws who allocates a shift's tasks, and what its robots do without one."""

from __future__ import annotations

import random
from collections.abc import Sequence
from typing import Any

from muster.runtime.allocators import SHIPPED

SHARES = {'forecast': 0.4, 'going home': 0.2, 'allocator': 0.2, 'light load': 0.25}
"""The features, each with the share of the runs that have it."""
PART_CHARGED = (0.4, 1.0)
"""Under a forecast, some robots are then advised to charge early."""


def configure(rng: random.Random, features: Sequence[str], team: dict[str, Any]) -> None:
    """Add the settings of the features to the content of a team file."""
    if 'forecast' in features:
        team.setdefault('coordination', {})['idle'] = 'forecast'
        for robot in team['robots']:
            robot.setdefault('battery', round(rng.uniform(*PART_CHARGED), 2))
    elif 'going home' in features:
        team.setdefault('coordination', {})['idle'] = 'home'
    if 'allocator' in features:
        team['allocation'] = {'allocator': rng.choice(sorted(SHIPPED))}
