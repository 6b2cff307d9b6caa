# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What can happen to a robot's coordinator. The driver turns the outside world into these."""

from __future__ import annotations

from typing import TypeAlias

import msgspec

from muster.core.allocation.search import Plan
from muster.core.coordinator.base.sites import SitePrepared
from muster.core.failures import HELP_CAUSES, Trouble, code_of
from muster.core.floor.messages import FloorRequest
from muster.core.services.learning.types.events import ModelTrained, RecordsRead
from muster.core.services.rollout.types.orders import ModelsSensed
from muster.core.services.vehicles.types.events import BrokerLinked, VehicleHeard, VehicleStopAsked
from muster.core.types import (
    Cargo,
    GroupId,
    Outcome,
    Pose2D,
    Request,
    RobotId,
    RobotReport,
    TaskId,
    TaskResult,
)
from muster.core.waits import Wait


class EnvelopeReceived(msgspec.Struct, frozen=True):
    """An envelope of this team, for this robot, arrived; `payload` is not yet trusted."""

    sender: RobotId
    incarnation: int
    sequence: int
    kind: str
    payload: bytes
    group: GroupId = ''
    """As in `Send`."""


class Persisted(msgspec.Struct, frozen=True):
    """Everything up to and including `Persist.sequence` survives a crash from now on."""

    sequence: int
    group: GroupId = ''


class StorageFailed(msgspec.Struct, frozen=True):
    """The disk refused a write. The robot takes no further part in consensus until restarted."""

    reason: str
    group: GroupId = ''
    """Whose log is lost with it."""


class RequestReceived(msgspec.Struct, frozen=True):
    """An operator's request arrived, perhaps not for the first time."""

    request: Request


class Load(msgspec.Struct, frozen=True):
    """What a body says of the thing in its hands."""

    is_misplaced: bool = False
    """It would be in the way if it were set down here."""
    is_owed: bool = False
    """It has been given up, and the body holds it only for that reason."""
    set_down_at: Pose2D | None = None
    """Where the body should then walk; None while it is in a lift."""
    needs_drop: bool = False
    """Only the skill `drop` can set it down, because the user's own actions work the hands."""


class Displacement(msgspec.Struct, frozen=True):
    """A retreat has taken a body away from the place at which an attempt is to go on."""

    task_id: TaskId
    attempt: int
    place: Pose2D
    failure: str = ''
    """Why the body cannot walk back."""


class Whereabouts(msgspec.Struct, frozen=True):
    """Where a body is among the zones that have room for one robot."""

    zone: str = ''
    """That it is in, or has to pass next; empty: none."""
    is_inside: bool = False
    heard: int = 0
    """`ClearZone.order` of the newest that it goes by."""
    is_riding: bool = False
    """It is in a lift between two levels, so its pose is about to change."""
    load: Load = Load()
    is_retreating: bool = False
    displacement: Displacement | None = None
    taken_stop: Pose2D | None = None
    """Its next stop, while it waits for a person who stands there."""
    is_driver_waiting: bool = False
    """The person of `ClearZone.drive` has told it to move."""


class BodySensed(msgspec.Struct, frozen=True):
    """The robot's body reports itself (10 Hz or so)."""

    report: RobotReport
    whereabouts: Whereabouts = Whereabouts()
    cargo: tuple[TaskId, Cargo] | None = None
    """The newest parcel that it took up, and for which task; the coordinator names the robot."""
    floor: FloorRequest | None = None
    """None for a body that takes up no room, or does not know yet where it is."""
    wait: Wait | None = None
    """What the attempt under way waits for."""
    cause: Wait | None = None
    """What has just held the body back, even too briefly for a wait."""
    is_holding: bool = False
    interrupted_calls: int = 0
    """How often a suspension has cancelled what the attempt's skill had running."""
    can_suspend: bool = False
    """The body stops its work by itself when the lease lapses. Any other is told to stop."""
    loads: tuple[tuple[TaskId, Cargo], ...] = ()
    """The newest events of its loads, oldest first. They take the place of `cargo`."""


class ProcessEnded(msgspec.Struct, frozen=True):
    """A teammate's process has ended while its computer had radio. It is therefore in no dead
    spot, and will resume nothing. No guarantee rests on this event. Only a `Host` takes it."""

    robot: RobotId
    incarnation: int


class FloorRequested(msgspec.Struct, frozen=True):
    """The body's request for floor has changed between two of its reports. Only a `Host` takes
    this event."""

    floor: FloorRequest


class SkillProgressed(msgspec.Struct, frozen=True):
    """The skill server accepted the attempt and is working on it."""

    task_id: TaskId
    attempt: int
    progress: float
    activity: str


class SkillEnded(msgspec.Struct, frozen=True):
    """The attempt is over and the body has stopped working on it (or never began, if refused)."""

    task_id: TaskId
    attempt: int
    outcome: Outcome
    detail: str
    is_impossible: bool = False
    """The task has failed, and would on any robot: it is not possible as it is described."""
    help_cause: str = ''
    """`ASKED`, `STUCK` or `FALLEN`, if the attempt has failed in one of these ways."""
    result: TaskResult | None = None
    found_nothing: bool = False
    """The load to pick up was not there."""
    is_cut_short: bool = False
    """The skill was interrupted in work that must not be repeated, so its outcome is unknown."""
    failure: str = ''
    """The code of the cause; see `muster.core.failures`."""

    @classmethod
    def of_skill(
        cls, task_id: TaskId, attempt: int, outcome: Outcome, detail: str, trouble: int
    ) -> SkillEnded:
        """Return the end that a skill has stated, with all that follows from its `Trouble`."""
        return cls(
            task_id,
            attempt,
            outcome,
            detail,
            is_impossible=trouble == Trouble.NOT_POSSIBLE,
            help_cause=HELP_CAUSES.get(trouble, ''),
            found_nothing=trouble == Trouble.NOT_FOUND,
            is_cut_short=trouble == Trouble.CUT_SHORT,
            failure=code_of(trouble),
        )


class SearchEnded(msgspec.Struct, frozen=True):
    """The search for a better plan is over; `plan` is None if it could not be made."""

    number: int
    plan: Plan | None
    group: GroupId = ''
    """`Search.group`, carried back."""
    failure: str = ''
    """Why an allocator has made no plan."""


class KernelsLoading(msgspec.Struct, frozen=True):
    """The compiled kernels are still to be loaded, or that has ended. A `Host` plans no routes
    in between, because one search in plain Python could outlast an election timeout."""

    is_loading: bool


Event: TypeAlias = (
    EnvelopeReceived
    | Persisted
    | StorageFailed
    | RequestReceived
    | BodySensed
    | FloorRequested
    | SkillProgressed
    | SkillEnded
    | SearchEnded
    | KernelsLoading
    | ProcessEnded
    | ModelsSensed
    | ModelTrained
    | RecordsRead
    | SitePrepared
    | BrokerLinked
    | VehicleHeard
    | VehicleStopAsked
)
