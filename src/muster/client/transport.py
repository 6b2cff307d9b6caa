# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The interface between a client and its connection to the team, and the values that cross it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING, Protocol, runtime_checkable

import msgspec

from muster.client.freshness import UNKNOWN, Freshness
from muster.client.sites import SiteChange, SiteEdit, SiteSource
from muster.core.alerts import NO_LEADER, SHUT_DOWN
from muster.core.coordinator.base.views import ResourceView, RobotView, SquadView, TeamView
from muster.core.ledger.history_records import Action, Event
from muster.core.ledger.loads.table import LoadRecord
from muster.core.ledger.task import Task
from muster.core.radio import MotionBound
from muster.core.remedies import Remedy
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import StationStatus
from muster.core.types import (
    Delivery,
    HelpRequest,
    Pose2D,
    Request,
    Response,
    RobotId,
    SavedJob,
    ScheduleStatus,
    Stop,
    TaskId,
    TaskResult,
)
from muster.core.waits import Wait
from muster.runtime.site_listing import PlaceRecord, SiteMap, SkillRecord
from muster.runtime.storage.task_filter import TaskFilter

if TYPE_CHECKING:
    from muster.core.coordinator.status.explanation import Explanation
    from muster.core.shift.account import ShiftAccount
    from muster.extensions.rollout.rules.status import Models

TOKEN_VARIABLE = 'MUSTER_TOKEN'
ANSWER_S = 15.0
"""[s] in which a team that lost its leader has a new one and answers."""
OnAnswer = Callable[[Response], object]


class Alert(msgspec.Struct, frozen=True, kw_only=True):
    """A condition of one subject that has not ended."""

    robot: RobotId
    """Which raised it. For what it is about, see `subject`."""
    code: str
    text: str
    at: float
    """[s] team time at which it was raised, or its text last changed."""
    is_acknowledged: bool = False
    acknowledged_by: str = ''
    level: int = 1
    """0: information; 1: a warning; 2: critical."""
    remedies: tuple[Remedy, ...] = ()
    """The requests that can end its cause; none if only work on the robot or its files can."""
    id: str = ''
    """Made of the code and the subject, so it is the same under every leader."""
    subject: str = ''
    """The name of what it is about."""
    subject_kind: str = ''
    """robot, vehicle, task, door, lift, obstacle, lane, area, webhook or team."""
    since: float = 0.0
    """[s] team time at which it was first raised."""
    where: Pose2D | None = None
    """Of an obstacle, a door or a lift that blocks the way."""
    involved: tuple[str, ...] = ()
    """The other robots or the obstacle to which it may be due; or `team`, if paused or stopped."""
    advice: str = ''
    """The part of `text` that says what to do; empty if it does not say."""
    condition: str = ''
    """The state that it ascribes to a robot, such as `fallen`, `silent`, `stopped` or `unfit`."""
    wait: Wait | None = None
    """What the robot or the task waited for when the alert was last found."""


class Closure(msgspec.Struct, frozen=True):
    """A lane that an operator has closed, by its two places."""

    a: str
    b: str
    until: float = 0.0
    """[s] team time at which it opens by itself; 0 if it does not."""


class Status(msgspec.Struct, frozen=True, kw_only=True):
    """The team as its leader sees it, and each robot by its own report."""

    now: float
    """[s] team time."""
    team: TeamView
    robots: dict[RobotId, RobotView]
    alerts: tuple[Alert, ...]
    is_evacuating: bool = False
    paused: tuple[RobotId, ...] = ()
    """Robots that an operator has paused one by one."""
    closed_lanes: tuple[Closure, ...] = ()
    help: tuple[HelpRequest, ...] = ()
    """The open requests for help, oldest first."""
    vehicles: tuple[VehicleView, ...] = ()
    is_shut_down: bool = False
    """The robots may be switched off; see `Client.shutdown`."""
    stations: tuple[StationStatus, ...] = ()
    ledger: Freshness = UNKNOWN
    """Of all but `robots`."""
    reports: dict[RobotId, Freshness] = {}
    """Of each of `robots`, which has the last report of a silent robot too."""
    task_orders: dict[RobotId, tuple[TaskId, ...]] = {}
    """The open tasks that operators have put into an order, by robot."""


class Condition(msgspec.Struct, frozen=True):
    """A robot's health mode in words, and the faults and measurements behind it."""

    summary: str
    faults: dict[str, str]


class Survey(msgspec.Struct, frozen=True, kw_only=True):
    """What the robots that are heard report in their diagnostics."""

    squads: dict[RobotId, SquadView] = {}
    resources: tuple[ResourceView, ...] = ()
    """Docks, zones and tools, with their holders and queues."""
    health: dict[RobotId, Condition] = {}
    keys: dict[RobotId, tuple[str, ...]] = {}
    """The names of the team's keys that each robot has."""


class DriveCommand(msgspec.Struct, frozen=True):
    """A person's wish for the next moment, in the robot's own frame."""

    vx: float = 0.0
    """[m/s] ahead."""
    vy: float = 0.0
    """[m/s] to the left."""
    wz: float = 0.0
    """[rad/s] counter-clockwise."""
    ticket: str = ''
    """From the robot's last answer. A command without that ticket stops the robot."""


class DriveState(msgspec.Struct, frozen=True):
    """A robot's answer to a command."""

    ticket: str
    """For the next command, which counts until 0.4 s after the robot gave this answer."""
    is_obeyed: bool
    """The command had a valid ticket. The robot's limits still apply."""
    activity: str
    """What the robot does, or waits for."""


