# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Work that is tried again and again without progress raises an incident."""

import itertools

import pytest
from tests.simulation.test_progress import rooms

from muster.core.ledger import setbacks
from muster.core.types import Outcome, TaskState
from muster.execution.skills import SkillStep


def skill(*outcomes):
    """A skill whose attempts have these outcomes, on whichever robot. The last one repeats."""
    left = itertools.chain(outcomes, itertools.repeat(outcomes[-1]))

    class Skill:
        begun = 0

        def __init__(self, spec, world):
            Skill.begun += 1
            self._outcome, self._steps = next(left), 0

        def step(self, body):
            self._steps += 1
            outcome = self._outcome if self._steps > 10 else None
            return SkillStep(outcome=outcome, detail='jammed', progress=self._steps * 1e-5)

    return Skill


def failing(team):
    found = (x for one in team.client.incidents() for x in one.alerts)
    return [one.subject for one in found if one.code == 'task_keeps_failing']


@pytest.mark.parametrize('squads', ['aaa', 'aab'])
@pytest.mark.parametrize('outcome', [Outcome.TASK_FAILED, Outcome.ROBOT_FAILED])
def test_the_third_failure_raises_an_incident_whoever_has_failed(tmp_path, squads, outcome):
    ask = skill(outcome, outcome, outcome, None)
    with rooms(tmp_path, squads, skills={'ask': ask}) as team:
        task = team.client.submit('ask', ['west'], retries=200)
        team.run_until(lambda: ask.begun == 3)
        assert not failing(team)
        team.run(5)
        assert failing(team) == [task.id]
        task.cancel()
        team.run_until(lambda: not failing(team), 5)


@pytest.mark.parametrize('squads', ['aaa', 'aab'])
def test_the_retries_of_a_step_count_until_it_is_done(tmp_path, squads):
    ask = skill(*[Outcome.TASK_FAILED] * 12, Outcome.SUCCEEDED, None)
    steps = [{'kind': 'ask', 'stops': ['west'], 'retries': 200}, {'kind': 'ask', 'stops': ['a']}]
    with rooms(tmp_path, squads, skills={'ask': ask}) as team:
        task = team.client.submit_mission(steps)
        team.run_until(lambda: failing(team) == [task.id], 15)
        team.run_until(lambda: ask.begun == 14)
        team.run_until(lambda: not failing(team), 5)


def test_a_task_that_ends_the_process_of_each_robot_raises_an_incident(tmp_path):
    ask = skill(None)
    with rooms(tmp_path, skills={'ask': ask}) as team:
        task = team.client.submit('ask', ['west'], robot='r1')
        for count in (1, 2, 3):
            team.run_until(lambda count=count: ask.begun == count)
            assert not failing(team)
            team.inject('process_kill', 'r1')
            team.run(1)
            team.switch_on('r1')
        team.run_until(lambda: failing(team) == [task.id], 20)


def test_failures_at_ever_later_steps_are_progress(tmp_path):
    failed, done = Outcome.ROBOT_FAILED, Outcome.SUCCEEDED
    ask = skill(failed, failed, done, failed, failed, done, failed, failed, None)
    with rooms(tmp_path, skills={'ask': ask}) as team:
        team.client.submit_mission([{'kind': 'ask', 'stops': ['west']}] * 3)
        team.run_until(lambda: ask.begun == 9 or failing(team))
        team.run(3)
        assert not failing(team)


def test_work_that_goes_well_again_ends_the_incident(tmp_path, monkeypatch):
    monkeypatch.setattr(setbacks, 'RECOVERED_S', 8.0)
    ask = skill(*[Outcome.TASK_FAILED] * 3, None)
    with rooms(tmp_path, skills={'ask': ask}) as team:
        task = team.client.submit('ask', ['west'], retries=9)
        team.run_until(lambda: failing(team))
        team.run_until(lambda: not failing(team), 15)
        assert team.simulation.ledger.tasks[task.id].state is TaskState.EXECUTING
