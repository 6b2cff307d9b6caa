# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real robot processes, a real broker, and the virtual vehicles of npm's `vda-5050-lib`.

The humanoids' bodies follow their velocity commands without dynamics. What the vehicles do is read
from their own process, not from what muster says about them.
"""

from __future__ import annotations

import json
import math
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack, suppress
from itertools import combinations
from pathlib import Path
from typing import Any

import numpy as np
import yaml
from award_team import TeamError
from geometry_msgs.msg import Twist
from nav_msgs.msg import Odometry
from peers import processes
from peers.mosquitto import HOST, Mosquitto
from rclpy.node import Node

from muster.client import Client, NoTeamError
from muster.client.ros.ros_session import RosSession
from muster.ros.base import names, qos
from muster.runtime.processes.isolation import simulation_environment

LIBRARY = os.environ.get('VDA5050_LIB', '')
"""The folder of the npm package; empty if it is not installed."""
STEP_M, COLUMNS, ROWS = 2.0, 5, 3
ROBOTS = {'g1_1': 'south1', 'g1_2': 'north2', 'g1_3': 'south3'}
VEHICLES = {'cart_1': 'west0', 'cart_2': 'east1', 'cart_3': 'west2'}
"""With the places where they start."""
RADII_M = dict.fromkeys(ROBOTS, 0.25) | dict.fromkeys(VEHICLES, 0.3)
SPEED, TIME_LAPSE = 4.0, 8
"""[m/s] of the vehicles, and how many times faster than the library's their actions are."""
LOAD = {'stationType': 'floor', 'loadType': 'EPAL', 'duration': 0.2}
"""Parameters of the library's `pick` and `drop`."""
BODY_PERIOD_S, COMMAND_TIMEOUT_S = 0.05, 0.3
PATIENCE_S = 90.0
Note = dict[str, Any]


def hall() -> dict[str, Any]:
    """A grid of lanes, with a spur to a parking place at each end of each row and column."""
    cells = {f'p{x}{y}': (x, y) for x in range(COLUMNS) for y in range(ROWS)}
    spurs = {f'west{y}': (-1, y) for y in range(ROWS)}
    spurs |= {f'east{y}': (COLUMNS, y) for y in range(ROWS)}
    spurs |= {f'south{x}': (x, -1) for x in range(COLUMNS)}
    spurs |= {f'north{x}': (x, ROWS) for x in range(COLUMNS)}
    at = cells | spurs
    return {
        'name': 'hall',
        'bounds': [-2 * STEP_M, -2 * STEP_M, (COLUMNS + 1) * STEP_M, (ROWS + 1) * STEP_M],
        'places': {
            name: {
                'x': x * STEP_M,
                'y': y * STEP_M,
                'kind': 'station' if name in cells else 'parking',
            }
            for name, (x, y) in at.items()
        },
        'lanes': [
            [a, b] for a, b in combinations(at, 2) if a in cells and math.dist(at[a], at[b]) == 1
        ],
    }


def position_of(place: str) -> tuple[float, float]:
    at = hall()['places'][place]
    return at['x'], at['y']


class Body:
    """A humanoid's body, which records where it has been."""

    def __init__(self, node: Node, robot: str) -> None:
        self.track: list[tuple[float, float, float]] = []
        """Unix time, x and y."""
        self._at, self._yaw = complex(*position_of(ROBOTS[robot])), math.pi / 2
        self._command, self._commanded_at, self._moved_at = Twist(), 0.0, time.monotonic()
        self._odometry = node.create_publisher(Odometry, f'/{robot}/{names.ODOMETRY}', qos.SENSORS)
        node.create_subscription(Twist, f'/{robot}/{names.COMMAND}', self._obey, qos.COMMANDS)
        node.create_timer(BODY_PERIOD_S, self._move)

    def _obey(self, command: Twist) -> None:
        self._command, self._commanded_at = command, time.monotonic()

    def _move(self) -> None:
        now, command = time.monotonic(), self._command
        seconds = max(min(now, self._commanded_at + COMMAND_TIMEOUT_S) - self._moved_at, 0.0)
        heading = complex(math.cos(self._yaw), math.sin(self._yaw))
        self._at += seconds * heading * complex(command.linear.x, command.linear.y)
        self._yaw += seconds * command.angular.z
        self._moved_at = now
        self.track.append((time.time(), self._at.real, self._at.imag))
        message = Odometry()
        pose = message.pose.pose
        pose.position.x, pose.position.y = self._at.real, self._at.imag
        pose.orientation.z, pose.orientation.w = math.sin(self._yaw / 2), math.cos(self._yaw / 2)
        self._odometry.publish(message)


