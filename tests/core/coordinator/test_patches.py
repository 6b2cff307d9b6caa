# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A patch changes only its fields, once, and stops no robot without need."""

import pytest
from msgspec.structs import replace

from muster.core.coordinator.base.effects import StartTask, StopTask
from muster.core.patches import patch_of
from muster.core.types import Amend, Cancel, Check, Patch, Stop, Submit, TaskSpec, TaskState

from .team import WALL_S, team_at_work
from .test_missions import BENCH, GO, ID, ask, end_step, started

WAITING = TaskSpec(kind='go_to', stops=(Stop(place='shelf'),), earliest_start_s=WALL_S + 900)


def test_changes_at_one_moment_are_all_kept():
    team = team_at_work()
    ask(team, Submit('q', WAITING))
    patches = (
        patch_of('a', ID, {'priority': 200}),
        patch_of('b', ID, {'labels': {'door': '7'}}, keeps_labels=True),
        patch_of('c', ID, {'labels': {'bay': '2'}, 'retries': 0}, keeps_labels=True),
    )
    for patch in patches:
        team.ask(patch)
    team.run(3.0)
    assert all(team.reply(name).accepted for name in 'abc')
    labels = {'door': '7', 'bay': '2'}
    assert team.task(ID).spec == replace(WAITING, priority=200, labels=labels, retries=0)


def test_a_change_is_repeated_under_its_id_whatever_happened_since():
    team = team_at_work()
    ask(team, Submit('q', WAITING))
    team.run(1.0)
    first = patch_of('a', ID, {'priority': 200}, if_match=[team.task(ID).revision])
    assert ask(team, first).accepted
    for later in (patch_of('b', ID, {'priority': 7, 'retries': 0}), Cancel('c', ID)):
        assert ask(team, later).accepted
        team.ask(first)
        team.run(0.5)
    assert {answer.accepted for answer in team.replies('a')} == {True}
    assert team.task(ID).spec.priority == 7
    team.ask(patch_of('a', ID, {'priority': 9}))
    team.run(0.5)
    assert 'already used' in team.replies('a')[-1].reason


def test_of_two_changes_of_one_revision_one_is_refused():
    team = team_at_work()
    ask(team, Submit('q', WAITING))
    revision = team.task(ID).revision
    for name, priority in (('a', 1), ('b', 2)):
        team.ask(patch_of(name, ID, {'priority': priority}, if_match=[revision]))
    team.run(2.0)
    assert (team.reply('a').accepted, team.task(ID).spec.priority) == (True, 1)
    assert team.task(ID).revision in team.reply('b').reason


def test_a_running_mission_goes_on_with_a_new_priority_and_new_labels():
    team = started(GO, BENCH)
    revision = team.task(ID).revision
    end_step(team)
    before = team.task(ID)
    assert before.revision == revision
    assert ask(team, patch_of('a', ID, {'priority': 250, 'labels': {'a': 'b'}})).accepted
    assert ask(team, Amend('b', ID, replace(team.task(ID).spec, priority=251))).accepted
    team.run(2.0)
    task, body = team.task(ID), team[before.robot]
    assert (task.spec.priority, task.spec.labels) == (251, {'a': 'b'})
    assert (task.attempt, task.progress) == (before.attempt, before.progress)
    assert (len(body.asked_for(StartTask)), body.asked_for(StopTask)) == (2, [])
    end_step(team)
    assert team.task(ID).state is TaskState.DONE


@pytest.mark.parametrize(('make', 'values'), [(team_at_work, {'steps': (BENCH,)})])
def test_other_changes_and_a_team_in_an_upgrade_stop_the_robot(make, values):
    team = started(GO, team=make())
    team.run(1.0)
    robot = team.task(ID).robot
    assert ask(team, patch_of('a', ID, values)).accepted
    assert team[robot].asked_for(StopTask)


def test_what_a_patch_cannot_do_is_refused():
    team = started(GO)
    for number, (patch, reason) in enumerate(
        [
            (patch_of('', ID, {}), 'nothing to change'),
            (patch_of('', ID, {'stops': WAITING.stops}), 'stops: task_0001 is a mission'),
            (patch_of('', ID, {'priority': 300}), 'priority: 300'),
            (patch_of('', ID, {'deadline_s': 1.0}), 'deadline_s: 1.0 is past'),
            (patch_of('', 'task_0009', {'retries': 1}), 'there is no task'),
            (Patch('', ID, TaskSpec(kind=''), ('colour',)), 'fields: a task has no field'),
            (Patch('', ID, TaskSpec(kind='', retries=0), ('priority',)), 'retries: has a value'),
        ]
    ):
        assert ask(team, replace(patch, request_id=f'p{number}')).reason.startswith(reason)


def test_a_repeated_request_must_state_the_same_times():
    team = team_at_work()
    later = replace(WAITING, earliest_start_s=WAITING.earliest_start_s + 5)
    ask(team, Submit('q', WAITING, 'earliest_start_s=+900'))
    assert ask(team, Check('same', later, 'q', 'earliest_start_s=+900')).task_id == ID
    assert 'already used' in ask(team, Check('other', later, 'q', 'earliest_start_s=+905')).reason


@pytest.mark.parametrize('ids', [('wms/PO/17', 'wms//PO/17'), ('key/wms//PO/17', 'key/wms/PO/17')])
def test_a_request_of_an_earlier_release_is_recognised(ids):
    team = team_at_work()
    ask(team, Submit(ids[0], WAITING))
    assert ask(team, Submit(ids[1], WAITING, 'earliest_start_s=+900')).task_id == ID


def test_a_patch_can_be_repeated_after_another():
    team = team_at_work()
    team.ask(Submit('q', WAITING))
    team.run(0.3)
    first = patch_of('a', ID, {'priority': 200})
    for request in (first, patch_of('b', ID, {'retries': 0}), first):
        team.ask(request)
        team.run(0.3)
    assert len(team.replies('a')) > 1
    assert all(one.accepted for one in team.replies('a'))
    team.ask(patch_of('a', ID, {'priority': 7}))
    team.run(0.3)
    assert not team.replies('a')[-1].accepted
    assert (team.task(ID).spec.priority, team.task(ID).spec.retries) == (200, 0)
