# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives the robots of a run their keys, and takes them from one that is stolen."""

from __future__ import annotations

from muster.core.trust.keyring import Keyring
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.core.types import RobotId
from muster.simulation.computer_faults import Repair
from muster.simulation.faults import Revocation
from muster.simulation.robot import Surroundings


class Locksmith:
    """Does what people do with `muster keys`, and brings every change to everybody at once."""

    def __init__(self, shared: Surroundings) -> None:
        self._robots, self._rng = shared.robots, shared.stream('keys')
        self._keys = TeamKeys('simulated', (Key(self._secret(), 0.0),))
        self._hand_out()

    def shut_out(self, fault: Revocation) -> Repair:
        """The others believe a robot no more. Returns what lets it in again."""
        robot = fault.robot
        self._robots[robot].is_shut_out = True
        self._keys = self._keys.revoke([robot], self._secret(), 0.0)
        self._hand_out()
        return lambda: self._let_in(robot)

    def _let_in(self, robot: RobotId) -> None:
        """It gets the new keys."""
        self._robots[robot].is_shut_out = False
        self._hand_out()
        if not any(one.is_shut_out for one in self._robots.values()):
            self._keys = self._keys.retire()
            self._hand_out()

    def _secret(self) -> bytes:
        return self._rng.randbytes(SECRET_BYTES)

    def _hand_out(self) -> None:
        for robot in self._robots.values():
            if not robot.is_shut_out:
                robot.take_keys(Keyring(self._keys))
