# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks and robots of a team as RMF's dashboards show them.

RMF counts milliseconds since 1970. Times are those of the team's node clock, as RMF does it too: a
simulated team has its tasks shown as of that year.

All the team's tasks and robots are reported on `task_state_update`, `task_log_update` and
`fleet_state_update`, with a phase for each step and the states `queued`, `standby` (interrupted),
`underway`, `completed`, `failed` and `canceled`. With `rmf_fleet_msgs` installed, robots are also
on `/fleet_states`.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

import msgspec

from muster.core.coordinator.base.views import RobotSummary, RobotView, TeamView
from muster.core.ledger.missions import steps_done
from muster.core.ledger.task import Task
from muster.core.types import RobotId, Severity, TaskId, TaskState
from muster.extensions.open_rmf.rules.errors import Fault, error_of
from muster.extensions.open_rmf.rules.messages import TaskRequest
from muster.extensions.open_rmf.rules.requests import TOKEN

STATUS = {
    TaskState.PENDING: 'queued',
    TaskState.AWARDED: 'queued',
    TaskState.EXECUTING: 'underway',
    TaskState.DONE: 'completed',
    TaskState.FAILED: 'failed',
    TaskState.CANCELLED: 'canceled',
}
UNASSIGNED = {
    TaskState.PENDING: 'queued',
    TaskState.FAILED: 'failed_to_assign',
    TaskState.CANCELLED: 'canceled_in_flight',
}
"""RMF's words for the dispatch of a task that no robot has had."""
TIERS: dict[int, str] = {Severity.WARNING: 'warning', Severity.ERROR: 'error'}


class _Parameters(msgspec.Struct):
    """The part of a task's parameters that is not for its skill."""

    rmf: TaskRequest | None = None


def task_state(task: Task, fleet: str, prefix: str = '') -> dict[str, Any]:
    """A task, as `task_state_update` tells of it, with a phase for each step of a mission.

    Parameters
    ----------
    prefix : of its id; see `Fleet.prefix`.
    """
    asked = _asked(task)
    spec, status = task.spec, STATUS[task.state]
    is_interrupted = task.is_interrupted and not task.state.is_final
    if is_interrupted:
        status = 'standby'
    kinds = [step.kind for step in spec.steps] or [spec.kind]
    done = len(kinds) if task.state is TaskState.DONE else steps_done(task)
    is_active = task.state is TaskState.EXECUTING
    statuses = (['completed'] * done + [status] + ['queued'] * len(kinds))[: len(kinds)]
    numbers = list(range(1, len(kinds) + 1))
    begins_at = task.started_at or spec.earliest_start_s or task.submitted_at
    state: dict[str, Any] = {
        'booking': _booking(task, asked) | {'id': prefix + task.id},
        'category': asked.category if asked else spec.kind,
        'detail': asked.description if asked else {'places': _places(task)},
        'status': status,
        'unix_millis_start_time': _millis(begins_at),
        'dispatch': _dispatch(task, fleet),
        'phases': {
            str(number): _phase(
                number, kind, state, task if number == min(done + 1, len(kinds)) else None
            )
            for number, kind, state in zip(numbers, kinds, statuses, strict=True)
        },
        'completed': numbers[:done],
        'pending': [] if task.state.is_final else numbers[done + is_active :],
    }
    if is_active:
        state['active'] = done + 1
    if is_interrupted:  # The ledger does not keep the time of an interruption.
        state['interruptions'] = {
            TOKEN: {'unix_millis_request_time': _millis(begins_at), 'labels': []}
        }
    if task.robot:
        state['assigned_to'] = {'group': fleet, 'name': task.robot}
    if task.state.is_final:
        state['unix_millis_finish_time'] = _millis(task.ended_at)
    if task.state is TaskState.CANCELLED:
        state['cancellation'] = {
            'unix_millis_request_time': _millis(task.ended_at),
            'labels': [],
        }
    return state


