# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The order in which robots are served at stations, dead ends, zones, lifts, docks and tools.

1. A robot that is already in the way of the others goes first.
2. Then comes one that `MOST_OVERTAKEN` later ones have passed, so nobody starves.
3. Then the higher priority, and among equal ones the earlier deadline.
4. Then the earlier arrival.

The ledger applies this rule, so changing it for requests that an earlier release can make needs a
`Feature`.

A robot has the priority and the deadline of its task. On its way to a dock, home or an evacuation
place, it has the highest priority. At a dock the emptier battery goes first, unless a robot must
charge for a task with a priority above 100, or with the default priority and a deadline. After a
change of leader, the count of overtakes begins again at stations and dead ends.

A robot that holds a zone, but has stood before it for 20 s because a teammate is in the way, goes
to the back of the queue. That teammate may need the zone in order to leave. A robot that waits for
the cabin or a door keeps its turn.

A robot has the priority and the deadline of its task. On its way to a dock, home or an evacuation
place, it has the highest priority.

Among equals, the robot that arrived first is served. At the entrance of a deep dead end, the age
of the task counts instead.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from typing import Annotated, NamedTuple

import msgspec

from muster.core.types import RobotId, TaskId, TaskSpec

MOST_OVERTAKEN = 8
"""With fewer, urgent work waits more often. With more, other work waits longer."""


HIGH_PRIORITY = 200
"""From this priority on, a task is urgent. It waits for no batch, free robots stay available until
it has begun, and it may call a robot from its dock."""
PROMOTED = 254
"""The priority with which a task is ranked once it has waited for `promote_after_s`."""
AGES = 2**32
"""A task's rank is its priority times this, plus its age, so no age outranks a priority."""


class Urgency(msgspec.Struct, frozen=True, array_like=True):
    """What a robot's work claims in every queue."""

    priority: int = 100
    deadline_s: float = 0.0
    """[s] team time; 0 for none."""

    @classmethod
    def of(cls, spec: TaskSpec) -> Urgency:
        return cls(spec.priority, spec.deadline_s)

    def outranks(self, other: Urgency) -> bool:
        """Whether it goes before another, whichever of them came first."""
        return rank(self, 0).outranks(rank(other, 0))


STARVING = Urgency(256)
"""What a request that has been overtaken too often claims: more than any task."""


class Rank(NamedTuple):
    """A place in a queue. The least is served first."""

    is_outside: bool
    precedence: float
    deadline_s: float
    arrival: float

    def outranks(self, other: Rank) -> bool:
        """Whether it goes before another, whichever of them came first."""
        return self[:-1] < other[:-1]


def rank(urgency: Urgency, arrival: float, overtaken: int = 0, is_inside: bool = False) -> Rank:
    """The place of one request.

    Parameters
    ----------
    arrival : a time or a number that grows with each request to the queue.
    overtaken : how many later requests have been served before it.
    """
    if overtaken >= MOST_OVERTAKEN:
        return Rank(not is_inside, -math.inf, math.inf, arrival)
    deadline_s = urgency.deadline_s if urgency.deadline_s > 0 else math.inf
    return Rank(not is_inside, -urgency.priority, deadline_s, arrival)


class Stay(msgspec.Struct, frozen=True, array_like=True):
    """A running task that works at one place."""

    task_id: TaskId
    place: tuple[float, float, str]
    left_s: Annotated[int, msgspec.Meta(ge=0, le=10**9)]
    urgency: Urgency


class ZoneRequest(msgspec.Struct, frozen=True, array_like=True):
    """A robot that has a zone or a lift, or waits for it."""

    robot: RobotId
    zone: str
    urgency: Urgency
    is_granted: bool


class TeamQueues(msgspec.Struct, frozen=True, array_like=True):
    """The queues of all squads together."""

    stays: tuple[Stay, ...] = ()
    zones: tuple[ZoneRequest, ...] = ()


@dataclass
class KnownQueues:
    """What a robot has last heard of them. It is empty in a team of one squad."""

    newest: TeamQueues = field(default_factory=TeamQueues)
