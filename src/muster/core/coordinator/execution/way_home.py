# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The way home of a robot that an operator has sent there.

Such a robot takes no work, gives back what it has not begun, and ends what it is at. Then it walks
home and stays there, but for its way to a dock when its battery is low. That it is to be at home
is in the ledger: so it is whoever leads, and also when the robot has been started anew.
"""

from __future__ import annotations

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.rest import Rest
from muster.core.ledger.ledger import Ledger
from muster.core.types import Outcome, Pose2D, separation

WAY_HOME = 'go_home@'
"""Begins the name under which a body walks home."""
AT_HOME_M = 0.5
"""Nearer than this, it need not walk."""


class WayHome:
    """One robot's, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self._ledger = ledger
        self._config = config
        self._name = f'{WAY_HOME}{incarnation}'
        self._ways = 0
        self._has_visited = False
        """It has been at a home without radio, which it must leave at once."""
        self.rest = Rest()
        """Every walk counts as a failure until the robot finds itself at home."""

    @property
    def is_wanted(self) -> bool:
        """The robot is to be at home."""
        return self._config.me in self._ledger.duty.at_home

    def goal(self, here: Pose2D) -> Pose2D | None:
        """Its home, if the robot is to walk there and has not arrived."""
        home = self._config.home if WALK in self._config.skills and self.is_wanted else None
        self._has_visited &= home is not None
        if self._has_visited:
            return None
        return home if home is not None and separation(home, here) > AT_HOME_M else None

    def ended(self, outcome: Outcome, now: float) -> None:
        """Take the end of a walk."""
        self.rest.ended(Outcome.ROBOT_FAILED, now)
        home = self._config.home
        if outcome is Outcome.SUCCEEDED and home is not None:
            self._has_visited = not self._config.has_radio_at(home)

    def set_out(self, here: Pose2D, now: float) -> Running | None:
        """What the body is to be at in order to come home; None when it need not walk, or should
        not yet."""
        if not self.is_wanted or now < self.rest.until:
            return None
        if (home := self.goal(here)) is None:
            self.rest.forget()
            return None
        self._ways += 1
        return walk(self._name, self._ways, home, self._config.me, Errand.WAY_HOME)
