# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ledger knows where the parcel of an interrupted delivery is, and whose it is."""

from __future__ import annotations

import json

import msgspec
import pytest

from muster.core.coordinator.base.events import BodySensed
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.commands import CancelTask, NoteCargo, SubmitTask
from muster.core.ledger.ledger import Ledger
from muster.core.types import (
    Cancel,
    Cargo,
    RobotReport,
    Stop,
    Submit,
    TakeBack,
    TaskSpec,
    TaskState,
)
from muster.selftest.teams.run import TeamRun

HELD = Cargo('medicine', 'r1', 1, Stop(place='shelf_a'))
LEFT = msgspec.structs.replace(HELD, left_at='1.6,0.0')


def ledger_with(*sources: str) -> Ledger:
    ledger = Ledger()
    for number, source in enumerate(sources):
        spec = TaskSpec(kind='carry', stops=(Stop(place=source), Stop(place='ward')))
        ledger.apply(SubmitTask(f'request {number}', spec, 1.0))
    ledger.apply(NoteCargo('task_0001', 'r1', HELD))
    return ledger


def parameters(ledger: Ledger, task_id: str) -> object:
    return json.loads(spec_for_attempt(ledger, ledger.tasks[task_id]).parameters or '{}')


def test_a_cancelled_delivery_says_where_its_parcel_is() -> None:
    ledger = ledger_with('shelf_a')
    ledger.apply(CancelTask('cancel', 'task_0001', 2.0))
    assert ledger.tasks['task_0001'].detail == 'cancelled; parcel medicine was last carried by r1'
    (change,) = ledger.apply(NoteCargo('task_0001', 'r1', LEFT)).changes
    assert change.kind == 'parcel_left'
    for late in (LEFT, HELD):
        assert not ledger.apply(NoteCargo('task_0001', 'r1', late)).changes
    assert ledger.tasks['task_0001'].detail == 'cancelled; parcel medicine was left at 1.6,0.0'


def test_a_takeover_gets_the_name_of_its_parcel_and_other_tasks_must_leave_it() -> None:
    ledger = ledger_with('shelf_a', 'shelf_b', 'shelf_a')
    assert parameters(ledger, 'task_0001') == {'parcel': 'medicine'}
    assert parameters(ledger, 'task_0003') == {'not_parcels': ['medicine']}
    ledger.apply(CancelTask('cancel', 'task_0001', 2.0))
    assert parameters(ledger, 'task_0002') == {'not_parcels': ['medicine']}
    assert parameters(ledger, 'task_0003') == {}, 'the same delivery may be asked for again'


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize('order', [Cancel, TakeBack])
def test_the_whole_team_learns_where_a_robot_left_a_parcel(
    squads: int, order: type[Cancel | TakeBack]
) -> None:
    run = TeamRun(1, 3 * squads, 14.0, (), squads, has_operators=False, has_zones=False)
    spec = TaskSpec(kind='carry', stops=(Stop(place='place_01'), Stop(place='place_21')))
    starts = []
    for robot in run.robots.values():
        body = robot.body

        def start(effect, body=body, begin=body.start):
            begin(effect)
            if effect.task_id != 'task_0001':
                return
            starts.append(effect)
            if len(starts) == 1:
                cargo = Cargo('medicine', '', effect.attempt, spec.stops[0], '1.6,0.0')
                run.operators.ask(order('order', 'task_0001'))
                run.agenda.after(
                    0.01, lambda: body.tell(BodySensed(RobotReport(), cargo=('task_0001', cargo)))
                )

        body.start = start
        body._draw_duration = lambda spec: 3.0
    run.agenda.at(5.0, lambda: run.operators.ask(Submit('submit', spec)))
    result = run.run()
    assert result.violation == ''
    assert sum('parcel_left' in line for line in result.trace) == 1
    task = run._newest().tasks['task_0001']
    if order is Cancel:
        assert task.state is TaskState.CANCELLED
        assert task.detail == 'cancelled; parcel medicine was left at 1.6,0.0'
    else:
        assert json.loads(starts[-1].spec.parameters) == {'parcel': 'medicine'}
