# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot with the driver of the manual does work, and stops when muster dies."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
import yaml
from rmw_test_fixture_implementation import RMWTestIsolator
from tests.waiting import wait_until

from .pages import DOCS, blocks

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow, pytest.mark.timeout(400)]

LIBRARY = """
import math
import time


class Robot:
    def __init__(self):
        self.x, self.y, self.yaw = -4.0, 1.0, 0.0
        self.way = (0.0, 0.0, 0.0)
        self.at = time.monotonic()

    def walk(self, *way):
        self.pose()
        if any(way) != any(self.way):
            print('walks' if any(way) else 'stands', flush=True)
        self.way = way

    def pose(self):
        now = time.monotonic()
        ahead, left, turn = (one * (now - self.at) for one in self.way)
        self.x += ahead * math.cos(self.yaw) - left * math.sin(self.yaw)
        self.y += ahead * math.sin(self.yaw) + left * math.cos(self.yaw)
        self.yaw += turn
        self.at = now
        return self.x, self.y, self.yaw
"""
"""What the page takes for granted: here, of a robot that does at once as it is told."""


def titled(page: str, title: str) -> str:
    (code,) = (one.code for one in blocks(DOCS / page) if one.title == title)
    return code


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """The files of the page, with a team of one."""
    (tmp_path / 'body.py').write_text(titled('guides/robot.md', 'body.py'), encoding='utf-8')
    (tmp_path / 'my_robot.py').write_text(LIBRARY, encoding='utf-8')
    (tmp_path / 'lab.yaml').write_text(titled('guides/robot.md', 'lab.yaml'), encoding='utf-8')
    team = yaml.safe_load(titled('guides/robot.md', 'my_team.yaml'))
    team['robots'] = team['robots'][:1]
    (tmp_path / 'my_team.yaml').write_text(yaml.safe_dump(team), encoding='utf-8')
    return tmp_path


@pytest.fixture
def start(folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    """Starts programs in a ROS domain of their own, and ends them."""
    monkeypatch.setenv('ROS_AUTOMATIC_DISCOVERY_RANGE', 'LOCALHOST')
    monkeypatch.setenv('PYTHONPATH', str(folder), prepend=os.pathsep)
    with RMWTestIsolator(), ExitStack() as ends:

        def begin(*command: str) -> subprocess.Popen[str]:
            path = f'{Path(sys.executable).parent}:{os.environ["PATH"]}'
            process = subprocess.Popen(
                command,
                cwd=folder,
                env={**os.environ, 'PATH': path, 'XDG_RUNTIME_DIR': str(folder)},
                stdout=subprocess.PIPE,
                text=True,
            )
            ends.enter_context(process)
            ends.callback(process.kill)
            return process

        yield begin


def test_the_robot_works_and_stops_when_muster_dies(start: Any) -> None:
    assert start('muster', 'sim', 'world', 'roadmap', 'lab.yaml', '-o', 'lab.yaml').wait() == 0
    assert start('muster', 'keys', 'setup', 'my_team.yaml').wait() == 0
    body = start(sys.executable, 'body.py', '--ros-args', '-r', '__ns:=/g1_1')
    robot = ('muster_robot', '--team', 'my_team.yaml', '--robot', 'g1_1', '--data', 'data')
    muster = start(*robot)
    wait_until(
        lambda: muster.poll() is not None or not start('muster', 'status').wait(), within_s=120
    )
    assert muster.poll() is None
    asked = start('muster', 'submit', 'go_to', 'bench_north', '--wait')
    assert asked.wait() == 0
    assert start('muster', 'submit', 'go_to', 'door').wait() == 0
    said = iter(body.stdout)
    assert next(said) == 'walks\n'
    # It stood between the two, so this is the second way.
    assert 'stands\n' in said and 'walks\n' in said
    muster.kill()
    assert 'stands\n' in said
