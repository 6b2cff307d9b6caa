# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""A child process that outlives its parent for a moment, to stop what the parent left running.

Unlike a `ChildProcess`, it has a session of its own and is not killed with its parent. The two
exchange JSON values over a socket, and neither ever waits for the other. The kernel closes the
socket however a process ends, so each side learns of the other's death at once.
"""

from __future__ import annotations

import contextlib
import json
import select
import signal
import socket
import subprocess
import sys
import time
from typing import Any

MAX_MESSAGE_BYTES = 65536


def machine_time() -> float:
    """[s] on a clock that all processes of this machine share, and that counts a suspension."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class Channel:
    """One end of the socket between a parent and its companion."""

    def __init__(self, end: socket.socket) -> None:
        self.is_closed = False
        """The other process has ended, or this one was told to."""
        self._socket = end
        end.setblocking(False)

    def send(self, value: Any) -> None:
        """Send a value. It is dropped if the other process is gone or has stopped reading."""
        with contextlib.suppress(OSError):
            self._socket.send(json.dumps(value).encode())

    def receive(self, timeout_s: float = 0.0) -> list[Any]:
        """The values that have arrived, oldest first. Waits up to `timeout_s` for the first."""
        if timeout_s > 0.0:
            select.select([] if self.is_closed else [self._socket], [], [], timeout_s)
        values = []
        while not self.is_closed:
            try:
                data = self._socket.recv(MAX_MESSAGE_BYTES)
            except BlockingIOError:
                break
            except ConnectionResetError:  # reported once, before what was sent last
                continue
            if data:
                values.append(json.loads(data))
            else:
                self.is_closed = True
        return values

    def close(self) -> None:
        self.is_closed = True
        self._socket.close()


class Companion(Channel):
    """Runs `python -m module`, whose `main` calls `join_parent` and gets `settings` from it."""

    def __init__(self, module: str, settings: Any) -> None:
        ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        with theirs:
            self.process = subprocess.Popen(
                [sys.executable, '-m', module, str(theirs.fileno()), json.dumps(settings)],
                pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL,
                start_new_session=True,
            )
        super().__init__(ours)

    def end(self, timeout_s: float) -> None:
        """Close the socket and wait for the process; kill it if it takes longer."""
        self.close()
        try:
            self.process.wait(timeout_s)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()


def join_parent() -> tuple[Channel, Any]:
    """In the companion: the channel to its parent, and its settings.

    SIGTERM and SIGINT count as the parent's end, because a service manager sends them to all
    processes at once and the companion must still do its last work.
    """
    channel = Channel(socket.socket(fileno=int(sys.argv[1])))
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: setattr(channel, 'is_closed', True))
    return channel, json.loads(sys.argv[2])
