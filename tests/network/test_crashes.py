# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team does when processes, computers and disks fail in the middle of work."""

from __future__ import annotations

import math
import time

import pytest

from muster.core.types import TaskState
from muster.runtime.files.team_file import read_team

from .team import HostedTeam

pytestmark = [
    pytest.mark.network,
    pytest.mark.ros,
    pytest.mark.team,
    pytest.mark.slow,
    pytest.mark.timeout(600),
]
LONG_NAME = 'x' * 12_000


@pytest.mark.soak
def test_a_robot_dies_before_it_has_begun(team: HostedTeam) -> None:
    request = team.submit('c', earliest_start_s=time.time() + 5.0)
    robot = team.performer(request, TaskState.AWARDED)
    team.kill(robot)
    team.until(lambda: team.attempt(request) > 1, 'another attempt')
    team.finish(request)
    team.judge()


@pytest.mark.soak
def test_a_leader_dies_between_accepting_work_and_giving_it_out(team: HostedTeam) -> None:
    """All schedules are full of work that cannot begin yet, so what comes on top waits."""
    capacity = read_team(team.team_file)[0].coordination.schedule_capacity
    leader, begins = team.leader(team.names), time.time() + 25.0
    full = [team.submit(place, earliest_start_s=begins) for place in 'abcde' * capacity]
    for request in full:
        team.performer(request, TaskState.AWARDED)
    accepted = [team.submit(place, earliest_start_s=begins) for place in 'ace']
    team.until(lambda: all(map(team.task, accepted)), 'tasks')
    team.kill(leader)
    assert [team.attempt(request) for request in accepted] == [0, 0, 0]
    assert time.time() < begins, 'they may have been awarded'
    team.finish(*accepted, *full)
    team.judge()


def test_a_robot_dies_at_work(team: HostedTeam) -> None:
    request = team.submit('b', 'd')
    robot = team.performer(request)
    team.until(lambda: team.robots[robot].progress > 0.1, 'a robot on its way')
    team.kill(robot)
    team.until(lambda: team.attempt(request) > 1, 'another attempt')
    team.finish(request)
    team.judge()


@pytest.mark.soak
def test_a_robot_dies_before_anybody_learns_that_it_has_done_its_work(team: HostedTeam) -> None:
    """The work is done twice, one after the other: nobody can know."""
    request = team.submit('b', 'c')
    robot = team.performer(request)
    team.until(lambda: team.robots[robot].progress > 0.6, 'a robot that has nearly arrived')
    begun = len(team.record.history)
    with team.parted({robot}, team.others(robot)):
        team.until(lambda: team.heard('execution_ended', robot, begun), 'the end of its work')
        team.kill(robot)
    team.finish(request)
    assert team.attempt(request) > 1
    team.judge()


def test_a_robot_that_stood_still_for_longer_than_its_lease_lets_go(team: HostedTeam) -> None:
    """After it wakes, it moves only if it is asked to make room."""
    request = team.submit('a', 'e')
    robot = team.performer(request)
    team.until(lambda: team.robots[robot].progress > 0.1, 'a robot on its way')
    team.until(lambda: 2.5 < team.robots[robot].pose.x < 5.5, 'a robot between the stops')
    begun = len(team.record.history)
    with team.is_paused(robot):
        team.until(lambda: team.attempt(request) > 1, 'another attempt')
        assert team.performer(request) != robot
        woken_at = time.monotonic()
    team.until(lambda: team.heard('execution_ended', robot, begun), 'the end of its own')
    team.finish(request)
    errands = team.heard('execution_started', robot, begun)
    assert all(one.task_id.startswith('make_way@') for one in errands)
    until = errands[0].at - time.time() + time.monotonic() if errands else math.inf
    assert not team.moved_since(robot, woken_at, until)
    team.judge()


def test_a_computer_goes_down_and_comes_back(team: HostedTeam) -> None:
    """With its place in the network; what it keeps is its disk."""
    leader = team.leader(team.names)
    before = team.robots[leader]
    team.cut_power(leader)
    others = team.others(leader)
    team.until(lambda: team.leader(others) in others, 'another leader')
    team.finish(team.submit(team.farthest_from(before.pose)))  # its body keeps its floor
    team.restore_power(leader)
    team.until(lambda: team.robots[leader].incarnation == before.incarnation + 1, 'its next life')
    team.until(lambda: team.robots[leader].commit_index > before.commit_index, 'what it missed')
    team.judge()


def test_a_power_cut_of_all_loses_nothing(team: HostedTeam) -> None:
    """Work goes on where it stood: what was asked for, what was under way, what was done."""
    done, under_way = team.submit('c'), team.submit('b', 'd')
    later = team.submit('d', earliest_start_s=time.time() + 10.0)
    team.finish(done)
    team.performer(under_way)
    team.performer(later, TaskState.AWARDED)
    ended = team.task(done)
    assert ended is not None
    # An event that is still on its way dies with its robot, and the checkers would miss it.
    team.until(
        lambda: any(one.task_id == ended.id for one in team.heard('task_done')), 'its event'
    )
    team.cut_power(*team.names)
    team.restore_power(*team.names)
    team.finish(under_way, later)
    assert team.task(done) == ended
    team.judge()


def test_a_leader_whose_disk_is_full_gives_way(team: HostedTeam) -> None:
    """Refusals are recorded too: those of places with long names soon need more room."""
    leader = team.leader(team.names)
    others = team.others(leader)
    team.fill_disk(leader)
    for _ in range(25):
        team.submit(LONG_NAME)
    team.until(lambda: team.alert(leader, 'storage_failed'), 'a disk that refuses')
    assert 'No space left on device' in team.alert(leader, 'storage_failed')
    team.until(lambda: team.leader(others) in others, 'another leader')
    # The former leader stands and holds its floor, so the task is far from it.
    team.finish(team.submit(team.farthest_from(team.robots[leader].pose)))
    life = team.robots[leader].incarnation
    team.clear_disk(leader)
    team.until(lambda: team.robots[leader].incarnation > life, 'its return without a restart')
    team.until(lambda: team.leader(team.names), 'a leader that all follow')
    team.judge()
