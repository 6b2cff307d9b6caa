# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the reliability of a subscription to pictures or clouds.

A message of more than about 200 kB overflows UDP's default buffers, even within one computer, and
is lost unless its parts are repeated. A reliable subscription gets them, but hears no best-effort
publisher.
"""

from __future__ import annotations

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
    kind, topic, callback = subscription.msg_type, subscription.topic, subscription.callback
    node.destroy_subscription(subscription)
    profile = QoSProfile(depth=profile.depth, reliability=wanted)
    return node.create_subscription(kind, topic, callback, profile, raw=subscription.raw)
