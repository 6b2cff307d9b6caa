# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Starts the Gazebo server of `server.py`, and sends it commands in batches."""

from __future__ import annotations

import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import weakref
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

from muster.runtime.processes.gazebo import require_python, transport_environment
from muster_sim.physics.engine import EngineEndedError
from muster_sim.sdf.worlds import resource_path

SERVER = Path(__file__).with_name('server.py')
FOREIGN = ('LD_LIBRARY_PATH', 'PYTHONPATH', 'PYTHONHOME', 'GZ_CONFIG_PATH')
"""Variables of ROS that would make Gazebo load libraries of another installation."""
END_S = 3.0
MOST_STEPS = 6
"""Steps that wait in the queue while nothing is read."""
SPAWN_MS = 30_000
Command = tuple[Any, ...]


class ServerLink:
    """Raises ConfigurationError at once if Gazebo is not installed.

    Parameters
    ----------
    own_scene : the user's SDF world, near which Gazebo looks for models.
    """

    def __init__(self, own_scene: Path | None, allows_network: bool) -> None:
        self._python = require_python(os.environ)
        self._environment = {
            **{name: value for name, value in os.environ.items() if name not in FOREIGN},
            **transport_environment(os.environ, allows_network),
            'PATH': f'{self._python.parent}{os.pathsep}{os.environ.get("PATH", "")}',
        }
        if own_scene is not None:
            inherited = os.environ.get('GZ_SIM_RESOURCE_PATH', '')
            self._environment['GZ_SIM_RESOURCE_PATH'] = resource_path(own_scene, inherited)
        self._queued: list[Command] = []
        self._end: weakref.finalize[..., ServerLink] | None = None

    def start(self, scene: str, has_window: bool) -> None:
        """Have Gazebo load a scene, given as SDF."""
        folder = Path(tempfile.mkdtemp(prefix='muster_gazebo_'))
        path = folder / 'scene.sdf'
        path.write_text(scene, encoding='utf-8')
        ours, theirs = socket.socketpair()
        window = ['--window'] if has_window else []
        with theirs:
            self._process = subprocess.Popen(
                [str(self._python), '-I', str(SERVER), str(theirs.fileno()), str(path), *window],
                env=self._environment,
                pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL,
            )
        self._connection = Connection(ours.detach())
        self._end = weakref.finalize(self, _end, self._connection, self._process, folder)
        print(f'Gazebo runs in GZ_PARTITION={self._environment["GZ_PARTITION"]}', file=sys.stderr)

    def tell(self, *command: Any) -> None:
        """Queue a command, which goes with the next `ask`."""
        self._queued.append(command)
        if command == ('step',) and self._queued.count(command) >= MOST_STEPS:
            self.ask([])

    def ask(self, queries: list[Command]) -> list[Any]:
        """Wait until Gazebo has done all that is queued, and return the result of each query."""
        commands, self._queued = self._queued + queries, []
        try:
            self._connection.send(commands)
            return list(self._connection.recv())
        except (EOFError, OSError) as error:
            raise EngineEndedError('Gazebo has ended; its own messages above say why') from error

    def spawn(self, world: str, model: str) -> None:
        """Have Gazebo create a model in its next step. The bindings have no call for this."""
        self.ask([])
        types = '--reqtype', 'gz.msgs.EntityFactory', '--reptype', 'gz.msgs.Boolean'
        request = '--timeout', str(SPAWN_MS), '--req', f'sdf: {json.dumps(model)}'
        command = ['gz', 'service', '-s', f'/world/{world}/create', *types, *request]
        done = subprocess.run(
            command, env=self._environment, capture_output=True, text=True, check=False
        )
        if 'true' not in done.stdout:
            raise EngineEndedError(f'Gazebo has not added a load: {done.stdout}{done.stderr}')

    def close(self) -> None:
        """End the server, and wait until it is gone."""
        if self._end is not None:
            self._end()


def _end(connection: Connection, process: subprocess.Popen[bytes], folder: Path) -> None:
    connection.close()
    try:
        process.wait(END_S)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
    shutil.rmtree(folder, ignore_errors=True)
