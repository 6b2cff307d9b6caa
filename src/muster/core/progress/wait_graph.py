# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The wait-for graph of robots and vehicles, which finds the root of each wait."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping

from muster.core.floor.messages import Stall
from muster.core.floor.walker import Walker
from muster.core.progress.recovery import STALL_S
from muster.core.types import RobotId, TaskId
from muster.core.waits import WaitKind


class WaitGraph:
    """Built for each look. A body waits for at most one other: for floor, a zone or a load."""

    def __init__(self, walkers: Mapping[RobotId, Walker], stalls: Mapping[RobotId, Stall]) -> None:
        self._walkers, self._stalls = walkers, stalls
        self._edges = {name: self._awaited(one) for name, one in walkers.items()}

    def _awaited(self, walker: Walker) -> RobotId:
        stall = self._stalls[walker.name]
        stated = stall.wait.blocked_by if stall.wait else ''
        if stall.kind is WaitKind.ZONE:
            others = (one for one in self._walkers.values() if one is not walker)
            return next((one.name for one in others if one.request.zone == stated), '')
        if stall.kind is WaitKind.PARTNER:
            return walker.waits_for or (stated if walker.is_vehicle else walker.footprint.mate)
        return walker.waits_for or (stated if stall.kind is WaitKind.FLOOR else '')

    def root(self, robot: RobotId, is_root: Callable[[RobotId], bool]) -> RobotId:
        """The first body ahead of a robot that fulfils a condition; empty if there is none.
        In a cycle, the robot is ahead of itself."""
        seen = set()
        while (robot := self._edges[robot]) in self._edges and robot not in seen:
            if is_root(robot):
                return robot
            seen.add(robot)
        return ''

    def is_stalled_behind(self, robot: RobotId, other: RobotId) -> bool:
        """Whether a robot waits for another, and neither it nor anybody between them moves."""
        if self._stalls[robot].seconds < STALL_S:
            return False
        return other == self.root(robot, lambda x: x == other or self._stalls[x].seconds < STALL_S)

    def holds_up_partner(self, robot: RobotId) -> bool:
        """Whether another robot of the same task is stalled behind a robot."""
        crew = self._walkers[robot].request.crew
        partners = (x.name for x in self._walkers.values() if crew and x.request.crew == crew)
        return any(self.is_stalled_behind(one, robot) for one in partners)

    def holds_up_tasks(self, robot: RobotId, tasks: Collection[TaskId]) -> bool:
        """Whether the robot of one of some tasks is stalled behind a robot."""
        others = (name for name, stall in self._stalls.items() if stall.task in tasks)
        return any(self.is_stalled_behind(one, robot) for one in others)

    def awaited_s(self, robot: RobotId) -> int:
        """[s] of the longest stall directly behind a body."""
        behind = (name for name, awaited in self._edges.items() if awaited == robot)
        return max((self._stalls[name].seconds for name in behind), default=0)
