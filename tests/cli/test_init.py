# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster init` writes a project that builds, passes its own tests, and rehearses."""

import itertools
import json
import os
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from click.testing import CliRunner

from muster.cli.commands.init import JOBS
from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.runtime.access.key_file import read_keys
from muster.runtime.access.signers import Role, read_signers
from muster.runtime.access.signing_key import own_key
from muster.runtime.files.scenario_file import Scenario
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_file import read_yaml
from muster.runtime.team_keys import link_key_path, missing_keys, path_of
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
    assert read_keys(share / 'keys' / 'team.keys').team == 'lab'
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


def test_the_project_of_a_g1_has_no_mistake_and_no_job_that_needs_hands(tmp_path):
    assert muster('init', tmp_path / 'lab', '--robot', 'unitree_g1', '--job', 'totes').exit_code
    assert muster('init', tmp_path / 'lab', '--robot', 'unitree_g1').exit_code == 0
    checked = muster('check', '--strict', *(tmp_path / 'lab').glob('*.yaml'))
    assert checked.exit_code == 0, checked.output


@pytest.mark.parametrize('job', [(), ('--robot', 'unitree_g1'), *(('--job', x) for x in JOBS)])
def test_a_new_project_takes_orders_only_from_its_owner_and_its_links(tmp_path, job):
    assert muster('init', tmp_path / 'lab', *job).exit_code == 0
    team = read_yaml(file := tmp_path / 'lab' / 'team.yaml', Team)
    assert read_keys(path_of(team.keys, file)).team == 'lab'
    roles = {x.public_key: x.role for x in read_signers(path_of(team.operators, file)).values()}
    link = own_key(link_key_path(team, file))
    assert roles == {own_key().public_key: Role.ADMIN, link.public_key: Role.DISPATCHER}


def test_a_clone_lacks_the_keys_and_is_told_how_to_get_them(project, tmp_path):
    git = ['git', '-C', project, '-c', 'user.name=a', '-c', 'user.email=a@example.org']
    for words in ['init'], ['add', '-A'], ['commit', '-m', 'a'], ['clone', '.', tmp_path / 'b']:
        subprocess.run([*git, *words], check=True, capture_output=True)
    file = tmp_path / 'b' / 'team.yaml'
    assert file.exists() and not file.with_name('keys').exists()
    checked = muster('check', '--strict', file)
    assert checked.exit_code == 0 and 'muster keys setup' in ' '.join(checked.output.split())
    assert muster('keys', 'setup', file).exit_code == 0
    made = {one: one.read_bytes() for one in file.with_name('keys').iterdir()}
    assert not missing_keys(read_yaml(file, Team), file)
    assert muster('keys', 'setup', file).exit_code == 0
    assert made == {one: one.read_bytes() for one in file.with_name('keys').iterdir()}


def test_nothing_is_written_if_the_owner_can_have_no_key(tmp_path, monkeypatch):
    (tmp_path / 'damaged').write_text('{')
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'damaged'))
    assert muster('init', tmp_path / 'lab').exit_code == 2
    assert not (tmp_path / 'lab').exists()


@pytest.mark.slow
def test_an_archive_of_the_project_holds_no_key(project):
    run('python', 'setup.py', '--quiet', 'sdist', folder=project)
    with tarfile.open(next(project.glob('dist/*'))) as archive:
        names = ' '.join(archive.getnames())
    assert 'team.yaml' in names and '/keys/' not in names


@pytest.mark.parametrize('job', JOBS)
def test_the_robots_of_every_job_can_charge(tmp_path, job):
    assert muster('init', tmp_path / 'shop', '--job', job).exit_code == 0
    team, world = read_team(tmp_path / 'shop/team.yaml')
    assert world.docks() and team.motion.dock_w and 'charge' in team.skills
