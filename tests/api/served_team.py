# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real robot processes on DDS, each with its own HTTP server; for the tests and the benchmark."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Any

from tests.forking import MUSTER
from tests.waiting import wait_until

from muster import Client
from muster.client import NoTeamError
from muster.runtime.access.operators import OperatorsFile, Right
from muster.runtime.processes.isolation import simulation_environment

PATIENCE_S = 90.0
WORLD = """
name: hall
bounds: [-1, -2, 8, 2]
places:
  west: {x: 0.0, y: 0.0}
  middle: {x: 2.0, y: 0.0}
  east: {x: 4.0, y: 0.0}
  far: {x: 6.0, y: 0.0}
  shelf_a_north: {x: 0.0, y: 0.6}
lanes: [[west, middle], [middle, east], [east, far], [west, shelf_a_north]]
"""
BODIES = f"""
import sys
sys.path.insert(0, {str(Path(__file__).parents[2])!r})
from tests.api.served_team import play_bodies
play_bodies(sys.argv[1:])
"""
ASKS_FOR_HELP = """
from muster.execution.skills import ask_for_help
from muster.skills.inspect import Inspect
ends, inspect = [ask_for_help('the door is locked')], Inspect.step
Inspect.step = lambda self, body: ends.pop() if ends else inspect(self, body)
"""
"""A prelude with which each robot asks for a person at its first `inspect`."""


wait_for = partial(
    wait_until, within_s=PATIENCE_S, step=partial(time.sleep, 0.1), ignoring=[NoTeamError]
)


class ServedTeam:
    """A context manager.

    Parameters
    ----------
    squads : the squad of each robot; the robots are r1, r2 and so on.
    served : how many of the first robots have a server; by default all.
    prelude : Python that runs in each robot's process first.
    timing : the profile of consensus; by default that of the shipped teams.
    """

    def __init__(
        self,
        folder: Path,
        domain: int,
        squads: Sequence[str] = ('alpha',) * 3,
        served: int | None = None,
        prelude: str = '',
        timing: str = 'wifi',
        popen: type[subprocess.Popen] = subprocess.Popen,
        stations: dict | None = None,
    ) -> None:
        self.folder = folder
        self.names = [f'r{number + 1}' for number in range(len(squads))]
        self.environment = {
            **os.environ,
            **simulation_environment(os.environ),
            'ROS_DOMAIN_ID': str(domain),
            'XDG_CONFIG_HOME': str(folder),
        }
        self._reserved = {name: _reserve_port() for name in self.names[:served]}
        self.ports = {name: one.getsockname()[1] for name, one in self._reserved.items()}
        self.urls = [f'http://127.0.0.1:{port}' for port in self.ports.values()]
        self.operators = OperatorsFile(folder / 'muster' / 'operators.json')
        self.token = self.operators.add('wms', Right.OPERATOR, 0.0)
        self._prelude = prelude
        self._popen = popen
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        robots = [
            {'name': name, 'squad': squad, 'start': [2 * n, 0, 0], 'capabilities': ['walk']}
            for n, (name, squad) in enumerate(zip(self.names, squads, strict=True))
        ]
        skills = {
            'go_to': {'requires': ['walk'], 'stops': [1, 8]},
            'inspect': {'requires': ['walk']},
        }
        team = {'team': 'served', 'world': 'hall.yaml', 'robots': robots, 'skills': skills}
        team['body'] = {'radius_m': 0.25, 'deceleration': 0.8}
        team['coordination'] = {'timing': timing}
        team |= {'stations': stations} if stations else {}
        (folder / 'hall.yaml').write_text(WORLD)
        (folder / 'team.yaml').write_text(json.dumps(team))

    def __enter__(self) -> ServedTeam:
        try:
            self._start('bodies', sys.executable, '-c', BODIES, *self.names)
            for name in self.names:
                self.start(name)
            self.wait_until_whole()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *error: object) -> None:
        for process in self._processes.values():
            process.kill()
            process.wait()
        for reservation in self._reserved.values():
            reservation.close()

    def start(self, robot: str) -> None:
        """Start a robot, and its server."""
        main = 'import sys; from muster.ros.robot_process import main; sys.exit(main())'
        files = ('--team', str(self.folder / 'team.yaml'), '--data', str(self.folder))
        self._start(
            robot, sys.executable, '-c', f'{self._prelude}\n{main}', *files, '--robot', robot
        )
        if robot in self.ports:
            self._start(f'{robot}_server', *MUSTER, 'dashboard', '--port', str(self.ports[robot]))

    def kill(self, robot: str) -> None:
        """SIGKILL a robot and its server, as a loss of power would end them."""
        for name in (robot, f'{robot}_server')[: 1 + (robot in self.ports)]:
            process = self._processes.pop(name)
            process.kill()
            assert process.wait() == -9, (self.folder / f'{name}.log').read_text()

    def sender_of(self, delivery: Any) -> str:
        """The robot whose server a webhook's record names."""
        pids = {str(self._processes[f'{name}_server'].pid): name for name in self.ports}
        return pids[delivery.sender.rpartition(':')[2]]

    def leader(self) -> str:
        with Client(self.urls, token=self.token) as team:
            return str(wait_for(team.status, 'a leader').team.leader)

    def wait_until_whole(self) -> None:
        """Until every server reports that all robots are fit and follow the leader."""
        for url in self.urls:
            with Client(url, token=self.token, timeout=1.0) as team:
                wait_for(lambda team=team: self._is_whole(team), f'a whole team at {url}')

    def _is_whole(self, team: Client) -> bool:
        for name, process in self._processes.items():
            assert process.poll() is None, (self.folder / f'{name}.log').read_text()
        status = team.status()
        fit = {one.robot for one in status.team.robots if one.is_alive and one.is_fit}
        return fit == {*self.names} and all(
            name in status.robots and status.robots[name].leader for name in fit
        )

    def _start(self, name: str, *command: str) -> None:
        with (self.folder / f'{name}.log').open('ab') as log:
            self._processes[name] = self._popen(
                command, env=self.environment, stdout=log, stderr=subprocess.STDOUT
            )


