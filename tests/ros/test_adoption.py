# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""On real DDS: two of three robots of a squad are gone for good; the third works in another."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from lone_body import Body
from muster_msgs.msg import Stop, Task, TaskRequest, TaskSpec
from tests import forking
from wire import RobotProcesses, Wire

from muster.core.types import Pose2D

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
SQUADS = {'r1': 'alpha', 'r2': 'alpha', 'r3': 'alpha', 'r4': 'beta'}


@pytest.fixture
def wire(domain: None) -> Iterator[Wire]:
    observer = Wire(SQUADS)
    yield observer
    observer.close()


@pytest.fixture
def team_file(team_file: Path) -> Path:
    """With a robot of another squad, and a camera on the one that will be left."""
    text = team_file.read_text()
    text = text.replace('capabilities: [walk]', 'capabilities: [walk, camera]', 1)
    fourth = '  - {name: r4, squad: beta, start: [3, 0, 0], capabilities: [walk]}\nskills:'
    text = text.replace('skills:', fourth)
    patience = 'between_squads: {dissolve_after_s: 3.0}\n'
    team_file.write_text(text + patience)
    return team_file


def squads_alive(wire: Wire) -> set[str]:
    return {row.squad for row in wire.team.robots if row.is_alive} if wire.team else set()


def squad_of(wire: Wire, robot: str) -> str:
    return wire.status[robot].squad if robot in wire.status else ''


def muster(*arguments: object) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, '-c', 'from muster.cli.main import main; main()']
    return forking.run([*command, *map(str, arguments)], capture_output=True, text=True)


def test_a_team_whose_ledger_is_lost_goes_on_when_somebody_decides_so(
    robots: RobotProcesses, wire: Wire
) -> None:
    """The only robot that is left of those who kept it, and the only one of its squad."""
    _bodies = [Body(wire.node, robot, Pose2D(x, 0.0)) for x, robot in enumerate(SQUADS)]
    for robot in SQUADS:
        robots.start(robot)
    wire.until(lambda: squads_alive(wire) == {'alpha', 'beta'}, 'both squads in the team')
    for robot in ('r1', 'r2', 'r4'):
        robots.kill(robot)
    ledger = robots.data / 'r4' / 'groups' / 'trio'
    told = muster('recover', ledger, '--survivors', 'r4')
    assert 'Removed permanently: r1, r2.' in told.stderr
    done = muster('recover', ledger, '--survivors', 'r4', '--i-accept-data-loss')
    assert done.returncode == 0, done.stderr
    wire.events.clear()
    robots.start('r4')
    wire.until(lambda: 'team_recovered' in wire.kinds('r4'), 'it leads the team, and says why')
    wire.until(lambda: 'robot_adopted' in wire.kinds('r3'), 'and sees to who is left')
    wire.until(lambda: squad_of(wire, 'r3') == 'beta', 'it says so itself')


@pytest.mark.soak
def test_who_is_left_of_a_squad_works_in_another(robots: RobotProcesses, wire: Wire) -> None:
    bodies = [Body(wire.node, robot, Pose2D(x, 0.0)) for x, robot in enumerate(SQUADS)]
    for robot in SQUADS:
        robots.start(robot)
    wire.until(lambda: squads_alive(wire) == {'alpha', 'beta'}, 'both squads in the team')
    first_life = wire.status['r1'].incarnation
    robots.kill('r2')
    robots.kill('r3')
    wire.until(lambda: 'squad_dissolved' in wire.kinds(), 'the team gives the squad up')
    wire.until(lambda: 'robot_adopted' in wire.kinds('r1'), 'another squad takes the third in')
    wire.until(lambda: squad_of(wire, 'r1') == 'beta', 'it says so itself')
    assert wire.status['r1'].incarnation > first_life
    wire.until(
        lambda: wire.diagnostics['r1: squad'].message.endswith('it came from alpha'),
        'and why',
    )

    wire.until(lambda: wire.requests.get_subscription_count() == 2, 'both robots hear requests')
    spec = TaskSpec(
        kind='go_to',
        stops=[Stop(place='east')],
        capabilities=['camera'],
        robots_needed=1,
        exclusive=True,
    )
    answer = wire.ask(TaskRequest(request_id='q1', operation=TaskRequest.SUBMIT, spec=spec))
    assert answer.accepted, answer.reason
    wire.until(lambda: wire.tasks and wire.tasks.tasks, 'the task is accepted')
    wire.until(lambda: wire.tasks.tasks[0].state == Task.DONE, 'the task is done')
    assert wire.tasks.tasks[0].robot == 'beta'
    assert bodies[0].pose.x > 3.0, 'the one with the camera has gone there'

    robots.kill('r1')
    wire.status.clear()
    robots.start('r1')
    wire.until(lambda: squad_of(wire, 'r1') == 'beta', 'a restart does not lead it back')
    wire.until(lambda: wire.status['r1'].leader, 'and it is led there')


@pytest.mark.soak
def test_a_robot_by_itself_joins_another_squad(
    robots: RobotProcesses, wire: Wire, team_file: Path
) -> None:
    """Squads are kept in size while all robots run."""
    sizes = 'between_squads: {fewest_robots: 2, resize_after_s: 3.0, '
    team_file.write_text(team_file.read_text().replace('between_squads: {', sizes))
    _bodies = [Body(wire.node, robot, Pose2D(x, 0.0)) for x, robot in enumerate(SQUADS)]
    for robot in SQUADS:
        robots.start(robot)
    wire.until(lambda: 'squad_merges' in wire.kinds(), 'the team has the squads merged')
    wire.until(lambda: squad_of(wire, 'r4') == 'alpha', 'the robot says so itself')
    wire.until(lambda: squads_alive(wire) == {'alpha'}, 'and so does the team')
    spec = TaskSpec(kind='go_to', stops=[Stop(place='east')], robots_needed=4, exclusive=True)
    answer = wire.ask(TaskRequest(request_id='q1', operation=TaskRequest.SUBMIT, spec=spec))
    assert answer.accepted, answer.reason
    wire.until(lambda: wire.tasks and wire.tasks.tasks, 'work for all four is accepted')
    wire.until(lambda: wire.tasks.tasks[0].state == Task.DONE, 'and done')
