# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts Python programs by forking a process that has imported their modules already.

Importing is most of a robot's start. The robots of a simulated team, and every restart, share one
import this way. `multiprocessing` has a fork server too, but its processes are not the caller's
children and all show the server's command line, so they could not be supervised or told apart.

    with ForkServer(['muster.ros.robot']) as server:       # imports in the background
        process = server.spawn([script, '--robot', 'a'], environment, log.fileno())

Threads do not survive a fork: preload only modules whose import starts no DDS participant and no
thread that a child would need. Variables that a module reads on import have the server's values.
"""

from __future__ import annotations

import contextlib
import ctypes
import gc
import importlib
import json
import os
import runpy
import signal
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from muster.runtime.processes.child_process import (
    PR_SET_PDEATHSIG,
    SINGLE_THREADED,
    ForkedProcess,
)

TEAM_MODULES = (
    'muster_sim.main',
    'muster_sim.process.physics_process',
    'muster_sim.ros.simulation',
    'muster.ros.preload',
)
"""What the processes of a simulated team import."""
REPLY_S = 120.0
"""[s] that imports may take, before the server is given up."""
COMMAND_BYTES = 4096
"""Room for the command line that `ps` shows."""
_MESSAGE_BYTES = 1 << 18
_PR_SET_NAME, _PR_SET_CHILD_SUBREAPER = 15, 36
_libc = ctypes.CDLL(None)


class ForkServer:
    """A context manager. The processes that it started outlive it, but not this process.

    Parameters
    ----------
    preload : modules that it begins to import at once.
    """

    def __init__(self, preload: Sequence[str] = ()) -> None:
        self._socket, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self._socket.settimeout(REPLY_S)
        with theirs:
            arguments = [str(theirs.fileno()), *preload, ' ' * COMMAND_BYTES]
            self.process = subprocess.Popen(
                [sys.executable, '-u', '-m', __spec__.name, *arguments],
                pass_fds=[theirs.fileno()],
                env={**os.environ, **SINGLE_THREADED},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                start_new_session=True,
            )

    def __enter__(self) -> ForkServer:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._socket.close()
        self.process.kill()
        self.process.wait()

    def spawn(
        self,
        command: Sequence[str],
        environment: Mapping[str, str],
        output: int,
    ) -> ForkedProcess | None:
        """Run a Python script as a child of this process that leads a session of its own.

        Returns None if the server is gone, or the file is no Python script.

        Parameters
        ----------
        output : descriptor for its standard output and error.
        """
        if not _is_python_script(command[0]):
            return None
        request = json.dumps([command, dict(environment), str(Path.cwd()), os.getpid()])
        # The server forks twice, and the orphan becomes a child of the nearest subreaper.
        _libc.prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
        try:
            socket.send_fds(self._socket, [request.encode()], [output])
            return ForkedProcess(int(self._socket.recv(32)))
        except (OSError, ValueError):
            self.close()
            return None
        finally:
            _libc.prctl(_PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0)


def _is_python_script(path: str) -> bool:
    with Path(path).open('rb') as file:
        first_line = file.readline(1024)
    return first_line.startswith(b'#!') and b'python' in first_line


def _preload(modules: Sequence[str]) -> None:
    for module in modules:
        with contextlib.suppress(Exception):  # the program that needs it reports the error
            importlib.import_module(module)
    gc.freeze()  # a collection in a child would copy every page that it visits


def _serve(connection: socket.socket) -> list[str]:
    """Returns only in a new process, with its command."""
    while True:
        request, descriptors, _, _ = socket.recv_fds(connection, _MESSAGE_BYTES, 1)
        if not request:
            sys.exit()
        command, environment, folder, parent = json.loads(request)
        pid_reader, pid_writer = os.pipe()
        start_reader, start_writer = os.pipe()
        intermediate = os.fork()
        if not intermediate:
            if os.fork():
                os._exit(0)
            connection.close()
            os.close(start_writer)
            os.setsid()
            _show_command(command)
            for number in (signal.SIGINT, signal.SIGTERM):
                signal.signal(number, signal.SIG_DFL)
            os.write(pid_writer, str(os.getpid()).encode())
            os.read(start_reader, 1)  # until it has its final parent
            _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
            if os.getppid() != parent:
                os._exit(1)
            for stream in (1, 2):
                os.dup2(descriptors[0], stream)
            for descriptor in (pid_reader, pid_writer, start_reader, *descriptors):
                os.close(descriptor)
            os.chdir(folder)
            os.environ.clear()
            os.environ.update(environment)
            return list(command)
        os.close(pid_writer)
        pid = os.read(pid_reader, 32)
        os.waitpid(intermediate, 0)
        for descriptor in (pid_reader, start_reader, start_writer, *descriptors):
            os.close(descriptor)
        connection.send(pid)


def _show_command(command: Sequence[str]) -> None:
    """Have `ps` and `pgrep` show this process as if the command had been executed."""
    _libc.prctl(_PR_SET_NAME, os.fsencode(Path(command[0]).name), 0, 0, 0)
    fields = Path('/proc/self/stat').read_bytes().rpartition(b')')[2].split()
    start, end = int(fields[45]), int(fields[46])  # arg_start and arg_end of proc_pid_stat(5)
    words = b'\0'.join(map(os.fsencode, (sys.executable, *command)))
    ctypes.memmove(start, words[: end - start - 1].ljust(end - start, b'\0'), end - start)


def _skip_inherited_destructors() -> None:
    """End this process after its own clean-up, before that of the server's native libraries.

    ROS loads LTTng, which would crash as it cancels threads that exist only in the server.
    """
    if hasattr(_libc, 'on_exit'):
        _libc.on_exit(_libc._exit, None)


def main() -> None:
    gc.disable()
    if sys.path[0] == str(Path.cwd()):  # `-m` put it there; a script does not import from it
        del sys.path[0]
    _preload(sys.argv[2:-1])
    sys.argv = _serve(socket.socket(fileno=int(sys.argv[1])))
    _skip_inherited_destructors()
    gc.enable()
    signal.signal(signal.SIGINT, signal.default_int_handler)
    runpy.run_path(sys.argv[0], run_name='__main__')


if __name__ == '__main__':
    main()