class StreamReader:
    """Reads server-sent events as a browser does, and resumes at the next server."""

    def __init__(self, team: ServedTeam, cursor: str) -> None:
        self.events: list[dict[str, Any]] = []
        self.statuses: list[int] = []
        """Of each connection."""
        self.robot = ''
        """Whose server it reads from."""
        self._team = team
        self._last_id = cursor
        self._is_over = False
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """It ends at the next message, or with the servers."""
        self._is_over = True

    def _run(self) -> None:
        while not self._is_over:
            for robot, port in self._team.ports.items():
                connection = http.client.HTTPConnection('127.0.0.1', port, timeout=20)
                with contextlib.suppress(OSError, http.client.HTTPException):
                    self._read(robot, connection)
                connection.close()
                self.robot = ''
            time.sleep(0.1)

    def _read(self, robot: str, connection: http.client.HTTPConnection) -> None:
        headers = {'Authorization': f'Bearer {self._team.token}', 'Last-Event-ID': self._last_id}
        connection.request('GET', '/api/v1/events', headers=headers)
        with connection.getresponse() as response:
            self.statuses.append(response.status)
            if response.status != 200:
                return
            self.robot = robot
            fields: dict[str, str] = {}
            while not self._is_over and (line := response.readline().decode()):
                if line != '\n':
                    name, _, value = line.rstrip('\n').partition(': ')
                    fields[name] = value
                    continue
                self._last_id = fields.get('id', self._last_id)
                if 'data' in fields:
                    self.events.append(json.loads(fields['data']))
                fields = {}


def _reserve_port() -> socket.socket:
    """The system gives its port to nobody else, but a server may still listen there."""
    reservation = socket.socket()
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(('127.0.0.1', 0))
    return reservation


def play_bodies(names: Sequence[str]) -> None:
    from tests.ros.lone_body import Body

    from muster.client.ros.ros_session import RosSession
    from muster.core.types import Pose2D

    parent = os.getppid()
    with RosSession('bodies', {}) as session:
        for number, name in enumerate(names):
            Body(session.node, name, Pose2D(2.0 * number, 0.0))
        session.spin_until(lambda: os.getppid() != parent, float('inf'))
