# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What RMF's dashboards are shown of tasks and robots."""

from __future__ import annotations

import json

import pytest

from muster.core.coordinator.base.views import RobotSummary, TeamView
from muster.core.ledger.task import Task
from muster.core.types import MISSION, Progress, Severity, Step, Stop, Submit, TaskSpec, TaskState
from muster.extensions.open_rmf.rules.requests import TOKEN, request_of
from muster.extensions.open_rmf.rules.states import fleet_state, task_log, task_state

from .tools import FLEET, NOW, dispatch

PATROL = {'places': ['dock'], 'rounds': 1}


def asked_by_rmf(state: TaskState, **more: object) -> Task:
    labels = ['app=dashboard']
    request = request_of('r', dispatch('patrol', PATROL, labels=labels), FLEET)
    assert isinstance(request, Submit)
    return Task(
        id='task_0001', request_id='r', spec=request.spec, state=state, submitted_at=NOW, **more
    )


@pytest.mark.parametrize(
    ('state', 'robot', 'status', 'dispatched'),
    [
        (TaskState.PENDING, '', 'queued', 'queued'),
        (TaskState.AWARDED, 'g1_1', 'queued', 'dispatched'),
        (TaskState.EXECUTING, 'g1_1', 'underway', 'dispatched'),
        (TaskState.DONE, 'g1_1', 'completed', 'dispatched'),
        (TaskState.FAILED, 'g1_1', 'failed', 'dispatched'),
        (TaskState.FAILED, '', 'failed', 'failed_to_assign'),
        (TaskState.CANCELLED, '', 'canceled', 'canceled_in_flight'),
    ],
)
def test_each_state_has_a_word_of_rmf(
    state: TaskState, robot: str, status: str, dispatched: str
) -> None:
    shown = task_state(asked_by_rmf(state, robot=robot, detail='why'), 'warehouse')
    assert (shown['status'], shown['dispatch']['status']) == (status, dispatched)
    assert shown.get('assigned_to', {}).get('name', '') == robot
    errors = [error['detail'] for error in shown['dispatch']['errors']]
    assert errors == (['why'] if state is TaskState.FAILED else [])


def test_whoever_asked_hears_of_the_task_in_his_own_words() -> None:
    shown = json.loads(json.dumps(task_state(asked_by_rmf(TaskState.PENDING), 'warehouse')))
    assert (shown['category'], shown['detail']) == ('patrol', PATROL)
    assert shown['booking']['labels'] == ['app=dashboard']
    assert shown['booking']['requester'] == 'ann'
    assert shown['booking']['unix_millis_request_time'] == NOW * 1000


def test_tasks_that_others_asked_for_are_shown_too() -> None:
    spec = TaskSpec(kind='inspect', stops=(Stop(place='shelf'), Stop()), parameters='{"rmf": 3}')
    task = Task(id='t', request_id='r', spec=spec, submitted_at=NOW, started_at=NOW + 1)
    shown = task_state(task, 'warehouse')
    assert (shown['category'], shown['detail']) == ('inspect', {'places': ['shelf', '0,0']})
    assert shown['unix_millis_start_time'] == (NOW + 1) * 1000


def mission_of_three(state: TaskState, **more: object) -> Task:
    """Its robot has reached the second step."""
    spec = TaskSpec(kind=MISSION, steps=tuple(Step(kind=one) for one in ('pick', 'hold', 'drop')))
    progress = Progress(step=1, attempt=1, robot='a')
    return Task(
        id='t', request_id='r', spec=spec, state=state, attempt=1, progress=progress, **more
    )


def test_each_step_of_a_mission_is_a_phase() -> None:
    shown = task_state(mission_of_three(TaskState.EXECUTING), 'warehouse')
    assert (shown['completed'], shown['active'], shown['pending']) == ([1], 2, [3])
    assert [one['category'] for one in shown['phases'].values()] == ['pick', 'hold', 'drop']
    assert task_state(mission_of_three(TaskState.DONE), 'warehouse')['completed'] == [1, 2, 3]


def test_an_interrupted_task_stands_by_and_shows_the_token_that_resumes_it() -> None:
    shown = task_state(mission_of_three(TaskState.PENDING, is_interrupted=True), 'warehouse')
    assert (shown['status'], [*shown['interruptions']]) == ('standby', [TOKEN])


def team_of_four() -> TeamView:
    """Idle, at work, fallen and gone."""

    def robot(name: str, task: str = '', flaw: str = '', is_alive: bool = True) -> RobotSummary:
        return RobotSummary(
            robot=name,
            squad='alpha',
            is_alive=is_alive,
            is_fit=not flaw,
            unfit_reason=flaw,
            battery=0.5,
            silent_s=2.0,
            task_id=task,
            queued=0,
        )

    busy, ill, gone = robot('b', 'task_0001'), robot('c', flaw='fallen'), robot('d', '', '', False)
    counts = dict.fromkeys(('pending', 'awarded', 'executing', 'done', 'failed', 'cancelled'), 0)
    return TeamView(
        team='t',
        leader='a',
        term=1,
        commit_index=1,
        has_quorum=True,
        robots=(robot('a'), busy, ill, gone),
        **{f'tasks_{name}': count for name, count in counts.items()},
    )


def test_robots_are_idle_at_work_ill_or_gone() -> None:
    shown = fleet_state(team_of_four(), {}, 'warehouse', 'L1', NOW)['robots']
    assert [one['status'] for one in shown.values()] == ['idle', 'working', 'error', 'offline']
    assert shown['c']['issues'] == [{'category': 'unfit', 'detail': 'fallen'}]
    assert shown['b']['task_id'] == 'task_0001'
    assert shown['a']['unix_millis_time'] == (NOW - 2) * 1000


def test_what_happens_to_a_task_is_in_its_log() -> None:
    log = task_log('task_0001', 2**32 + 7, NOW, Severity.WARNING, 'g1_1: task released')
    assert log['task_id'] == 'task_0001'
    (entry,) = log['log']
    assert (entry['seq'], entry['tier']) == (7, 'warning')
    assert (entry['unix_millis_time'], entry['text']) == (NOW * 1000, 'g1_1: task released')
