# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a mission's robot out of a machine's reach while it waits for a step, and back again.

It leaves for its own command and for any other, unless its own step allows it to stay. While its
own command runs, it comes up to the edge of the reach again. It returns before work that has no
stop, because that belongs where the robot stood (invariant I20). A robot with a prefetched
load walks to the spot at which it is to wait for its machine.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from msgspec.structs import replace

from muster.core.coordinator.base.config import STANDING_CLEAR, WALK
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.execution.standing.station_exit import StationExit
from muster.core.stations import may_stay
from muster.core.types import Outcome, Pose2D, Step, StepStatus, Stop, TaskHold, TaskSpec


class StandingClear:
    """Serves one attempt at a mission. `body` gives the body's newest report."""

    def __init__(self, way_out: StationExit, body: Callable[[], BodySensed]) -> None:
        self.leaving: Running | None = None
        """The walk out, while the body is at it."""
        self.is_returning = False
        self._exit, self._body = way_out, body
        self._left: Pose2D | None = None
        self._edge: Pose2D | None = None
        """Where it is to wait once it has walked out."""
        self._has_walked_up = False

    @property
    def is_walking(self) -> bool:
        return self.leaving is not None or self.is_returning

    def walk_aside(self, step: Step, hold: TaskHold, now: float) -> TaskSpec | None:
        """Return the walk that is due while the ledger holds a step."""
        return self._walk_out(step, now) or self._walk_up(hold)

    def _walk_out(self, step: Step, now: float) -> TaskSpec | None:
        body = self._body()
        if may_stay(step):
            return None
        if (out := self._exit.set_out(body, now)) is not None:
            self.leaving, self._edge = out, self._exit.spot_at_edge(out.spec.stops[0].pose, body)
        elif self._edge is not None and step.command:
            self.leaving, self._edge = self._exit.walk_to(self._edge), None
        else:
            return None
        self._left = self._left or body.report.pose
        return _labelled(self.leaving.spec)

    def _walk_up(self, hold: TaskHold) -> TaskSpec | None:
        """Return the walk with a prefetched load to the machine, unless that has been made."""
        if not hold.waits_at or self._has_walked_up:
            return None
        self.leaving, self._has_walked_up = self._exit.walk_to(hold.waits_at), True
        return _labelled(self.leaving.spec)

    def walk_back(self, ahead: Sequence[Step]) -> TaskSpec | None:
        """Return the walk that the steps ahead need first, if they need one."""
        step = next((one for one in ahead if one.status not in StepStatus.FINAL), None)
        if self._left is None or step is None or step.stops or step.task:
            return None
        if step.command and not may_stay(step):
            return None
        self.is_returning = True
        return _labelled(TaskSpec(kind=WALK, stops=(Stop(pose=self._left),)))

    def forget_place(self) -> None:
        """Take that a step has begun, which says itself where the robot belongs."""
        self._left = self._edge = None

    def ended(self, outcome: Outcome) -> None:
        """Take the end of any of these walks."""
        self._has_walked_up &= outcome is not Outcome.STOPPED
        if self.leaving is not None and outcome is not Outcome.STOPPED:
            self._exit.ended(self.leaving, outcome)
        elif self.is_returning and outcome is Outcome.SUCCEEDED:
            self._left = None
        if self.is_returning or outcome is not Outcome.SUCCEEDED:
            self._edge = None
        self.leaving, self.is_returning = None, False


def _labelled(walk: TaskSpec) -> TaskSpec:
    return replace(walk, labels={STANDING_CLEAR: ''}, keeps_load=True)
