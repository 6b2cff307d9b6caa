# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the reliability of a subscription to pictures or clouds.

A message of more than about 200 kB overflows UDP's default buffers, even within one computer, and
is lost unless its parts are repeated. A reliable subscription gets them, but hears no best-effort
publisher.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from rclpy.node import Node
from rclpy.qos import QoSProfile, ReliabilityPolicy
from rclpy.subscription import Subscription


def matching_publishers(node: Node, subscription: Subscription[Any]) -> Subscription[Any]:
    """Return the subscription, or its replacement: reliable while all of its publishers are."""
    publishers = node.get_publishers_info_by_topic(subscription.topic_name)
    offered = {one.qos_profile.reliability for one in publishers}
    is_reliable, profile = offered == {ReliabilityPolicy.RELIABLE}, subscription.qos_profile
    wanted = ReliabilityPolicy.RELIABLE if is_reliable else ReliabilityPolicy.BEST_EFFORT
    if not publishers or wanted == profile.reliability:
        return subscription
    node.destroy_subscription(subscription)
    return _like(node, subscription, wanted)


def matching_each_publisher(
    node: Node, subscriptions: Sequence[Subscription[Any]]
) -> list[Subscription[Any]]:
    """Return one subscription for each reliability that a topic's publishers offer, in place of
    the given ones. While there are two, a reliable publisher may be heard twice."""
    first, best_effort = subscriptions[0], ReliabilityPolicy.BEST_EFFORT
    publishers = node.get_publishers_info_by_topic(first.topic_name)
    offered = (one.qos_profile.reliability for one in publishers)
    wanted = {x if x == ReliabilityPolicy.RELIABLE else best_effort for x in offered}
    present = {one.qos_profile.reliability: one for one in subscriptions}
    for reliability in present.keys() - wanted if wanted else ():
        node.destroy_subscription(present.pop(reliability))
    return [*present.values(), *(_like(node, first, one) for one in wanted - present.keys())]


def _like(
    node: Node, subscription: Subscription[Any], reliability: ReliabilityPolicy
) -> Subscription[Any]:
    kind, topic, callback = subscription.msg_type, subscription.topic, subscription.callback
    profile = QoSProfile(depth=subscription.qos_profile.depth, reliability=reliability)
    return node.create_subscription(kind, topic, callback, profile, raw=subscription.raw)
