# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a person meets: the activated shell, a shell with another ROS 2, `make help`, and CI's
report.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import venv
from pathlib import Path
from types import SimpleNamespace

import pytest
from bootstrap import interpreter, ros_installation
from bootstrap.environment import with_prefix

CLOSING = '=========== 12 passed, 3 deselected in 4.56s (0:00:04) ==========='


def test_activating_sets_the_prefix_and_leaving_unsets_it(tmp_path: Path) -> None:
    venv.create(tmp_path / 'env', with_pip=False)
    activate = tmp_path / 'env/bin/activate'
    activate.write_text(with_prefix(activate.read_text()))
    show = 'echo "${AMENT_PREFIX_PATH-unset}"'
    script = f'. {activate}; {show}; deactivate; {show}'
    output = subprocess.check_output(['sh', '-euc', script], text=True, env={'PATH': os.defpath})
    assert output.splitlines() == [str(tmp_path / 'env'), 'unset']


@pytest.mark.parametrize('distro', ['humble', 'jazzy', 'kilted', 'rolling'])
def test_with_ros_sourced_the_commands_to_build_with_it_are_told(distro: str) -> None:
    advice = ros_installation.advice({'ROS_DISTRO': distro, 'ROS_VERSION': '2'})
    assert advice is not None
    for words in (distro, 'cd ros2_ws && colcon build', 'ros2 launch muster team.launch.py'):
        assert words in advice


@pytest.mark.parametrize(('distro', 'version'), [('foxy', '2'), ('noetic', '1')])
def test_an_old_ros_is_told_to_be_too_old(distro: str, version: str) -> None:
    advice = ros_installation.advice({'ROS_DISTRO': distro, 'ROS_VERSION': version})
    assert advice is not None
    assert 'humble or later' in advice
    assert 'colcon build' not in advice


def test_without_ros_or_by_request_the_wheels_are_used() -> None:
    assert ros_installation.advice({}) is None
    assert ros_installation.advice({'ROS_DISTRO': 'jazzy', 'MUSTER_USE_WHEELS': '1'}) is None


def test_the_set_up_stops_at_once_where_ros_is_sourced(repository: Path) -> None:
    finished = subprocess.run(
        [sys.executable, '-I', '-B', repository / 'tools/bootstrap'],
        env={**os.environ, 'ROS_DISTRO': 'kilted'},
        capture_output=True,
        text=True,
    )
    assert finished.returncode == 3
    assert 'colcon build' in finished.stderr
    assert finished.stdout == ''


def executable(path: Path, script: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(script)
    path.chmod(0o755)
    return path


@pytest.mark.parametrize(
    ('running', 'status', 'chosen'),
    [((3, 15), 0, '3.14'), ((3, 11), 0, '3.14'), ((3, 15), 1, '3.12')],
)
def test_the_newest_complete_python_with_wheels_of_ros_is_preferred(
    tmp_path, monkeypatch, running, status, chosen
):
    for version in ('3.10', '3.12', '3.14', '3.15'):
        script = f'#!/bin/sh\nexit {status if version == "3.14" else 0}\n'
        executable(tmp_path / f'python{version}', script)
    python = SimpleNamespace(version_info=running, prefix='', base_prefix='', executable='python3')
    monkeypatch.setattr(interpreter, 'sys', python)
    assert interpreter.choose(str(tmp_path), str(tmp_path)) == str(tmp_path / f'python{chosen}')


def test_version_managers_are_told_the_same_python(repository):
    assert (repository / '.python-version').read_text() == '{}.{}\n'.format(*interpreter.NEWEST)


@pytest.mark.parametrize(
    ('options', 'status', 'is_replaced'),
    [('', 0, True), ('', 1, False), ("'--enable-optimizations'", 0, False)],
)
def test_an_unoptimised_python_gives_way_to_a_complete_one_of_the_distribution(
    tmp_path, monkeypatch, options, status, is_replaced
):
    name = 'bin/python{}.{}'.format(*sys.version_info)
    system = executable(tmp_path / name, f'#!/bin/sh\nexit {status}\n')
    monkeypatch.setattr(interpreter, 'SYSTEM_PREFIX', str(tmp_path))
    monkeypatch.setattr(interpreter.sysconfig, 'get_config_var', lambda name: options)
    assert (interpreter.choose(str(tmp_path), '') == str(system)) == is_replaced


def test_an_environment_that_exists_keeps_its_python(tmp_path: Path) -> None:
    python = executable(tmp_path / 'python3.12', '')
    (tmp_path / '.venv/bin').mkdir(parents=True)
    (tmp_path / '.venv/setup').mkdir()
    (tmp_path / '.venv/bin/python').symlink_to(python)
    assert interpreter.choose(str(tmp_path), '') == str(python)


def test_make_lists_every_target_with_what_it_is_for(repository: Path) -> None:
    makefile = (repository / 'Makefile').read_text()
    phony = re.search(r'^\.PHONY: (.*)$', makefile, flags=re.MULTILINE)
    assert phony is not None
    targets = set(phony[1].split()) - {'ready'}
    listed = subprocess.check_output(['make', '-C', repository, 'help'], text=True)
    assert set(re.findall(r'^  make ([a-z-]+) +\S', listed, flags=re.MULTILINE)) == targets


@pytest.mark.parametrize(
    ('failing', 'status', 'last'),
    [
        ('', 0, 'test'),
        ('test', 1, 'test'),
        ('tools', 1, 'tools'),
        ('setup', 1, 'setup'),
        ('lint', 1, 'lint'),
        ('demo', 1, 'demo'),
        ('test-slow', 1, 'test-slow'),
    ],
)
def test_ci_ends_with_the_closing_line_that_counts(
    repository: Path, tmp_path: Path, failing: str, status: int, last: str
) -> None:
    shutil.copytree(repository / '.ci', tmp_path / '.ci')
    make = f'echo "{CLOSING}" | sed "s/ 4.56s/ 4.56s $1/"; echo "more"; test "$1" != "{failing}"'
    executable(tmp_path / 'bin/make', f'#!/bin/sh\n{make}\n')
    executable(tmp_path / 'tools/fetch_test_tools', '#!/bin/sh\nmake tools\n')
    shutil.copy(repository / 'tools/slowest_tests.py', tmp_path / 'tools')
    finished = subprocess.run(
        [tmp_path / '.ci/run'],
        env={'PATH': f'{tmp_path}/bin:{os.environ["PATH"]}'},
        capture_output=True,
        text=True,
    )
    assert finished.returncode == status
    assert {last, 'total'} <= set(re.findall(r'^ +\d+ s  (\S+)$', finished.stdout, re.MULTILINE))
    assert finished.stdout.splitlines()[-1] == CLOSING.replace('4.56s', f'4.56s {last}')
