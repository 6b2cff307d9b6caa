# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two processes on real DDS that were started under one robot's name."""

from __future__ import annotations

import pytest
from conftest import ROBOTS
from lone_body import Body
from wire import RobotProcesses, Wire

from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.runtime.access.key_file import write_keys

pytestmark = [pytest.mark.ros, pytest.mark.team]


@pytest.mark.slow
@pytest.mark.parametrize('has_keys', [False, True])
def test_both_stop_and_say_so(
    has_keys: bool, robots: RobotProcesses, wire: Wire, bodies: dict[str, Body]
) -> None:
    if has_keys:
        path = robots.team_file.with_suffix('.keys')
        write_keys(path, TeamKeys('trio', (Key(b'1' * SECRET_BYTES, 0.0),)))
        robots.team_file.write_text(f'{robots.team_file.read_text()}\nkeys: {path.name}\n')
    for robot in ROBOTS[:2]:
        robots.start(robot)
    wire.until(lambda: wire.kinds().count('robot_joined') >= 2, 'both take part')
    copied = robots.data / 'copied'
    copied.mkdir()
    with RobotProcesses(robots.team_file, copied) as copies:
        copies.start('r1')
        wire.until(
            lambda: [one.code for one in wire.alerts].count('name_taken') == 2, 'both are told'
        )
        for processes in (robots, copies):
            assert 'name_taken: another process runs as r1' in processes.log_file('r1').read_text()
        wire.until(lambda: not wire.status['r1'].is_fit, 'its body is to do nothing')
