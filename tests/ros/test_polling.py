# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A node that polls gets the newest message and the newest simulated time, under each executor."""

import pytest
import rclpy
from builtin_interfaces.msg import Time
from rclpy.duration import Duration
from rclpy.executors import SingleThreadedExecutor
from rclpy.signals import SignalHandlerOptions
from rosgraph_msgs.msg import Clock
from std_msgs.msg import Int32
from tests.waiting import wait_until

from muster.ros.base.executors import new_executor
from muster.ros.base.polling import PollingNode, deliver_newest
from muster.ros.base.publisher_check import PublisherCheck
from muster.ros.base.qos import SENSORS

pytestmark = pytest.mark.ros


@pytest.fixture
def node(domain):
    arguments = ['--ros-args', '-p', 'use_sim_time:=true']
    rclpy.init(args=arguments, signal_handler_options=SignalHandlerOptions.NO)
    node = PollingNode('polling', '/r1')
    yield node
    node.destroy_node()
    rclpy.shutdown()


def test_the_clock_follows_the_simulator_without_an_executor(node):
    clock = node.create_publisher(Clock, '/clock', 1)
    wait_until(clock.get_subscription_count)
    for seconds in (5, 9, 2):
        clock.publish(Clock(clock=Time(sec=seconds)))
        wait_until(lambda at=seconds: node.get_clock().now().nanoseconds == at * 10**9)


@pytest.mark.parametrize('make', [new_executor, SingleThreadedExecutor])
def test_a_topic_gives_its_newest_message_while_polled_and_all_afterwards(node, make):
    heard, executor = [], make()
    subscription = node.create_subscription(Int32, 'count', lambda x: heard.append(x.data), 5)
    publisher = node.create_publisher(Int32, 'count', 5)
    executor.add_node(node)
    wait_until(publisher.get_subscription_count)

    def spin():
        for _ in range(5):
            executor.spin_once(timeout_sec=0.01)

    def send(*numbers):
        spin()
        for number in numbers:
            publisher.publish(Int32(data=number))
        assert publisher.wait_for_all_acked(Duration(seconds=30))
        spin()

    node.set_polled(subscription, True)
    send(1, 2, 3)
    assert heard == []
    deliver_newest(subscription)
    deliver_newest(subscription)
    assert heard == [3]
    node.set_polled(subscription, False)
    send(4, 5)
    wait_until(lambda: heard == [3, 4, 5], step=spin)
    executor.remove_node(node)
    executor.shutdown()


def test_a_publisher_that_a_polled_subscription_cannot_hear_is_reported(node):
    node.set_polled(node.create_subscription(Int32, 'count', lambda _: None, 5), True)
    node.create_publisher(Int32, 'count', SENSORS)
    check = PublisherCheck(node)
    wait_until(lambda: any('/r1/count' in one for one in check.problems()))
