# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot that is started by the command and the environment of its systemd unit."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from tests.service_units import unit_command

pytestmark = [pytest.mark.ros, pytest.mark.slow]


def test_the_service_leads_its_team_on_the_prepared_kernels(robots, wire, team_file, tmp_path):
    robots.only('r1')
    subprocess.run(
        [sys.executable, '-c', 'from muster.core.warm_up import warm; warm()'], check=True
    )
    command, variables = unit_command('muster', team_file)
    variables |= {'NUMBA_DEBUG_CACHE': '1', 'PYTHONPATH': os.environ.get('PYTHONPATH', '')}
    log = tmp_path / 'journal'
    with (
        log.open('w') as journal,
        subprocess.Popen(command, env=variables, stdout=journal, cwd='/') as robot,
    ):
        try:
            wire.until(lambda: wire.events and '[cache] data' in log.read_text(), 'its kernels')
            robot.terminate()
            assert robot.wait(30) == 0
        finally:
            robot.kill()
    assert 'data loaded' in log.read_text()
    assert 'data saved' not in log.read_text()
    assert not list(Path(variables['ROS_HOME']).rglob('*.log'))
