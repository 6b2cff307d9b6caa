# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each test has a ROS domain of its own, so that tests may run at the same time."""

from __future__ import annotations

import subprocess
import sys
import textwrap
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from lone_body import Body
from tests import forking
from wire import RobotProcesses, Wire

from muster.core.types import Pose2D

ROBOTS = ('r1', 'r2', 'r3')
SIMULATED = ('-p', 'use_sim_time:=true')
Start = Callable[..., subprocess.Popen[str]]


@pytest.fixture
def wire(domain: None) -> Iterator[Wire]:
    observer = Wire(ROBOTS)
    yield observer
    observer.close()


@pytest.fixture
def bodies(wire: Wire) -> dict[str, Body]:
    """One for every robot, a metre from each other."""
    return {
        robot: Body(wire.node, robot, Pose2D(float(number), 0.0))
        for number, robot in enumerate(ROBOTS)
    }


@pytest.fixture
def team_file(tmp_path: Path) -> Path:
    """Three robots in an empty hall with three places in a row.

    With `lan` timing, a stall of 0.16 s on a busy host would cost the leader.
    """
    (tmp_path / 'hall.yaml').write_text(
        textwrap.dedent("""
            name: hall
            bounds: [-1, -2, 6, 2]
            places:
              west: {x: 0.0, y: 0.0}
              middle: {x: 2.0, y: 0.0}
              east: {x: 4.0, y: 0.0}
            lanes:
              - [west, middle]
              - [middle, east]
        """)
    )
    path = tmp_path / 'trio.yaml'
    path.write_text(
        textwrap.dedent("""
            team: trio
            world: hall.yaml
            coordination: {timing: wifi}
            body: {radius_m: 0.25, deceleration: 0.8}
            robots:
              - {name: r1, squad: alpha, start: [0, 0, 0], capabilities: [walk]}
              - {name: r2, squad: alpha, start: [1, 0, 0], capabilities: [walk]}
              - {name: r3, squad: alpha, start: [2, 0, 0], capabilities: [walk]}
            skills:
              go_to: {requires: [walk], stops: [1, 8]}
        """)
    )
    return path


@pytest.fixture
def robots(team_file: Path, tmp_path: Path, domain: None) -> Iterator[RobotProcesses]:
    with RobotProcesses(team_file, tmp_path) as processes:
        yield processes


@pytest.fixture
def start(domain: None) -> Iterator[Start]:
    """Starts a program of muster, with options for `Popen`; it is killed when the test ends."""
    with ExitStack() as stack:

        def started(
            program: str, *arguments: str | Path, popen=forking.Popen, **options: Any
        ) -> subprocess.Popen[str]:
            command = [Path(sys.executable).with_name(program), *arguments]
            process = stack.enter_context(popen(command, text=True, **options))
            stack.callback(process.kill)
            return process

        yield started
