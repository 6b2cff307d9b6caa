# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A rehearsal runs the real executor with the installed skills, parcels and confirmations."""

import math
import sys

import pytest

from muster.core.types import ConfigurationError, Pose2D, separation
from muster.execution.authority import Authority
from muster.scenarios.play.rehearsal import Rehearsal
from muster.scenarios.play.rehearsal_fields import ignored_in
from muster.simulation.bodies.executor_body import ExecutorBody

from .test_rehearsal import GO, stage_in, took_s, when

POLISH = GO | {'kind': 'polish'}
CARRY = {'name': 'carry', 'at': 0, 'kind': 'carry_parcel', 'stops': ['b', 'c']}
SKILL = """
from muster.core.types import Outcome
from muster.execution.skills import BackgroundSkill, SkillStep, Twist2D

class Polish:
    def __init__(self, spec, world):
        self.goal = world.pose_of(spec.stops[0].place)

    def step(self, body):
        if body.pose.x >= self.goal.x:
            return SkillStep(outcome=Outcome.SUCCEEDED, detail='it shines')
        return SkillStep(Twist2D(vx=0.4))

class Broken(Polish):
    def step(self, body):
        raise KeyError('wax')

class Lingering(Polish, BackgroundSkill):
    looks = 30

    def cancel(self):
        pass

    @property
    def running(self):
        self.looks -= 1
        return 'the brush' if self.looks > 0 else ''
"""


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Installs a class of `SKILL` as the skill `polish`, as pip would."""

    def install(name):
        info = tmp_path / 'site' / 'own_skills-1.dist-info'
        info.mkdir(parents=True, exist_ok=True)
        (info / 'METADATA').write_text('Name: own-skills\nVersion: 1\n')
        (info / 'entry_points.txt').write_text(f'[muster.skills]\npolish = own_skills:{name}\n')
        (info.parent / 'own_skills.py').write_text(SKILL)
        monkeypatch.syspath_prepend(info.parent)

    yield install
    sys.modules.pop('own_skills', None)


def played(stage):
    rehearsal = Rehearsal(stage, 0)
    return rehearsal.run(), rehearsal.team_run


def mission(*steps):
    return {'name': 'job', 'at': 0, 'kind': 'mission', 'steps': list(steps)}


def test_a_users_skill_moves_the_body_and_ends_its_task(tmp_path, install):
    install('Polish')
    stage = stage_in(tmp_path, tasks=[POLISH])
    result, run = played(stage)
    assert (ignored_in(stage), result.violation) == ([], '')
    assert run.ledger.tasks['task_0001'].detail == 'it shines'
    assert took_s(stage) == pytest.approx(4 / 0.4, abs=0.6)


def test_a_users_skill_that_raises_fails_the_rehearsal_with_its_error(tmp_path, install):
    install('Broken')
    assert "KeyError: 'wax'" in played(stage_in(tmp_path, tasks=[POLISH]))[0].violation


def test_a_task_ends_only_when_the_background_work_of_its_skill_has(tmp_path, install):
    install('Lingering')
    assert took_s(stage_in(tmp_path, tasks=[POLISH])) == pytest.approx(4 / 0.4 + 3, abs=0.6)


def test_a_users_skill_that_heads_for_a_teammate_waits_until_it_has_made_room(tmp_path, install):
    install('Polish')
    stage = stage_in(tmp_path, [{}, {'start': [2, 0.2, 0]}], tasks=[POLISH | {'robot': 'r1'}])
    result, run = played(stage)
    assert result.violation == ''
    assert abs(run.robots['r2'].body.pose.y) > 0.8


def test_a_users_skill_is_held_to_a_speed_limit_and_stopped_by_a_wall(tmp_path, install):
    install('Polish')
    slow = {'speed_limits': [{'speed': 0.2, 'lanes': [['a', 'b']]}]}
    assert took_s(stage_in(tmp_path, world=slow, tasks=[POLISH])) == pytest.approx(20, abs=0.6)
    wall = {'walls': [{'start': [2, -1], 'end': [2, 1]}], 'lanes': [['a', 'd'], ['d', 'c']]}
    stage = stage_in(tmp_path, world=wall, tasks=[POLISH | {'stops': ['c']}], time_limit_s=15)
    result, run = played(stage)
    assert result.violation.startswith('not done')
    assert 1.5 < run.robots['r1'].body.pose.x < 1.75


def test_a_kind_that_is_not_installed_is_named_and_takes_its_stated_time(tmp_path):
    stage = stage_in(tmp_path, tasks=[POLISH], stand_ins=['polish'])
    assert [line.split(' (')[0] for line in ignored_in(stage)] == ['team: skills.polish']
    assert took_s(stage) == pytest.approx(4.5 + 7, abs=0.6)


def test_a_parcel_is_carried_and_one_that_is_not_there_is_missed(tmp_path):
    world = {'parcels': [{'name': 'crate', 'place': 'b'}]}
    result, run = played(stage_in(tmp_path, world=world, tasks=[CARRY]))
    assert result.violation == ''
    assert separation(run.terrain.parcels.poses['crate'], Pose2D(4, 3)) < 0.6
    result, _ = played(stage_in(tmp_path, world=world, tasks=[CARRY | {'stops': ['d', 'c']}]))
    assert 'no parcel lies at d' in result.violation


@pytest.mark.parametrize('parcels', [[{'name': 'crate', 'place': 'b'}], []])
def test_a_parcel_is_fetched_from_where_a_killed_robot_left_it(tmp_path, parcels):
    kill = {'at': 6.5, 'target': 'r1', 'failure': 'process_kill', 'restart_after_s': 40}
    robots = [{}, {'start': [-2, 5, 0]}, {'start': [-2, -2, 0]}]
    stage = stage_in(tmp_path, robots, {'parcels': parcels}, tasks=[CARRY], faults=[kill])
    rehearsal, held = Rehearsal(stage, 0), set()
    run = rehearsal.team_run
    for tenth in range(600):
        run.agenda.at(tenth / 10, lambda: held.update(filter(run.terrain.parcels.held_by, names)))
    names = list(run.robots)
    result = rehearsal.run()
    assert (result.violation, result.handovers, len(held)) == ('', 1, 2)


def test_a_mission_waits_for_its_confirmation_with_the_parcel_in_hand(tmp_path):
    def seconds(answer_after_s):
        confirm = {'kind': 'confirm', 'answer_after_s': answer_after_s}
        job = mission({'kind': 'pick', 'stops': ['b']}, confirm, {'kind': 'drop', 'stops': ['c']})
        return took_s(stage_in(tmp_path, tasks=[job]))

    assert seconds(20) - seconds(0) == pytest.approx(20, abs=0.5)


def test_a_confirmation_that_nobody_gives_times_out(tmp_path):
    job = mission({'kind': 'go_to', 'stops': ['b']}, {'kind': 'confirm', 'timeout_s': 5})
    assert 'not confirmed within 5 s' in played(stage_in(tmp_path, tasks=[job]))[0].violation


@pytest.mark.parametrize(
    ('scenario', 'named'),
    [
        ({'bodies': {'r9': {'speed': 1}}}, "bodies names 'r9', but robots are r1"),
        ({'bodies': {'r1': {'speed': 0}}}, 'bodies.r1.speed'),
        ({'bodies': {'r1': {'speed': math.inf}}}, 'bodies.r1.speed'),
        ({'bodies': {'r1': {'sped': 1}}}, 'sped'),
        ({'tasks': [mission({'kind': 'confirm', 'stops': ['b']})]}, r'steps\[0\].stops'),
        ({'tasks': [mission({'kind': 'hold', 'stops': ['b'], 'answer_after_s': 1})]}, 'answer_af'),
    ],
)
def test_a_mistake_in_bodies_or_confirmations_is_named(tmp_path, scenario, named):
    with pytest.raises(ConfigurationError, match=named):
        stage_in(tmp_path, **scenario)


def test_a_body_has_its_true_speed_and_power_while_its_team_plans_with_the_stated(tmp_path):
    def spent_j(**true):
        result, run = played(stage_in(tmp_path, bodies={'r1': true}))
        robot = run.robots['r1']
        assert (result.violation, robot.config.own_motion.speed) == ('', 1.0)
        return (1 - robot.body.battery.level) * 1e5

    slow = stage_in(tmp_path, bodies={'r1': {'speed': 0.25}})
    assert took_s(slow) == pytest.approx(4 / 0.25, abs=1.5)
    assert spent_j(walking_w=1350) - spent_j() == pytest.approx(4.5 * 1000, rel=0.1)


def test_the_executor_stops_a_body_whose_process_was_paused_past_its_lease(tmp_path, monkeypatch):
    """The coordinator's stop, which ends the suspended attempt, arrives 5 s late."""
    pause = {'at': 3, 'target': 'r1', 'failure': 'process_pause', 'duration_s': 12}
    robots = [{}, {'start': [-2, 5, 0]}, {'start': [8, 5, 0]}]
    hold = GO | {'kind': 'hold', 'duration_s': 20}
    stage = stage_in(tmp_path, robots, tasks=[hold], faults=[pause])
    stop = ExecutorBody.stop
    monkeypatch.setattr(
        ExecutorBody, 'stop', lambda body, one: body._agenda.after(5, lambda: stop(body, one))
    )
    result, _ = played(stage)
    assert (result.violation, result.handovers, result.bites['stalls']) == ('', 1, 1)
    monkeypatch.setattr(Authority, 'why_not', lambda *_: '')
    assert played(stage)[0].violation.startswith('I1 ')


def test_a_seed_gives_the_same_trace_every_time(tmp_path):
    robots = [{}, {'start': [4, 3, 0]}]
    stage = stage_in(tmp_path, robots, tasks=[CARRY, GO | {'stops': ['d']}])
    first, second = (played(stage)[0] for _ in range(2))
    assert len(when(first, 'task_done')) == 2
    assert first.trace == second.trace
