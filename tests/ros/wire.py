# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a test sees of a team on real DDS, and the robots' processes."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from types import TracebackType
from typing import Any

import rclpy
from diagnostic_msgs.msg import DiagnosticArray, DiagnosticStatus
from muster_msgs.msg import (
    Alert,
    Envelope,
    Event,
    RobotStatus,
    TaskArray,
    TaskRequest,
    TaskResponse,
    TeamStatus,
)
from rclpy.context import Context
from rclpy.experimental import EventsExecutor
from rclpy.qos import QoSProfile
from rclpy.signals import SignalHandlerOptions
from tests import forking
from tests.waiting import wait_until

from muster.ros.base import names, qos
from muster.ros.base.nodes import BaseNode

PATIENCE_S = 60.0
REPEAT_S = 0.5
"""[s] after which a request without an answer is published again."""
REPEAT_CALL_S = 10.0
"""[s] after which the answer of a service counts as lost."""


class Wire:
    """A node of the test: hears everything that a team publishes, and spins while it waits.

    Parameters
    ----------
    namespace : of this node; that of the team is right above it.
    """

    def __init__(self, robots: Iterable[str], namespace: str = '/') -> None:
        self._context = Context()
        rclpy.init(context=self._context, signal_handler_options=SignalHandlerOptions.NO)
        self.node = BaseNode('observer', context=self._context, namespace=namespace)
        self._executor = EventsExecutor(context=self._context)
        self._executor.add_node(self.node)
        self.status: dict[str, RobotStatus] = {}
        self.diagnostics: dict[str, DiagnosticStatus] = {}
        """By name, e.g. `r1: consensus`."""
        self.events: list[Event] = []
        self.alerts: list[Alert] = []
        self.responses: list[TaskResponse] = []
        self.team: TeamStatus | None = None
        self.tasks: TaskArray | None = None

        def listen(
            kind: type, topic: str, hear: Callable[[Any], None], quality: QoSProfile
        ) -> None:
            whole = names.of_team(self.node, topic)
            self.node.create_subscription(kind, whole, hear, quality)

        for robot in robots:
            listen(RobotStatus, f'/{robot}/{names.STATUS}', self._on_status, qos.STATE)
        listen(DiagnosticArray, names.DIAGNOSTICS, self._on_diagnostics, qos.DIAGNOSTICS)
        listen(Event, names.TEAM_EVENTS, self.events.append, qos.EVENTS)
        listen(Alert, names.TEAM_ALERTS, self.alerts.append, qos.ALERTS)
        listen(TaskResponse, names.TASK_RESPONSES, self.responses.append, qos.REQUESTS)
        listen(TeamStatus, names.TEAM_STATUS, self._on_team, qos.STATE)
        listen(TaskArray, names.TEAM_TASKS, self._on_tasks, qos.STATE)
        requests = names.of_team(self.node, names.TASK_REQUESTS)
        self.requests = self.node.create_publisher(TaskRequest, requests, qos.REQUESTS)

    def close(self) -> None:
        self._executor.shutdown()
        self.node.destroy_node()
        rclpy.shutdown(context=self._context)

    def listen(self) -> None:
        """Hear what has come."""
        self._executor.spin_once(timeout_sec=0.01)

    def until(
        self, condition: Callable[[], object], what: str, patience_s: float = PATIENCE_S
    ) -> None:
        """Spin until the condition holds; fails the test when it does not come to."""
        wait_until(
            condition, what, patience_s, step=lambda: self._executor.spin_once(timeout_sec=0.02)
        )

    def stays(self, condition: Callable[[], object], seconds: float) -> bool:
        """Whether the condition holds all the time."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            if not condition():
                return False
            self._executor.spin_once(timeout_sec=0.02)
        return True

    def ask(self, request: TaskRequest) -> TaskResponse:
        """Publish a request until it is answered, as clients do.

        Each end of a topic discovers the other by itself, so a request or its answer can be lost
        although this node already counts the robots as subscribers.
        """

        def answers() -> list[TaskResponse]:
            return [one for one in self.responses if one.request_id == request.request_id]

        self.repeat(lambda: self.requests.publish(request), answers, request.request_id)
        return answers()[0]

    def call(self, client: Any, request: Any) -> Any:
        """The answer of a service. A server drops it if it has not discovered the client yet."""
        self.until(client.service_is_ready, client.srv_name)
        calls: list[Any] = []
        self.repeat(
            lambda: calls.append(client.call_async(request)),
            lambda: any(one.done() for one in calls),
            f'an answer of {client.srv_name}',
            REPEAT_CALL_S,
        )
        return next(one for one in calls if one.done()).result()

    def repeat(
        self,
        act: Callable[[], object],
        condition: Callable[[], object],
        what: str,
        period_s: float = REPEAT_S,
    ) -> None:
        """Act at once, and again after each period, until the condition holds."""

        def succeeds() -> bool:
            act()
            return not self.stays(lambda: not condition(), period_s)

        self.until(succeeds, what)

    def until_told(self, *kinds: str) -> None:
        """Wait for events: they have a topic of their own, and may arrive after a status."""
        self.until(lambda: set(kinds) <= set(self.kinds()), f'the events {kinds}')

    def kinds(self, robot: str = '') -> list[str]:
        """Kinds of the events heard, of one robot or of all."""
        return [event.kind for event in self.events if robot in ('', event.robot)]

    def warnings(self) -> dict[str, str]:
        """Texts of the alerts heard, by code."""
        return {alert.code: alert.text for alert in self.alerts}

    def inbox(self, robot: str) -> Callable[[Envelope], None]:
        """A way to put envelopes into a robot's inbox."""
        publisher = self.node.create_publisher(Envelope, names.inbox_of(robot), qos.INBOX)
        self.until(lambda: publisher.get_subscription_count() > 0, f'inbox of {robot}')
        return publisher.publish

    def _on_status(self, message: RobotStatus) -> None:
        self.status[message.robot] = message

    def _on_diagnostics(self, message: DiagnosticArray) -> None:
        self.diagnostics |= {status.name: status for status in message.status}

    def _on_team(self, message: TeamStatus) -> None:
        self.team = message

    def _on_tasks(self, message: TaskArray) -> None:
        self.tasks = message


