# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The results of skills reach the team's ledger, in the deterministic simulation."""

import hashlib
from dataclasses import replace

import pytest

from muster.core.ledger.ledger import Ledger
from muster.core.types import Outcome, Step, Submit, TaskSpec, TaskState
from muster.execution.skills import Result, SkillStep
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

from .test_evacuation import STARTS, ask, hall

GAUGE = Result({'bar': 2.5, 'by': ['é', None, True]}, {'gauge.png': b'picture'})


def play(spec, results, squads=1, during=lambda run: None):
    """Each attempt, or step, takes five seconds and ends with the next outcome and result."""
    results = iter(results)

    class Measure:
        def __init__(self, spec, world):
            self.ends_at = None

        def step(self, body):
            self.ends_at = self.ends_at or body.now_s + 5.0
            if body.now_s < self.ends_at:
                return SkillStep()
            outcome, result = next(results)
            return SkillStep(outcome=outcome, result=result)

    starts = dict([*STARTS.items()][: 3 * squads])
    robots = [
        {'name': name, 'squad': f'squad_{rank // 3}', 'start': (at.x, at.y, 0)}
        for rank, (name, at) in enumerate(starts.items())
    ]
    skills = {'go_to': {}, 'measure': {'stops': (0, 0), 'duration_s': 5.0}}
    team = Team.model_validate({'team': 't', 'world': 'hall', 'robots': robots, 'skills': skills})
    world = hall()
    configs = {name: coordinator_config(team, world, name) for name in starts}
    given = GivenTeam(configs, upper_groups(team), starts, world=world)
    run = SimulatedRun(replace(given, skills={**REAL_SKILLS, 'measure': Measure}), 1, 90.0)
    ask(run, 4.0, Submit('job', spec))
    during(run)
    run.is_over = lambda: any(task.state.is_final for task in run.ledger.tasks.values())
    assert run.run().violation == ''
    (task,) = run.ledger.tasks.values()
    return run, task


@pytest.mark.parametrize('squads', [1, 2])
def test_a_task_has_the_result_of_its_last_attempt_and_three_robots_keep_its_file(squads):
    failed = Outcome.TASK_FAILED, Result({'why': 'fog'})
    run, task = play(TaskSpec(kind='measure'), [failed, (Outcome.SUCCEEDED, GAUGE)], squads)
    assert (task.state, task.result.values) == (TaskState.DONE, GAUGE.values)
    (file,) = task.result.files
    assert (file.name, file.sha256) == ('gauge.png', hashlib.sha256(b'picture').hexdigest())
    run.agenda.run(run.agenda.now + 2.0)
    assert sum(file in one.host.needed_results() for one in run.robots.values()) >= 3
    restored = Ledger()
    restored.restore(run.ledger.encode())
    assert restored.tasks[task.id].result == task.result


@pytest.mark.parametrize('others', [1, -1], ids=['of one squad', 'of both'])
def test_three_robots_keep_a_file_although_two_of_its_holders_stay_down(others):
    run, task = play(TaskSpec(kind='measure'), [(Outcome.SUCCEEDED, GAUGE)], 2)
    up, (file,) = dict(run.robots), task.result.files
    run.agenda.run(run.agenda.now + 2.0)
    holders = [name for name, one in up.items() if file in one.host.needed_results()]
    for name in (holders[0], holders[others]):
        up.pop(name).crash()
    run.agenda.run(run.agenda.now + 10.0)
    assert run.bites['crashes'] == 2
    assert sum(file in one.host.needed_results() for one in up.values()) >= 3
    assert sum(name in one.host.result_keepers().of(file, '') for name, one in up.items()) >= 3


@pytest.mark.parametrize('squads', [1, 2])
def test_a_mission_keeps_the_results_of_a_robot_that_died(squads):
    def kill_in_second_step(run):
        def kill():
            (busy,) = (one for one in run.robots.values() if one.coordinator.is_at_work)
            busy.crash()

        run.agenda.at(12.5, kill)

    steps = Step(kind='measure'), Step(kind='measure', restart_from=2)
    mission = TaskSpec(kind='mission', steps=steps)
    results = [(Outcome.SUCCEEDED, GAUGE), (Outcome.SUCCEEDED, Result({'bar': 3}))]
    run, task = play(mission, results, squads, kill_in_second_step)
    assert (run.bites['crashes'], task.state) == (1, TaskState.DONE)
    assert task.result.values == {'step_1': GAUGE.values, 'step_2': {'bar': 3}}
    assert [one.name for one in task.result.files] == ['step_1.gauge.png']


@pytest.mark.parametrize(
    ('result', 'named'),
    [
        ({'bar': 1}, 'Result'),
        (Result({1: 2}), 'by name'),
        (Result({'bar': float('nan')}), 'JSON'),
        (Result({'bar': object()}), 'JSON'),
        (Result({'bar': '\ud800'}), 'JSON'),
        (Result({'bar': 2**64}), '64 bits'),
        (Result({'bar': 'x' * 3000}), '2,048'),
        (Result(files={'../log': b'x'}), '../log'),
        (Result(files={'empty': b''}), 'empty'),
        (Result(files={f'f{n}': b'x' for n in range(9)}), '8 files'),
    ],
)
def test_a_result_that_cannot_be_recorded_fails_the_attempt_and_says_why(result, named):
    _, task = play(TaskSpec(kind='measure', retries=0), [(Outcome.SUCCEEDED, result)])
    assert (task.state, task.result) == (TaskState.FAILED, None)
    assert named in task.detail
