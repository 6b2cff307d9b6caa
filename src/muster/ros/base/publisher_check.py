# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares the publishers of a node's inputs with its subscriptions.

It polls the ROS graph, because rclpy's events for incompatible peers can end the process.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from typing import Any

from rclpy.node import Node
from rclpy.qos import DurabilityPolicy, QoSProfile, ReliabilityPolicy
from sensor_msgs.msg import PointCloud2

from muster.ros.base import qos
from muster.ros.base.large_messages import matching_each_publisher

ROUNDS = 10
"""Calls after which a topic is read again although its number of publishers is the same."""


class PublisherCheck:
    """Watches one node. Its subscriptions to clouds are as reliable as each driver is.

    Parameters
    ----------
    states : topics whose latched value counts. They get a second subscription once a publisher
        latches, so other publishers are never warned of an incompatible subscriber. With these or
        clouds, call `problems` only on the node's thread.
    """

    def __init__(self, node: Node, states: Collection[str] = ()) -> None:
        self._node = node
        self._states = set(states)
        self._known: dict[str, tuple[int, str]] = {}
        self._round = 0

    def problems(self) -> list[str]:
        """A sentence for each topic with a publisher that cannot be heard."""
        node, by_topic = self._node, defaultdict(list)
        for one in (*node.subscriptions, *getattr(node, 'polled', ())):
            by_topic[one.topic].append(one)
        known, self._known = self._known, {}
        self._round += 1
        for rank, (name, subscriptions) in enumerate(by_topic.items()):
            topic, (before, problem) = node.resolve_topic_name(name), known.get(name, (0, ''))
            count = node.count_publishers(topic)
            if problem or count != before or (count and (rank + self._round) % ROUNDS == 0):
                problem = self._read(topic, subscriptions)
            self._known[name] = count, problem
        return [problem for _, problem in self._known.values() if problem]

    def problems_on(self, names: Collection[str]) -> list[str]:
        """Those of the last `problems` that are about these topics."""
        return [x for name, (_, x) in self._known.items() if x and name in names]

    def _read(self, topic: str, subscriptions: list[Any]) -> str:
        if subscriptions[0].msg_type is PointCloud2:
            subscriptions = matching_each_publisher(self._node, subscriptions)
        first, problem = subscriptions[0], ''
        for publisher in self._node.get_publishers_info_by_topic(topic):
            offered = publisher.qos_profile
            typed = [one for one in subscriptions if _type_name(one) == publisher.topic_type]
            who = f'{publisher.node_namespace.rstrip("/")}/{publisher.node_name} publishes {topic}'
            if not typed:
                problem = f'{who} as {publisher.topic_type}, but must use {_type_name(first)}'
            elif all(_lacks(offered, one.qos_profile) for one in typed):
                problem = f'{who}, but its QoS must be {_lacks(offered, typed[0].qos_profile)}'
            elif first.topic in self._states and not _lacks(offered, qos.STATE):
                self._states.remove(first.topic)
                self._node.create_subscription(
                    first.msg_type, first.topic, first.callback, qos.STATE
                )
        return problem


def _type_name(subscription: Any) -> str:
    kind = subscription.msg_type
    return '/'.join((*kind.__module__.split('.')[:2], kind.__name__))


def _lacks(offered: QoSProfile, wanted: QoSProfile) -> str:
    is_lossy = offered.reliability == ReliabilityPolicy.BEST_EFFORT
    is_volatile = offered.durability == DurabilityPolicy.VOLATILE
    lacking = {
        'reliable': is_lossy and wanted.reliability == ReliabilityPolicy.RELIABLE,
        'transient local': is_volatile and wanted.durability == DurabilityPolicy.TRANSIENT_LOCAL,
    }
    return ' and '.join(word for word, lacks in lacking.items() if lacks)
