# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Works out what a robot is waiting for from its status and the leader's queues."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from enum import Enum
from typing import Any, NamedTuple

import msgspec

from muster.core.coordinator.base.views import ResourceView
from muster.core.ledger.state import DOCK, TOOL, ZONE
from muster.core.types import RobotId, TaskId
from muster.core.waits import Wait, WaitKind
from muster.invariants.record import LedgerTask
from muster.runtime.files.world_file import World

Queues = dict[RobotId, dict[str, str]]
"""For each robot, the name of the resource that it is queued for, by kind of resource."""
TaskLookup = Callable[[TaskId], LedgerTask | None]
IS_WALKING = 'is_walking'
"""Marks a status of a robot that walks, in a recording from which waits may be missing."""


class Cause(Enum):
    AISLE = 'aisle'
    ZONE = 'zone'
    DOOR = 'door'
    LIFT = 'lift'
    DOCK = 'dock'
    TOOL = 'tool'
    PARTNERS = 'partners'
    BLOCKED = 'blocked'
    OTHER = 'other'


_CAUSES = {
    WaitKind.TURN: Cause.AISLE,
    WaitKind.FLOOR: Cause.BLOCKED,
    WaitKind.LEADER: Cause.BLOCKED,
    WaitKind.RADIO: Cause.BLOCKED,
    WaitKind.OBSTACLE: Cause.BLOCKED,
    WaitKind.PERSON: Cause.BLOCKED,
    WaitKind.PARTNER: Cause.PARTNERS,
    **{WaitKind(name): Cause(name) for name in ('zone', 'door', 'lift', 'dock', 'tool')},
}
_ORDERED = (WaitKind.PAUSE, WaitKind.EVACUATION, WaitKind.CONFIRMATION)
"""Operators want these waits, so they do not count."""


class Waiting(NamedTuple):
    """What the time of a robot that waits is counted under."""

    cause: Cause
    name: str = ''
    """Of the zone, door, lift, dock or tool, if known."""
    is_stated: bool = False
    """The robot says so itself. Otherwise it only waits if it also stands still."""


def queues_of(resources: Iterable[ResourceView]) -> Queues:
    """The leader's list of resources, turned into what each robot is queued for."""
    queues: Queues = {}
    for resource in resources:
        for robot in resource.waiting:
            queues.setdefault(robot, {}).setdefault(resource.kind, resource.name)
    return queues


def wait_in(status: Mapping[str, Any]) -> Wait | None:
    """The wait in the data of a recorded pose."""
    try:
        return msgspec.convert(status['wait'], Wait) if status.get('wait') else None
    except msgspec.ValidationError:
        return Wait(WaitKind.OTHER)


class Classifier:
    """Finds the cause of waiting.

    Parameters
    ----------
    world : tells zones, doors and lifts apart; None if it is not known.
    task_of : finds a task by its id.
    """

    def __init__(self, world: World | None, task_of: TaskLookup) -> None:
        self._task_of = task_of
        self._kinds: dict[str, Cause] = {}
        if world is not None:
            self._kinds |= dict.fromkeys(world.zones, Cause.ZONE)
            self._kinds |= {door.name: Cause.DOOR for door in world.doors}
            self._kinds |= dict.fromkeys(world.lifts, Cause.LIFT)

    def wait_of(self, status: Mapping[str, Any], at: float) -> Waiting | None:
        """What a robot may be waiting for, given the data of its `robot_pose` record at node time
        `at`. None if it works, has nothing to do, or is unfit."""
        if not status.get('is_fit', True):
            return None
        queued = status.get('queued_for', {})
        if wait := wait_in(status):
            return None if wait.kind in _ORDERED else self._stated(wait, queued)
        if status.get('task_id'):
            if ZONE in queued:
                return Waiting(self._kind_of(queued[ZONE]) or Cause.ZONE, queued[ZONE])
            return Waiting(Cause.BLOCKED) if status.get(IS_WALKING) else None
        for kind, cause in ((DOCK, Cause.DOCK), (TOOL, Cause.TOOL)):
            if kind in queued:
                return Waiting(cause, queued[kind])
        is_joint = self._needs_only_partners(status.get('next_task', ''), at)
        return Waiting(Cause.PARTNERS) if is_joint else None

    def _stated(self, wait: Wait, queued: Mapping[str, str]) -> Waiting:
        cause, name = _CAUSES.get(wait.kind, Cause.OTHER), wait.blocked_by
        if wait.kind in (WaitKind.ZONE, WaitKind.OTHER):
            cause = self._kind_of(name) or (Cause.ZONE if queued.get(ZONE) == name else cause)
        elif cause is Cause.OTHER:
            name = name if wait.kind is WaitKind.INPUT else wait.kind.value
        name = '' if cause in (Cause.BLOCKED, Cause.PARTNERS) else name
        # A robot that queues for a zone first walks to its waiting spot.
        return Waiting(cause, name, is_stated=wait.kind is not WaitKind.ZONE)

    def _kind_of(self, name: str) -> Cause | None:
        """Zones that overlap are one zone named `a+b`. It counts as a lift if it contains one."""
        if name in self._kinds:
            return self._kinds[name]
        kinds = {self._kinds.get(part) for part in name.split('+')}
        return next((kind for kind in (Cause.LIFT, Cause.ZONE) if kind in kinds), None)

    def _needs_only_partners(self, task_id: TaskId, at: float) -> bool:
        task = self._task_of(task_id) if task_id else None
        if task is None or task.earliest_start_s > at:
            return False
        earlier = (self._task_of(one) for one in task.predecessors)
        is_due = all(one is None or 0 < one.ended_at_s <= at for one in earlier)
        return is_due and (task.robots_needed > 1 or bool(task.starts_with))
