# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Missions, named robots and interruptions, as bodies and operators see them."""

import dataclasses
import json

import pytest
from msgspec.structs import replace

from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.base.events import BodySensed
from muster.core.ledger.ledger import Ledger
from muster.core.missions import restart_point
from muster.core.types import (
    Amend,
    Cancel,
    Cargo,
    Check,
    Confirm,
    Interrupt,
    Outcome,
    Response,
    Step,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
)

from .team import SKILLS, team_at_work

ID = 'task_0001'


def step(kind, place='', **fields):
    return Step(kind=kind, stops=(Stop(place=place),) if place else (), **fields)


GO, BENCH, HOME = (step('go_to', place) for place in ('shelf', 'bench', 'dock'))
PICK, WAIT, DROP = step('pick', 'shelf'), step('confirm'), step('drop', 'bench')


@pytest.fixture(autouse=True)
def pick_and_drop(monkeypatch):
    for kind in ('pick', 'drop'):
        monkeypatch.setitem(
            SKILLS, kind, dataclasses.replace(SKILLS['carry'], min_stops=0, max_stops=1)
        )


def mission(*steps, **fields):
    return TaskSpec(kind='mission', steps=steps, **fields)


def ask(team, request):
    team.ask(request)
    team.run(0.5)
    return team.reply(request.request_id)


def started(*steps, team=None, **fields):
    team = team or team_at_work()
    assert ask(team, Submit('m', mission(*steps, **fields))).task_id == ID
    return team


def goals(team, robot, task_id=ID):
    """What a body was told to do for a task."""
    starts = team[robot].asked_for(StartTask)
    return [
        (one.spec.kind, *(stop.place for stop in one.spec.stops))
        for one in starts
        if one.task_id == task_id
    ]


def end_step(team, outcome=Outcome.SUCCEEDED, task_id=ID):
    task = team.task(task_id)
    team.end(task.robot, task_id, task.attempt, outcome)
    team.run(0.5)


def kill_holder(team):
    """The robot that takes over."""
    first = team.task(ID).robot
    team.kill(first)
    survivor = team.others(first)[0]
    team.run_until(lambda: team.task(ID, survivor).progress.robot != first)
    team.run(0.5)
    return team.task(ID).robot


def take_up_parcel(team, index):
    task = team.task(ID)
    cargo = Cargo('parcel_7', '', task.attempt, Stop(place='shelf'), step=index)
    team.step(task.robot, BodySensed(team[task.robot].report, cargo=(ID, cargo)))
    end_step(team)


def test_one_capable_robot_does_all_steps_in_order_and_waits_for_the_confirmation():
    team = started(HOME, PICK, WAIT, DROP, team=team_at_work(with_arms=('r2',)))
    assert not ask(team, Confirm('early', ID)).accepted
    end_step(team)
    end_step(team)
    team.run(10.0)
    assert goals(team, 'r2') == [('go_to', 'dock'), ('pick', 'shelf')]
    assert [one.data['step'] for one in team[team.leader].reports('confirmation_needed')] == [3]
    assert ask(team, Confirm('yes', ID)).accepted
    assert goals(team, 'r2')[2:] == [('drop', 'bench')]
    end_step(team)
    assert team.task(ID).state is TaskState.DONE
    assert not goals(team, 'r1') + goals(team, 'r3')


@pytest.mark.parametrize(
    ('third', 'first_goal'),
    [(HOME, ('go_to', 'dock')), (replace(HOME, restart_from=1), ('go_to', 'shelf'))],
)
def test_a_takeover_goes_on_from_the_right_step(third, first_goal):
    team = started(GO, BENCH, third)
    end_step(team)
    end_step(team)
    assert goals(team, kill_holder(team)) == [first_goal]


@pytest.mark.parametrize(
    ('steps', 'points'),
    [
        ((GO, BENCH, HOME), [0, 1, 2]),
        ((GO, PICK, BENCH, WAIT, DROP, HOME), [0, 1, 1, 1, 1, 5]),
        ((GO, BENCH, WAIT, WAIT), [0, 1, 1, 1]),
        ((PICK, DROP, PICK, DROP), [0, 0, 2, 2]),
        ((PICK, replace(BENCH, restart_from=2)), [0, 1]),
    ],
)
def test_restart_points(steps, points):
    assert [restart_point(steps, index) for index in range(len(steps))] == points


