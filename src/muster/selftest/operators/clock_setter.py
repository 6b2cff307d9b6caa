# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives robots wrong wall clocks, and checks that team time does not follow them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from muster.core.membership.clocks import TOLERANCE_S
from muster.simulation.clock import NODE_TIME_S, SKEW_S
from muster.simulation.faults import Fault, WrongClock
from muster.simulation.robot import Surroundings

DATE_S = 1.8e9
"""What is added to the wall clocks of a run that has a wrong one."""
SPREAD_S = 10.0
"""[s] by which its other clocks are off at most."""


class ClockSetter:
    """Create it before the robots boot."""

    def __init__(self, shared: Surroundings, faults: Iterable[Fault]) -> None:
        self._shared = shared
        self._is_dated = any(isinstance(one, WrongClock) for one in faults)
        for robot in shared.robots.values() if self._is_dated else ():
            skew_s = DATE_S + robot.clock.skew_s * SPREAD_S / SKEW_S
            robot.clock = replace(robot.clock, skew_s=skew_s)

    def restart(self, fault: WrongClock) -> None:
        """Switch the team off and on, and set the wrong clock right later."""
        shared = self._shared
        running = [one for one in shared.robots.values() if one.host is not None]
        wrong = shared.robots[fault.robot]
        for robot in running:
            robot.crash()
        wrong.set_wall_clock(fault.by_s)
        for robot in running:
            robot.boot()
        if wrong in running:
            shared.bites['boots with a wrong clock'] += 1
        shared.agenda.after(fault.lasts_s, partial(wrong.set_wall_clock, -fault.by_s))

    def check_at_end(self) -> None:
        """Every robot with a lease has the right time."""
        now = self._shared.agenda.now
        for robot in self._shared.robots.values() if self._is_dated else ():
            host, own = robot.host, robot.now()
            if host is not None and host.coordinator.has_lease(own.steady):
                off_s = host.time.of(own).node - (DATE_S + NODE_TIME_S + now)
                assert abs(off_s) < 2 * TOLERANCE_S, f'{robot.name} has team time off by {off_s} s'
