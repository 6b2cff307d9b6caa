# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ledger's rules for hand-overs. Robot a loads, vehicle v carries, and robot b unloads."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from tests.core.ledger.stage import Stage, name, spec

from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.commands import (
    ConfirmTask,
    FireSchedule,
    ForgetTasks,
    NoteCargo,
    NoteStep,
    SetEvacuation,
    SetSchedule,
    SetVehicle,
    SubmitTask,
)
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.hand_over.turns import is_awaited, loaded_with, withheld
from muster.core.ledger.ledger import Ledger
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.types import Cargo, Outcome, Progress, RobotProfile, Schedule, Stop, TaskState

LOAD, CARRY, UNLOAD = 1, 2, 3
ROBOT = {LOAD: 'a', CARRY: 'v', UNLOAD: 'b'}


def order(places: str = 'shelf west east desk', **fields: Any) -> dict[str, Any]:
    return {'kind': 'hand_over', 'stops': tuple(map(Stop, places.split())), **fields}


class HandOverStage(Stage):
    def __init__(self) -> None:
        super().__init__()
        self.ledger.enabled = SUPPORTED
        profile = RobotProfile(capabilities=('vehicle',))
        for vehicle in 'vw':
            record = VehicleRecord(epoch=1, profile=profile, radius_m=0.4, speed=1.0)
            self.do(SetVehicle(vehicle, record, 1.0))

    def reach(self, number: int, step: int) -> None:
        task = self[number]
        progress = Progress(step=step, attempt=task.attempt, robot=task.robot)
        self.do(NoteStep(task.id, task.attempt, task.robot, progress, 35.0))

    def take_parcel(self, number: int, step: int, left_at: str = '') -> None:
        task = self[number]
        cargo = Cargo(
            'box', task.robot, task.attempt, task.spec.steps[step].stops[0], left_at, step
        )
        self.do(NoteCargo(task.id, task.robot, cargo))

    def may_go(self, number: int) -> bool:
        progress = self[number].progress
        assert progress is not None
        return progress.is_cleared

    def set_out(self, number: int, robot: str) -> None:
        self.award(number, robot)
        self.ready(number, robot)


STORY: dict[str, Callable[[HandOverStage], object]] = {
    'submitted': lambda s: s.submit(**order()),
    'awarded': lambda s: [s.award(number, robot) for number, robot in ROBOT.items()],
    'set out': lambda s: (s.ready(LOAD, 'a'), s.ready(CARRY, 'v'), s.reach(CARRY, 0)),
    'picked': lambda s: (s.reach(LOAD, 0), s.take_parcel(LOAD, 0), s.reach(LOAD, 1)),
    'loader waits': lambda s: s.reach(LOAD, 2),
    'loading': lambda s: (s.reach(CARRY, 1), s.reach(LOAD, 3)),
    'loaded': lambda s: (s.end(LOAD, 'a'), s.reach(CARRY, 2), s.reach(UNLOAD, 0)),
    'vehicle waits': lambda s: s.reach(CARRY, 3),
    'unloading': lambda s: (s.reach(UNLOAD, 1), s.reach(UNLOAD, 2)),
    'unloaded': lambda s: (s.take_parcel(UNLOAD, 2), s.reach(UNLOAD, 3)),
    'delivered': lambda s: s.end(UNLOAD, 'b'),
}
MOMENTS = list(STORY)
ON_BOARD = ('loading', 'loaded', 'vehicle waits', 'unloading')


def until(moment: str) -> HandOverStage:
    stage = HandOverStage()
    for one in MOMENTS[: MOMENTS.index(moment) + 1]:
        STORY[one](stage)
    return stage


def test_one_request_makes_three_missions_once_and_is_answered_with_the_last() -> None:
    stage = HandOverStage()
    command = SubmitTask('order', spec(**order(labels={'order': '7'})), 10.0)
    answers = [stage.ledger.apply(command).response for _ in range(2)]
    assert [one and one.task_id for one in answers] == [name(UNLOAD)] * 2
    assert [task.spec.labels for task in stage.ledger.tasks.values()] == [
        {'order': '7', 'hand_over': name(UNLOAD), 'hand_over_part': part}
        for part in ('load', 'carry', 'unload')
    ]


