# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team runs only the services that it needs, and the guide's example adds one."""

import json
import re
import subprocess
import sys
from pathlib import Path
from types import ModuleType

import pytest

from muster.extensions import table
from muster.testing import VirtualTeam

WORLD = {
    'name': 'hall',
    'bounds': [-3, -3, 11, 3],
    'places': {'a': {'x': 0, 'y': 0}, 'b': {'x': 8, 'y': 0}},
    'lanes': [['a', 'b']],
}
TEAM = {
    'team': 'one',
    'world': 'world.yaml',
    'robots': [{'name': 'r1', 'start': [0, 0, 0]}],
    'skills': {'go_to': {}},
}


def team_file(folder, **fields):
    (folder / 'world.yaml').write_text(json.dumps(WORLD))
    (folder / 'team.yaml').write_text(json.dumps(TEAM | fields))
    return folder / 'team.yaml'


def test_the_example_of_the_contributors_guide_runs(tmp_path, monkeypatch):
    guide = (Path(__file__).parents[2] / 'CONTRIBUTING.md').read_text()
    hooks, loader, row = re.findall(
        r'```py\n(.*?)```', guide.split('### Add an extension')[1], re.S
    )
    module, names = ModuleType('muster.extensions.odometer.rules.hooks'), dict(vars(table))
    exec(hooks, vars(module))
    exec(loader, names)
    monkeypatch.setitem(sys.modules, module.__name__, module)
    ((name, build),) = eval(f'{{{row}}}', names).items()
    monkeypatch.setitem(table.EXTENSIONS, name, build)
    with VirtualTeam(team_file(tmp_path), seed=0) as team:
        task = team.client.submit('go_to', ['b'])
        team.client.wait(task.id)
        assert 'r1 has walked 8 m' in team.client.explain(task.id).summary


@pytest.mark.parametrize(
    ('fields', 'on_member', 'on_leader'),
    [
        ({'learning': False}, ['rollout'], ['rollout']),
        (
            {'coordination': {'idle': 'forecast'}},
            ['rollout', 'learning'],
            ['rollout', 'learning', 'demand'],
        ),
    ],
)
def test_a_team_builds_what_its_file_asks_for(tmp_path, fields, on_member, on_leader):
    with VirtualTeam(team_file(tmp_path, **fields), seed=0) as team:
        team.client.status()
        coordinator = team.simulation.robots['r1'].coordinator
        assert list(coordinator.services.by_name) == on_member
        assert list(coordinator.leader_services.by_name) == on_leader


@pytest.mark.slow
def test_the_kernel_loads_no_extension_and_the_table_loads_none_before_it_is_needed():
    modules = 'sys, muster.core.hierarchy.host, muster.extensions.table'
    program = f'import {modules}; print(*sys.modules)'
    loaded = subprocess.check_output([sys.executable, '-c', program], text=True).split()
    assert [x for x in loaded if x.startswith('muster.extensions.')] == ['muster.extensions.table']
