# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Invariant I19 with real processes: a stop of all holds a robot that could not hear it."""

from __future__ import annotations

import json
import time

import pytest

from muster.core.types import STOPPED

from .team import HostedTeam
from .test_lab import muster

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.slow,
    pytest.mark.timeout(600),
]


def estop(team: HostedTeam, *words: str) -> tuple[int, dict]:
    with muster(team.hosts['operator'], 'estop', *words, '--json') as process:
        team.until(lambda: process.poll() is not None, 'the end of the command')
        return process.returncode, json.loads(process.stdout.read())


@pytest.mark.sweep
@pytest.mark.parametrize('absence', ['gap', 'reboot', 'new disk'])
def test_a_stop_of_all_holds_a_robot_that_was_absent(team: HostedTeam, absence: str) -> None:
    request = team.submit('b', 'd')
    robot = team.performer(request)
    team.until(lambda: team.robots[robot].progress > 0.1, 'a robot on its way')
    host, others = team.hosts[robot], team.others(robot)
    if absence == 'gap':
        host.set_radio(False, ())
    else:
        team.cut_power(robot)
    team.until(lambda: team.leader(others) in others, 'a leader')
    status, told = estop(team, '--all', '--timeout', '6')
    assert (status, told['is_committed']) == (4, True) and robot in told['silent']
    if absence == 'new disk':
        host.run('find', str(team.data / robot), '-mindepth', '1', '-delete')

    returned_at, begun = time.monotonic(), len(team.record.history)
    if absence == 'gap':
        host.set_radio(True, ())
    else:
        team.restore_power(robot)
    team.until(lambda: team.robots[robot].unfit_reason == STOPPED, 'the stop')
    team.until(lambda: team.heard('robot_joined', since=begun), 'its return to the team')
    team.last(2.0)
    assert not any(team.moved_since(name, returned_at) for name in team.names)
    assert absence != 'new disk' or team.alert(robot, 'log_replaced')

    assert estop(team, '--all', '--release', '--timeout', '60')[0] == 0
    team.finish(request)
    team.judge()