def test_a_schedule_makes_a_hand_over() -> None:
    stage = HandOverStage()
    stage.do(SetSchedule('s', Schedule(name='s', spec=spec(**order()), every_s=60.0), 0.0))
    assert (
        stage.do(FireSchedule(name='s', after=0.0, due=60.0, missed_until=0.0, at=60.0))
        == ['task_submitted'] * 3
    )
    assert stage.ledger.schedules['s'].last_task == name(UNLOAD)


def test_a_team_without_vehicles_keeps_its_own_skill_of_that_name() -> None:
    stage = Stage()
    stage.ledger.enabled = SUPPORTED
    stage.submit(**order())
    assert [task.spec.kind for task in stage.ledger.tasks.values()] == ['hand_over']


def test_each_waits_for_its_partner_and_no_operator_can_wave_it_on() -> None:
    stage = until('loader waits')
    answer = stage.ledger.apply(ConfirmTask('c', name(LOAD), 36.0)).response
    assert answer is not None
    assert not answer.accepted
    assert not stage.may_go(LOAD)
    stage.reach(CARRY, 1)
    assert (stage.may_go(LOAD), stage.may_go(CARRY)) == (True, False)
    stage.reach(LOAD, 3)
    assert not stage.may_go(CARRY)
    stage.end(LOAD, 'a')
    assert stage.may_go(CARRY)
    stage.reach(UNLOAD, 1)
    stage.reach(CARRY, 2)
    assert not stage.may_go(UNLOAD)
    stage.reach(CARRY, 3)
    assert (stage.may_go(UNLOAD), stage.may_go(CARRY)) == (True, False)
    assert '"box"' in spec_for_attempt(stage.ledger, stage[UNLOAD]).steps[2].parameters


@pytest.mark.parametrize('moment', MOMENTS)
def test_the_order_is_done_only_on_delivery_and_a_snapshot_keeps_it_all(moment: str) -> None:
    stage = until(moment)
    assert (stage[UNLOAD].state is TaskState.DONE) == (moment == 'delivered')
    assert (stage[CARRY].state is TaskState.DONE) == (moment in ('unloaded', 'delivered'))
    copy = Ledger()
    copy.restore(stage.ledger.encode())
    assert copy.tasks == stage.ledger.tasks


@pytest.mark.parametrize('part', ROBOT)
@pytest.mark.parametrize('moment', MOMENTS[:-1])
@pytest.mark.parametrize('end', [TaskState.CANCELLED, TaskState.FAILED])
def test_the_end_of_one_ends_all_and_tells_where_the_parcel_is(
    part: int, moment: str, end: TaskState
) -> None:
    stage = until(moment)
    was_open = {task.id for task in stage.ledger.open_tasks()}
    if end is TaskState.CANCELLED:
        stage.cancel(part)
    else:
        stage.end(part, ROBOT[part], Outcome.TASK_FAILED, 'broken', is_impossible=True)
    if stage[part].state is not end:  # it was done already, or nobody had it
        assert {task.id for task in stage.ledger.open_tasks()} == was_open
        return
    assert {stage.ledger.tasks[one].state for one in was_open} == {end}
    assert stage.ledger.duty.paused == (('v',) if moment in ON_BOARD else ())
    assert (' on v;' in stage[UNLOAD].detail) == (moment in ON_BOARD)
    assert ('box' in stage[UNLOAD].detail) == (MOMENTS.index(moment) >= MOMENTS.index('picked'))


def test_the_order_learns_where_a_cancelled_loader_has_left_the_parcel() -> None:
    stage = until('loader waits')
    stage.cancel(UNLOAD)
    stage.take_parcel(LOAD, 0, left_at='1.0,2.0')
    assert '1.0,2.0' in stage[UNLOAD].detail


@pytest.mark.parametrize('moment', MOMENTS[2:-2])
def test_a_vehicle_is_replaced_only_until_it_may_be_loaded(moment: str) -> None:
    stage = until(moment)
    stage.end(CARRY, 'v', Outcome.ROBOT_FAILED, 'error')
    assert stage[CARRY].state is TaskState.PENDING
    assert stage[CARRY].spec.robot == ('v' if moment in ON_BOARD else '')
    stopped = [number for number in (LOAD, UNLOAD) if stage[number].trouble]
    assert stopped == {'loading': [LOAD], 'unloading': [UNLOAD]}.get(moment, [])


