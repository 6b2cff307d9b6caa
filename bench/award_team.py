# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Five real robots on real DDS, and an operator who asks them for work.

The robots are `muster_robot` processes with their logs on disk, every write synced. Their bodies
have nothing to do: tasks may not begin for a minute, so what is measured is how fast work is
accepted, auctioned and awarded, and not how fast robots walk.
"""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Callable
from importlib.util import find_spec
from pathlib import Path
from types import TracebackType

import rclpy
from geometry_msgs.msg import Twist
from muster_msgs.msg import Envelope, Event, RobotStatus, Stop, TaskRequest, TaskSpec, TeamStatus
from nav_msgs.msg import Odometry
from rclpy.context import Context
from rclpy.experimental import EventsExecutor
from rclpy.qos import QoSProfile
from rclpy.signals import SignalHandlerOptions

from muster.core.trust.keys import TeamKeys
from muster.ros.base import names, qos
from muster.runtime.access.key_file import write_keys

ROBOTS = ('r1', 'r2', 'r3', 'r4', 'r5')
CAPACITY = 1000
"""Of every robot's schedule: no award has to wait for work to be done."""
LATER_S = 50.0
"""[s] from now that tasks may begin, less than the look-ahead of auctions."""
PATIENCE_S = 60.0
BUSY = 0.5
"""Share of a processor that no robot wants at rest."""
STEP_M = 0.4
"""Between places: so near that nobody sets out yet to be there in time."""
NO_INSTALLED_SKILLS = """
import muster.runtime.skills
muster.runtime.skills.entry_points = lambda group: ()
"""
"""Release 0.1 has its skills built in, and cannot load those that the installed version lists."""


def grid_world(side: int) -> str:
    """A world file with side x side places, each joined to its neighbours."""
    cells = [(row, column) for row in range(side) for column in range(side)]
    places = ''.join(f'  p{r}_{c}: {{x: {STEP_M * r:g}, y: {STEP_M * c:g}}}\n' for r, c in cells)
    lanes = ''.join(
        f'  - [p{row}_{column}, p{r}_{c}]\n'
        for row, column in cells
        for r, c in ((row, column + 1), (row + 1, column))
        if max(r, c) < side
    )
    edge = 16 + STEP_M * side
    return f'name: grid\nbounds: [-2, -2, {edge}, {edge}]\nplaces:\n{places}lanes:\n{lanes}'


def python_path(source: Path) -> str:
    """The PYTHONPATH with which muster is imported from a checkout."""
    return os.pathsep.join(filter(None, (str(source / 'src'), os.environ.get('PYTHONPATH'))))


class TeamError(Exception):
    """The team did not do what it should have."""


