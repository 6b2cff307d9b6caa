# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A subscription learns when a message was sent, whichever executor delivers it."""

import time

import pytest
import rclpy
from rclpy.executors import SingleThreadedExecutor
from rclpy.experimental import EventsExecutor
from std_msgs.msg import String
from tests.waiting import wait_until

from muster.ros.base.stamps import with_send_time

pytestmark = pytest.mark.ros


@pytest.mark.parametrize('kind', [EventsExecutor, SingleThreadedExecutor])
def test_a_callback_gets_the_message_and_the_time_of_its_sending(domain, kind):
    context, heard = rclpy.Context(), []
    context.init()
    node, executor = rclpy.create_node('listener', context=context), kind(context=context)
    try:
        node.create_subscription(String, 'said', with_send_time(lambda *x: heard.append(x)), 1)
        publisher = node.create_publisher(String, 'said', 1)
        executor.add_node(node)
        wait_until(publisher.get_subscription_count, 'the subscription')
        before = time.time()
        publisher.publish(String(data='hello'))
        after = time.time()
        wait_until(lambda: executor.spin_once(0.05) or heard, 'the message')
    finally:
        executor.shutdown()
        node.destroy_node()
        context.shutdown()
    ((message, sent_s),) = heard
    assert message == String(data='hello')
    assert before - 1e-6 <= sent_s <= after + 1e-6
