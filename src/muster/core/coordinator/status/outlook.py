# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a leader shows only while somebody watches: the use of the floor, and why tasks wait.

It reads the traffic controller and the ledger, and changes neither.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from typing import TypeAlias

import msgspec

from muster.core.coordinator.status.explanation import Explanation
from muster.core.floor.controller import TrafficController
from muster.core.floor.graph import FloorGraph
from muster.core.floor.walker import Walker
from muster.core.ledger.task import Task
from muster.core.types import GroupId, RobotId, TaskId, TaskState
from muster.core.waits import Wait

MOST_TASKS = 500
"""The newest waiting tasks, whose waits are shown."""
EXPLAINED_AT_ONCE = 20
"""More, and a leader with a long backlog is late for its heartbeats."""
STRAIGHT_M = 0.01
"""[m] within which a point of a route lies on the line between its neighbours."""
Line: TypeAlias = tuple[tuple[float, float], ...]
"""Points in the map frame."""


class Band(msgspec.Struct, frozen=True):
    """The floor within `radius_m` of a line. Some part of a body may be anywhere on it."""

    level: str
    line: Line
    radius_m: float


class FloorUse(msgspec.Struct, frozen=True):
    """What the traffic controller knows of one robot or vehicle."""

    held: tuple[Band, ...]
    level: str
    route: Line
    """Its plan, or else the path that its skill has asked for."""
    waits_for: RobotId = ''


class Outlook(msgspec.Struct, frozen=True):
    """From the leader of one group."""

    group: GroupId
    """Empty: the whole team."""
    term: int
    waits: dict[TaskId, tuple[Wait, ...]]
    floor: dict[RobotId, FloorUse] | None = None
    """Only from the leader that controls the floor."""


class TaskWaits:
    """Explains a group's waiting tasks in turn, a few at each call, and new ones first."""

    def __init__(self) -> None:
        self._known: dict[TaskId, tuple[Task, tuple[Wait, ...]]] = {}
        """The one that was explained longest ago comes first."""

    def refresh(
        self, tasks: Iterable[Task], explain: Callable[[TaskId], Explanation | None]
    ) -> dict[TaskId, tuple[Wait, ...]]:
        """The waits of the tasks that have not started."""
        waiting = [x for x in tasks if x.state in (TaskState.PENDING, TaskState.AWARDED)]
        shown = {task.id: task for task in waiting[-MOST_TASKS:]}
        known = self._known = {k: x for k, x in self._known.items() if shown.get(k) is x[0]}
        for task_id in [*(one for one in shown if one not in known), *known][:EXPLAINED_AT_ONCE]:
            found = explain(task_id)
            known.pop(task_id, None)
            known[task_id] = shown[task_id], found.waits if found is not None else ()
        return {task_id: waits for task_id, (_, waits) in known.items()}


def draw_floor(
    controller: TrafficController, graph: FloorGraph, levels: Collection[str]
) -> dict[RobotId, FloorUse]:
    """Every robot whose place is known."""
    return {
        name: _use_of(one, controller.route_of(name), graph, levels)
        for name, one in controller.walkers.items()
        if not one.may_be_anywhere
    }


def _use_of(
    walker: Walker, route: list[complex], graph: FloorGraph, levels: Collection[str]
) -> FloorUse:
    own, here = walker.request.held.level, walker.request.held.line[0]
    bands = []
    for line, room_m in walker.shapes:
        # The graph has its levels far apart in one plane, and a robot may hold floor on several.
        placed = (graph.local(level, line) for level in (own, *levels))
        level, points = min(placed, key=lambda one: abs(one[1][0] - here))
        bands.append(Band(level, _line(points), round(room_m + graph.config.apart_m / 2, 2)))
    level, points = graph.local(own, route)
    return FloorUse(tuple(bands), level, _line(points), walker.waits_for if walker.goals else '')


def _line(points: Sequence[complex]) -> Line:
    """Without the points that change nothing of its shape."""
    kept: list[complex] = []
    for point in points:
        if len(kept) > 1 and _lies_between(kept[-2], kept[-1], point):
            kept.pop()
        kept.append(point)
    return tuple((round(one.real, 2), round(one.imag, 2)) for one in kept)


def _lies_between(a: complex, point: complex, b: complex) -> bool:
    along = (point - a) * (b - a).conjugate()
    return 0 <= along.real <= abs(b - a) ** 2 and abs(along.imag) < STRAIGHT_M * abs(b - a)
