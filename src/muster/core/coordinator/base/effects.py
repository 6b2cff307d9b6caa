# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a coordinator wants done. The driver performs them in the order given.

Only `Persist` answers back, with the event `Persisted` (or `StorageFailed`). Whatever must wait
for the disk is simply not emitted before that event, so a driver may write and sync on another
thread while it goes on stepping.
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from typing import Any, TypeAlias

import msgspec
import numpy as np
from numpy.typing import NDArray

from muster.core.alerts import MOST_NAMED, SHUT_DOWN, Cause, Condition, OpenAlert, Subject
from muster.core.allocation.plugins.job import Job
from muster.core.allocation.problem import Problem
from muster.core.allocation.search import Plan
from muster.core.coordinator.base.sites import SitePrepared
from muster.core.floor.messages import FloorGrant
from muster.core.ledger.history import Archive
from muster.core.load_kinds import LoadKind
from muster.core.remedies import Remedy
from muster.core.services.vehicles.types.messages import VehicleCommand
from muster.core.site.rules import RouteConditions
from muster.core.types import Cargo, GroupId, Response, RobotId, Severity, TaskId, TaskSpec
from muster.core.waits import Wait


class Persist(msgspec.Struct, frozen=True):
    """Append the records to the log, sync it, then step `Persisted(sequence)`."""

    sequence: int
    records: tuple[bytes, ...]
    is_checkpoint: bool = False
    """`records` hold everything: once they are durable, older ones may be deleted. Until then, the
    older ones must stay; what is persisted later follows these."""
    group: GroupId = ''
    """Whose log it is; empty for the robot's squad."""


class Send(msgspec.Struct, frozen=True):
    """Send an envelope to one robot; it may be lost. An empty recipient means the whole squad."""

    recipient: RobotId
    kind: str
    payload: bytes
    group: GroupId = ''
    """To whose business it belongs; empty for that of the robot's squad."""


class StartTask(msgspec.Struct, frozen=True):
    """Have the skill server execute this attempt."""

    task_id: TaskId
    attempt: int
    spec: TaskSpec
    repeat: int = 0
    """Part of the fencing token. It grows when a person drives the body or has it try again."""


class StopTask(msgspec.Struct, frozen=True):
    """Have the skill server stop this attempt and hold a safe posture; `SkillEnded` must
    follow."""

    task_id: TaskId
    attempt: int
    reason: str


class ClearZone(msgspec.Struct, frozen=True):
    """The body may walk in this zone and in no other. In one where it may not, it stands still."""

    zone: str
    """Empty: in none."""
    order: int
    """Grows with every such word; the body tells the newest that it goes by."""
    standstill: Wait | None = None
    """Why the body may not walk anywhere."""
    may_retreat: bool = True
    """No activity that outranks a retreat has the body."""
    must_return: bool = False
    """A mission waits between two steps, and the body is to walk back to its place for that."""
    people_go_first: bool = False
    """The site is being evacuated, so the body leaves its path to anybody who walks there."""
    drive: TaskSpec | None = None
    """The work in which it would obey the person who has taken it. Until that begins, the body
    takes their commands without moving, and reports `Whereabouts.is_driver_waiting`."""


class OfflinePermit(msgspec.Struct, frozen=True):
    """The bounds within which a body may move without radio. Times are steady."""

    contact_at: float
    """When the robot was last in touch with the team."""
    until: float
    metres: float
    """That it may walk back."""
    speed: float
    is_crossing: bool = False
    """It goes on with its work, and walks back only when that needs more floor or time."""
    is_new_leader: bool = False


class GrantFloor(msgspec.Struct, frozen=True):
    """The body may move only on floor that it holds."""

    grant: FloorGrant | None
    """The traffic controller's newest answer."""
    until: float
    """Steady time at which the body returns the floor ahead, unless another answer has come."""
    offline: OfflinePermit | None = None


class TellVehicle(msgspec.Struct, frozen=True):
    """Publish a command now, or never: one that waited for the broker could be out of date."""

    vehicle: RobotId
    command: VehicleCommand


class Reroute(msgspec.Struct, frozen=True):
    """The body is to plan its routes under these conditions from now on."""

    conditions: RouteConditions


