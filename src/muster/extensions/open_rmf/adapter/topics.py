# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The topics on which RMF's tools ask for tasks, and hear what becomes of them."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import rclpy
from rclpy.context import Context
from rclpy.executors import Executor, SingleThreadedExecutor
from rclpy.node import Node
from rclpy.qos import DurabilityPolicy, HistoryPolicy, QoSProfile, ReliabilityPolicy
from rclpy.subscription import Subscription
from std_msgs.msg import String

from muster.core.types import RequestId
from muster.extensions.open_rmf.adapter.interfaces import TaskMessages
from muster.ros.base.names import EMERGENCY_SIGNAL

REQUESTS = 'task_api_requests'
RESPONSES = 'task_api_responses'
TASK_UPDATE = 'task_state_update'
TASK_LOG = 'task_log_update'
FLEET_UPDATE = 'fleet_state_update'
"""Names of topics, and of what is told on them."""
QUALITY = QoSProfile(
    history=HistoryPolicy.KEEP_LAST,
    depth=100,
    reliability=ReliabilityPolicy.RELIABLE,
    durability=DurabilityPolicy.TRANSIENT_LOCAL,
)
"""As RMF's own nodes have it."""
FLEET_STATES = 'fleet_states'
SKEW_S = 600.0
"""[s] by which a request's stamp may lie in the past, because its sender's clock is behind."""
STARTING_S, HISTORY_S = 10.0, 60.0
"""[s] RMF's tools leave their requests latched, so a new subscription hears old ones too. For
`STARTING_S` it allows only `HISTORY_S`, and ignores what is older than `SKEW_S`."""
MODES = {'idle': 'MODE_IDLE', 'working': 'MODE_MOVING'}


@dataclass(frozen=True)
class ApiRequest:
    """A request as it was heard."""

    request_id: RequestId
    text: str
    at: float
    """[s] steady time."""
    sent_at: float
    """[s] by the wall clock of its sender."""
    stale_s: float = 0.0
    """[s] its apparent age, if that is too great for robots to set out."""


class RmfTopics:
    """RMF's side of the adapter; its owner spins the node."""

    def __init__(self, node: Node, messages: TaskMessages, fleet_messages: Any = None) -> None:
        self._opened_at = time.monotonic()
        self._fleet_messages = fleet_messages
        if fleet_messages is not None:
            self._fleet_states = node.create_publisher(fleet_messages.FleetState, FLEET_STATES, 10)
        self.signals: list[Any] = []
        """Emergency signals, for whoever takes them out."""
        if kind := getattr(fleet_messages, 'EmergencySignal', None):
            node.create_subscription(kind, EMERGENCY_SIGNAL, self._hear_signal, QUALITY)
        self.heard: list[ApiRequest] = []
        """Requests, for whoever takes them out."""
        self._response = messages.ApiResponse
        self._responses = node.create_publisher(self._response, RESPONSES, QUALITY)
        self._updates = {
            topic: node.create_publisher(String, topic, QUALITY)
            for topic in (TASK_UPDATE, TASK_LOG, FLEET_UPDATE)
        }
        if hasattr(Subscription, 'CallbackType'):
            node.create_subscription(messages.ApiRequest, REQUESTS, self._hear, QUALITY)
        else:  # Humble does not tell when a message was sent, so no latched request is taken.
            node.create_subscription(messages.ApiRequest, REQUESTS, self._take, QUALITY.depth)

    def respond(self, request_id: RequestId, text: str) -> None:
        self._responses.publish(
            self._response(
                type=self._response.TYPE_RESPONDING, json_msg=text, request_id=request_id
            )
        )

    def tell(self, what: str, text: str) -> None:
        """Publish an update on the topic of its name."""
        self._updates[what].publish(String(data=text))

    def tell_of_fleet(self, state: Mapping[str, Any]) -> None:
        """Publish the robots of a `fleet_state_update` as a ROS message, if its type is there."""
        kinds = self._fleet_messages
        if kinds is None:
            return
        message = kinds.FleetState(name=state['name'])
        for name, robot in state['robots'].items():
            one = kinds.RobotState(name=name, task_id=robot['task_id'])
            one.battery_percent = 100.0 * robot.get('battery', 0.0)
            one.mode.mode = getattr(
                kinds.RobotMode, MODES.get(robot['status'], 'MODE_ADAPTER_ERROR')
            )
            if at := robot.get('location'):
                one.location = kinds.Location(
                    x=at['x'], y=at['y'], yaw=at['yaw'], level_name=at['map']
                )
            seconds, millis = divmod(max(robot['unix_millis_time'], 0), 1000)
            one.location.t.sec, one.location.t.nanosec = seconds, millis * 10**6
            message.robots.append(one)
        self._fleet_states.publish(message)

    def _hear(self, message: Any, info: Mapping[str, Any]) -> None:
        sent_at, now = info['source_timestamp'] * 1e-9, time.monotonic()
        age_s, is_starting = time.time() - sent_at, now - self._opened_at < STARTING_S
        if not is_starting or age_s < SKEW_S:
            stale_s = age_s if age_s > (HISTORY_S if is_starting else SKEW_S) else 0.0
            self.heard.append(
                ApiRequest(message.request_id, message.json_msg, now, sent_at, stale_s)
            )

    def _hear_signal(self, message: Any) -> None:
        self.signals.append(message)

    def _take(self, message: Any) -> None:
        self._hear(message, {'source_timestamp': time.time_ns()})


@contextmanager
def open_node(context: Context) -> Iterator[tuple[Node, Executor]]:
    """A node for these topics. The executor is not the one of `RosSession`, which fails on
    callbacks that want to know when a message was sent."""
    node = rclpy.create_node('muster_open_rmf', context=context, start_parameter_services=False)
    executor = SingleThreadedExecutor(context=context)
    executor.add_node(node)
    try:
        yield node, executor
    finally:
        executor.shutdown()
        node.destroy_node()
