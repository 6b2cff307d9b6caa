# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The port of the page."""

from __future__ import annotations

import socket

from muster.runtime.processes.process_specs import DASHBOARD_PORT


def is_listening(port: int, host: str = '127.0.0.1') -> bool:
    """Whether a browser on this computer would get a connection."""
    with socket.socket() as probe:
        probe.settimeout(0.1)
        return probe.connect_ex((host, port)) == 0


def free_port(host: str = '127.0.0.1', wanted: int = DASHBOARD_PORT) -> int:
    """The usual port, or any other one when somebody has it."""
    for port in (wanted, 0):
        with socket.socket() as probe:
            # As the server does: a port whose last connection has just ended is free.
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind((host, port))
            except OSError:
                continue
            return int(probe.getsockname()[1])
    return wanted