def test_a_takeover_fetches_the_parcel_that_the_first_robot_had():
    team = started(HOME, PICK, BENCH, DROP)
    end_step(team)
    take_up_parcel(team, 1)
    (start,) = (one for one in team[kill_holder(team)].asked_for(StartTask) if one.task_id == ID)
    assert (start.spec.kind, json.loads(start.spec.parameters)) == ('pick', {'parcel': 'parcel_7'})


def test_a_parcel_that_was_dropped_is_the_missions_no_more():
    team = started(PICK, DROP, HOME)
    take_up_parcel(team, 0)
    assert team.task(ID).cargo.name == 'parcel_7'
    end_step(team)
    assert team.task(ID).cargo is None


def test_a_cancelled_mission_sets_its_parcel_down_and_its_robot_cleans_up():
    team = started(PICK, WAIT, DROP, on_cancel=(PICK,), on_failure=(BENCH,), labels={'o': '7'})
    robot = team.task(ID).robot
    take_up_parcel(team, 0)
    assert ask(team, Cancel('c', ID)).accepted
    let_go = team[robot].asked_for(StartTask)[-1]
    assert (let_go.spec.kind, let_go.spec.stops) == ('drop', ())
    assert team.task(ID).cargo.left_at
    team.end(robot, let_go.task_id, let_go.attempt)
    team.run(0.5)
    cleanup = team[robot].asked_for(StartTask)[-1]
    assert (cleanup.task_id, cleanup.spec.kind) == ('task_0002', 'pick')
    assert json.loads(cleanup.spec.parameters) == {'parcel': 'parcel_7'}
    assert team.task('task_0002').spec.labels == {'o': '7', 'cleanup_of': ID}


def test_a_mission_that_nobody_began_needs_no_clean_up():
    team = started(GO, on_cancel=(HOME,), earliest_start_s=1e6)
    assert ask(team, Cancel('c', ID)).accepted
    assert list(team[team.leader].machine.ledger.tasks) == [ID]


def test_clean_up_follows_the_last_failure_only():
    team = started(GO, BENCH, on_failure=(HOME,), retries=1)
    end_step(team)
    end_step(team, Outcome.TASK_FAILED)
    assert list(team[team.leader].machine.ledger.tasks) == [ID]
    robot = team.task(ID).robot
    assert goals(team, robot)[-1] == ('go_to', 'bench')
    end_step(team, Outcome.TASK_FAILED)
    assert team.task(ID).state is TaskState.FAILED
    team.run_until(lambda: goals(team, robot, 'task_0002') == [('go_to', 'dock')])


def test_a_confirmation_that_does_not_come_fails_the_mission_at_once():
    team = started(GO, replace(WAIT, timeout_s=5.0))
    end_step(team)
    team.run(4.0)
    assert team.task(ID).state is TaskState.EXECUTING
    team.run(1.5)
    assert (team.task(ID).state, team.task(ID).attempt) == (TaskState.FAILED, 1)


def test_an_interrupted_mission_stops_waits_and_resumes_at_its_step():
    team = started(GO, BENCH, HOME)
    end_step(team)
    robot = team.task(ID).robot
    assert ask(team, Interrupt('i', ID)).accepted
    assert team[robot].stopped == [(ID, 1)]
    end_step(team, Outcome.STOPPED)
    team.run(10.0)
    assert (team.task(ID).state, team.task(ID).attempt) == (TaskState.PENDING, 1)
    assert not ask(team, Interrupt('again', ID)).accepted
    assert ask(team, Interrupt('r', ID, is_interrupted=False)).accepted
    assert goals(team, team.task(ID).robot)[-1] == ('go_to', 'bench')
    assert team.task(ID).attempt == 2


def test_a_step_that_ends_while_it_is_being_stopped_is_not_repeated():
    team = started(GO, BENCH)
    ask(team, Interrupt('i', ID))
    end_step(team)
    assert (team.task(ID).state, team.task(ID).spec.first_step) == (TaskState.PENDING, 1)


@pytest.mark.parametrize(('steps', 'first'), [((GO, HOME), 1), ((HOME, BENCH), 0)])
def test_an_amended_mission_keeps_the_steps_that_are_done_if_they_stay(steps, first):
    team = started(GO, BENCH)
    end_step(team)
    assert ask(team, Amend('a', ID, mission(*steps))).accepted
    end_step(team, Outcome.STOPPED)
    assert goals(team, team.task(ID).robot)[-1] == ('go_to', steps[first].stops[0].place)


