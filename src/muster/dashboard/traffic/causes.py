# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Works out what a robot is waiting for from its status and the leader's queues."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from enum import Enum
from typing import Any, NamedTuple

from muster.core.coordinator.base.views import ResourceView
from muster.core.ledger.state import DOCK, TOOL, ZONE
from muster.core.types import RobotId, TaskId
from muster.invariants.record import LedgerTask
from muster.runtime.files.world_file import World

WALKING = (
    'walking to ',
    'on the way to ',
    'fetching ',
    'bringing ',
    'leading with ',
    'following with ',
    'leaving ',
)
"""How the activities of the built-in skills begin while they try to walk."""

Queues = dict[RobotId, dict[str, str]]
"""For each robot, the name of the resource that it is queued for, by kind of resource."""
TaskLookup = Callable[[TaskId], LedgerTask | None]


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


class Wait(NamedTuple):
    """Why a robot waits."""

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

    def wait_of(self, status: Mapping[str, Any], at: float) -> Wait | None:
        """What a robot may be waiting for, given the data of its `robot_pose` record at node time
        `at`. None if it works, has nothing to do, or is unfit."""
        if not status.get('is_fit', True):
            return None
        activity, queued = status.get('activity', ''), status.get('queued_for', {})
        if activity.startswith('waiting for '):
            return self._stated(activity.removeprefix('waiting for '), queued)
        if status.get('task_id'):
            # A robot that waits beside a zone, not at its edge, still says that it walks.
            if ZONE in queued:
                return Wait(self._kind_of(queued[ZONE]) or Cause.ZONE, queued[ZONE])
            if activity.startswith('waiting on the way to '):
                return Wait(Cause.ZONE)
            return Wait(Cause.BLOCKED) if activity.startswith(WALKING) else None
        for kind, cause in ((DOCK, Cause.DOCK), (TOOL, Cause.TOOL)):
            if kind in queued:
                return Wait(cause, queued[kind])
        is_joint = self._needs_only_partners(status.get('next_task', ''), at)
        return Wait(Cause.PARTNERS) if is_joint else None

    def _stated(self, name: str, queued: Mapping[str, str]) -> Wait:
        cause = self._kind_of(name) or (Cause.ZONE if queued.get(ZONE) == name else None)
        if cause is not None:
            return Wait(cause, name, is_stated=True)
        passage = name.partition(': ')[0]  # why its state is not known may follow
        if (cause := self._kind_of(passage)) is not None:
            return Wait(cause, passage, is_stated=True)
        if name == 'an aisle':
            return Wait(Cause.AISLE, is_stated=True)
        if name.startswith('its turn at '):
            return Wait(Cause.AISLE, name.removeprefix('its turn at '), is_stated=True)
        if name.startswith('floor from '):
            return Wait(Cause.BLOCKED, is_stated=True)
        if name.startswith('a mate at '):
            return Wait(Cause.PARTNERS, is_stated=True)
        return Wait(Cause.OTHER, name, is_stated=True)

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