class RuleHands(msgspec.Struct, frozen=True):
    """The body's hands are to follow these rules from now on."""

    stations: dict[str, int] = {}
    """With their capacities. Empty until the ledger can admit a robot wherever it must work."""
    named: tuple[str, ...] = ()
    """The stations that the running step names as its `station`."""
    busy: tuple[str, ...] = ()
    """The stations that are known to have an open command."""
    keeps_reports: bool = False
    """The ledger takes `Cargo.is_kept`."""
    inherited: tuple[tuple[TaskId, Cargo], ...] = ()
    """The loads that the ledger has in these hands from an earlier process. `Cargo.is_kept` says
    here that a load is to be set down. One without an event is a grasp that may have begun."""
    reaches: dict[str, float] = {}
    """[m] from each station that its machine reaches. A body enters that only on held floor."""
    containers: tuple[str, ...] = ()
    """Patterns for the names of the loads that are containers."""
    load_kinds: dict[str, LoadKind] = {}
    load_kind: str = ''
    """That of the running task."""
    packed_speeds: dict[str, float] = {}
    """[m/s] allowed with containers, because of what is in them."""
    aboard_speed: float = math.inf
    """[m/s] allowed with what a machine has put on the robot, which its hands do not sense."""
    meeting: str = ''
    """The place of the vehicle that the robot is to load, until loading is allowed."""


class SwitchSite(msgspec.Struct, frozen=True):
    """The body is to work on this version of the site from now on."""

    site: SitePrepared
    former_names: dict[str, str]
    """The present names of renamed places, for tasks that were started under the old ones."""


class Reply(msgspec.Struct, frozen=True):
    """Publish the answer to an operator's request."""

    response: Response


class Report(msgspec.Struct, frozen=True):
    """Tell the world that something happened (muster_msgs/Event; the driver numbers it)."""

    kind: str
    severity: Severity = Severity.INFO
    task_id: TaskId = ''
    attempt: int = 0
    subject: RobotId = ''
    detail: str = ''
    data: dict[str, Any] = {}


class Warn(msgspec.Struct, frozen=True):
    """Raise or clear a latched alert for the operators (muster_msgs/Alert)."""

    code: str
    is_active: bool
    text: str
    is_critical: bool = False
    remedies: tuple[Remedy, ...] = ()
    causes: tuple[Cause, ...] = ()
    """The same for each subject apart; none if it is about the robot that raises it."""
    undecided: frozenset[Subject] = frozenset()
    """Subjects that may have this trouble, but have not been watched for long enough. A new leader
    keeps their alerts open. One without a name stands for all of its kind."""
    ruled_out: frozenset[tuple[str, Condition]] = frozenset()
    """Robots and vehicles, each with a state in which it is known not to be. A new leader ends
    the alerts that ascribe one."""

    @classmethod
    def about(
        cls,
        code: str,
        causes: Iterable[Cause],
        when_over: str = '',
        is_critical: bool = False,
        undecided: Iterable[Subject] = (),
    ) -> Warn:
        """The message that sums up some causes. It is active if there are any."""
        found = tuple(causes)
        more = [f'{len(found) - MOST_NAMED} more are not listed'] * (len(found) > MOST_NAMED)
        text = '. '.join([*(one.text for one in found[:MOST_NAMED]), *more]) or when_over
        remedies = tuple(x for one in found[:MOST_NAMED] for x in one.remedies)
        return cls(code, bool(found), text, is_critical, remedies, found, frozenset(undecided))

    @property
    def level(self) -> int:
        """As in muster_msgs/Alert."""
        return 0 if self.code == SHUT_DOWN else 1 + self.is_critical

    def alerts(self, robot: RobotId, at: float) -> list[OpenAlert]:
        """One for each subject, as if a robot raised them at a team time."""
        causes = self.causes or (Cause(Subject('robot', robot), self.text, self.remedies),)
        causes = tuple(x.as_stored() for x in causes)
        return [
            OpenAlert(self.code, x, robot, self.level, at, at) for x in causes if self.is_active
        ]


class Note(msgspec.Struct, frozen=True):
    """Write a line into the robot's own log."""

    text: str


class Search(msgspec.Struct, frozen=True):
    """Look for a better plan, off the thread that steps the machine, then step `SearchEnded`.

    `muster.core.allocation.search.improve` does it; the driver says when the time is over.
    """

    number: int
    problem: Problem
    plan: Plan
    movable: NDArray[np.bool_]
    """(T,) tasks that may change place."""
    budget_s: float
    group: GroupId = ''
    """The group above the squads that asks; empty for the squad."""


class Allocate(msgspec.Struct, frozen=True):
    """Run a job with an allocator plug-in, away from the machine, then step `SearchEnded`."""

    number: int
    allocator: str
    job: Job
    timeout_s: float


Effect: TypeAlias = (
    Persist
    | Send
    | StartTask
    | StopTask
    | ClearZone
    | GrantFloor
    | TellVehicle
    | Reroute
    | RuleHands
    | SwitchSite
    | Reply
    | Report
    | Warn
    | Note
    | Search
    | Allocate
    | Archive
)
