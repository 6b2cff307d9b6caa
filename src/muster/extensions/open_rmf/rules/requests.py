# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a request of RMF's task API to one that a team understands.

RMF's requests become the following.

- `patrol`, `go_to_place`: `go_to`. It becomes a mission if it has more than 8 places, or more than
  the team allows for `go_to`.
- `orientation`: A `go_to` step with the parameter `yaw`.
- `delivery`; `pickup` and `dropoff`: `carry_parcel`, one trip for each item. With other activities
  between them, `pick` and `drop`.
- `perform_action`, `clean`: The skill of that name at the preceding place, with the description as
  parameters. The action `confirm` waits for a confirmation.
- `compose`: A mission, unless it is one skill. Its `on_cancel` must be the same in all phases.
- `robot_task_request`: A task for that robot, whose name is matched in lower case.
- `cancel_task_request`, `kill_task_request`: Cancellation.
- `interrupt_task_request`, `resume_task_request`: Interruption; a task has at most one, with the
  token `interruption`.

A `sku` is the name of a load. If a request has no `sku`, or asks for several items with the same
one, the robot takes whatever lies at the pickup place. An action's duration estimate becomes its
`duration_s`, except for the 60 s that RMF's scripts always send. Earliest start, labels and
requester carry over; priorities 0 and 1 become 100 and 200.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

import msgspec

from muster.core.coordinator.requests.job_checks import MOST_LABELS, label_flaws
from muster.core.types import (
    MISSION,
    Cancel,
    Interrupt,
    Request,
    RequestId,
    RobotId,
    Submit,
    TaskId,
    TaskSpec,
)
from muster.extensions.open_rmf.rules import messages as rmf
from muster.extensions.open_rmf.rules.errors import Fault, RequestError
from muster.extensions.open_rmf.rules.packing import Limits, mission_steps, plain_work
from muster.extensions.open_rmf.rules.work import job_of, read

KEPT = 'rmf'
"""The parameter of a task that holds what RMF asked for, word for word: so any adapter, at any
time, can tell RMF's tools of the task in their own words."""
NORMAL, HIGH = 100, 200
"""muster's priorities for RMF's 0 and 1."""
TOKEN = 'interruption'
"""Of every interruption: a task has at most one."""
SAME_CLOCK_S = 86_400.0
"""[s] within which the team's clock is taken for a wall clock, and not for simulated time."""


@dataclass(frozen=True)
class Fleet:
    """What is known of the team when a request comes in."""

    name: str
    now: float
    """[s] the team's node clock."""
    wall: float
    """[s] the wall clock of whoever sent the request, by which RMF's tools state times unless they
    follow simulated time."""
    robots: Mapping[RobotId, Collection[str]]
    """What each robot is capable of."""
    is_alone: bool = True
    """Nobody else answers RMF's requests."""
    limits: Limits = field(default_factory=dict)

    @property
    def prefix(self) -> str:
        """Precedes the ids of tasks among other fleets: every team has a `task_0001`."""
        return '' if self.is_alone else f'{self.name}.'

    def own_id(self, task_id: str) -> TaskId:
        """The team's id for one that RMF's tools give."""
        return task_id.removeprefix(f'{self.name}.')


def request_of(request_id: RequestId, text: str, fleet: Fleet) -> Request | None:
    """What the team is to be asked for; None when the request is for somebody else.

    Raises
    ------
    RequestError
        it cannot be honoured; the message says what could be.
    """
    try:
        message = msgspec.json.decode(text)
        if not isinstance(message, dict):
            raise RequestError(Fault.MALFORMED, f'json_msg: {text[:40]!r} is no JSON object')
        if not fleet.is_alone and not _names(message, fleet):
            return None
        kind = message.get('type')
        translate = TYPES.get(kind) if isinstance(kind, str) else None
        if translate is None:
            raise RequestError(
                Fault.UNSUPPORTED, f'type is {kind!r}, but muster takes {", ".join(TYPES)}'
            )
        return translate(request_id, message, fleet)
    except (msgspec.DecodeError, UnicodeError, RecursionError) as error:
        if not fleet.is_alone:
            return None
        raise RequestError(Fault.MALFORMED, f'json_msg: {error}') from error


def is_addressed(text: str, fleet: Fleet) -> bool:
    """Whether this fleet is the one to answer a request."""
    try:
        return request_of('', text, fleet) is not None
    except RequestError:
        return True


