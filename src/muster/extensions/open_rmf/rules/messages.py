# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What muster reads of RMF's requests, under RMF's own field names.

Other fields are let through unread: RMF adds some from release to release.
"""

from __future__ import annotations

from typing import Any, TypeAlias

import msgspec


class Waypoint(msgspec.Struct, frozen=True):
    """A place with a heading."""

    waypoint: str | int
    orientation: float | None = None


Place: TypeAlias = str | int | Waypoint


class Destination(msgspec.Struct, frozen=True):
    """Where `go_to_place` goes when that is no mere name: a waypoint, a place, or a choice."""

    waypoint: str | int | None = None
    orientation: float | None = None
    place: Place | None = None
    one_of: tuple[Place, ...] = ()


class Patrol(msgspec.Struct, frozen=True):
    places: tuple[Place, ...]
    rounds: int = 1


class Item(msgspec.Struct, frozen=True):
    sku: str
    quantity: int = 1


class Transfer(msgspec.Struct, frozen=True):
    """A `pickup` or a `dropoff`."""

    place: Place
    payload: Item | tuple[Item, ...] = ()

    @property
    def items(self) -> tuple[Item, ...]:
        return (self.payload,) if isinstance(self.payload, Item) else self.payload


class Delivery(msgspec.Struct, frozen=True):
    pickup: Transfer
    dropoff: Transfer


class Clean(msgspec.Struct, frozen=True):
    zone: str


class Activity(msgspec.Struct, frozen=True):
    category: str
    description: Any


class Sequence(msgspec.Struct, frozen=True):
    activities: tuple[Activity, ...]


class Action(msgspec.Struct, frozen=True):
    """What `perform_action` performs."""

    category: str
    description: Any = None
    unix_millis_action_duration_estimate: int | None = None


class Phase(msgspec.Struct, frozen=True):
    activity: Activity
    on_cancel: tuple[Activity, ...] = ()


class Composition(msgspec.Struct, frozen=True):
    phases: tuple[Phase, ...]


class Priority(msgspec.Struct, frozen=True):
    """RMF knows two: 0 and 1."""

    type: str = 'binary'
    value: int = 0


class TaskRequest(msgspec.Struct, frozen=True):
    category: str
    description: Any
    unix_millis_earliest_start_time: int | None = None
    unix_millis_request_time: int | None = None
    priority: Priority | None = None
    labels: tuple[str, ...] = ()
    requester: str | None = None
    fleet_name: str | None = None


class DispatchTask(msgspec.Struct, frozen=True):
    request: TaskRequest


class RobotTask(msgspec.Struct, frozen=True):
    robot: str
    fleet: str
    request: TaskRequest


class EndTask(msgspec.Struct, frozen=True):
    """To cancel, kill or interrupt a task."""

    task_id: str


class ResumeTask(msgspec.Struct, frozen=True):
    for_task: str
    for_tokens: tuple[str, ...]
