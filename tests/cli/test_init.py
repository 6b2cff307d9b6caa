# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster init` writes a project that builds, passes its own tests, and rehearses."""

import itertools
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.runtime.files.scenario_file import Scenario
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import read_yaml
from muster.testing import VirtualTeam

KINDS = {'scenario': Scenario, 'team': Team, 'world': World}


def muster(*words):
    return CliRunner().invoke(cli, [str(one) for one in words])


def run(program, *words, folder=None, **variables):
    command = [Path(sys.executable).with_name(program), *map(str, words)]
    done = subprocess.run(
        command,
        cwd=folder,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


@pytest.fixture
def project(tmp_path):
    assert muster('init', tmp_path / 'Our Lab').exit_code == 0
    return tmp_path / 'Our Lab'


@pytest.mark.slow
@pytest.mark.background
def test_the_project_is_checked_and_rehearsed_at_once(project):
    assert muster('check', '--strict', project / 'scenario.yaml').exit_code == 0
    told = json.loads(
        run('muster', 'rehearse', project / 'scenario.yaml', '--seeds', '0', '--json')
    )
    assert told['ok'] and not told['fallbacks']


@pytest.mark.slow
def test_pip_installs_the_skill_and_its_tests_pass(project, tmp_path):
    site = tmp_path / 'site'
    options = '--quiet --no-deps --no-build-isolation --no-index --disable-pip-version-check'
    run('pip', 'install', *options.split(), '--target', site, project)
    scenario = project / 'scenario.yaml'
    scenario.write_text(scenario.read_text().replace('\nskills:', '\n# skills:'))
    words = 'rehearse', project / 'scenario.yaml', '--seeds', '0:1'
    assert 'not installed' not in run('muster', *words, PYTHONPATH=str(site))
    assert '2 passed' in run('pytest', '-q', folder=project)


@pytest.mark.slow
def test_colcon_installs_the_launch_file_beside_the_team(tmp_path):
    assert muster('init', tmp_path / 'src' / 'lab').exit_code == 0
    run('colcon', 'build', folder=tmp_path)
    share = tmp_path / 'install' / 'lab' / 'share' / 'lab'
    assert (share / 'launch' / 'team.launch.py').is_file()
    assert muster('check', share / 'scenario.yaml').exit_code == 0


def test_the_robots_of_a_new_project_charge_by_themselves(project):
    with VirtualTeam(project / 'team.yaml', slow_heartbeats=True) as team:
        team.swap_battery('robot_3', 0.15)
        team.run_until(lambda: team.battery('robot_3') > 0.16, timeout=150)


def test_no_file_of_the_user_is_replaced(tmp_path):
    (tmp_path / 'team.yaml').write_text('mine')
    result = muster('init', tmp_path, '--name', 'lab')
    assert result.exit_code == 2
    assert {x.name: x.read_text() for x in tmp_path.iterdir()} == {'team.yaml': 'mine'}


@pytest.mark.parametrize('name', ['3d', 'muster', 'class', 'random', '実験'])
def test_a_folder_that_cannot_name_a_package_needs_a_name(tmp_path, name):
    result = muster('init', tmp_path / name)
    assert (result.exit_code, '--name' in result.output) == (2, True)
    assert muster('init', tmp_path / name, '--name', 'lab').exit_code == 0
    assert Path(tmp_path, name, 'lab', 'look_around.py').is_file()


@pytest.mark.parametrize(('given', 'wanted'), list(itertools.permutations(KINDS, 2)))
def test_a_file_of_the_wrong_kind_gets_one_sentence(project, given, wanted):
    with pytest.raises(ConfigurationError, match=f'this is a {given}.* but a {wanted}') as caught:
        read_yaml(project / f'{given}.yaml', KINDS[wanted])
    assert '\n' not in str(caught.value)
