# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rehearsals and `VirtualTeam` slow their heartbeats on request, and then refuse faults."""

import json

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.client.exits import ExitCode
from muster.core.types import ConfigurationError, TaskState, separation
from muster.runtime.files.scenario_file import read_scenario
from muster.scenarios.play.rehearsal import rehearse_stage
from muster.testing import VirtualTeam

WALK = {'name': 'walk', 'at': 1, 'kind': 'go_to', 'stops': ['north_mid']}
FAULTS = {
    'faults': [{'at': 2, 'target': 'g1_1', 'failure': 'push'}],
    'moves': [{'at': 2, 'robot': 'g1_1', 'to': 'south_mid'}],
    'switched_off': ['g1_3'],
}


def write_scenario(folder, **fields):
    usual = {'title': 'calm', 'team': 'trio', 'time_limit_s': 60, 'tasks': [WALK]}
    (folder / 'calm.yaml').write_text(json.dumps(usual | fields))
    return folder / 'calm.yaml'


def rehearse(file, *more):
    words = ('rehearse', str(file), '--jobs', '1', '--seeds', '0', '--slow-heartbeats', *more)
    return CliRunner().invoke(cli, words)


def test_a_rehearsal_does_its_work_with_fewer_messages(tmp_path):
    job = read_scenario(write_scenario(tmp_path)), 0
    slow, full = rehearse_stage(job, slow_heartbeats=True), rehearse_stage(job)
    assert (slow.violation, slow.tasks) == (full.violation, full.tasks) == ('', {'DONE': 1})
    assert slow.sent_per_robot_s < full.sent_per_robot_s / 2


def test_the_command_says_that_it_has_slowed_the_heartbeats(tmp_path):
    result = rehearse(write_scenario(tmp_path), '--json')
    assert result.exit_code == ExitCode.OK, result.output
    told = json.loads(result.stdout)
    assert told['tasks'] == {'DONE': 1}
    assert any('--slow-heartbeats' in line for line in told['ignored'])


def test_a_failed_run_is_repeated_with_the_same_heartbeats(tmp_path):
    result = rehearse(write_scenario(tmp_path, time_limit_s=2))
    assert result.exit_code == ExitCode.FAILED
    assert '--seeds 0 --slow-heartbeats --trace' in result.stderr


@pytest.mark.parametrize('field', FAULTS)
def test_a_scenario_with_faults_is_refused(tmp_path, field):
    file = write_scenario(tmp_path, **{field: FAULTS[field]})
    result = rehearse(file)
    assert result.exit_code == 2
    assert f'`{field}`' in result.stderr
    with pytest.raises(ConfigurationError, match=f'`{field}`.*slow_heartbeats'):
        rehearse_stage((read_scenario(file), 0), slow_heartbeats=True)
    with pytest.raises(ConfigurationError, match=f'`{field}`.*slow_heartbeats'):
        VirtualTeam(scenario=file, slow_heartbeats=True)


def test_a_site_with_an_area_without_radio_is_refused(tmp_path):
    area = {'kind': 'no_radio', 'polygon': [[0, 0], [2, 0], [2, 2]], 'speed': 0.3}
    world = {
        'name': 'hall',
        'bounds': [-8, -8, 8, 8],
        'places': {'a': {'x': -5, 'y': 0}, 'b': {'x': -3, 'y': 0}},
        'lanes': [['a', 'b']],
        'areas': {'cellar': area | {'max_silence_s': 40}},
    }
    (tmp_path / 'hall.yaml').write_text(json.dumps(world))
    with pytest.raises(ConfigurationError, match=r'cellar.*slow_heartbeats'):
        VirtualTeam(world=tmp_path / 'hall.yaml', slow_heartbeats=True)


def test_a_team_refuses_every_fault_and_goes_on_unharmed():
    with pytest.raises(ConfigurationError, match='slow_heartbeats'):
        VirtualTeam(off=['g1_1'], slow_heartbeats=True)
    with VirtualTeam(slow_heartbeats=True, strict=True) as team:
        start = team.pose('g1_1')
        for fault in (
            lambda: team.inject('push', 'g1_1'),
            lambda: team.switch_off('g1_1'),
            lambda: team.cut_power('g1_1'),
            lambda: team.move('g1_1', 'south_mid'),
        ):
            with pytest.raises(ConfigurationError, match='slow_heartbeats'):
                fault()
        assert team.pose('g1_1') == start
        task = team.client.submit('go_to', ['north_mid'], robot='g1_1').wait(timeout=60)
        assert task.state is TaskState.DONE
        assert separation(team.pose('g1_1'), start) > 1
        assert 'slow_heartbeats=True' in repr(team)
