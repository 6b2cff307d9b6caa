# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A peer with an incompatible QoS or type cannot end a muster process."""

from __future__ import annotations

import subprocess
import sys

import pytest

pytestmark = [pytest.mark.ros, pytest.mark.slow]

DESTROYED_WITH_AN_EVENT_PENDING = """
import time, rclpy
from rclpy.event_handler import PublisherEventCallbacks, SubscriptionEventCallbacks
from std_msgs.msg import String
from muster.ros.base import nodes, qos
from muster.ros.base.spinning import executor_for

def spin(executor, done):
    deadline = time.monotonic() + 30.0
    while not done():
        assert time.monotonic() < deadline
        executor.spin_once(timeout_sec=0.01)

rclpy.init()
peer, others = rclpy.create_node('peer'), rclpy.executors.SingleThreadedExecutor()
others.add_node(peer)
for name in ('BaseNode', 'BaseLifecycleNode'):
    with executor_for(node := getattr(nodes, name)(name)) as executor:
        subscription = node.create_subscription(String, f'{name}/in', print, qos.STATE)
        publisher = node.create_publisher(String, f'{name}/out', qos.SENSORS)
        ticks, refused = [], []
        node.create_timer(0.02, lambda: ticks.append(1))
        spin(executor, lambda: len(ticks) > 2)
        events = PublisherEventCallbacks(incompatible_qos=refused.append)
        peer.create_publisher(String, f'{name}/in', qos.SENSORS, event_callbacks=events)
        events = SubscriptionEventCallbacks(incompatible_qos=refused.append)
        peer.create_subscription(String, f'{name}/out', print, qos.STATE, event_callbacks=events)
        spin(others, lambda: len(refused) == 2)
        node.destroy_subscription(subscription)
        node.destroy_publisher(publisher)
        spin(executor, lambda: len(ticks) > 10)
rclpy.shutdown()
"""


@pytest.mark.usefixtures('domain')
def test_an_endpoint_can_be_destroyed_just_after_an_incompatible_peer_appears() -> None:
    subprocess.run([sys.executable, '-c', DESTROYED_WITH_AN_EVENT_PENDING], check=True)
