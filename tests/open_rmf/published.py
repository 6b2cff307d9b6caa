# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Messages of Open-RMF's task API, by the names, types and words that `rmf_api_msgs` publishes.

Only what muster says, or is asked for, is here. Nothing else is let through: RMF's tools would
ignore a misspelt field, and these tests must not.
"""

from __future__ import annotations

from typing import Annotated, Any, Literal, TypeAlias

import msgspec
from msgspec import UNSET, UnsetType

Count: TypeAlias = Annotated[int, msgspec.Meta(ge=0)]
Detail: TypeAlias = dict[str, Any] | list[Any] | str
Status: TypeAlias = Literal[
    'uninitialized',
    'blocked',
    'error',
    'failed',
    'queued',
    'standby',
    'underway',
    'delayed',
    'skipped',
    'canceled',
    'killed',
    'completed',
]
RobotStatus: TypeAlias = Literal[
    'uninitialized', 'offline', 'shutdown', 'idle', 'charging', 'working', 'error'
]


class Form(msgspec.Struct, forbid_unknown_fields=True, kw_only=True):
    """Fields without a value here are mandatory."""


class Fault(Form):
    code: Count | UnsetType = UNSET
    category: str | UnsetType = UNSET
    detail: str | UnsetType = UNSET


class Booking(Form):
    id: str
    requester: str | UnsetType = UNSET
    unix_millis_request_time: int | UnsetType = UNSET
    unix_millis_earliest_start_time: int | UnsetType = UNSET
    priority: dict[str, Any] | str | UnsetType = UNSET
    labels: list[str] | UnsetType = UNSET


class Assignment(Form):
    fleet_name: str | UnsetType = UNSET
    expected_robot_name: str | UnsetType = UNSET


class Dispatch(Form):
    status: Literal['queued', 'selected', 'dispatched', 'failed_to_assign', 'canceled_in_flight']
    assignment: Assignment | UnsetType = UNSET
    errors: list[Fault] | UnsetType = UNSET


class Step(Form):
    """What RMF calls an event of a phase."""

    id: Count
    status: Status | UnsetType = UNSET
    name: str | UnsetType = UNSET
    detail: Detail | UnsetType = UNSET
    deps: list[Count] | UnsetType = UNSET


class Phase(Form):
    id: Count
    category: str | UnsetType = UNSET
    detail: Detail | UnsetType = UNSET
    final_event_id: Count | UnsetType = UNSET
    events: dict[str, Step] | UnsetType = UNSET


class Assignee(Form):
    group: str
    name: str


class Ending(Form):
    unix_millis_request_time: int
    labels: list[str]


class TaskState(Form):
    booking: Booking
    category: str | UnsetType = UNSET
    detail: Detail | UnsetType = UNSET
    unix_millis_start_time: int | UnsetType = UNSET
    unix_millis_finish_time: int | UnsetType = UNSET
    assigned_to: Assignee | UnsetType = UNSET
    status: Status | UnsetType = UNSET
    dispatch: Dispatch | UnsetType = UNSET
    phases: dict[str, Phase] | UnsetType = UNSET
    completed: list[Count] | UnsetType = UNSET
    active: Count | UnsetType = UNSET
    pending: list[Count] | UnsetType = UNSET
    cancellation: Ending | UnsetType = UNSET
    interruptions: dict[str, Ending] | UnsetType = UNSET


class Entry(Form):
    seq: Annotated[int, msgspec.Meta(ge=0, lt=2**32)]
    tier: Literal['uninitialized', 'info', 'warning', 'error']
    unix_millis_time: int
    text: str


class TaskLog(Form):
    task_id: str
    log: list[Entry] | UnsetType = UNSET


class Location(Form):
    map: str
    x: float
    y: float
    yaw: float


class Issue(Form):
    category: str | UnsetType = UNSET
    detail: Detail | UnsetType = UNSET


class RobotState(Form):
    name: str | UnsetType = UNSET
    status: RobotStatus | UnsetType = UNSET
    task_id: str | UnsetType = UNSET
    unix_millis_time: int | UnsetType = UNSET
    location: Location | UnsetType = UNSET
    battery: Annotated[float, msgspec.Meta(ge=0, le=1)] | UnsetType = UNSET
    issues: list[Issue] | UnsetType = UNSET


class FleetState(Form):
    name: str | UnsetType = UNSET
    robots: dict[str, RobotState] | UnsetType = UNSET


class TaskStateUpdate(Form):
    type: Literal['task_state_update']
    data: TaskState


class TaskLogUpdate(Form):
    type: Literal['task_log_update']
    data: TaskLog


class FleetStateUpdate(Form):
    type: Literal['fleet_state_update']
    data: FleetState


class DispatchResponse(Form):
    """Also to `robot_task_request`."""

    success: bool
    state: TaskState | UnsetType = UNSET
    errors: list[Fault] | UnsetType = UNSET

    def __post_init__(self) -> None:
        if self.success is (self.state is UNSET):
            raise ValueError('a task that was accepted has a state, and no other has')


class SimpleResponse(Form):
    success: bool
    errors: list[Fault] | UnsetType = UNSET

    def __post_init__(self) -> None:
        if self.success is (self.errors is not UNSET):
            raise ValueError('a failure has errors, and a success has none')


class TaskRequest(Form):
    category: str
    description: Any
    unix_millis_earliest_start_time: int | UnsetType = UNSET
    unix_millis_request_time: int | UnsetType = UNSET
    priority: dict[str, Any] | UnsetType = UNSET
    labels: list[str] | UnsetType = UNSET
    requester: str | UnsetType = UNSET
    fleet_name: str | UnsetType = UNSET


class DispatchRequest(Form):
    type: Literal['dispatch_task_request']
    request: TaskRequest


class RobotRequest(Form):
    type: Literal['robot_task_request']
    robot: str
    fleet: str
    request: TaskRequest


class CancelRequest(Form):
    type: Literal['cancel_task_request']
    task_id: str
    labels: list[str] | UnsetType = UNSET


class InterruptRequest(Form):
    type: Literal['interrupt_task_request']
    task_id: str


class ResumeRequest(Form):
    type: Literal['resume_task_request']
    for_task: str
    for_tokens: tuple[str]


class TokenResponse(SimpleResponse):
    token: str | UnsetType = UNSET

    def __post_init__(self) -> None:
        super().__post_init__()
        if self.success is (self.token is UNSET):
            raise ValueError('a success has a token, and a failure has none')


FORMS: dict[str, type[Form]] = {
    'task_state_update': TaskStateUpdate,
    'task_log_update': TaskLogUpdate,
    'fleet_state_update': FleetStateUpdate,
    'dispatch_task_response': DispatchResponse,
    'robot_task_response': DispatchResponse,
    'cancel_task_response': SimpleResponse,
    'dispatch_task_request': DispatchRequest,
    'robot_task_request': RobotRequest,
    'cancel_task_request': CancelRequest,
    'interrupt_task_request': InterruptRequest,
    'interrupt_task_response': TokenResponse,
    'resume_task_request': ResumeRequest,
    'resume_task_response': SimpleResponse,
}
"""By the names of RMF's schemas."""
