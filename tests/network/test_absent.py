# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A process serves its live peer while 20 members are off and three subscribers vanish."""

import json
import os
import subprocess
import sys
from contextlib import ExitStack

import numpy as np
import pytest
from tests.waiting import wait_until

from .hosts import DIES_WITH_US, Host, Switch, reason_to_skip
from .team import NETWORK

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.skipif(bool(reason := reason_to_skip()), reason=reason),
]
PROGRAM = """
import sys, time
from std_msgs.msg import String
from muster.client.ros.ros_session import RosSession
from muster.ros.base import qos

with RosSession('peer', {}) as session:
    if sys.argv[1] == 'send':
        publisher = session.node.create_publisher(String, 'count', qos.INBOX)
        assert session.spin_until(lambda: publisher.get_subscription_count() == 4, 60)
        for number in range(10**6):
            publisher.publish(String(data=f'{number} {time.monotonic()}'.ljust(2000)))
            session.spin(0.02)
    tell = lambda message: print(message.data.strip(), flush=True)
    session.node.create_subscription(String, 'count', tell, qos.INBOX)
    session.spin(120)
"""


def test_absent_computers_cost_a_live_peer_no_message_and_no_time(tmp_path):
    numbers = (*range(101, 121), 1, 2, 3, 4)
    robots = [{'name': f'r{n}', 'start': [n, 0, 0], 'address': f'10.83.0.{n}'} for n in numbers]
    team = {
        'team': 'lab',
        'world': 'warehouse',
        'network': 'subnet',
        'body': {'radius_m': 0.25, 'deceleration': 0.8},
        'trusted_network': True,
        'skills': {'go_to': {}},
    }
    (file := tmp_path / 'team.yaml').write_text(json.dumps(team | {'robots': robots}))
    with ExitStack() as stack:
        switch = stack.enter_context(Switch())
        hosts = [stack.enter_context(Host(f'r{n}', f'10.83.0.{n}', switch)) for n in range(1, 6)]
        outputs = []
        for host, role in zip(hosts, ['hear'] * 4 + ['send'], strict=True):
            host.block_multicast()
            command = (*DIES_WITH_US, *host.inside, sys.executable, '-c', PROGRAM, role)
            variables = os.environ | NETWORK | {'MUSTER_TEAM': str(file)}
            process = subprocess.Popen(command, env=variables, stdout=subprocess.PIPE)
            stack.callback(stack.enter_context(process).kill)
            outputs.append(process.stdout)
        assert outputs[0].readline()
        for host in hosts[1:4]:
            host.set_radio(False, hosts)
        heard = np.array([outputs[0].readline().split() for _ in range(250)], float)
        absent = set()
        wait_until(lambda: absent.update(hosts[-1].unanswered()) or len(absent) == 23, 'the fault')
    step, pause_s = np.diff(heard, axis=0).max(axis=0)
    assert step == 1
    assert pause_s < 1.0
