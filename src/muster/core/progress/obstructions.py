# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What one robot knows of what blocks the floor, for its bids and its own work.

A robot is an *obstruction* when it will not move by itself. A robot that cannot move at all counts
as one after `teammate.reroute_s`. A robot that waits for something else counts as one from the
moment that its alert is raised.

1. The monitor finds the robots to which obstructions leave no route. A robot that senses its
   neighbours first tries for 10 s to get past a silent one. Such a robot leaves its queued tasks
   to others.
2. At `give_back_s`, the robot gives back its running task and sets down its load. On its way to a
   dock, it tries another.
3. All robots learn of that obstruction. None bids for a task that it has no route for, and the
   task's wait names the blocker.
4. The tasks are awarded again as soon as the obstruction moves, or its floor is cleared.
"""

from __future__ import annotations

import itertools
from collections.abc import Sequence

from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import Immobility, Obstruction
from muster.core.progress.barriers import barrier_on
from muster.core.progress.reach import Reach
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, Stop
from muster.core.waits import BLOCKS_THE_WAY, Wait, WaitKind

_STATES = {
    Immobility.SILENT: 'it is silent',
    Immobility.FALLEN: 'it has fallen',
    Immobility.STOPPED: 'it is stopped',
    Immobility.UNFIT: 'it is unfit',
    Immobility.PAUSED: 'it is paused',
    Immobility.TEAM_PAUSED: 'it is paused',
    Immobility.WAITING: 'it is stuck',
    Immobility.PARKED: 'it cannot make room',
}


def wait_for(obstruction: Obstruction) -> Wait:
    """The wait of a robot or a task that an obstruction blocks."""
    if not obstruction.floor:
        return Wait(WaitKind.ROUTE, detail=f'{obstruction.robot} blocks it')
    return Wait(WaitKind.FLOOR, obstruction.robot, _STATES[obstruction.cause])


def refusal_for(obstruction: Obstruction) -> str:
    """Why a robot does not bid for a task that an obstruction blocks."""
    state = f': {_STATES[obstruction.cause]}' if obstruction.floor else ''
    return f'{obstruction.robot}{BLOCKS_THE_WAY}{state}'


class Obstructions:
    """The leader's newest list. All parts of one coordinator share this object."""

    def __init__(self) -> None:
        self.all: tuple[Obstruction, ...] = ()
        self._reach: tuple[object, Reach] | None = None

    def named(self, robot: str) -> Obstruction | None:
        """The obstruction that a robot is, if it is one."""
        return next((one for one in self.all if one.robot == robot), None)

    def blocker(
        self, graph: FloorGraph | None, roadmap: Roadmap, start: Pose2D, stops: Sequence[Stop]
    ) -> Obstruction | None:
        """The first obstruction on every walk from a pose through some stops.

        A stop that is a pose beside an obstruction is not judged: such a task is often about that
        very robot, and its skill keeps its distance.
        """
        if not self.all or graph is None:
            return None
        basis = (graph, self.all, roadmap.closed)
        if self._reach is None or self._reach[0] != basis:
            self._reach = basis, Reach(graph, self.all, roadmap.closed)
        reach, poses = self._reach[1], [start]
        for stop in stops:
            pose = roadmap.pose_of(stop)
            if pose is None or (not stop.place and reach.covering(graph.point(pose))):
                break
            poses.append(pose)
        legs = (reach.blocker_between(roadmap, *leg) for leg in itertools.pairwise(poses))
        return next(filter(None, legs), None) or barrier_on(roadmap, self.all, poses)
