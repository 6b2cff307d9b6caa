# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Processes of a simulation share no lock of Fast DDS that a killed one could leave held."""

import os
import re
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from muster.runtime.processes.dds_profile import robot_environment
from muster.runtime.processes.isolation import PROFILE_VARIABLES, simulation_environment

pytestmark = [pytest.mark.ros, pytest.mark.timeout(60)]
PEER = """
import select, sys
import rclpy
from std_msgs.msg import String
rclpy.init()
node, heard = rclpy.create_node(sys.argv[1]), set()
node.create_subscription(String, 'chat', lambda message: heard.add(message.data), 1)
publisher, is_told = node.create_publisher(String, 'chat', 1), False
while not select.select([sys.stdin], [], [], 0.02)[0]:
    publisher.publish(String(data=sys.argv[1]))
    for _ in range(3):
        rclpy.spin_once(node, timeout_sec=0)
    if heard - {sys.argv[1]} and not is_told:
        is_told = not print('heard', flush=True)
"""


def shared_segments(environment: dict[str, str]) -> set[str]:
    """Those that two processes have both mapped, once they have heard each other."""
    with ExitStack() as stack:
        peers = []
        for name in 'ab':
            command, pipe = [sys.executable, '-c', PEER, name], subprocess.PIPE
            peers.append(subprocess.Popen(command, env=environment, stdin=pipe, stdout=pipe))
            stack.enter_context(peers[-1])
            stack.callback(peers[-1].stdin.close)
        assert [one.stdout.readline() for one in peers] == [b'heard\n'] * 2
        maps = (Path(f'/proc/{one.pid}/maps').read_text() for one in peers)
        return set.intersection(*(set(re.findall(r'/dev/shm/fast\S+', one)) for one in maps))


def test_processes_of_robots_and_simulations_hear_each_other_without_shared_memory(domain):
    plain = {name: value for name, value in os.environ.items() if name not in PROFILE_VARIABLES}
    assert shared_segments(plain), 'by default they do share it'
    assert not shared_segments(plain | simulation_environment(plain))
    assert not shared_segments(plain | robot_environment(plain))


@pytest.mark.parametrize('variable', PROFILE_VARIABLES)
def test_a_users_profile_holds_only_where_the_network_is_allowed(variable):
    own = {variable: 'own.xml'}
    assert 'own.xml' not in (own | simulation_environment(own)).values()
    networked = own | simulation_environment(own, allows_network=True)
    assert [networked[name] for name in PROFILE_VARIABLES if name in networked] == ['own.xml']
