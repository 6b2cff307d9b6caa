# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What is wrong with the network between simulated robots.

Their processes really talk over DDS, where nothing is lost on one machine. So the simulator says
what a radio would lose, on a latched topic, and every robot that follows simulated time loses it
(`muster.ros.faults.simulated_radio`).
"""

from __future__ import annotations

import math

import msgspec

from muster.core.types import RobotId

TRANSPORT_BYTES = 100
"""What RTPS, UDP, IP and the radio add to an envelope, about."""


class Links(msgspec.Struct, frozen=True, omit_defaults=True):
    """The word of the simulator, as JSON. Nothing is wrong unless it says so."""

    cut: tuple[tuple[RobotId, RobotId], ...] = ()
    """Pairs of robots that do not hear each other."""
    loss: dict[RobotId, float] = {}
    """[0..1] share of what these robots send, and are sent, that is lost."""
    delay_s: dict[RobotId, float] = {}
    """[s] by which it is late."""
    bytes_per_s: dict[RobotId, float] = {}
    """That the radios of these robots carry, each way."""
    failures: int = 0
    """How many there have been so far: who misses something says so after each of them."""
    offline: dict[RobotId, tuple[str, ...]] = {}
    """The robots that have no radio at all, each with the marked areas and lifts near it."""

    @property
    def are_whole(self) -> bool:
        """Nobody misses anything."""
        return not (self.cut or self.offline or self.loss or self.delay_s or self.bytes_per_s)

    @property
    def are_slow(self) -> bool:
        """Somebody gets something late."""
        return bool(self.delay_s or self.bytes_per_s)

    def lost_share(self, a: RobotId, b: RobotId) -> float:
        """[0..1] of what two robots say to each other, 1 where the link is cut."""
        if (a, b) in self.cut or (b, a) in self.cut or a in self.offline or b in self.offline:
            return 1.0
        return 1.0 - (1.0 - self.loss.get(a, 0.0)) * (1.0 - self.loss.get(b, 0.0))

    def delay_of(self, a: RobotId, b: RobotId) -> float:
        """[s] by which two robots hear each other late."""
        return self.delay_s.get(a, 0.0) + self.delay_s.get(b, 0.0)

    def airtime_s(self, robot: RobotId, size_bytes: int) -> float:
        """[s] for which an envelope of so many bytes occupies the radio of a robot."""
        return (size_bytes + TRANSPORT_BYTES) / self.bytes_per_s.get(robot, math.inf)