def _names(message: Mapping[str, Any], fleet: Fleet) -> bool:
    """Whether a request is for this fleet, or about a task of it. What is to be dispatched to the
    best fleet is the business of RMF's own dispatcher where there is one."""
    task_id = message.get('task_id', message.get('for_task'))
    owner = task_id.rpartition('.')[0] if isinstance(task_id, str) else None
    return fleet.name in (message.get('fleet'), owner)


def _dispatch(request_id: RequestId, message: Any, fleet: Fleet) -> Request:
    request = read(message, rmf.DispatchTask, '').request
    _check_name(request.fleet_name, fleet, 'request.fleet_name')
    return Submit(request_id, _spec(message['request'], request, fleet))


def _direct(request_id: RequestId, message: Any, fleet: Fleet) -> Request:
    direct = read(message, rmf.RobotTask, '')
    _check_name(direct.fleet, fleet, 'fleet')
    robot = direct.robot.lower()  # RMF's names have capitals, and muster's cannot.
    if robot not in fleet.robots:
        raise RequestError(
            Fault.REFUSED,
            f'robot is {robot!r}, but fleet {fleet.name} has {", ".join(sorted(fleet.robots))}',
        )
    spec = _spec(message['request'], direct.request, fleet)
    return Submit(request_id, msgspec.structs.replace(spec, robot=robot))


def _end(request_id: RequestId, message: Any, fleet: Fleet) -> Request:
    """RMF may kill what does not heed being cancelled; in muster cancelling is always enough."""
    return Cancel(request_id, fleet.own_id(read(message, rmf.EndTask, '').task_id))


def _interrupt(request_id: RequestId, message: Any, fleet: Fleet) -> Request:
    return Interrupt(request_id, fleet.own_id(read(message, rmf.EndTask, '').task_id))


def _resume(request_id: RequestId, message: Any, fleet: Fleet) -> Request:
    resume = read(message, rmf.ResumeTask, '')
    if TOKEN not in resume.for_tokens:
        raise RequestError(Fault.UNKNOWN_TOKENS, f'for_tokens: the only token is {TOKEN!r}')
    return Interrupt(request_id, fleet.own_id(resume.for_task), is_interrupted=False)


def _check_name(name: str | None, fleet: Fleet, where: str) -> None:
    if name and name != fleet.name:
        raise RequestError(
            Fault.REFUSED, f'{where} is {name!r}, but the only fleet here is {fleet.name}'
        )


def _spec(given: Any, request: rmf.TaskRequest, fleet: Fleet) -> TaskSpec:
    job, limits = job_of(request.category, request.description), fleet.limits
    work = plain_work(job, limits)
    is_urgent = request.priority is not None and request.priority.value > 0
    spec = TaskSpec(
        kind=work.kind if work else MISSION,
        priority=HIGH if is_urgent else NORMAL,
        earliest_start_s=_start(request.unix_millis_earliest_start_time, fleet),
        parameters=msgspec.json.encode((work.parameters if work else {}) | {KEPT: given}).decode(),
        requester=request.requester or 'Open-RMF',
        labels=_labels(request.labels),
    )
    if work:
        return msgspec.structs.replace(spec, stops=work.stops, duration_s=work.duration_s)
    steps, on_cancel = mission_steps(job.steps, limits), mission_steps(job.on_cancel, limits)
    return msgspec.structs.replace(spec, steps=steps, on_cancel=on_cancel)


def _labels(given: Collection[str]) -> dict[str, str]:
    """Those that the team takes. RMF's tools are told of all, from `KEPT`."""
    pairs = [{name: value} for name, _, value in (label.partition('=') for label in given)]
    fitting = [one for one in pairs if not any(label_flaws(TaskSpec(kind='', labels=one)))]
    return {name: value for one in fitting[:MOST_LABELS] for name, value in one.items()}


def _start(unix_millis: int | None, fleet: Fleet) -> float:
    """[s] the team's node clock; 0 when it may begin at once."""
    start = min(max(unix_millis or 0, 0), 10**18) / 1000
    is_wall = abs(fleet.now - fleet.wall) < SAME_CLOCK_S
    if is_wall or abs(start - fleet.wall) < abs(start - fleet.now):
        start += fleet.now - fleet.wall
    return start if start > fleet.now else 0.0


TYPES: dict[str, Callable[[RequestId, Any, Fleet], Request]] = {
    'dispatch_task_request': _dispatch,
    'robot_task_request': _direct,
    'cancel_task_request': _end,
    'kill_task_request': _end,
    'interrupt_task_request': _interrupt,
    'resume_task_request': _resume,
}
"""RMF's types of requests that muster takes."""
