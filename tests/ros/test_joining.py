# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real robots join a team that has never heard of them, and leave it."""

from __future__ import annotations

from pathlib import Path

import pytest
from muster_msgs.msg import TaskRequest
from wire import RobotProcesses, Wire

from muster.client.ros.observer import TeamObserver

pytestmark = [pytest.mark.ros, pytest.mark.team]


def without(team_file: Path, *robots: str) -> Path:
    """The same team file without some of its robots."""
    lines = team_file.read_text().splitlines()
    kept = [line for line in lines if not any(f'name: {robot},' in line for robot in robots)]
    path = team_file.with_name(f'without_{"_".join(robots)}.yaml')
    # Patient robots: on a busy machine others would be at elections most of the time.
    path.write_text('\n'.join(kept))
    return path


def present(wire: Wire) -> set[str]:
    return {one.robot for one in wire.team.robots if one.is_alive} if wire.team else set()


def dismiss(wire: Wire, robot: str) -> None:
    """Have it leave, and wait until the others have forgotten it."""
    wire.until(lambda: wire.requests.get_subscription_count() > 1, 'both others hear requests')
    request_id = f'go {len(wire.events)}'
    wire.requests.publish(
        TaskRequest(request_id=request_id, operation=TaskRequest.LEAVE, robot=robot)
    )
    wire.until(lambda: present(wire) == {'r1', 'r2'}, 'only the others are there')
    wire.until(lambda: wire.team is not None and len(wire.team.robots) == 2, 'nobody counts on it')


@pytest.mark.soak
@pytest.mark.slow
def test_a_robot_that_no_file_names_comes_and_goes(robots: RobotProcesses, wire: Wire) -> None:
    connected = TeamObserver(wire.node)
    alone = without(robots.team_file, 'r1', 'r2')
    robots.team_file = without(robots.team_file, 'r3')
    robots.start('r1')
    robots.start('r2')
    robots.team_file = alone
    robots.start('r3', join=('r1',))
    wire.until(lambda: present(wire) == {'r1', 'r2', 'r3'}, 'the newcomer is heard')
    wire.until(lambda: 'r3' in wire.status and wire.status['r3'].leader in ('r1', 'r2'), 'led')

    dismiss(wire, 'r3')
    wire.until(lambda: 'left_team' in wire.warnings(), 'it knows')
    robots.stop('r3')
    robots.start('r3', join=('r2',))
    wire.until(lambda: present(wire) == {'r1', 'r2', 'r3'}, 'it is back')
    assert (robots.data / 'r3' / 'log-left-1').is_dir()

    # This time it is off when it is dismissed, and has yet to be told.
    robots.kill('r3')
    dismiss(wire, 'r3')
    robots.start('r3', join=('r2',))
    wire.until(lambda: present(wire) == {'r1', 'r2', 'r3'}, 'it is back again')
    assert (robots.data / 'r3' / 'log-left-2').is_dir()
    wire.until(lambda: not any(key[0] == 'r3' for key in connected.alerts), 'its alerts end')