class MixedTeam:
    """A context manager around all processes. The broker must be running.

    Parameters
    ----------
    ca_file : of the broker's certificate, if it has TLS.
    fields : further fields of the team file.
    """

    def __init__(
        self,
        folder: Path,
        domain: int,
        broker: Mosquitto,
        vehicles: int = len(VEHICLES),
        ca_file: str = '',
        fields: Mapping[str, Any] = {},
    ) -> None:
        self.vehicles = dict(list(VEHICLES.items())[:vehicles])
        self.file = folder / 'team.yaml'
        self._folder, self._domain, self._broker = folder, domain, broker
        self._ca_file, self._fields = ca_file, fields
        self._local = {**simulation_environment(os.environ), 'ROS_DOMAIN_ID': str(domain)}
        self._robots: dict[str, subprocess.Popen[bytes]] = {}
        self._notes: list[Note] = []

    def __enter__(self) -> MixedTeam:
        with ExitStack() as stack:
            self._write_files()
            session = stack.enter_context(RosSession('bodies', self._local))
            self._bodies = {robot: Body(session.node, robot) for robot in ROBOTS}
            ended = threading.Event()
            thread = threading.Thread(target=session.spin_until, args=(ended.is_set, 1e6))
            thread.start()
            for undo in (thread.join, ended.set, self._end_robots):
                stack.callback(undo)
            vehicles = self._start_vehicles()
            stack.callback(processes.kill, vehicles)
            threading.Thread(target=self._read, args=(vehicles,), daemon=True).start()
            for robot in ROBOTS:
                self.start(robot)
            self.client = stack.enter_context(Client(domain_id=self._domain, timeout=PATIENCE_S))
            self.until(self.is_whole, 'a team that is ready')
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *error: object) -> None:
        self._stack.close()

    def _end_robots(self) -> None:
        for process in self._robots.values():
            processes.kill(process)

    def start(self, robot: str) -> None:
        """Start a robot's process."""
        program = 'import sys\nfrom muster.ros.robot_process import main\nsys.exit(main())'
        command = [sys.executable, '-c', program, '--team', str(self.file), '--robot', robot]
        self._robots[robot] = processes.start(
            [*command, '--data', str(self._folder)],
            self._folder / f'{robot}.log',
            environment={**os.environ, **self._local},
        )

    def kill_speaker(self, is_due: Callable[[], Any]) -> tuple[str, float, Any]:
        """SIGKILL the member that speaks for the vehicles, once `is_due`. Returns its name, the
        Unix time at which it was dead, and the value of `is_due`."""
        speaker, due = self.until(
            lambda: (name := self.speaker()) and (value := is_due()) and (name, value),
            'a moment to kill the speaker',
        )
        process = self._robots.pop(speaker)
        processes.kill(process)
        if process.returncode != -signal.SIGKILL:
            raise TeamError(f'{speaker} had ended by itself; see {self._folder}')
        return speaker, time.time(), due

    def speaker(self) -> str:
        """The running member that speaks for the vehicles, or nothing."""
        found = {one.speaker for one in self.client.vehicles()} & self._robots.keys()
        return found.pop() if found else ''

    def is_whole(self) -> bool:
        """All robots run and are fit, and the leader hears all vehicles."""
        if ended := [name for name, one in self._robots.items() if one.poll() is not None]:
            raise TeamError(f'{ended[0]}: {processes.last_line(self._folder / f"{ended[0]}.log")}')
        status = self.client.status()
        fit = [one for one in status.team.robots if one.is_fit and one.is_alive]
        heard = [one for one in status.vehicles if one.is_heard]
        return len(fit) == len(ROBOTS) and len(heard) == len(self.vehicles)

    def until(self, condition: Callable[[], Any], what: str) -> Any:
        """Return the first true value of a condition; TeamError if there is none in time."""
        deadline = time.monotonic() + PATIENCE_S
        while time.monotonic() < deadline:
            with suppress(NoTeamError):  # during an election
                if value := condition():
                    return value
            time.sleep(BODY_PERIOD_S)
        raise TeamError(f'not within {PATIENCE_S:g} s: {what}; see {self._folder}')

    def notes(self, kind: str, **fields: object) -> list[Note]:
        """The vehicles' notes of one kind that have these fields, oldest first."""
        return [x for x in self._notes if x['kind'] == kind and fields.items() <= x.items()]

    def pose(self, vehicle: str) -> Note:
        """A vehicle's newest note of its position and motion."""
        return next(
            x for x in reversed(self._notes) if (x['kind'], x['vehicle']) == ('pose', vehicle)
        )

    def contacts(self) -> tuple[int, float]:
        """How often two bodies began to overlap, and the least gap [m] between any two."""
        tracks = {name: np.array(body.track) for name, body in self._bodies.items()}
        for name in self.vehicles:
            poses = self.notes('pose', vehicle=name)
            tracks[name] = np.array([(one['at'], one['x'], one['y']) for one in poses])
        times = np.arange(min(one[0, 0] for one in tracks.values()), time.time(), 0.02)
        at = {
            name: np.interp(times, one[:, 0], one[:, 1] + 1j * one[:, 2])
            for name, one in tracks.items()
        }
        gaps = np.array(
            [abs(at[a] - at[b]) - RADII_M[a] - RADII_M[b] for a, b in combinations(at, 2)]
        )
        return int((np.diff(gaps < 0, prepend=False) & (gaps < 0)).sum()), float(gaps.min())

    def _start_vehicles(self) -> subprocess.Popen[bytes]:
        settings = {
            'url': f'{"mqtts" if self._ca_file else "mqtt"}://{HOST}:{self._broker.port}',
            'caFile': self._ca_file,
            'speed': SPEED,
            'timeLapse': TIME_LAPSE,
            'starts': {name: position_of(place) for name, place in self.vehicles.items()},
        }
        script = Path(processes.__file__).with_name('virtual_vehicles.js')
        command = ['node', str(script), str(Path(LIBRARY).resolve()), json.dumps(settings)]
        return processes.start(command, self._folder / 'vehicles.log', with_pipes=True)

    def _read(self, vehicles: subprocess.Popen[bytes]) -> None:
        assert vehicles.stdout is not None
        with os.fdopen(os.dup(vehicles.stdout.fileno()), 'rb') as lines:
            for line in lines:
                if line.endswith(b'\n'):
                    self._notes.append(json.loads(line))

    def _write_files(self) -> None:
        broker = {'host': HOST, 'port': self._broker.port, 'tls': bool(self._ca_file)}
        robots = [
            {'name': name, 'squad': 'alpha', 'start': [*position_of(place), math.pi / 2]}
            | {'capabilities': ['walk']}
            for name, place in ROBOTS.items()
        ]
        vehicles = [
            {'name': name, 'manufacturer': 'virtual', 'serial_number': name, 'home': place}
            | {'speed': SPEED, 'radius_m': RADII_M[name]}
            for name, place in self.vehicles.items()
        ]
        of_vehicles = {'requires': ['vehicle']}
        team = {
            'team': 'mixed',
            'world': 'hall.yaml',
            'robots': robots,
            'body': {'radius_m': 0.25, 'deceleration': 0.8},
            'vda5050': {'broker': broker | {'ca_file': self._ca_file}, 'vehicles': vehicles},
            'skills': {
                'go_to': {'requires': ['walk'], 'stops': [1, 8]},
                'pick': of_vehicles,
                'drop': of_vehicles,
                'carry_parcel': of_vehicles | {'stops': [2, 2]},
            },
            'coordination': {'timing': 'wifi'},
            **self._fields,
        }
        (self._folder / 'hall.yaml').write_text(yaml.safe_dump(hall(), sort_keys=False))
        self.file.write_text(yaml.safe_dump(team, sort_keys=False))