class AwardTeam:
    """The processes, and the operator's node in this one.

    Parameters
    ----------
    folder : for the robots' logs, emptied by the caller.
    domain : ROS domain; nobody else may use it.
    timing : profile of consensus.
    keys : by which the robots know each other, if they do.
    prelude : Python that runs in each robot's process before the robot, with its name in `robot`.
    side : places along each side of the world. Robots are as much faster as it is larger.
    source : the checkout whose robots run, if not the installed one.
    """

    def __init__(
        self,
        folder: Path,
        domain: int,
        timing: str = 'lan',
        keys: TeamKeys | None = None,
        prelude: str = '',
        side: int = 5,
        source: Path | None = None,
    ) -> None:
        self.awarded_at: dict[str, float] = {}
        """[s] monotonic, by request: when the operator heard of its award."""
        self.bytes_heard = 0
        """Of envelopes between robots, as they are on the wire; counted while `count_bytes`."""
        self.events: list[tuple[float, Event]] = []
        """With the moment [s] monotonic at which the operator heard of each."""
        self._folder = folder
        self._timing = timing
        self._keys = keys
        self._prelude = prelude
        self._side = side
        self._environment = dict(
            os.environ,
            ROS_DOMAIN_ID=str(domain),
            ROS_AUTOMATIC_DISCOVERY_RANGE='LOCALHOST',
        )
        if source is not None:
            self._environment['PYTHONPATH'] = python_path(source)
            if not (source / 'src' / 'muster' / 'skills').is_dir():
                self._prelude += NO_INSTALLED_SKILLS
        os.environ.update(ROS_DOMAIN_ID=str(domain), ROS_AUTOMATIC_DISCOVERY_RANGE='LOCALHOST')
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._requests: dict[str, str] = {}
        self._team: TeamStatus | None = None
        self._status: dict[str, RobotStatus] = {}

    def __enter__(self) -> AwardTeam:
        self._context = Context()
        rclpy.init(context=self._context, signal_handler_options=SignalHandlerOptions.NO)
        self._node = rclpy.create_node('operator', context=self._context)
        self._executor = EventsExecutor(context=self._context)
        self._executor.add_node(self._node)
        listen = self._node.create_subscription
        listen(TeamStatus, names.TEAM_STATUS, self._on_team, qos.STATE)
        listen(Event, names.TEAM_EVENTS, self._on_event, qos.EVENTS)
        many = QoSProfile(depth=5000, reliability=qos.REQUESTS.reliability)
        self._publisher = self._node.create_publisher(TaskRequest, names.TASK_REQUESTS, many)
        self._odometry = [
            (
                self._node.create_publisher(Odometry, f'/{robot}/{names.ODOMETRY}', qos.SENSORS),
                STEP_M * number,
            )
            for number, robot in enumerate(ROBOTS)
        ]
        for robot in ROBOTS:  # a robot whose commands nobody hears takes no work
            topic = f'/{robot}/{names.COMMAND}'
            self._node.create_subscription(Twist, topic, lambda _: None, qos.SENSORS, raw=True)
        self._node.create_timer(0.1, self._sense)
        try:
            self._team_file = self._write_files()
            for robot in ROBOTS:
                self.start(robot)
            self.until(self.is_ready, 'a team that is ready')
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def close(self) -> None:
        for robot in tuple(self._processes):
            self.kill(robot)
        self._executor.remove_node(self._node)
        self._executor.shutdown()
        self._node.destroy_node()
        rclpy.shutdown(context=self._context)

    def start(self, robot: str) -> float:
        """Start a robot's process; returns the moment before."""
        program = (
            f'robot = {robot!r}\n{self._prelude}\n'
            'import sys\nfrom muster.ros.robot_process import main\nsys.exit(main())'
        )
        command = [sys.executable, '-c', program, '--team', str(self._team_file)]
        command += ['--robot', robot, '--data', str(self._folder)]
        # The bodies never move, also in a run so long that tasks begin.
        command += ['--ros-args', '-p', 'motion_timeout_s:=3600.0']
        began = time.monotonic()
        with (self._folder / f'{robot}.log').open('ab') as log:
            self._processes[robot] = subprocess.Popen(
                command, stdout=log, stderr=subprocess.STDOUT, env=self._environment
            )
        return began

    def kill(self, robot: str) -> float:
        """SIGKILL; returns the moment before."""
        killed_at = time.monotonic()
        process = self._processes.pop(robot)
        process.kill()
        process.wait()
        return killed_at

    @property
    def leader(self) -> str:
        """Who leads, as the team last said."""
        return self._team.leader if self._team is not None else ''

    def ask(self, request: TaskRequest) -> None:
        """Publish one request."""
        self._publisher.publish(request)

    def submit(self, request_ids: list[str], first: int = 0) -> float:
        """Ask for one task per id, all at once; returns the moment before."""
        begins = time.time() + LATER_S
        messages = [
            TaskRequest(
                request_id=request_id,
                operation=TaskRequest.SUBMIT,
                spec=TaskSpec(
                    kind='go_to',
                    stops=[
                        Stop(
                            place='p{}_{}'.format(*divmod(number * 7 % self._side**2, self._side))
                        )
                    ],
                    robots_needed=1,
                    priority=100,
                    earliest_start_s=begins,
                    exclusive=True,
                    retries=2,
                    late_cost=1.0,
                    requester='bench',
                ),
            )
            for number, request_id in enumerate(request_ids, first)
        ]
        asked_at = time.monotonic()
        for message in messages:
            self._publisher.publish(message)
        return asked_at

    def until(self, condition: Callable[[], object], what: str) -> None:
        """Spin until a condition holds.

        Raises
        ------
        TeamError
            it does not come to.
        """
        deadline = time.monotonic() + PATIENCE_S
        while not condition():
            if time.monotonic() > deadline:
                raise TeamError(f'not within {PATIENCE_S:.0f} s: {what}; see {self._folder}')
            self._executor.spin_once(timeout_sec=0.01)

    def spin(self, seconds: float) -> None:
        """Let time pass."""
        until = time.monotonic() + seconds
        while time.monotonic() < until:
            self._executor.spin_once(timeout_sec=0.01)

    def settle(self) -> None:
        """Let time pass until all robots have loaded their compiled kernels, which those that do
        not lead put off for some seconds."""
        if find_spec('numba'):
            self.until(self._all_have_numba, 'robots that load their kernels')
        self.calm_down()

    def _all_have_numba(self) -> bool:
        self.spin(0.2)
        maps = (Path('/proc', str(one.pid), 'maps') for one in self._processes.values())
        return all('llvmlite' in one.read_text() for one in maps)

    def calm_down(self) -> None:
        """Let time pass until no robot wants much of a processor, within reason."""
        before = self._wanted()
        deadline = time.monotonic() + PATIENCE_S
        while time.monotonic() < deadline:
            self.spin(1.0)
            now = self._wanted()
            if max(map(float.__sub__, now, before)) < BUSY:
                return
            before = now

    def processor_s(self) -> float:
        """[s] of a processor that the robots have had, all together."""
        return sum(had for had, _ in self._shares())

    def _wanted(self) -> list[float]:
        """[s] of a processor that each robot has had or has waited for."""
        return [had + waited for had, waited in self._shares()]

    def _shares(self) -> list[tuple[float, float]]:
        """[s] of a processor that each robot has had, and that it has waited for."""
        shares = []
        for process in self._processes.values():
            threads = Path('/proc', str(process.pid), 'task').glob('*/schedstat')
            had, waited, _ = zip(
                *(map(int, one.read_text().split()) for one in threads), strict=True
            )
            shares.append((1e-9 * sum(had), 1e-9 * sum(waited)))
        return shares

    def count_bytes(self) -> None:
        """From now on, hear all that robots say to each other."""
        for robot in ROBOTS:
            self._node.create_subscription(
                Envelope, names.inbox_of(robot), self._on_envelope, qos.INBOX, raw=True
            )

    def is_ready(self) -> bool:
        """Every robot is heard by the leader, is fit, and would hear a request."""
        team = self._team
        return (
            team is not None
            and len(team.robots) == len(ROBOTS)
            and all(one.is_fit and one.is_alive for one in team.robots)
            and self._publisher.get_subscription_count() >= len(ROBOTS)
        )

    def _write_files(self) -> Path:
        (self._folder / 'grid.yaml').write_text(grid_world(self._side))
        robots = ''.join(
            f'  - {{name: {robot}, squad: alpha, start: [{STEP_M * number}, 0, 0], '
            'capabilities: [walk]}\n'
            for number, robot in enumerate(ROBOTS)
        )
        path = self._folder / 'five.yaml'
        keys = ''
        if self._keys is not None:
            keys = 'keys: five.keys\n'
            write_keys(self._folder / 'five.keys', self._keys)
        path.write_text(
            f'team: five\nworld: grid.yaml\n{keys}robots:\n{robots}'
            'body: {radius_m: 0.25, deceleration: 0.8}\n'
            'skills:\n  go_to: {requires: [walk], stops: [1, 8]}\n'
            f'motion: {{speed: {0.11 * self._side:g}}}\n'
            f'coordination: {{timing: {self._timing}, schedule_capacity: {CAPACITY}}}\n'
        )
        return path

    def _sense(self) -> None:
        for publisher, x in self._odometry:
            message = Odometry()
            message.pose.pose.position.x = x
            message.pose.pose.orientation.w = 1.0
            publisher.publish(message)

    def _on_team(self, message: TeamStatus) -> None:
        self._team = message

    def _on_event(self, message: Event) -> None:
        now = time.monotonic()
        self.events.append((now, message))
        if message.kind == 'task_submitted':
            request_id = message.data.split('"request_id":"')[1].split('"')[0]
            self._requests[message.task_id] = request_id
        elif message.kind == 'task_awarded' and message.task_id in self._requests:
            self.awarded_at.setdefault(self._requests[message.task_id], now)

    def _on_envelope(self, serialized: bytes) -> None:
        self.bytes_heard += len(serialized)