class RobotProcesses:
    """Real `muster_robot` processes, ended by pid however the test ends."""

    def __init__(self, team_file: Path, data: Path) -> None:
        self.team_file = team_file
        self.data = data
        self.forks = True
        """False for preludes that must run before muster is imported."""
        self._running: dict[str, subprocess.Popen[bytes]] = {}

    def __enter__(self) -> RobotProcesses:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        for robot, process in list(self._running.items()):
            status = process.poll()
            self.kill(robot)
            # pytest shows this output only if the test has failed.
            print(f'{robot} was running' if status is None else f'{robot} had ended with {status}')
            print(*self.log_file(robot).read_text(errors='replace').splitlines()[-15:], sep='\n')

    def only(self, robot: str) -> None:
        """Make it a team of one."""
        lines = self.team_file.read_text().splitlines()
        kept = [line for line in lines if '- {name' not in line or f'name: {robot},' in line]
        self.team_file.write_text('\n'.join(kept))

    def start(
        self, robot: str, *ros_arguments: str, prelude: str = '', join: tuple[str, ...] = ()
    ) -> None:
        """Start a robot; `prelude` is Python that runs before it, to break something."""
        program = (
            f'{prelude}\nimport sys\nfrom muster.ros.robot_process import main\nsys.exit(main())'
        )
        command = [sys.executable, '-c', program, '--team', str(self.team_file)]
        command += ['--robot', robot, '--data', str(self.data)]
        command += [f'--join={contact}' for contact in join]
        if ros_arguments:
            command += ['--ros-args', *ros_arguments]
        with self.log_file(robot).open('ab') as log:
            process = (forking if self.forks else subprocess).Popen(
                command,
                stdout=log,
                stderr=subprocess.STDOUT,
                env={**os.environ, 'ROS_PYTHON_CHECK_FIELDS': '1'},
            )
        self._running[robot] = process

    def log_file(self, robot: str) -> Path:
        return self.data / f'{robot}.log'

    def pid(self, robot: str) -> int:
        return self._running[robot].pid

    def signal(self, robot: str, number: int) -> None:
        os.kill(self.pid(robot), number)

    def has_ended(self, robot: str) -> bool:
        return self._running[robot].poll() is not None

    def wait(self, robot: str) -> int:
        """The exit status of a process that ends by itself."""
        try:
            return self._running[robot].wait(PATIENCE_S)
        finally:
            self.kill(robot)

    def kill(self, robot: str) -> int:
        """SIGKILL, as a crash; returns the exit status (of its own, if it was over already)."""
        process = self._running.pop(robot)
        if process.poll() is None:
            process.kill()
        return process.wait()

    def stop(self, robot: str) -> int:
        """SIGTERM, and the exit status."""
        process = self._running.pop(robot)
        process.send_signal(signal.SIGTERM)
        try:
            return process.wait(PATIENCE_S)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
            raise
