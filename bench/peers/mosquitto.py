# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A Mosquitto on loopback, which can be killed and started again on the same port."""

from __future__ import annotations

import shutil
import socket
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

from peers import processes

PROGRAM = shutil.which('mosquitto') or shutil.which('mosquitto', path='/usr/sbin')
"""None if it is not installed."""
HOST = '127.0.0.1'
PATIENCE_S = 30.0


class Mosquitto:
    """A context manager. `settings` are lines of its configuration, after that of the listener."""

    def __init__(self, folder: Path, settings: Sequence[str] = ('allow_anonymous true',)) -> None:
        (self.port,) = processes.free_ports(1)
        self.log_file, self._file = folder / 'mosquitto.log', folder / 'mosquitto.conf'
        # Started by root, it would change its user, and then outlive a parent that is killed.
        lines = ('user root', 'set_tcp_nodelay true', f'listener {self.port} {HOST}', *settings)
        self._file.write_text('\n'.join((*lines, '')), encoding='utf-8')
        self.process: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> Mosquitto:
        self.start()
        return self

    def __exit__(self, *error: object) -> None:
        if self.process is not None:
            processes.kill(self.process)

    def start(self) -> None:
        """Return once it listens."""
        self.process = processes.start([str(PROGRAM), '-c', str(self._file)], self.log_file)
        deadline = time.monotonic() + PATIENCE_S
        while not self.is_listening():
            if self.process.poll() is not None or time.monotonic() > deadline:
                processes.kill(self.process)
                raise RuntimeError(f'no Mosquitto: {processes.last_line(self.log_file)}')
            time.sleep(0.02)

    def kill(self) -> None:
        """SIGKILL the broker, which must have been running."""
        assert self.process is not None
        assert self.process.poll() is None, processes.last_line(self.log_file)
        processes.kill(self.process)
        assert not self.is_listening()

    def is_listening(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((HOST, self.port)) == 0
