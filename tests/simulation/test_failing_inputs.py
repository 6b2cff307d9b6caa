# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Simulated inputs fail as real ones do, and the robot's own rules answer that."""

import json
from contextlib import contextmanager

import pytest
from pytest import approx
from tests.traffic.floors import hall

from muster.core.types import ConfigurationError, Outcome, TaskState
from muster.execution.senses.detections import Detections
from muster.execution.senses.inputs import Delay
from muster.execution.skills import Result, SkillStep
from muster.runtime.files.scenario_file import read_scenario
from muster.simulation.bodies.inputs import Input, InputFault
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

pytestmark = pytest.mark.slow

STAMPED = ('odometry', 'neighbours', 'people', 'objects', 'scan')
SKILLS = {'go_to': {}, 'snap': {'stops': [0, 1]}, 'carry_parcel': {'stops': [2, 2]}}


def write_scenario(folder, scenario=(), **team):
    world = hall(2, 1) | {'bounds': [-2, -3, 14, 3], 'lanes': [['a', 'b']]}
    world['places'] = {'a': {'x': 1, 'y': 0}, 'b': {'x': 12, 'y': 0}}
    robots = [{'name': 'r1', 'start': [0, 0, 0]}]
    scenario = {'tasks': [{'name': 'last', 'at': 590, 'kind': 'go_to', 'stops': ['a']}]} | dict(
        scenario
    )
    files = {
        'world': world,
        'team': {'team': 't', 'world': './world.yaml', 'robots': robots, 'skills': SKILLS} | team,
        'play': {'title': 'inputs', 'team': './team.yaml', 'time_limit_s': 600} | scenario,
    }
    for name, content in files.items():
        (folder / f'{name}.yaml').write_text(json.dumps(content))
    return folder / 'play.yaml'


@contextmanager
def walking(folder, sensor='', **more):
    """A team of one, whose robot has the sensor and has just set out on a long walk."""
    more |= {'people': {}} if sensor == 'people' else {}
    file = write_scenario(folder, {'sensors': {'scanner': sensor == 'scan'}}, **more)
    with VirtualTeam(scenario=file, strict=True) as team:
        team.client.submit('go_to', ['b'])
        team.run_until(lambda: team.pose('r1').x > 1.5)
        yield team


def walked(team, seconds):
    before = team.pose('r1').x
    team.run(seconds)
    return team.pose('r1').x - before


def unfit_reason(team):
    return team.client.status().robots['r1'].unfit_reason


def alerts(team):
    return {one.code for one in team.client.alerts()}


@pytest.mark.parametrize(
    ('failure', 'sensor'),
    [
        *((failure, one) for failure in ('input_silent', 'input_frozen') for one in STAMPED),
        ('input_silent', 'is_holding'),
        ('input_late', 'neighbours'),
        ('input_late', 'people'),
        ('input_late', 'odometry'),
        ('input_late', 'scan'),
    ],
)
def test_a_failed_input_stops_the_robot_until_it_is_mended(tmp_path, failure, sensor):
    with walking(tmp_path, sensor) as team:
        team.inject(failure, 'r1', sensor=sensor)
        assert walked(team, 2) > 0.3  # It takes the robot a timeout to notice.
        assert walked(team, 10) == approx(0, abs=0.1)
        assert sensor in unfit_reason(team)
        assert ('sensor_failed' in alerts(team)) == (sensor != 'odometry')
        team.inject('mend', 'r1')
        team.run_until(lambda: team.pose('r1').x > 4)
        assert not unfit_reason(team) and 'sensor_failed' not in alerts(team)


@pytest.mark.parametrize('sensor', STAMPED)
def test_another_clock_does_not_stop_the_robot(tmp_path, sensor):
    with walking(tmp_path, sensor) as team:
        usual_m = walked(team, 4)
        team.inject('input_other_clock', 'r1', sensor=sensor)
        assert walked(team, 4) == approx(usual_m, abs=0.1) and usual_m > 1.5
        assert ('input_unstamped' in alerts(team)) == (sensor not in ('odometry', 'scan'))
        assert team.simulation.bites['inputs failed: input_other_clock'] == 1


def test_a_fall_that_the_driver_does_not_report_shows_as_ignored_commands(tmp_path):
    with VirtualTeam(scenario=write_scenario(tmp_path)) as team:
        team.inject('input_silent', 'r1', sensor='is_fallen')
        team.inject('torque_loss', 'r1')
        team.client.submit('go_to', ['b'])
        team.run(3)
        assert not unfit_reason(team)
        team.run(5)
        assert 'has not moved' in unfit_reason(team)


def test_a_fall_that_is_reported_late_makes_the_robot_unfit_then(tmp_path):
    with walking(tmp_path) as team:
        team.inject('input_late', 'r1', sensor='is_fallen', severity=2)
        team.inject('torque_loss', 'r1')
        team.run(1.5)
        assert not unfit_reason(team)
        team.run(2)
        assert 'fallen' in unfit_reason(team)


