# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stations and rules in files, on the command line, and on their way through ROS and HTTP."""

import contextlib
import json

import pytest
from click.testing import CliRunner
from tests.api.api_server import Server
from tests.virtual_plant import RACK, Plant, write_plant

from muster.api.openapi import document
from muster.cli.main import cli
from muster.client import Client
from muster.client.models import MissionModel
from muster.core.patches import revision_of
from muster.core.types import ConfigurationError, Confirm, Step, Stop, Submit, TaskSpec
from muster.runtime.files.team_file import read_team
from muster.runtime.files.yaml_file import read_yaml

MISSION = """steps:
  - {kind: confirm, name: ask}
  - {kind: pick, stops: [conveyor], when: {step: ask, value: code, one_of: ['007', 7]}}
  - {kind: drop, stops: [Rack], inputs: {parcel: ask.code}}
  - {kind: follow_up, task: {kind: go_to, stops: [s0], deadline: 5m, labels: {order: 4711}}}
"""


@pytest.mark.parametrize(
    'rule',
    [
        'when: "__import__(1)"',
        'when: {step: later, status: done}',
        'when: {step: ask, value: bar}',
        'when: {step: ask, value: bar, over: 5}',
        'when: {step: ask, value: bar, above: .nan}',
        'when: {step: ask, value: bar, equals: [1]}',
        'inputs: {bar: ask}',
        'name: ask',
        'once: true, retries: 1',
        'command: cycle',
        'task: {stops: [a]}',
    ],
)
def test_a_wrong_rule_gets_its_file_and_line(tmp_path, rule):
    (file := tmp_path / 'job.yaml').write_text(f'{MISSION}  - {{kind: work, {rule}}}\n')
    with pytest.raises(ConfigurationError, match=r'^job.yaml: steps\[4\].*\(line 6\)'):
        read_yaml(file, MissionModel)


@pytest.mark.parametrize(
    'stations',
    [
        {'pres': {}},
        {'press': {'group': 'bin'}},
        {'press': {'capacity': 0}},
        {'press': {'count': 2}},
    ],
)
def test_a_wrong_station_gets_its_file_and_line(tmp_path, stations):
    with pytest.raises(ConfigurationError, match=r'^team.yaml: stations.pres.*\(line \d+\)'):
        read_team(write_plant(tmp_path, stations=stations))


def test_the_command_line_over_http(tmp_path):
    (file := tmp_path / 'job.yaml').write_text(MISSION)
    with (
        Plant(tmp_path, stations=RACK | {'conveyor': {'capacity': 3}}) as plant,
        contextlib.closing(Server(plant, tmp_path)) as server,
        Client(server.url, token=server.owner_token) as remote,
    ):

        def muster(words, status=0):
            arguments = [*words.split(), '--url', server.url]
            result = CliRunner().invoke(cli, arguments, env={'MUSTER_TOKEN': server.owner_token})
            assert result.exit_code == status, result.output
            return result.output

        muster('schedule add totes carry_parcel conveyor rack --whenever conveyor')
        assert remote.schedules()[0].schedule.whenever == 'conveyor'
        muster(f'mission {file}')
        muster('station set conveyor ready --loads nonsense', 2)
        muster('station set conveyor ready --count 1 --loads ["007"]')
        assert json.loads(muster('station list --json'))[2]['loads'] == ['007']
        assert 'task_0001' in muster('station list')
        plant.run_until(lambda: plant.client.task('task_0001').progress)
        task = remote.task('task_0001')
        assert task.spec == plant.client.task(task.id).spec
        assert task.spec.steps[1].when[0].one_of == ('007', 7)
        assert task.spec.steps[3].task.labels == {'order': '4711'}
        file.write_text(f'{MISSION}  - {{kind: work, station: pres}}\n')
        assert '(line 6)' in muster(f'amend {task.id} --steps {file}', 1)
        muster(f'confirm {task.id} --step ask --values {{"code":"008"}}')
        assert [one.status for one in remote.wait(task.id, 60).spec.steps[1:3]] == ['skipped'] * 2


@pytest.mark.ros
def test_requests_survive_ros(tmp_path):
    from muster.ros.base.requests import request_from_msg, request_to_msg

    (file := tmp_path / 'job.yaml').write_text(MISSION)
    for request in (
        Submit('a', read_yaml(file, MissionModel).to_spec(0.0)),
        Submit('b', TaskSpec(kind='drop', stops=(Stop(place='slot_1', group='rack'),))),
        Confirm('c', 'task_0001', 2, 'repeat'),
    ):
        assert request_from_msg(request_to_msg(request)) == request


def test_a_revision_is_that_of_release_0_4():
    assert (
        revision_of(TaskSpec(kind='mission', steps=(Step(kind='confirm'),))) == 'ba14a99ccc5fdd8f'
    )


def test_deeply_nested_follow_ups_are_refused(tmp_path):
    spec = TaskSpec(kind='a')
    for _ in range(300):
        spec = TaskSpec(kind='mission', steps=(Step(kind='follow_up', task=spec),))
    with Plant(tmp_path) as plant:
        assert not plant.client.request_all([Submit('deep', spec)])[0].accepted


def test_generated_clients_keep_their_names_and_confirm_without_a_body():
    api = document()
    assert not [name for name in api['components']['schemas'] if not name.isidentifier()]
    assert not api['paths']['/tasks/{task_id}/confirm']['post']['requestBody']['required']
