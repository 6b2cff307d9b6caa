# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operators see every task as it is, of hundreds, whoever leads and whenever they come."""

from __future__ import annotations

import pytest
from lone_body import Body
from muster_msgs import msg as ros
from muster_msgs.msg import TaskArray, TaskRequest
from test_team import ALL, agreed_leader, request, start_all, submit
from wire import RobotProcesses, Wire

from muster.client.ros.observer import TeamObserver
from muster.client.ros.told_tasks import ToldTasks
from muster.core.types import TaskState
from muster.ros.base import names, qos

pytestmark = [pytest.mark.ros, pytest.mark.team]
TASKS = 300


def cancelled(observer: TeamObserver) -> set[str]:
    return {task.id for task in observer.tasks if task.state is TaskState.CANCELLED}


def cancel(wire: Wire, task_id: str) -> None:
    wire.requests.publish(
        TaskRequest(request_id=f'not {task_id}', operation=TaskRequest.CANCEL, task_id=task_id)
    )


def latecomer(wire: Wire) -> TeamObserver:
    late = TeamObserver(wire.node)
    wire.until(lambda: late.is_current and late.tasks_are_current, 'a latecomer has heard')
    return late


@pytest.mark.slow
def test_no_task_is_missing_or_falls_back_through_a_failover(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body]
) -> None:
    start_all(robots, wire)
    changes: list[TaskArray] = []
    wire.node.create_subscription(TaskArray, names.TEAM_TASK_CHANGES, changes.append, qos.STATE)
    steady = TeamObserver(wire.node, ALL)
    submit(wire, TaskRequest(request_id='pause', operation=TaskRequest.PAUSE))
    wire.until(lambda: wire.team.pause, 'a pause, so that tasks stay as they are')
    for number in range(TASKS):
        submit(wire, request(f'walk {number}', 'east'))
    wire.until(lambda: len(steady.tasks) == TASKS, 'all tasks known')
    *spare, last = (task.id for task in steady.tasks[:10])
    seen: set[str] = set()

    def sees(*ids: str) -> bool:
        assert len(steady.tasks) == TASKS
        assert cancelled(steady) >= seen
        seen.update(cancelled(steady))
        return seen == {*ids}

    # Any one change may come with a whole list: when that is due, or the leader is new.
    gone: list[str] = []
    for task_id in spare:
        cancel(wire, task_id)
        gone.append(task_id)
        wire.until(lambda: sees(*gone), 'a change')
        if any(word.tasks for word in changes):
            break
    else:
        pytest.fail('no change was told apart from the whole list')
    late = latecomer(wire)
    assert (len(late.tasks), cancelled(late)) == (TASKS, {*gone})

    leader = late.team.leader
    robots.kill(leader)
    others = tuple(robot for robot in ALL if robot != leader)
    wire.until(
        lambda: sees(*gone) and steady.team.leader in others and steady.tasks_are_current,
        'another leads and has told of its tasks',
    )
    wire.until(lambda: agreed_leader(wire, others), 'both follow it')
    cancel(wire, last)
    wire.until(lambda: sees(*gone, last), 'a change under the new leader')
    late = latecomer(wire)
    assert (len(late.tasks), cancelled(late)) == (TASKS, {*gone, last})


def test_changes_that_overtake_a_whole_list_leave_a_gap_until_it_comes() -> None:
    def listed(index: int, *numbers: int) -> ros.TaskArray:
        tasks = [ros.Task(id=f'task_{number:04d}') for number in numbers]
        return ros.TaskArray(term=1, log_index=index, tasks=tasks)

    told = ToldTasks()
    told.hear_all(listed(1, 1, 3))
    told.hear_changes(listed(2, 4))
    assert not told.has_gap
    told.hear_changes(listed(4, 7))
    assert told.has_gap
    told.hear_all(listed(3, 1, 3, 4, 5, 6))
    assert not told.has_gap
