# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The MQTT broker of a simulated team: a Mosquitto of its own, on loopback."""

from __future__ import annotations

import os
import shutil
import socket
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.processes.process_specs import ProcessSpec, RestartPolicy

LOOPBACK = '127.0.0.1'
BROKER = 'broker'
"""The name of its process."""
BROKER_PORT = 'MUSTER_SIMULATED_BROKER_PORT'
"""Where this variable is set, members and simulated vehicles use that port of loopback, and not
the team file's broker."""


def simulated_port() -> int:
    """The port of the simulation's broker; 0 outside a simulation that has one."""
    text = os.environ.get(BROKER_PORT, '')
    if text and not (text.isdecimal() and len(text) <= 5 and 0 < int(text) < 2**16):
        raise ConfigurationError(f'{BROKER_PORT} is {text[:20]!r}; give a port, or unset it')
    return int(text or 0)


def find_mosquitto() -> str:
    """The path of the program; ConfigurationError if it is not installed."""
    found = shutil.which('mosquitto') or shutil.which('mosquitto', path='/usr/sbin')
    if found is None:
        raise ConfigurationError(
            'simulated vehicles need an MQTT broker, and the program mosquitto is not on PATH: '
            'install the package mosquitto, as with `sudo apt install mosquitto`'
        )
    return str(Path(found).absolute())


def broker_spec(folder: Path) -> tuple[ProcessSpec, int]:
    """The broker's process and its port, which is free now. Its file goes in `folder`."""
    program = find_mosquitto()
    with socket.socket() as probe:
        probe.bind((LOOPBACK, 0))
        port = int(probe.getsockname()[1])
    file = folder / 'mosquitto.conf'
    # Started by root, it would change its user, and then outlive a parent that is killed.
    lines = (
        f'listener {port} {LOOPBACK}',
        'allow_anonymous true',
        'set_tcp_nodelay true',
        'user root',
    )
    file.write_text('\n'.join((*lines, '')), encoding='utf-8')
    arguments, never = ('-c', str(file)), RestartPolicy(limit=0)
    return ProcessSpec(BROKER, 'mosquitto', program, arguments, restart=never, is_node=False), port