def test_the_checker_finds_a_robot_that_walks_by_late_odometry(tmp_path, monkeypatch):
    monkeypatch.setattr(Delay, 'of', lambda *_: 0.0)
    with pytest.raises(InvariantViolationError, match=r'I7.*r1'), walking(tmp_path) as team:
        team.inject('input_late', 'r1', sensor='odometry')
        team.run(8)


def test_late_objects_slow_the_robot(tmp_path):
    with walking(tmp_path) as team:
        usual_m = walked(team, 4)
        team.inject('input_late', 'r1', sensor='objects', severity=2)
        team.run(5)
        assert walked(team, 4) == approx(usual_m / 2, abs=0.1)


def test_a_silent_battery_raises_an_alert(tmp_path):
    with VirtualTeam(scenario=write_scenario(tmp_path), strict=True) as team:
        team.inject('input_silent', 'r1', sensor='battery')
        team.run(65)
        assert alerts(team) == {'battery_unknown'} and not unfit_reason(team)


def test_the_checker_finds_a_robot_that_walks_on_with_a_silent_input(tmp_path, monkeypatch):
    monkeypatch.setattr(Detections, 'failed', lambda *_: [])
    with pytest.raises(InvariantViolationError, match=r'I7.*r1 walks'), walking(tmp_path) as team:
        team.inject('input_silent', 'r1', sensor='objects')
        team.run(3)


def test_the_checker_finds_a_robot_that_hides_a_silent_input(tmp_path, monkeypatch):
    monkeypatch.setattr(Detections, 'problem', '')
    with pytest.raises(InvariantViolationError, match=r'I7.*r1 is fit'), walking(tmp_path) as team:
        team.inject('input_silent', 'r1', sensor='objects')
        team.run(5)


@pytest.mark.parametrize('sensor', ['people', 'scan', 'level'])
def test_a_run_says_that_a_robot_lacks_the_input_that_is_to_fail(tmp_path, sensor):
    with VirtualTeam(scenario=write_scenario(tmp_path)) as team:
        team.inject('input_silent', 'r1', sensor=sensor)
        assert f'r1 has no input {sensor}' in team.trace[-1]
        with pytest.raises(ConfigurationError, match='is_holding'):
            team.inject('input_silent', 'r1', sensor='imu')


def test_a_scenario_with_a_failing_input_is_refused_for_real_processes(tmp_path):
    faults = [{'at': 1, 'target': 'r1', 'failure': 'input_late', 'sensor': 'objects'}]
    stage = read_scenario(write_scenario(tmp_path, {'faults': faults}))
    with pytest.raises(ConfigurationError, match='input_late works only in virtual time'):
        stage.for_processes()


@pytest.mark.parametrize(
    ('fault', 'heard'),
    [
        (InputFault(is_silent=True), []),
        (InputFault(is_frozen=True), [('a', 1), ('a', 1), ('a', 1)]),
        (InputFault(delay_s=2), [('b', 2)]),
        (InputFault(clock_behind_s=10), [('b', -8), ('c', -7), ('d', -6)]),
    ],
)
def test_what_arrives_of_a_faulty_input(fault, heard):
    sensor, arrived = Input(), []
    for now, reading in enumerate('abcde', 1):
        sensor.faults = [fault] * (reading in 'bcd')
        sensor.send(lambda *one: arrived.append(one), reading, now, now)
    assert arrived == [('a', 1), *heard, ('e', 5)]


@pytest.mark.parametrize('holds_on', [False, True])
def test_a_process_is_killed_while_its_body_holds_a_load(tmp_path, holds_on):
    file, handling = write_scenario(tmp_path), {'holds_on': holds_on}
    with VirtualTeam(scenario=file, handling=handling, loads={'box': 'a'}, strict=True) as team:
        order = team.client.submit('carry_parcel', ['a', 'b'])
        team.run_until(lambda: team.locate_load('box').pose.x > 4)
        team.switch_off('r1')
        team.run(10)
        assert team.locate_load('box').carrier == 'r1' * holds_on
        team.switch_on('r1')
        team.run_until(lambda: team.locate_load('box').place == 'b', 300)
        team.run_until(lambda: team.client.task(order.id).state is TaskState.DONE, 30)


class Snap:
    def __init__(self, spec, world):
        pass

    def step(self, body):
        if not body.picture:
            return SkillStep(takes_picture=True)
        assert body.picture.startswith(b'\xff\xd8')
        return SkillStep(outcome=Outcome.SUCCEEDED, result=Result({}, {'a.jpg': body.picture}))


def test_a_skill_gets_a_picture_while_the_camera_works(tmp_path):
    with VirtualTeam(scenario=write_scenario(tmp_path), skills={'snap': Snap}) as team:
        team.inject('camera_blackout', 'r1', duration_s=5)
        order = team.client.submit('snap', [])
        team.run(4)
        assert team.client.task(order.id).state is TaskState.EXECUTING
        team.run(3)
        assert team.client.task(order.id).state is TaskState.DONE
