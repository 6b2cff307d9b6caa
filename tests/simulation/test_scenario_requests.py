# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Scenarios with operators' requests, poor sensors, absent robots and dates."""

import json
from types import SimpleNamespace

import pytest
from click.testing import CliRunner
from tests.virtual_hall import WORLD, write_hall

from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.runtime import cron
from muster.runtime.files.scenario_file import read_scenario
from muster.scenarios.play.rehearsal import Rehearsal

GO = {'name': 'go', 'at': 0, 'kind': 'go_to', 'stops': ['b']}
SPILL = {'kind': 'keep_out', 'polygon': [[3, -1], [5, -1], [5, 1], [3, 1]]}


def write(folder, squads='a', world=(), **fields):
    write_hall(folder, squads, world)
    scenario = {'title': 't', 'team': './team.yaml', 'time_limit_s': 120, 'tasks': [GO]} | fields
    (folder / 'scenario.yaml').write_text(json.dumps(scenario))
    return folder / 'scenario.yaml'


def ask(at, operation, **arguments):
    return {'at': at, 'operation': operation, 'arguments': arguments}


def when(result, word):
    return next(float(line.split()[0]) for line in result.trace if word in line)


@pytest.mark.parametrize('squads', ['aaa', 'aaabbb'])
def test_features_meet_while_a_member_is_off(tmp_path, squads):
    places = WORLD['places'] | {'new': {'x': 4, 'y': 3}}
    larger = WORLD | {'places': places, 'lanes': [*WORLD['lanes'], ['b', 'new']]}
    (tmp_path / 'larger.yaml').write_text(json.dumps(larger))
    requests = [
        ask(0, 'amend', task_id='go', priority=7),
        ask(0, 'cancel', task_id='other'),
        ask(2, 'evacuate'),
        ask(2, 'estop', robots=['r2']),
        ask(2, 'get_up', robot='r1'),
        ask(3, 'apply_site', world='larger.yaml'),
        ask(3, 'submit', kind='go_to', stops=['new']),
        ask(5, 'close_lane', a='c', b='west'),
        ask(8, 'locate', robot='r2', where='c'),
        ask(8, 'release_estop', robots=['r2']),
        ask(12, 'end_evacuation'),
    ]
    file = write(
        tmp_path,
        squads,
        tasks=[GO, GO | {'name': 'other'}],
        requests=requests,
        faults=[{'at': 1, 'target': 'r1', 'failure': 'torque_loss'}],
        moves=[{'at': 6, 'robot': 'r2', 'to': 'c'}],
        switched_off=['r3'],
        sensors={'only_odometry': True, 'pose_error_m': 0.03},
    )
    rehearsal = Rehearsal(read_scenario(file), 0)
    result, robots = rehearsal.run(), rehearsal.team_run.robots
    assert (result.violation, len(result.requests)) == ('', len(requests))
    assert result.tasks == {'CANCELLED': 1, 'DONE': 2}
    assert (
        when(result, 'site_changed') < when(result, 'evacuation_ended') < when(result, 'task_done')
    )
    assert result.bites['falls'] == result.bites['robots moved by hand'] == 1
    assert not (
        robots['r1'].body.unfit_reason or robots['r2'].body.unfit_reason or robots['r3'].sent
    )
    assert not rehearsal.team_run.terrain.neighbours('r1')
    assert robots['r2'].body.trust_pose() != robots['r2'].body.pose


def test_the_summary_names_refusals_sensors_and_missed_deadlines(tmp_path):
    tasks = [
        GO | {'stops': ['west'], 'deadline_s': 12},
        GO | {'name': 'easy', 'at': 1, 'deadline_s': 99},
    ]
    requests = [
        ask(1, 'pause_robot', robot='r1'),
        ask(2, 'get_up', robot='r1'),
        ask(13, 'resume_robot', robot='r1'),
    ]
    file = write(tmp_path, tasks=tasks, requests=requests, sensors={'pose_error_m': 0.02})
    arguments = ['rehearse', str(file), '--seeds', '0']
    result = CliRunner().invoke(cli, [*arguments, '--json'])
    told = json.loads(result.stdout)
    assert (result.exit_code, told['missed_deadlines']) == (1, {'go': 1})
    assert 'get_up' in told['failure']['violation']
    assert '0.02 m' in told['sensed']
    text = CliRunner().invoke(cli, arguments).stdout
    assert all(one in text for one in (told['sensed'], *told['requests'], 'go MISSED'))


@pytest.mark.parametrize(
    'period', [{'until': '2031-03-01T06:00:20Z'}, {'cron': '0 6 1 3 *', 'duration_s': 20}]
)
def test_an_area_ends_at_its_date(tmp_path, period):
    file = write(
        tmp_path, world={'areas': {'spill': SPILL | period}}, date='2031-03-01T07:00+01:00'
    )
    result = Rehearsal(read_scenario(file), 0).run()
    assert result.violation == ''
    assert 20 <= when(result, 'task_awarded') < 26


@pytest.mark.parametrize('rate', [0.3, 1.0, 8.0])
def test_under_a_simulators_clock_a_schedule_keeps_the_computers_time(monkeypatch, rate):
    wall, after, fired = 0, 0.0, []
    monkeypatch.setattr(cron, 'time', SimpleNamespace(time=lambda: 1.8e9 + wall))
    calendar = cron.Calendar(lambda: rate * wall)
    for wall in range(200):
        if (due := calendar.next_cron('* * * * *', 'UTC', after)) <= rate * wall:
            after = due
            fired.append(wall)
    assert fired == pytest.approx([61, 121, 181], abs=1)
    assert calendar.date_at(rate * wall) == 1.8e9 + wall
    assert cron.Calendar(lambda: None).date_at(5.0) == 5.0


@pytest.mark.parametrize(
    ('fields', 'named'),
    [
        ({'requests': [ask(0, 'evacute')]}, 'evacuate'),
        ({'requests': [ask(0, 'pause_robot')]}, 'robot'),
        ({'requests': [ask(0, 'estop', robot='r1')]}, 'takes robots'),
        ({'requests': [ask(0, 'cancel', task_id='gone')]}, 'gone'),
        ({'requests': [ask(0, 'apply_site', world='lost.yaml')]}, 'lost.yaml'),
        ({'moves': [{'at': 0, 'robot': 'r1', 'to': [99, 0]}]}, 'bounds'),
        ({'switched_off': ['r9']}, 'r9'),
        ({'date': '2031-03-01T06:00'}, 'offset'),
        ({'tasks': []}, 'tasks'),
        ({'switched_off': ['r1']}, 'muster rehearse'),
        ({'sensors': {'only_odometry': True}}, 'muster rehearse'),
    ],
)
def test_what_cannot_be_played_is_refused_before_the_run(tmp_path, fields, named):
    with pytest.raises(ConfigurationError, match=named):
        read_scenario(write(tmp_path, **fields)).for_processes()
