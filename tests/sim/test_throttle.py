# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`cpu_starvation` really stops an inference node and its children, and always lets them go on."""

from __future__ import annotations

import socket
import subprocess
import sys
from collections.abc import Iterator

import psutil
import pytest
from diagnostic_msgs.msg import DiagnosticStatus, KeyValue
from tests.waiting import wait_until

from muster.runtime.faults.failures import Failure
from muster_sim.ros.inference_throttles import InferenceThrottle

pytestmark = [pytest.mark.real_time, pytest.mark.slow]

NODE = """# muster
import os, sys
if os.fork():
    print(flush=True)
sys.stdin.read()
"""
SIMULATOR = """
import sys
from muster.runtime.processes.child_process import ChildProcess
child = ChildProcess('muster_sim.process.throttle')
child.connection.send(int(sys.argv[1]))
child.connection.send((1.0, False))
sys.stdin.read()
"""


@pytest.fixture
def node() -> Iterator[psutil.Process]:
    pipes = {'stdin': subprocess.PIPE, 'stdout': subprocess.PIPE}
    with subprocess.Popen([sys.executable, '-c', NODE], **pipes) as process:
        process.stdout.readline()
        yield (found := psutil.Process(process.pid))
        for one in (*found.children(), found):
            one.kill()


def stopped(node: psutil.Process) -> int:
    return sum(one.status() == psutil.STATUS_STOPPED for one in (node, *node.children()))


def status(pid: int, host: str = socket.gethostname()) -> DiagnosticStatus:
    told = {'host': host, 'process_id': str(pid)}
    return DiagnosticStatus(values=[KeyValue(key=key, value=told[key]) for key in told])


def test_the_most_severe_failure_counts_until_all_have_ended(node: psutil.Process) -> None:
    throttle = InferenceThrottle('a')
    throttle.hear(status(node.pid))
    mild = throttle.begin(Failure('a', 'cpu_starvation', 0.5), 0.0)
    assert mild.has_bitten and mild.evidence['processes'] == 2
    assert 0.25 < mild.evidence['stopped_share'] < 0.9
    assert throttle.begin(Failure('a', 'cpu_starvation', 1.0, duration_s=5.0), 1.0).has_bitten
    throttle.tick(5.9)
    assert stopped(node) == 2
    throttle.tick(6.0)
    wait_until(lambda: not stopped(node), 'a turn of the milder failure')
    assert throttle.mend() == ['cpu_starvation']
    assert not stopped(node)
    assert throttle.mend() == []


def test_the_processes_go_on_when_the_simulator_is_killed(node: psutil.Process) -> None:
    command = [sys.executable, '-c', SIMULATOR, str(node.pid)]
    with subprocess.Popen(command, stdin=subprocess.PIPE) as simulator:
        wait_until(lambda: stopped(node) == 2, 'stopped processes', 60.0)
        simulator.kill()
    wait_until(lambda: not stopped(node), 'running processes')


def test_an_unknown_or_distant_node_is_left_alone(node: psutil.Process) -> None:
    throttle, wanted = InferenceThrottle('a'), Failure('a', 'cpu_starvation')
    assert throttle.begin(wanted, 0.0).is_temporary
    throttle.hear(status(node.pid, 'elsewhere'))
    assert "runs on 'elsewhere'" in throttle.begin(wanted, 0.0).detail
    assert throttle.mend() == []
