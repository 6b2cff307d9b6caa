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

from muster.cli.fleet.interfaces import TaskMessages
from muster.core.types import RequestId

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
HISTORY_S = 30.0
"""[s] after which nobody waits for an answer any more. RMF's tools leave their requests latched:
an adapter that starts anew hears old ones too, and must not send robots on yesterday's errands."""


@dataclass(frozen=True)
class ApiRequest:
    """A request as it was heard."""

    request_id: RequestId
    text: str
    at: float
    """[s] steady time."""


class RmfTopics:
    """RMF's side of the adapter; its owner spins the node."""

    def __init__(self, node: Node, messages: TaskMessages) -> None:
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

    def _hear(self, message: Any, info: Mapping[str, Any]) -> None:
        if time.time() - info['source_timestamp'] * 1e-9 < HISTORY_S:
            self._take(message)

    def _take(self, message: Any) -> None:
        self.heard.append(ApiRequest(message.request_id, message.json_msg, time.monotonic()))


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
