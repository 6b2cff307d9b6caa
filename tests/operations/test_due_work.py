# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work that is due a stated time after its last success, and the list of what is overdue."""

import json

import pytest
from tests.virtual_hall import write_hall

from muster.cli.main import cli
from muster.client import InvalidRequestError
from muster.core.types import Outcome, TaskState
from muster.execution.skills import SkillStep
from muster.testing import VirtualTeam

WALK = {'kind': 'go_to', 'stops': ['a']}


def overdue(team):
    return [one.schedule.name for one in team.client.overdue()]


def wait_for_task(team, number):
    team.run_until(lambda: len(team.client.tasks()) >= number, 120)
    return team.client.tasks()[number - 1]


def wait_for_end(team, number):
    team.run_until(lambda: wait_for_task(team, number).state.is_final, 120)
    return wait_for_task(team, number)


@pytest.mark.parametrize('squads', ['aaa', 'aab'])
def test_the_next_task_counts_from_the_success_of_the_last(tmp_path, squads):
    with VirtualTeam(write_hall(tmp_path, squads)) as team:
        team.client.pause()
        team.client.set_schedule('check', WALK, after_success_s=15)
        team.run(20)
        assert len(team.client.tasks()) == 1 and overdue(team) == ['check']
        team.client.resume()
        first = wait_for_end(team, 1)
        assert not overdue(team)
        team.switch_off(old := team.leader)
        team.run(3)
        team.switch_on(old)
        assert wait_for_task(team, 2).submitted_at == pytest.approx(first.ended_at + 15, abs=1)


def test_work_that_fails_is_tried_again_and_stays_overdue(tmp_path):
    outcomes = [Outcome.TASK_FAILED, Outcome.TASK_FAILED, Outcome.SUCCEEDED]

    class Check:
        def __init__(self, spec, world):
            pass

        def step(self, body):
            return SkillStep(outcome=outcomes.pop(0))

    with VirtualTeam(write_hall(tmp_path, 'a'), skills={'ask': Check}) as team:
        task = {'kind': 'ask', 'stops': ['a'], 'retries': 0}
        team.client.set_schedule('check', task, after_success_s='1h')
        for number, pause_s in ((1, 10), (2, 20)):
            failed = wait_for_end(team, number)
            assert failed.state is TaskState.FAILED and overdue(team) == ['check']
            again = wait_for_task(team, number + 1)
            assert again.submitted_at == pytest.approx(failed.ended_at + pause_s, abs=1)
        done = wait_for_end(team, 3)
        assert not overdue(team)
        assert team.client.schedules()[0].next_at == pytest.approx(done.ended_at + 3600)


def test_cancelled_work_is_overdue_until_somebody_has_it_done(tmp_path, capsys):
    with VirtualTeam(write_hall(tmp_path, 'a')) as team:
        team.client.set_schedule('check', WALK | {'deadline_in_s': 40}, after_success_s=3600)
        team.client.cancel(wait_for_task(team, 1).id)
        team.run(35)
        assert not overdue(team)
        team.run(10)
        words = ['schedule', 'list', '--overdue', '--json']
        cli.main(words, obj=team.transport(), standalone_mode=False)
        assert len(json.loads(capsys.readouterr().out)) == len(team.client.tasks()) == 1
        team.client.submit('go_to', ['a'], labels={'schedule': 'check'}).wait(60)
        assert not overdue(team)


@pytest.mark.parametrize('step_s', [86_400, -86_400])
def test_an_edit_and_a_correction_of_the_clock_keep_the_last_success(tmp_path, step_s):
    with VirtualTeam(write_hall(tmp_path, 'a')) as team:
        team.client.set_schedule('check', WALK, after_success_s=100)
        done = wait_for_end(team, 1)
        team.client.set_schedule('check', WALK, after_success_s=200)
        before = team.client.now()
        team.client.perform('set_time', to=before + step_s)
        team.run(1)
        (status,) = team.client.schedules()
        assert status.next_at == pytest.approx(done.ended_at + 200 + step_s, abs=1)
        assert not overdue(team)


def test_it_excludes_other_times(tmp_path):
    with VirtualTeam(write_hall(tmp_path, 'a')) as team, pytest.raises(InvalidRequestError):
        team.client.set_schedule('check', WALK, after_success_s=100, every_s=100)