def test_a_snapshot_keeps_progress_and_interruptions():
    team = started(GO, BENCH)
    end_step(team)
    ask(team, Interrupt('i', ID))
    end_step(team, Outcome.STOPPED)
    restored = Ledger()
    restored.restore(team[team.leader].machine.ledger.encode())
    assert restored.tasks[ID] == team.task(ID)
    assert restored.waiting_tasks() == ()


def test_a_task_waits_for_the_robot_that_it_names():
    team = team_at_work()
    named = team.others(team.leader)[0]
    team.kill(named)
    team.submit('q', robot=named)
    team.run(10.0)
    assert not any(team[name].started for name in team.others(named))
    team.boot(named)
    team.run_until(lambda: any(task_id == ID for task_id, _ in team[named].started))


def test_a_task_marked_interruptible_stops_for_an_urgent_one():
    team = team_at_work(1)
    team.submit('chore', priority=10, is_interruptible=True)
    team.run(0.5)
    team.work('r1', ID, 1)
    team.submit('urgent', priority=255)
    team.run_until(lambda: team['r1'].stopped == [(ID, 1)])


@pytest.fixture(scope='module')
def idle_team():
    return team_at_work(with_arms=('r1',))


PLAIN = TaskSpec(kind='go_to', stops=GO.stops)


@pytest.mark.parametrize(
    ('spec', 'field'),
    [
        (mission(), 'steps:'),
        (mission(GO, step('swim', 'dock')), 'steps[1].kind:'),
        (mission(GO, step('go_to', 'nowhere')), 'steps[1].stops[0]:'),
        (mission(GO, step('go_to', 'island')), 'stops[1]:'),
        (mission(GO, on_cancel=(step('fly', 'dock'),)), 'on_cancel[0].capabilities:'),
        (mission(replace(GO, parameters='[]')), 'steps[0].parameters:'),
        (mission(replace(GO, restart_from=2), BENCH), 'steps[0].restart_from:'),
        (mission(replace(WAIT, timeout_s=float('nan'))), 'steps[0].timeout_s:'),
        (mission(step('confirm', 'dock')), 'steps[0].stops:'),
        (mission(*[WAIT] * 201), 'steps:'),
        (mission(*[HOME, BENCH] * 100), 'steps: at least 3980 m'),
        (mission(GO, robots_needed=2), 'steps:'),
        (mission(GO, exclusive=False), 'exclusive:'),
        (replace(PLAIN, on_cancel=(GO,)), 'steps:'),
        (replace(PLAIN, robot='r9'), 'robot:'),
        (replace(PLAIN, robot='r2', capabilities=('arms',)), 'capabilities: r2'),
        (replace(PLAIN, robot='r1', robots_needed=2), 'robot:'),
        (replace(PLAIN, labels={'': 'x'}), 'labels:'),
        (replace(PLAIN, labels={'order': 'x' * 257}), 'labels.order:'),
    ],
)
def test_a_refusal_names_the_field(idle_team, request, spec, field):
    answer = ask(idle_team, Submit(request.node.name[-40:], spec))
    assert not answer.accepted
    assert answer.reason.startswith(field)


def test_a_check_answers_as_a_submit_would_and_changes_nothing():
    team = team_at_work()
    wrong = replace(PLAIN, kind='swim')
    index = team[team.leader].machine.replica.applied_index
    assert ask(team, Check('c1', PLAIN, 'q')) == Response('c1', True)
    assert not ask(team, Check('c2', wrong, 'q')).accepted
    assert team[team.leader].machine.replica.applied_index == index
    assert ask(team, Submit('alice/q', PLAIN)).task_id == ID
    assert ask(team, Check('alice/c3', PLAIN, 'q')).task_id == ID
    assert not ask(team, Check('alice/c4', replace(PLAIN, priority=1), 'q')).accepted


def test_names_may_be_written_in_any_letter_case():
    team = team_at_work()
    shouted = mission(step('GO_TO', 'Shelf'), step('Confirm'), robot='R2')
    assert ask(team, Submit('m', shouted)).accepted
    assert goals(team, 'r2') == [('go_to', 'shelf')]
    assert ask(team, Submit('m', mission(GO, WAIT, robot='r2'))).task_id == ID
