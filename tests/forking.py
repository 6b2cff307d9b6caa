# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`subprocess` for muster's programs, forked from one server that has done their imports.

The children are real processes, with their own streams, environment, signals and exit status. Use
`subprocess` itself where start-up is the subject, or where a program needs other imports.
"""

import atexit
import functools
import os
import socket
import subprocess
import sys
import threading
from pathlib import Path
from unittest import mock

from muster.runtime.processes.fork_server import ForkServer

MAIN = Path(__file__).with_name('forked_main.py')
MUSTER = (sys.executable, '-c', 'from muster.cli.main import main; main()')
_PYTHONPATH = os.environ.get('PYTHONPATH')
_lock = threading.Lock()


@functools.cache
def server():
    """Start it on the main thread: its children die with the thread that started it."""
    assert threading.current_thread() is threading.main_thread()
    path = os.pathsep.join(filter(None, (_PYTHONPATH, str(MAIN.parent))))
    with mock.patch.dict(os.environ, PYTHONPATH=path, ROS_PYTHON_CHECK_FIELDS='1'):
        started = ForkServer([MAIN.stem])
    atexit.register(started.close)
    return started


class Popen(subprocess.Popen):
    """Runs `python` with `-c`, `-m` or a file, or a Python script, in a session of its own."""

    def _execute_child(self, command, *options):
        folder, environment = options[4], options[5] or os.environ
        if environment.get('PYTHONPATH') != _PYTHONPATH:  # The server may have other modules.
            super()._execute_child(command, *options)
            return
        pipes = stdin, _, _, stdout, _, stderr = options[9:15]
        streams = [own if one == -1 else one for own, one in enumerate((stdin, stdout, stderr))]
        words = command[1:] if command[0] == sys.executable else command
        ours, theirs = socket.socketpair()
        with ours, theirs, _lock:
            socket.send_fds(ours, [os.fsencode(folder or '.')], streams)
            child = server().spawn([*map(str, (MAIN, *words))], environment, theirs.fileno())
        assert child is not None, 'the fork server has ended'
        self.pid, self._child_created = child.pid, True
        self._close_pipe_fds(*pipes)


def run(command, *, timeout=120, capture_output=False, **options):
    """Like `subprocess.run`."""
    if capture_output:
        options |= {'stdout': subprocess.PIPE, 'stderr': subprocess.PIPE}
    with Popen(command, **options) as process:
        try:
            output = process.communicate(timeout=timeout)
        finally:
            process.kill()
    return subprocess.CompletedProcess(command, process.returncode, *output)
