# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Processes that stand still for a while, and go on whatever happens to the simulator."""

import socket
import subprocess
import sys

import pytest

from muster_sim.ros.process_kill import process_state
from muster_sim.ros.process_pause import Pauses

pytestmark = pytest.mark.real_time
IDLE = 'import signal; print("up", flush=True); signal.pause()'


def test_a_paused_process_stands_still_until_its_time_is_over() -> None:
    pauses = Pauses()
    with subprocess.Popen(
        [sys.executable, '-c', IDLE, 'muster_robot'], stdout=subprocess.PIPE
    ) as robot:
        robot.stdout.readline()
        assert not pauses.pause('mars', robot.pid, 5.0).accepted
        assert pauses.pause(socket.gethostname(), robot.pid, 5.0).has_bitten
        pauses.tick(4.9)
        assert process_state(robot.pid) == 'T'
        pauses.tick(5.0)
        assert process_state(robot.pid) != 'T'
        pauses.pause(socket.gethostname(), robot.pid, 9.0)
        pauses.close()
        assert process_state(robot.pid) != 'T'
        robot.kill()
