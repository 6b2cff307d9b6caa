# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Mistakes in an equipment file, and the processes that a correct one starts."""

import asyncio

import pytest
from click.testing import CliRunner
from tests.equipment.cell import write_team

from muster.cli.main import cli
from muster.extensions.equipment.device import UnreachableError
from muster.extensions.equipment.plant import Plant
from muster.runtime.equipment_file import CommandEntry, ServerEntry, read_equipment
from muster.runtime.files.team_file import read_team
from muster.runtime.files.yaml_file import read_yaml
from muster.runtime.processes.process_specs import process_specs

FILE = """\
servers:
  plc: {url: 'opc.tcp://127.0.0.1:4840', security: none}
stations:
  press:
    server: plc
    state: {node: ns=1;s=State, ready: [1], faulty: [3]}
    commands:
      cycle:
        write: {ns=1;s=Request: $number}
        done: {ns=1;s=Done: $number}
"""


def muster(*words):
    return CliRunner().invoke(cli, [*map(str, words)])


@pytest.mark.parametrize(
    ('old', 'new', 'line', 'words'),
    [
        ('none', 'none, password: hunter2', 2, 'password_file'),
        ('//', '//me:hunter2@', 2, 'password_file'),
        ('none', 'none, username: me', 2, 'password_variable'),
        ('opc.tcp', 'http', 2, 'opc.tcp'),
        (', security: none', '', 2, 'server_certificate_file'),
        ('press', 'prss', 4, 'press'),
        ('server: plc', 'server: pcl', 5, 'plc'),
        ('server: plc', 'dispenser: d', 4, 'commands'),
        ('ns=1;s=State', 'State', 6, 'ns=2;'),
        ('[3]', '[1]', 6, 'twice'),
        ('ns=1;s=Request', 'Request', 9, 'ns=2;'),
        ('Done: $number', 'Done: $numbr', 10, '$number'),
        ('Done: $number', 'Done: [1]', 10, 'single'),
        ('s=Done', 's=Request', 8, 'write'),
        ('done:', 'failed:', 8, 'done'),
    ],
)
def test_a_mistake_has_its_file_line_and_remedy(tmp_path, old, new, line, words):
    team_file = write_team(tmp_path, FILE.replace(old, new))
    for command, status in ((['check'], 2), (['equipment', 'serve'], 78)):
        result = muster(*command, team_file)
        assert result.exit_code == status
        assert all(x in result.output for x in ('equipment.yaml', f'line {line})', words)), (
            result.output
        )
        assert 'hunter2' not in result.output


def test_the_file_is_checked_alone_and_against_its_team(tmp_path):
    team_file, file = write_team(tmp_path, FILE), tmp_path / 'equipment.yaml'
    assert muster('check', team_file, file).exit_code == 0
    team_file.write_text(team_file.read_text().replace('reported: true', 'reported: false'))
    assert 'reported: true' in muster('check', team_file).output
    file.unlink()
    assert 'equipment.yaml' in muster('check', team_file).output


def test_each_member_has_a_link_which_a_simulation_keeps_on_its_computer(tmp_path, monkeypatch):
    team_file, file = write_team(tmp_path, FILE), tmp_path / 'equipment.yaml'

    def links(**options):
        specs = process_specs(read_team(team_file)[0], team_file, tmp_path, **options)
        return ['--local-only' in one.arguments for one in specs if 'serve' in one.arguments]

    assert (links(robots=['r2']), links(use_sim_time=True)) == ([False], [True] * 3)
    assert not any(links(use_sim_time=True, allows_network=True))
    hosts = ('localhost', '[::1]', '192.0.2.1', 'localhost.example')
    servers = [ServerEntry(url=f'opc.tcp://{host}:1', security='none') for host in hosts]
    assert [one.is_local for one in servers] == [True, True, False, False]
    monkeypatch.setattr(ServerEntry, 'is_local', False)
    monkeypatch.setattr(Plant, 'push_async_callback', lambda *_: pytest.fail('it has a session'))
    plant = Plant(read_equipment(file), file, team='cell', environment={}, is_local=True)
    with pytest.raises(UnreachableError, match='simulation'):
        asyncio.run(plant.devices['press'].read())


@pytest.mark.parametrize('name', ['004711', '1.10', '12e3', '0x1F', 'no', '0'])
def test_the_name_of_a_load_keeps_its_spelling(tmp_path, name):
    file = tmp_path / 'step.yaml'
    file.write_text(f'write: {{i=1: $parameters.parcel}}\ndefaults: {{parcel: {name}}}')
    assert read_yaml(file, CommandEntry).defaults == {'parcel': name}