@pytest.mark.parametrize(
    ('moment', 'part', 'first_step', 'meeting'),
    [
        ('loader waits', LOAD, 0, 2),
        ('loading', LOAD, 0, 2),
        ('vehicle waits', UNLOAD, 0, 1),
        ('unloading', UNLOAD, 0, 1),
        ('unloaded', UNLOAD, 2, None),
    ],
)
def test_another_humanoid_takes_over_while_the_vehicle_waits(
    moment: str, part: int, first_step: int, meeting: int | None
) -> None:
    stage = until(moment)
    stage.lose(ROBOT[part])
    assert (stage[part].state, stage[part].spec.first_step) == (TaskState.PENDING, first_step)
    assert '"box"' in spec_for_attempt(stage.ledger, stage[part]).steps[2 * (part > 1)].parameters
    if meeting is not None:
        assert is_awaited(stage.ledger, stage[part])
        stage.reach(CARRY, 1)
        stage.set_out(part, 'c')
        stage.reach(part, meeting)
        assert (stage.may_go(part), stage.may_go(CARRY)) == (True, False)


@pytest.mark.parametrize(
    ('moment', 'partner', 'meeting', 'partners_meeting'),
    [('picked', LOAD, 1, 2), ('vehicle waits', UNLOAD, 3, 1)],
)
def test_a_vehicle_may_leave_a_meeting_until_its_partner_has_come(
    moment: str, partner: int, meeting: int, partners_meeting: int
) -> None:
    stage = until(moment)
    stage.reach(CARRY, meeting)
    stage.reach(CARRY, meeting - 1)
    stage.reach(partner, partners_meeting)
    assert not stage.may_go(partner)
    stage.reach(CARRY, meeting)
    assert stage.may_go(partner)
    for step in (partners_meeting, partners_meeting + 1):
        stage.reach(partner, step)
        assert stage.may_go(partner) and not stage[partner].trouble
        before = stage[CARRY]
        stage.reach(CARRY, meeting - 1)
        assert stage[CARRY] == before


@pytest.mark.parametrize(
    ('moment', 'part', 'step'),
    [('loader waits', LOAD, 1), ('loaded', CARRY, 1), ('vehicle waits', CARRY, 1)],
)
def test_no_other_step_is_taken_back(moment: str, part: int, step: int) -> None:
    stage = until(moment)
    before = stage[part]
    stage.reach(part, step)
    assert stage[part] == before


def test_nobody_meets_a_vehicle_that_an_evacuation_has_sent_away() -> None:
    stage = until('vehicle waits')
    stage.do(SetEvacuation(request_id='out', is_evacuating=True, at=36.0))
    stage.do(SetEvacuation(request_id='in', is_evacuating=False, at=37.0))
    stage.reach(UNLOAD, 1)
    assert not stage.may_go(UNLOAD)
    stage.end(CARRY, 'v', Outcome.STOPPED, 'evacuated')
    assert (stage[CARRY].spec.first_step, stage[CARRY].spec.robot) == (2, 'v')
    assert loaded_with(stage.ledger, 'v') == name(CARRY)


def test_hand_overs_that_share_a_meeting_place_take_turns() -> None:
    stage = until('submitted')
    stage.submit(**order('shelf west north desk'))
    stage.submit(**order('shelf south middle desk'))

    def offered() -> list[int]:
        waiting = stage.ledger.waiting_tasks()
        kept = withheld(stage.ledger, waiting)
        return [int(task.id[-4:]) for task in waiting if task.id not in kept]

    assert offered() == [1, 2, 7, 8]
    for moment in MOMENTS[1 : MOMENTS.index('loaded')]:
        STORY[moment](stage)
        assert offered() == [7, 8]
    STORY['loaded'](stage)
    assert offered() == [4, 5, 7, 8]


def test_no_part_is_forgotten_while_another_is_open() -> None:
    stage = until('unloaded')
    stage.do(ForgetTasks(keep=0, before=1e9, at=1e9))
    assert len(stage.ledger.tasks) == 3
