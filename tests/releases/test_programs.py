# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Projects that users of a release have written, or were told to write, work as they did on it.

Each folder of `programs/RELEASE` is one project, whose Python files end in `.txt` so that no
formatter changes them. Its `run_*` programs use virtual time, and assert their own results.
`tools/released_programs` runs this file against each release, so it uses only what all have.
"""

import hashlib
import os
import runpy
import shutil
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest
from click.testing import CliRunner
from tests.launch import stand_ins

from muster.cli.main import cli
from muster.scenarios.runs import name_check

PROGRAMS = Path(__file__).with_name('programs')
VENDORS_LIBRARY = """
import cmath, time

class Robot:
    at, yaw, way, turn, then = 0j, 0.0, 0j, 0.0, 0.0

    def walk(self, ahead, left, turn):
        self.pose()
        self.way, self.turn = complex(ahead, left), turn

    def pose(self):
        passed, self.then = time.monotonic() - self.then, time.monotonic()
        self.at += self.way * cmath.rect(passed, self.yaw)
        self.yaw += self.turn * passed
        return self.at.real, self.at.imag, self.yaw
"""
ORDER = """
import contextlib
from muster import Client
from muster.core.types import MusterError

with Client(timeout=3) as team:
    order = None
    while order is None:
        with contextlib.suppress(MusterError):
            order = team.submit('go_to', ['east'], request_id='walk')
    assert order.wait(timeout=40).state.name == 'DONE'
"""


def found(pattern):
    return sorted(str(one.relative_to(PROGRAMS)) for one in PROGRAMS.glob(pattern))


@pytest.fixture
def project(path, tmp_path, monkeypatch):
    """Work in a copy of the project to which `path` belongs."""
    for file in (PROGRAMS / path).parent.iterdir():
        shutil.copy(file, tmp_path / file.name.removesuffix('.txt'))
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    return tmp_path


def test_no_released_program_is_changed_or_removed():
    lines = (PROGRAMS.with_name('programs.sha256')).read_text().splitlines()
    files = (one for one in found('*/**/*') if (PROGRAMS / one).is_file())
    digests = {one: hashlib.sha256((PROGRAMS / one).read_bytes()).hexdigest() for one in files}
    assert digests == {name: digest for digest, name in map(str.split, lines)}


@pytest.mark.slow
@pytest.mark.background
@pytest.mark.parametrize('path', [*found('*/*/team.yaml'), *found('*/sizing/*.yaml')])
def test_check_finds_no_error_in_a_projects_files(project, path):
    files = sorted(one.name for one in project.glob('*.yaml') if one.name != 'robot.yaml')
    result = CliRunner().invoke(cli, ['check', *files])
    assert result.exit_code == 0, result.output


@pytest.mark.slow
@pytest.mark.background
@pytest.mark.parametrize('path', found('*/*/run_*.txt'))
def test_a_program_gets_its_result(project, path):
    runpy.run_path(Path(path).stem)


def described_robot(monkeypatch):
    """The robot's process in a bring-up file, and the arguments that launch_ros would give it."""
    monkeypatch.setattr(name_check, 'require_not_running', lambda *_: None, raising=False)
    with stand_ins.installed(monkeypatch):
        (robot,) = stand_ins._expand('bringup.launch.py', {}, stand_ins.LaunchContext())
    rules = {'__node': robot.name, '__ns': robot.namespace, **robot.remappings}
    words = [x for old, new in rules.items() if new for x in ('-r', f'{old}:={new}')]
    words += [x for file in robot.parameter_files for x in ('--params-file', file)]
    return robot, [*robot.cmd[1:], '--ros-args', *words]


@pytest.mark.parametrize('path', found('*/robot/bringup.*'))
def test_a_bring_up_describes_its_robot(project, path, monkeypatch):
    robot, _ = described_robot(monkeypatch)
    assert (robot.cmd[0], robot.namespace) == ('muster/muster_robot', '/r1')


@pytest.mark.ros
@pytest.mark.team
@pytest.mark.sweep
@pytest.mark.parametrize('path', found('*/robot/bringup.*'))
def test_a_robot_walks_with_its_bring_up_parameters_and_drivers(project, path, monkeypatch):
    from rmw_test_fixture_implementation import RMWTestIsolator

    robot, arguments = described_robot(monkeypatch)
    (project / 'my_robot.py').write_text(VENDORS_LIBRARY)
    drivers = (one for one in ('body.py', 'detector.py') if (project / one).exists())
    commands = [[sys.executable, one, '--ros-args', '-r', '__ns:=/r1'] for one in drivers]
    commands.append([Path(sys.executable).with_name('muster_robot'), *arguments])
    monkeypatch.setenv('ROS_AUTOMATIC_DISCOVERY_RANGE', 'LOCALHOST')
    with RMWTestIsolator(), ExitStack() as ends:
        for command in commands:
            process = subprocess.Popen(command, env=robot.environment | os.environ)
            ends.enter_context(process)
            ends.callback(process.terminate)
        subprocess.run([sys.executable, '-c', ORDER], check=True, timeout=90)
