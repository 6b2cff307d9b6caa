# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Base classes of muster's nodes: their publishers and subscriptions have no event handlers.

By default rclpy gives each of them handlers that log a peer's incompatible QoS or type. Its
`EventsExecutor` raises, or crashes, when such an event is pending while the endpoint is destroyed,
so any misconfigured peer could end the process. A handler also keeps a destroyed endpoint, and the
type of its topic, alive. `muster doctor --robot` reports incompatible drivers instead.
"""

from __future__ import annotations

from typing import Any

import rclpy.node
from rclpy.lifecycle import LifecycleNode

from muster.ros import uplink


class BaseNode(rclpy.node.Node):
    """A node without rclpy's default event handlers. Explicit `event_callbacks` still work."""

    # The callback classes moved after Humble, but `rclpy.node` imports them in every release.

    def create_publisher(self, *args: Any, **options: Any) -> Any:
        none = rclpy.node.PublisherEventCallbacks(use_default_callbacks=False)
        options['event_callbacks'] = options.get('event_callbacks') or none
        publisher: Any = super().create_publisher(*args, **options)
        if uplink.can_be_cut(self, publisher.topic):
            publisher.publish = uplink.outgoing(self, publisher)
        return publisher

    def create_subscription(self, *args: Any, **options: Any) -> Any:
        none = rclpy.node.SubscriptionEventCallbacks(use_default_callbacks=False)
        options['event_callbacks'] = options.get('event_callbacks') or none
        subscription: Any = super().create_subscription(*args, **options)
        if '/team/' in subscription.topic and uplink.can_be_cut(self, subscription.topic):
            subscription.callback = uplink.incoming(self, subscription.callback)
        return subscription


class BaseLifecycleNode(LifecycleNode, BaseNode):
    """The same as a lifecycle node."""
