# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Somebody sends a robot more than it can read, or what nobody can. What does not get in is lost;
its time goes on."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest
from muster_msgs.msg import Envelope, TaskRequest
from rclpy.serialization import serialize_message
from tests import forking
from wire import RobotProcesses, Wire

from muster.ros.base import names, qos

pytestmark = [pytest.mark.ros]
FLOOD = """
import signal, sys
from muster_msgs.msg import Envelope
from tests.ros.wire import Wire

is_over = []
signal.signal(signal.SIGTERM, lambda *_: is_over.append(True))
put, sent = Wire([]).inbox('r1'), 0
while not is_over:
    put(Envelope(version=Envelope.VERSION, team='trio', sender='r2', recipient='r1', kind='what?'))
    sent += 1
print(sent)
"""


@pytest.mark.team
@pytest.mark.slow
def test_a_flood_does_not_stop_the_time_of_a_robot(robots: RobotProcesses, wire: Wire) -> None:
    robots.only('r1')
    robots.start('r1')
    wire.until(lambda: 'r1' in wire.status, 'the robot')
    with forking.Popen(
        [sys.executable, '-c', FLOOD],
        cwd=Path(__file__).parents[2],
        stdout=subprocess.PIPE,
        text=True,
    ) as flood:
        try:
            for _ in range(10):
                heard = wire.status['r1'].envelopes_received
                wire.until(
                    lambda heard=heard: wire.status['r1'].envelopes_received > heard,
                    'a word of the robot while it is flooded',
                )
        finally:
            flood.terminate()
        sent = int(flood.stdout.read())
    assert sent > wire.status['r1'].envelopes_received + 1000, 'it was more than could be read'


def test_bytes_that_are_no_message_are_dropped(robots: RobotProcesses, wire: Wire) -> None:
    robots.only('r1')
    robots.start('r1')
    wire.until(lambda: wire.team is not None, 'the robot')
    inbox = wire.node.create_publisher(Envelope, names.inbox_of('r1'), qos.INBOX)
    carried: list[bytes] = []
    for kind, topic in ((TaskRequest, names.TASK_REQUESTS), (Envelope, names.inbox_of('r1'))):
        wire.node.create_subscription(kind, topic, carried.append, qos.INBOX, raw=True)
    wire.until(lambda: inbox.get_subscription_count() > 1, 'its inbox')
    wire.until(lambda: wire.requests.get_subscription_count() > 1, 'it hears requests')
    whole = {
        wire.requests: serialize_message(TaskRequest(request_id='torn', task_id='t' * 40)),
        inbox: serialize_message(Envelope(team='trio', sender='r2', kind='k' * 40)),
    }
    for publisher, message in whole.items():
        for length in range(4, len(message), 8):
            publisher.publish(message[:length])
        publisher.publish(message[:8] + b'\xff' * 40)
    wire.ask(TaskRequest(request_id='whole', operation=TaskRequest.CANCEL))
    wire.until(lambda: sum(b'whole' not in one for one in carried) >= 20, 'they were under way')
    assert wire.responses[-1].request_id == 'whole'
    assert not robots.has_ended('r1')
