# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tracks which docks work for one robot, and which of them its battery lasts for.

A dock that failed the robot is left alone for a while, longer each time in a row, and meanwhile
counts for nothing in the robot's bids.

If a task takes more energy than planned, the robot gives it back while it can still reach a dock
with half of its reserve. If a dock does not charge it, it tries another. With a coarse gauge,
noticing that can take 10 minutes.
"""

from __future__ import annotations

import math

from muster.core.allocation.formulation import shortcoming
from muster.core.allocation.messages import RobotModel
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.execution.rest import Rest
from muster.core.coordinator.planning.planner import Planner
from muster.core.ledger.ledger import Ledger
from muster.core.missions import CHARGE
from muster.core.types import Outlook, Pose2D, RobotReport, TaskSpec

LAST_RESERVE = 0.5
"""Share of `battery_reserve` that a robot keeps for its arrival at a dock, even if it must give
back the task that it is at."""


class Docks:
    """The docks of the site, as one robot has found them."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, planner: Planner) -> None:
        self._me, self._motion = config.me, config.own_motion
        self._ledger, self._planner = ledger, planner
        self._rests: dict[str, Rest] = {}
        self.next_try = math.inf
        """Work time at which a dock that has failed may be tried again."""
        self.site_changed()

    def site_changed(self) -> None:
        """Use the docks that the planner has now."""
        self._team = self._planner.team
        self._rests = {dock: self._rests.get(dock) or Rest() for dock in self._team.docks}
        self.can_charge = False
        self.open: tuple[str, ...] = ()
        """The docks that may be tried now."""
        self._mode: object = None

    def left(self, dock: str) -> Rest:
        """Return the back-off of a dock that the robot has left, for the caller to update."""
        self._mode = None
        return self._rests.get(dock) or Rest()

    def update(self, report: RobotReport, now: float) -> None:
        """Plans also count on a dock that has failed only once, which may have been chance."""
        mode = (report.lost_capabilities, report.limits)
        if mode == self._mode and now < self.next_try:
            return
        if not self._team.docks or self._me not in self._team.robots:
            return
        self._mode = mode
        model = RobotModel(robot=self._me, report=report, outlook=Outlook())
        lacks = shortcoming(self._team, model, TaskSpec(kind=CHARGE), 0)
        self.can_charge = self._motion.charge_w > 0 and not lacks
        docks, rests = self._team.docks if self.can_charge else (), self._rests
        self.open = tuple(dock for dock in docks if rests[dock].until <= now)
        self._planner.use_docks(
            tuple(dock for dock in docks if dock in self.open or rests[dock].failures == 1)
        )
        self.next_try = min((r.until for r in rests.values() if r.until > now), default=math.inf)

    def charge_on_arrival(
        self, report: RobotReport, start: Pose2D, battery: float
    ) -> dict[str, float]:
        """[0..1] charge after the walk to each open dock that a route leads to."""
        per_m, roadmap = self._motion.at(report.pace).charge_per_m, self._team.roadmap
        metres = {dock: roadmap.distance(start, roadmap.places[dock]) for dock in self.open}
        return {dock: battery - per_m * m for dock, m in metres.items() if math.isfinite(m)}

    def within_reach(self, report: RobotReport) -> list[str]:
        """The open docks that the battery lasts for; if there is none, the nearest."""
        left = self.charge_on_arrival(report, report.pose, report.battery)
        least = min(LAST_RESERVE * self._motion.battery_reserve, max(left.values(), default=0.0))
        return [dock for dock in left if left[dock] >= least]

    def soonest(self, report: RobotReport) -> str:
        """The dock at which the robot would be charging first; empty when it can reach none."""
        motion, roadmap = self._motion.at(report.pace), self._team.roadmap
        delays = {}
        for dock in self.within_reach(report):
            way_s = roadmap.distance(report.pose, roadmap.places[dock]) / motion.speed
            turns = self.ahead(dock) + self._rests[dock].failures
            delays[dock] = max(way_s, turns * motion.fill_s)
        return min(delays, key=lambda dock: (delays[dock], dock), default='')

    def has_free(self, report: RobotReport) -> bool:
        """Whether the robot can reach a free dock that has not failed it."""
        left = self.charge_on_arrival(report, report.pose, report.battery)
        return any(left[x] > 0 and not (self._rests[x].failures or self.ahead(x)) for x in left)

    def trouble(self, report: RobotReport) -> str:
        """Why no dock is likely to charge the robot; empty if one is."""
        if not (self._team.docks and self._motion.charge_w):
            return 'it does not charge by itself'
        if self._me not in self._team.robots:
            return 'it is no member of the team'
        if not self.can_charge:
            return 'it lacks a capability that the skill charge requires'
        failed = [dock for dock, rest in self._rests.items() if rest.failures]
        left = self.charge_on_arrival(report, report.pose, report.battery)
        if any(left[dock] > 0 for dock in left if dock not in failed):
            return ''
        return f'it could not charge at {", ".join(failed)}' if failed else 'it can reach no dock'

    def ahead(self, dock: str) -> int:
        """The number of robots that have a dock before this one."""
        queue = self._ledger.queues().get(dock, ())
        return queue.index(self._me) if self._me in queue else len(queue)
