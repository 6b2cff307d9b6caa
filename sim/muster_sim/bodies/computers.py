# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The robots' own computers: how hot they are, and how slow that makes them.

A computer settles to the temperature at which it gives off as much heat as it makes. Above
`THROTTLES_C` it runs ever more slowly, so as not to burn.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

import numpy as np
from numpy.typing import NDArray

from muster_sim.bodies.robot_model import TICK_S

if TYPE_CHECKING:
    from muster_sim.walking.policy_link import PolicyLink

Array = NDArray[np.float64]

COOL_C = 55.0
"""[C] of a computer at work whose fan turns."""
SETTLES_S = 15.0
"""[s] in which it comes closer to where it settles, by a factor of e."""
THROTTLES_C = 75.0
SLOWEST_C = 95.0
SLOWEST = 0.09
"""Share of its speed that a computer still has from `SLOWEST_C` on."""


class Computers:
    """Of all robots.

    Attributes
    ----------
    temperature_c : (n,) [C]
    slowness : (n,) by which factor everything takes longer than on a cool computer.
    network_flaws : why what a network answers is of no use, by robot and rung of its ladder.
    unusable_answers : (n,) of such networks so far.
    policy_links : to the processes of robots that run their own walking policy, by robot.
    now_s : [s] since the first tick.
    """

    def __init__(self, robots: int, policy_links: Mapping[int, PolicyLink] | None = None) -> None:
        self.policy_links = policy_links or {}
        self.temperature_c: Array = np.full(robots, COOL_C)
        self.slowness: Array = np.ones(robots)
        self.network_flaws: Mapping[tuple[int, int], str] = {}
        self.unusable_answers: NDArray[np.int64] = np.zeros(robots, int)
        self.now_s = 0.0

    def impair(self, starved_share: Array) -> None:
        """Apply the present failures to the robots' own processes."""
        for robot, link in self.policy_links.items():
            link.impair(float(starved_share[robot]), (robot, 0) in self.network_flaws)

    def tick(self, settles_c: Array) -> None:
        """Go on by a tick, towards these temperatures (n,) [C]."""
        self.now_s += TICK_S
        self.temperature_c += (settles_c - self.temperature_c) * (TICK_S / SETTLES_S)
        span = THROTTLES_C, SLOWEST_C
        self.slowness = 1.0 / np.interp(self.temperature_c, span, (1.0, SLOWEST))
