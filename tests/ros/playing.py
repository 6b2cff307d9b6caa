# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster submit-all --faults`, for the robots of a test whose simulator runs."""

from __future__ import annotations

import subprocess

from conftest import ROBOTS, SIMULATED, Start
from wire import RobotProcesses, Wire


def play(scenario: str, robots: RobotProcesses, wire: Wire, start: Start) -> tuple[int, str]:
    """Start the robots, and play them a scenario, given without title and team. Returns the exit
    status and standard error."""
    file = robots.team_file.with_name('trouble.yaml')
    file.write_text(f'title: Trouble\nteam: {robots.team_file.name}\n{scenario}')
    for robot in ROBOTS:
        robots.start(robot, *SIMULATED)
    options = '--faults', '--wait-for-robots=60'
    muster = start('muster', 'submit-all', file, *options, stderr=subprocess.PIPE)
    wire.until(lambda: muster.poll() is not None, 'the end of the scenario', 170.0)
    return muster.returncode, muster.stderr.read()
