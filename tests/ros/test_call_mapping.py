# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""The mapping from tasks to ROS types, and the mistakes that a team file can make in it."""

from __future__ import annotations

import math
from pathlib import Path

import pytest
from click.testing import CliRunner
from geometry_msgs.msg import PoseWithCovariance
from nav_msgs.srv import GetPlan
from sensor_msgs.msg import LaserScan
from std_srvs.srv import Trigger

from muster.cli.main import cli
from muster.core.types import ConfigurationError, Stop, TaskSpec
from muster.ros.skills.calls.answers import result_of
from muster.ros.skills.calls.host import call_mappings
from muster.ros.skills.calls.messages import MappingError, build
from muster.runtime.files.team_file import read_team

ACTION = 'action: a, type: muster_msgs/ExecuteTask'
PLAN = 'service: a, type: nav_msgs/srv/GetPlan, goal: {goal: $pose, tolerance: $parameters.t}'


def load(path: Path, ros: str, requires: str = 'walk'):
    path.write_text(f'{path.read_text()}  own: {{requires: [{requires}], ros: {{{ros}}}}}\n')
    team, world = read_team(path)
    return call_mappings(path, team, 'r1', ['walk']).get('own'), world


def test_a_goal_is_filled_from_each_stop_and_the_parameters(team_file: Path) -> None:
    mapping, world = load(team_file, PLAN + ', defaults: {t: 1}')
    goals = mapping.requests(TaskSpec(kind='own', stops=(Stop('middle'), Stop('east'))), world)
    assert all(isinstance(one, GetPlan.Request) for one in goals)
    assert [(one.goal.pose.position.x, one.tolerance) for one in goals] == [(2, 1), (4, 1)]
    assert goals[0].goal.header.frame_id == 'map'


@pytest.mark.parametrize(
    'parameters', ['', '[', '[]', '{"t": "$x"}', '{"t": NaN}', '{"t": 1e99}', '{"t": 1, "u": 1}']
)
def test_a_task_that_does_not_fit_is_refused(team_file: Path, parameters: str) -> None:
    mapping, world = load(team_file, PLAN)
    with pytest.raises(ConfigurationError, match=r'parameters|goal\.tolerance'):
        mapping.requests(TaskSpec(kind='own', stops=(Stop('east'),), parameters=parameters), world)


def test_a_goal_names_its_task_and_step(team_file: Path) -> None:
    mapping, world = load(team_file, ACTION + ', goal: {task_id: $task, attempt: $step}')
    (goal,) = mapping.requests(TaskSpec(kind='own', first_step=2), world, 'task_0007')
    assert (goal.task_id, goal.attempt) == ('task_0007', 3)


@pytest.mark.parametrize('count', [400, 1_000_000])
def test_an_answer_keeps_the_fields_that_the_ledger_can_hold(count: int) -> None:
    scan = LaserScan(range_max=math.inf, ranges=[1.5] * count, intensities=[2.0, math.nan])
    values = result_of([scan]).values
    assert (values['range_max'], values['intensities']) == (None, [2.0, None])
    assert (values['_omitted'], values['header']['stamp']['sec']) == (['ranges'], 0)


def test_the_answer_at_each_stop_is_kept() -> None:
    answers = [Trigger.Response(message=one) for one in ('9 bar', 'ü' * 900, '1 bar')]
    values = result_of(answers).values
    assert [one.get('message') for one in values['_stops']] == ['9 bar', None, '1 bar']
    assert result_of(answers * 300).values == {'success': False, 'message': '1 bar'}


def test_arrays_have_their_length() -> None:
    assert build(PoseWithCovariance, {'covariance': [1] * 36}, 'goal').covariance[35] == 1.0
    with pytest.raises(MappingError, match='36'):
        build(PoseWithCovariance, {'covariance': [1]}, 'goal')


@pytest.mark.parametrize(
    ('ros', 'words'),
    [
        ('type: a/B', 'either action or service'),
        ('action: a b, type: a/B', 'ROS name'),
        ('action: a, type: a/srv/B', 'my_msgs/action/Grasp'),
        ('action: a, type: no_such_msgs/B', 'not installed'),
        ('action: a, type: muster_msgs/Grasp', 'choose from ExecuteTask'),
        (ACTION + ', goal: {task: x}', 'task_id, attempt, spec'),
        (ACTION + ', goal: {task_id: $plaec}', '$place'),
        (ACTION + ', goal: {task_id: $x}', 'must be text'),
        (ACTION + ', goal: {attempt: -1}', 'from 0 to 4294967295'),
        (ACTION + ', goal: {spec: $pose}', 'PoseStamped'),
        (ACTION + ', goal: {attempt: $parameters.n}, defaults: {n: x}', 'whole number'),
        (ACTION + ', progress: activity', 'not a number'),
        (ACTION + ', success: {outcome: FINE}', 'whole number'),
        (ACTION + ', detail: why', 'outcome, trouble, detail'),
    ],
)
def test_a_mistake_is_found_at_the_start(team_file: Path, ros: str, words: str) -> None:
    with pytest.raises(ConfigurationError) as error:
        load(team_file, ros)
    assert all(one in str(error.value) for one in ('trio.yaml', 'skills.own', words, 'line'))


def test_the_result_decides_by_a_constant(team_file: Path) -> None:
    mapping, _ = load(team_file, ACTION + ', success: {outcome: STOPPED}')
    assert [mapping.is_success(mapping.type.Result(outcome=n)) for n in (0, 3)] == [False, True]


def test_only_a_capable_robot_needs_the_type(team_file: Path) -> None:
    assert load(team_file, 'action: a, type: no_such_msgs/B', 'arms')[0] is None


@pytest.mark.slow
def test_check_and_rehearse_need_no_types(team_file: Path) -> None:
    team_file.write_text(
        team_file.read_text() + '  own: {ros: {action: a, type: no_msgs/B, goal: {at: $pose}}}\n'
    )
    scenario = team_file.with_name('day.yaml')
    scenario.write_text(
        'title: t\nteam: ./trio.yaml\ntime_limit_s: 60\n'
        'tasks: [{name: one, at: 0, kind: own, stops: [east]}]\n'
    )
    for command in ('check', 'rehearse'):
        result = CliRunner().invoke(cli, [command, str(scenario)])
        assert result.exit_code == 0, result.output