def task_log(task_id: TaskId, number: int, at: float, severity: int, text: str) -> dict[str, Any]:
    """Something that happened to a task, as `task_log_update` tells of it.

    Parameters
    ----------
    number : greater than that of the entry before; RMF takes no number twice.
    at : [s] the team's node clock.
    """
    entry = {
        'seq': number % 2**32,
        'tier': TIERS.get(severity, 'info'),
        'unix_millis_time': _millis(at),
        'text': text,
    }
    return {'task_id': task_id, 'log': [entry]}


def fleet_state(
    team: TeamView,
    robots: Mapping[RobotId, RobotView],
    fleet: str,
    level: str,
    now: float,
    prefix: str = '',
) -> dict[str, Any]:
    """The robots, as `fleet_state_update` tells of them.

    Parameters
    ----------
    level : the level of RMF's building map on which the team works.
    now : [s] the team's node clock.
    """
    return {
        'name': fleet,
        'robots': {
            one.robot: _robot(one, robots.get(one.robot), level, now, prefix)
            for one in team.robots
            if one.robot and not one.is_witness
        },
    }


def _asked(task: Task) -> TaskRequest | None:
    """What RMF asked for; None where somebody else did."""
    try:
        return msgspec.json.decode(task.spec.parameters or '{}', type=_Parameters).rmf
    except msgspec.DecodeError:
        return None


def _booking(task: Task, asked: TaskRequest | None) -> dict[str, Any]:
    """With the words of whoever asked, for RMF's tools look for them."""
    booking: dict[str, Any] = {
        'requester': task.spec.requester,
        'unix_millis_request_time': _millis(task.submitted_at),
        'unix_millis_earliest_start_time': _millis(
            task.spec.earliest_start_s or task.submitted_at
        ),
    }
    if asked is not None:
        booking['labels'] = list(asked.labels)
        if asked.unix_millis_request_time is not None:
            booking['unix_millis_request_time'] = asked.unix_millis_request_time
        if asked.priority is not None:
            booking['priority'] = msgspec.to_builtins(asked.priority)
    return booking


def _dispatch(task: Task, fleet: str) -> dict[str, Any]:
    failed = task.state is TaskState.FAILED
    dispatch: dict[str, Any] = {
        'status': 'dispatched' if task.robot else UNASSIGNED.get(task.state, 'selected'),
        'errors': [error_of(Fault.REFUSED, task.detail)] if failed else [],
    }
    if task.robot:
        dispatch['assignment'] = {'fleet_name': fleet, 'expected_robot_name': task.robot}
    return dispatch


def _phase(number: int, kind: str, status: str, task: Task | None) -> dict[str, Any]:
    """The current phase has the detail of its `task`."""
    detail = (task.trouble or task.detail or task.award_reason) if task else ''
    return {
        'id': number,
        'category': kind,
        'detail': detail,
        'final_event_id': 0,
        'events': {'0': {'id': 0, 'status': status, 'name': kind, 'detail': detail, 'deps': []}},
    }


def _places(task: Task) -> list[str]:
    return [stop.place or f'{stop.pose.x:g},{stop.pose.y:g}' for stop in task.spec.stops]


def _robot(
    summary: RobotSummary, view: RobotView | None, level: str, now: float, prefix: str
) -> dict[str, Any]:
    flaw = summary.unfit_reason
    state: dict[str, Any] = {
        'name': summary.robot,
        'status': _robot_status(summary),
        'task_id': summary.task_id and prefix + summary.task_id,
        'unix_millis_time': _millis(now - summary.silent_s),
        'issues': [{'category': 'unfit', 'detail': flaw}] if flaw else [],
    }
    if not math.isnan(summary.battery):
        state['battery'] = min(max(summary.battery, 0.0), 1.0)
    if view is not None:
        pose = view.pose
        state['location'] = {'map': level, 'x': pose.x, 'y': pose.y, 'yaw': pose.yaw}
    return state


def _robot_status(summary: RobotSummary) -> str:
    if not summary.is_alive:
        return 'offline'
    if not summary.is_fit:
        return 'error'
    return 'working' if summary.task_id else 'idle'


def _millis(seconds: float) -> int:
    return round(1000 * seconds)
