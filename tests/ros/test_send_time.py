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

from muster.ros.base.stamps import with_send_time, with_sender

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


@pytest.mark.parametrize('kind', [EventsExecutor, SingleThreadedExecutor])
def test_two_publishers_of_one_node_have_identities_of_their_own(domain, kind):
    context, senders = rclpy.Context(), {}
    context.init()
    node, executor = rclpy.create_node('listener', context=context), kind(context=context)
    try:
        hear = with_sender(lambda message, _, sender: senders.setdefault(message.data, sender))
        node.create_subscription(String, 'said', hear, 5)
        first, second = (node.create_publisher(String, 'said', 5) for _ in range(2))
        executor.add_node(node)
        for publisher, text in ((first, 'a'), (second, 'b'), (first, 'c')):
            wait_until(publisher.get_subscription_count, 'the subscription')
            publisher.publish(String(data=text))
        wait_until(lambda: executor.spin_once(0.05) or len(senders) == 3, 'the messages')
    finally:
        executor.shutdown()
        node.destroy_node()
        context.shutdown()
    assert senders['a'] == senders['c'] != senders['b']
