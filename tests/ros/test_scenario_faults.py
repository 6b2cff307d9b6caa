# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The faults of a scenario, injected into a team in PyBullet that somebody else has started."""

from __future__ import annotations

import re

import pytest
from conftest import Start
from playing import play
from rosgraph_msgs.msg import Clock
from wire import RobotProcesses, Wire

from muster.client.ros.readings import seconds
from muster.ros.base import qos

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.physics, pytest.mark.slow]

WORK = 'tasks: [{name: stay, at: 0, kind: go_to, stops: [middle]}]'
MANY = """
time_limit_s: 100
faults:
  - {at: 1, target: r1, failure: message_delay, severity: 20, duration_s: 4}
  - {at: 1, target: r2, failure: message_delay, severity: 20, duration_s: 4}
  - {at: 1, target: r3, failure: message_delay, severity: 20, duration_s: 4}
  - {at: 1, target: r1, failure: fast_clock, duration_s: 4}
  - {at: 1, target: r2, failure: slow_clock, duration_s: 4}
  - {at: 1, target: r3, failure: fast_clock, duration_s: 4}
  - {at: 6, target: leader, failure: process_kill, restart_after_s: 1}
  - {at: 6.4, target: leader, failure: process_pause, duration_s: 0.2}
"""
LEADERLESS = """
time_limit_s: 4
faults:
  - {at: 0, target: r1, failure: message_loss, severity: 1}
  - {at: 0, target: r2, failure: message_loss, severity: 1}
  - {at: 5, target: r3, failure: push}
"""


def test_faults_at_the_same_moment_all_bite_and_none_is_aimed_at_the_dead(
    robots: RobotProcesses, wire: Wire, start: Start
) -> None:
    start('muster_sim', '--team', robots.team_file)
    status, said = play(WORK + MANY, robots, wire, start)
    assert status == 0, said
    assert re.search(r'fast_clock took effect on r1: .* ms ahead', said)
    assert re.search(r'slow_clock took effect on r2: .* ms behind', said)
    killed, paused = re.findall(r'process_\w+ took effect on (\w+)', said)
    assert robots.has_ended(killed) and not robots.has_ended(paused)


@pytest.mark.soak
def test_the_time_limit_is_in_simulated_time_while_nobody_leads(
    robots: RobotProcesses, wire: Wire, start: Start
) -> None:
    start('muster_sim', '--team', robots.team_file, '--rate=0.3')
    ticks: list[Clock] = []
    wire.node.create_subscription(Clock, '/clock', ticks.append, qos.SENSORS)
    status, said = play(WORK + LEADERLESS, robots, wire, start)
    assert status == 1
    assert said.count('message_loss took effect') == 2
    assert 'not over at its time limit of 4 s' in said
    cut = next(one for one in wire.events if one.kind == 'links_cut')
    assert seconds(ticks[-1].clock) - seconds(cut.stamp) > 3.0