class CameraPicture(msgspec.Struct, frozen=True):
    """What the camera of a robot that asks for help shows."""

    media_type: str
    data: bytes
    age_s: float


class StopReport(msgspec.Struct, frozen=True, kw_only=True):
    """The result of an emergency stop, or of its release."""

    done: tuple[RobotId, ...]
    refused: dict[RobotId, str]
    silent: tuple[RobotId, ...]
    """Robots that have not confirmed it, and may still move. It includes the `braking`."""
    troubles: tuple[str, ...]
    """Everything that is not as requested, in words."""
    without_radio: dict[RobotId, MotionBound] = {}
    """The silent robots that may move without radio, with their bounds."""
    is_committed: bool | None = None
    """The team's ledger has the stop, so an absent robot learns of it before it may work again.
    None for a release."""
    still_stopped: tuple[RobotId, ...] = ()
    """After a release of all: the robots that are stopped by name, and need their own release."""
    braking: tuple[RobotId, ...] = ()
    """Robots that have acknowledged the stop, and did not stand yet at their last answer."""


class EventPage(msgspec.Struct, frozen=True):
    """Consecutive events, and the cursor from which the next page is read."""

    events: tuple[Event, ...]
    cursor: str

    def of_kinds(self, kinds: Sequence[str]) -> EventPage:
        """The page with only the events of these kinds, or all if none is named."""
        wanted = (event for event in self.events if event.kind in kinds)
        return EventPage(tuple(wanted), self.cursor) if kinds else self


class Transport(SiteSource, Protocol):
    """A connection to a team. Every method raises NoTeamError if it reaches none."""

    async def open(self) -> None: ...

    async def close(self) -> None: ...

    async def request_all(
        self, requests: Sequence[Request], on_answer: OnAnswer, timeout: float
    ) -> list[Response | None]:
        """The answers in order; None where none came within `timeout` of sending."""

    async def tasks(self, wanted: TaskFilter, limit: int, is_archived: bool) -> list[Task]:
        """The newest `limit` tasks that match, oldest first."""

    async def task(self, task_id: TaskId, wait_s: float) -> Task:
        """A task when it has ended, or as it is after `wait_s`; or NotFoundError."""

    async def result(self, task_id: TaskId) -> TaskResult:
        """What a task that has ended has found; NotFoundError for any other."""

    async def result_file(self, task_id: TaskId, name: str) -> bytes: ...

    async def actions(self, task_ids: Sequence[TaskId], limit: int) -> list[Action]:
        """The newest requests that the team has answered, oldest first."""

    async def account(self, since: float, until: float, last_s: float) -> ShiftAccount:
        """Sum up a period of team time. `until` 0 means now, and `since` 0 `last_s` before it."""

    async def events(self, cursor: str | None, wait_s: float) -> EventPage:
        """The events after a cursor, waiting up to `wait_s` for one. Without a cursor: no events,
        and the present cursor."""

    async def schedules(self) -> list[ScheduleStatus]: ...

    async def loads(self) -> list[LoadRecord]: ...

    async def jobs(self) -> list[SavedJob]: ...

    async def models(self) -> Models: ...

    async def expected_ends(self) -> dict[TaskId, float]: ...

    async def places(self) -> list[PlaceRecord]: ...

    async def skills(self) -> list[SkillRecord]: ...

    async def site_map(self) -> SiteMap: ...

    async def change_site(self, edit: SiteEdit, request_id: str, timeout: float) -> SiteChange:
        """Check a world file, and apply it unless this is a dry run."""

    async def deliveries(self) -> list[Delivery]: ...

    async def now(self) -> float: ...

    async def status(self) -> Status: ...

    async def survey(self) -> Survey: ...

    async def explain(self, task_id: TaskId) -> Explanation: ...

    async def estop(self, robots: Sequence[RobotId], is_stopped: bool, by: str) -> StopReport:
        """Stop or release robots; all, if none is named."""

    async def locate(self, robot: RobotId, stop: Stop | None, yaw: float | None, by: str) -> str:
        """Tell a robot where it stands, or without a stop confirm its pose; return its answer."""

    async def get_up(self, robot: RobotId, by: str) -> str: ...

    async def lift_limits(self, robot: RobotId, by: str) -> str: ...

    async def drive(self, robot: RobotId, command: DriveCommand, by: str) -> DriveState:
        """Send one command, once. RefusedError unless this person may drive the robot now."""

    async def help_picture(self, robot: RobotId) -> CameraPicture:
        """NotFoundError if the robot does not ask for help, or has no picture."""


@runtime_checkable
class AlertSource(Protocol):
    """A transport that has the robots' alerts also while nobody leads."""

    async def alerts(self, waits: bool = True) -> tuple[Alert, ...]:
        """The active alerts. Without `waits`, only those that are known at once."""


async def read_alerts(transport: Transport) -> tuple[Alert, ...]:
    """Return the active alerts, without a leader if the transport can."""
    if isinstance(transport, AlertSource):
        return await transport.alerts()
    return (await transport.status()).alerts


def missing_voters(alerts: Iterable[Alert]) -> list[RobotId]:
    """Return the members that the robots without a leader miss."""
    found = [one for one in alerts if one.code in (NO_LEADER, SHUT_DOWN)]
    named = {name for one in found for name in one.involved}
    return sorted(named - {one.robot for one in found})


def whom_to_switch_on(alerts: Iterable[Alert]) -> str:
    """Return the end of an error message that names those members, if there are any."""
    missing = missing_voters(alerts)
    return f'; to get a leader, switch on or reconnect {", ".join(missing)}' if missing else ''
