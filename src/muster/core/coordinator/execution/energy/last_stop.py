# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a robot off the lanes before its battery is empty, because a humanoid then falls.

It sits down on a seat if it can, and otherwise stands at a parking place or beside a lane. It then
counts as unfit until somebody has charged or swapped its battery.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from muster.core.coordinator.base.config import SIT, WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, go_and_wait
from muster.core.coordinator.execution.way_home import WAY_HOME
from muster.core.ledger.ledger import Ledger
from muster.core.types import Outcome, Pose2D, RobotReport, Stop, separation

NEARLY_EMPTY = 'its battery is nearly empty'
LONGEST_WALK = 0.05
"""[0..1] of a full battery that a robot sets aside for the walk at most."""
MARGIN = 0.01
"""[0..1] for the step of a gauge, and for traffic."""
RECOVERY = 0.05
"""[0..1] above the charge at which it stopped, from which a robot works again."""
TAKEN_M = 0.7


class LastStop:
    """Decides when one robot stops for its battery, and where."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self.is_wanted = self.has_arrived = False
        self._config, self._ledger = config, ledger
        self._name = f'{WAY_HOME}battery.{incarnation}'
        self._walks = 0
        self._stopped_at = 0.0
        self._tried: set[Stop] = set()
        self._was_fit = True
        self._here = Pose2D(0.0, 0.0)
        self._anchor = Pose2D(0.0, 0.0)
        """Where the robot decided to stop. The spots beside the lanes are those near there."""

    def update(self, report: RobotReport, will_charge: bool) -> None:
        """Decide by the battery, and by whether a dock is about to charge it."""
        level, self._here = self._config.own_motion.sit_below, report.pose
        if report.is_fit and not self._was_fit:
            self._tried.clear()  # A walk may have failed through the robot, and not its place.
        self._was_fit = report.is_fit
        if self.is_wanted:
            if report.battery >= max(self._stopped_at, level) + RECOVERY:
                self.is_wanted = self.has_arrived = False
                self._tried.clear()
        elif level and not will_charge and report.battery <= level + LONGEST_WALK + MARGIN:
            self._anchor, self._stopped_at = report.pose, report.battery
            needed, _ = self._best(report)
            self.is_wanted = report.battery - needed <= level + MARGIN

    def can_wait(self, report: RobotReport) -> bool:
        """Return whether the margin of the battery lasts for work that should not be cut short."""
        return not self.is_wanted or report.battery >= self._stopped_at - MARGIN

    def as_unfit(self, report: RobotReport) -> RobotReport:
        """Return a report that calls the robot unfit if it stops for its battery."""
        if self.is_wanted and report.is_fit:
            return replace(report, is_fit=False, unfit_reason=NEARLY_EMPTY)
        return report

    def reason_to_stop(self, running: Running) -> str:
        """Return why a walk of `set_out` must end, or nothing."""
        goal = self._config.roadmap.pose_of(running.spec.stops[0])
        if running.blocker is None and self.is_wanted and goal and self._is_allowed(goal):
            return ''
        return 'that place is blocked, or is no longer needed'

    def set_out(self, report: RobotReport) -> Running | None:
        """The walk to the best place that is left. Without one, the robot stays where it is."""
        stop = None if self.has_arrived else self._best(report)[1]
        if stop is None:
            self.has_arrived = True
            return None
        self._walks += 1
        return go_and_wait(self._name, self._walks, stop, self._config, Errand.LAST_STOP)

    def ended(self, running: Running, outcome: Outcome) -> None:
        """A place that was taken or blocked is not tried again."""
        self.has_arrived = self.is_wanted and outcome is Outcome.SUCCEEDED
        if outcome is not Outcome.STOPPED or running.blocker is not None:
            self._tried.update(running.spec.stops)

    def _best(self, report: RobotReport) -> tuple[float, Stop | None]:
        """The nearest free place of the best kind, and the charge [0..1] that its walk takes."""
        roadmap, per_m = self._config.roadmap, self._config.own_motion.at(report.pace).charge_per_m
        for stops in self._places():
            found = [
                (per_m * roadmap.distance(report.pose, at), stop)
                for stop in stops
                if stop not in self._tried and (at := roadmap.pose_of(stop))
                if self._is_allowed(at) and self._is_free(at)
            ]
            needed, stop = min(found, key=lambda one: one[0], default=(1.0, None))
            if needed <= min(LONGEST_WALK, report.battery / 2):
                return needed, stop
        return 0.0, None

    def _places(self) -> Iterator[list[Stop]]:
        config = self._config
        if SIT in config.skills:
            yield [Stop(place=name) for name in config.seats]
        if WALK in config.skills:
            yield [Stop(place=name) for name in config.parking]
            for spot in config.spots.near(self._anchor) if config.spots is not None else ():
                yield [Stop(pose=spot)]

    def _is_allowed(self, at: Pose2D) -> bool:
        """A robot stays within radio coverage, and takes no lift during an evacuation."""
        on_level = self._config.roadmap.on_level
        if self._ledger.duty.is_evacuating and on_level(at).level != on_level(self._here).level:
            return False
        return self._config.has_radio_at(at)

    def _is_free(self, at: Pose2D) -> bool:
        """A squad's ledger has no floor, so its robots find a place taken only on arrival."""
        holds = (one for robot, one in self._ledger.floor.items() if robot != self._config.me)
        ends = ((strip.line[-1], strip.level) for hold in holds for strip in hold.strips)
        others = (Pose2D(end.real, end.imag, 0.0, level) for end, level in ends)
        return not self._config.zones.at(at) and all(separation(at, x) > TAKEN_M for x in others)
