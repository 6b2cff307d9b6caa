# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The verdict on I17 follows the true positions, whatever the ledger says."""

from functools import partial

import pytest
from msgspec.structs import replace

from muster.core.ledger.task import Task
from muster.core.types import Pose2D, Stop, TaskSpec, TaskState
from muster.invariants.deliveries import DeliveryLog, LoadFrame, LoadState

PLACES = {'from': Pose2D(0, 0), 'to': Pose2D(5, 0)}


@pytest.mark.parametrize(
    ('names', 'carriers', 'holds'),
    [
        (['a'], (), True),
        ([''], (), True),
        (['b'], (), False),
        (['', ''], (), False),
        (['a'], ('r1',), False),
        ([''], ('r1',), False),
    ],
)
def test_each_done_task_needs_its_own_load_at_its_goal(names, carriers, holds):
    log, (source, goal) = DeliveryLog(), map(LoadState, PLACES.values())
    log.add(LoadFrame(0.0, {'a': source, 'b': source, 'old': goal}))
    log.add(LoadFrame(9.0, {'a': LoadState(goal.pose, carriers), 'b': source, 'old': goal}))
    log.add(LoadFrame(9.5, {}))
    stops = tuple(map(Stop, PLACES))
    specs = (
        TaskSpec(kind='carry_parcel', stops=stops, parameters=f'{{"parcel": "{x}"}}')
        for x in names
    )
    tasks = [Task(id='t', request_id='', spec=x, state=TaskState.DONE, ended_at=10) for x in specs]
    verdict = log.judge(tasks, PLACES)
    assert (verdict.checked, verdict.holds) == (len(names), holds)


@pytest.mark.parametrize(('labels', 'holds'), [({'revives': 'old'}, True), ({}, False)])
def test_a_revived_task_may_finish_the_delivery_of_the_ended_one(labels, holds):
    log = DeliveryLog()
    for time_s, x in (0.0, 0), (5.0, 2.5), (30.0, 5):
        log.add(LoadFrame(time_s, {'a': LoadState(Pose2D(x, 0))}))
    spec = partial(TaskSpec, kind='carry_parcel', stops=tuple(map(Stop, PLACES)))
    old = Task(id='old', request_id='', spec=spec(), state=TaskState.CANCELLED, ended_at=5)
    new = replace(old, id='new', spec=spec(labels=labels), state=TaskState.DONE, submitted_at=20)
    assert log.judge([replace(new, ended_at=30), old], PLACES).holds == holds
