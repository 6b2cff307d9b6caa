# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Processes from a fork server look and behave like executed ones."""

import json
import os
import signal
import subprocess
import sys
import textwrap

import psutil
import pytest
from tests.runtime.test_supervisor import NEVER, PATIENCE_S, changes_until, is_gone
from tests.waiting import wait_until

from muster.runtime.processes.fork_server import TEAM_MODULES, ForkServer
from muster.runtime.processes.process_specs import ProcessSpec, RestartPolicy
from muster.runtime.processes.supervisor import Exited, Started, Supervisor

PROGRAM = f"""#!{sys.executable}
import json, os, random, signal, sys
print(json.dumps([sys.argv[1:], os.environ.get('COLOUR'), 'colorsys' in sys.modules,
                  random.random()]), flush=True)
if sys.argv[1] == 'exit':
    sys.exit(7)
signal.pause()
"""


@pytest.fixture
def program(tmp_path):
    path = tmp_path / 'program'
    path.write_text(PROGRAM)
    path.chmod(0o755)
    return str(path)


@pytest.fixture
def server():
    with ForkServer(['colorsys', 'random', 'no_such_module']) as server:
        yield server


def spec(program, name, *arguments, restart=NEVER):
    return ProcessSpec(
        name, 'test', program, arguments, {'COLOUR': name}, restart=restart, may_fork=True
    )


def printed(supervisor, name, count=1):
    log = supervisor.log_file(name)
    wait_until(lambda: log.read_text().count('\n') >= count, within_s=PATIENCE_S)
    return json.loads(log.read_text().splitlines()[count - 1])


def test_each_process_has_its_own_arguments_environment_and_random_numbers(
    program, server, tmp_path
):
    specs = [spec(program, name, 'wait', 'ä b') for name in ('red', 'blue')]
    with Supervisor(specs, tmp_path, fork_server=server) as supervisor:
        supervisor.start()
        red, blue = printed(supervisor, 'red'), printed(supervisor, 'blue')
        assert red[:3] == [['wait', 'ä b'], 'red', True]
        assert blue[1] == 'blue'
        assert red[3] != blue[3]
        process = psutil.Process(supervisor.pids['red'])
        assert [word for word in process.cmdline() if word][1:] == [program, 'wait', 'ä b']
        assert (process.ppid(), os.getsid(process.pid)) == (os.getpid(), process.pid)
        assert set(supervisor.stop().values()) == {-signal.SIGINT}


def test_the_exit_status_reaches_the_supervisor(program, server, tmp_path):
    with Supervisor([spec(program, 'a', 'exit')], tmp_path, fork_server=server) as supervisor:
        supervisor.start()
        assert changes_until(supervisor, lambda one: isinstance(one, Exited))[0].status == 7


def test_a_process_outlives_the_server_and_restarts_without_it(program, server, tmp_path):
    specs = [spec(program, 'a', 'wait', restart=RestartPolicy(delay_s=0.0))]
    with Supervisor(specs, tmp_path, fork_server=server) as supervisor:
        supervisor.start()
        assert printed(supervisor, 'a')[2]
        server.process.kill()
        server.process.wait()
        assert supervisor.kill('a')
        changes_until(supervisor, lambda one: isinstance(one, Started))
        assert printed(supervisor, 'a', 2)[:3] == [['wait'], 'a', False]


def test_nothing_outlives_a_killed_owner(program):
    owner_script = textwrap.dedent("""
        import os, signal, sys
        from muster.runtime.processes.fork_server import ForkServer
        server = ForkServer()
        with open(os.devnull, 'w') as log:
            child = server.spawn([sys.argv[1], 'wait'], os.environ, log.fileno())
        print(server.process.pid, child.pid, flush=True)
        signal.pause()
    """)
    command = [sys.executable, '-c', owner_script, program]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as owner:
        pids = [int(word) for word in owner.stdout.readline().split()]
        assert [is_gone(pid) for pid in pids] == [False, False]
        owner.kill()
    wait_until(lambda: all(map(is_gone, pids)), within_s=PATIENCE_S)


@pytest.mark.ros
def test_a_process_with_the_modules_of_a_team_runs_a_node_and_ends(tmp_path, domain):
    """A library that starts a thread on import would wait for it at the child's exit."""
    check = tmp_path / 'check'
    check.write_text(
        f'#!python\nimport sys, rclpy\nassert {set(TEAM_MODULES)} <= set(sys.modules)\n'
        'rclpy.init()\nrclpy.create_node("forked")\nrclpy.shutdown()\nsys.exit(5)'
    )
    with ForkServer(TEAM_MODULES) as server, (tmp_path / 'log').open('w') as log:
        process = server.spawn([str(check)], os.environ, log.fileno())
        assert process.wait(20.0) == 5


RECYCLES_STACKS = """#!/usr/bin/env python
import atexit, sys, threading
all_started = threading.Barrier(32)
for _ in range(32):
    threading.Thread(target=all_started.wait).start()
atexit.register(print, 'cleaned up')
sys.exit(3)
"""


def test_a_child_ends_cleanly_although_a_library_had_threads_in_the_server(tmp_path):
    """ROS loads LTTng, which cancels its threads at exit. The child has freed their stacks."""
    script, log = tmp_path / 'threads', tmp_path / 'log'
    script.write_text(RECYCLES_STACKS)
    with ForkServer(['rclpy.node']) as server, log.open('w') as output:
        statuses = [server.spawn([str(script)], {}, output.fileno()).wait(60) for _ in range(3)]
    assert statuses == [3] * 3
    assert log.read_text() == 'cleaned up\n' * 3
