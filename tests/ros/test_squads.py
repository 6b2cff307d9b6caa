# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team of three squads on real DDS, one robot each: the smallest that can lose any of them."""

from __future__ import annotations

from pathlib import Path

import pytest
from lone_body import Body
from muster_msgs.msg import Stop, Task, TaskRequest, TaskSpec
from wire import RobotProcesses, Wire

from muster.core.floor.config import TRACK_M

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
SQUADS = {'r1': 'alpha', 'r2': 'beta', 'r3': 'gamma'}


@pytest.fixture
def team_file(team_file: Path) -> Path:
    lines = team_file.read_text().splitlines()
    for robot, squad in SQUADS.items():
        lines = [
            line.replace('squad: alpha', f'squad: {squad}') if f'name: {robot},' in line else line
            for line in lines
        ]
    team_file.write_text('\n'.join(lines))
    return team_file


def request(place: str) -> TaskRequest:
    spec = TaskSpec(
        kind='go_to',
        stops=[Stop(place=place)],
        robots_needed=1,
        exclusive=True,
        duration_s=3.0,
    )
    return TaskRequest(request_id='q1', operation=TaskRequest.SUBMIT, spec=spec)


def squads_alive(wire: Wire) -> set[str]:
    return {row.squad for row in wire.team.robots if row.is_alive} if wire.team else set()


def the_task(wire: Wire) -> Task:
    return wire.tasks.tasks[0] if wire.tasks and wire.tasks.tasks else Task()


@pytest.mark.sweep('real losses')
def test_a_killed_squads_work_goes_to_another(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], tmp_path: Path
) -> None:
    for robot in SQUADS:
        robots.start(robot)
    wire.until(lambda: squads_alive(wire) == set(SQUADS.values()), 'all squads in the team')
    wire.until(lambda: wire.requests.get_subscription_count() == 3, 'all robots hear requests')
    wire.ask(request('east'))
    wire.until(lambda: the_task(wire).state == Task.EXECUTING, 'a squad at work')
    first = the_task(wire).robot
    doomed = next(robot for robot, squad in SQUADS.items() if squad == first)
    assert (tmp_path / doomed / 'groups' / 'trio').is_dir(), 'the team has a log of its own'
    body, start_x = bodies[doomed], float(list(bodies).index(doomed))
    # Within the room of a standing body, it moves before the ledger has recorded any floor.
    wire.until(lambda: abs(body.pose.x - start_x) > 2 * TRACK_M, 'its robot on granted floor')
    robots.kill(doomed)
    wire.until(lambda: squads_alive(wire) == set(SQUADS.values()) - {first}, 'the loss is seen')
    # The dead robot still holds the floor up to the goal, until an operator has taken it away.
    clear = TaskRequest(request_id='clear', operation=TaskRequest.CLEAR_FLOOR, robot=doomed)
    assert wire.ask(clear).accepted
    wire.until(lambda: the_task(wire).state == Task.DONE, 'the task done')
    assert the_task(wire).robot in set(SQUADS.values()) - {first}
    assert the_task(wire).attempt > 1
    wire.until_told('squad_lost', 'task_given', 'task_ordered', 'task_done')
