# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""When a robot at work expects to be free."""

import pytest

from muster.core.coordinator.base.events import SkillProgressed
from muster.core.floor.messages import FloorGrant
from muster.core.types import Stop, TaskState

from .team import team_at_work, with_task
from .test_charging import chargers, last_outlook, place


@pytest.mark.parametrize(
    ('stops', 'x', 'progress', 'left_s'),
    [
        (('bench',), 15.0, 0.5, 5.0),
        (('dock', 'bench'), 4.0, 0.2, 24.0),
        (('dock', 'bench'), 14.0, 0.8, 6.0),
        (('bench',), 15.0, 0.0, 5.0),  # a skill that reports no progress
    ],
)
def test_the_time_left_is_that_of_the_route_still_ahead(stops, x, progress, left_s):
    team = chargers(3)
    for name in (team.leader, team.others(team.leader)[1]):
        place(team, name, 100.0)
    team.run(0.5)
    task_id, robot = with_task(team, stops=tuple(Stop(place=one) for one in stops))
    team.step(robot, SkillProgressed(task_id, 1, 0.0, ''))
    place(team, robot, x)
    team.step(robot, SkillProgressed(task_id, 1, progress, ''))
    team.run(1.0)
    assert last_outlook(team, robot).free_in_s == pytest.approx(left_s, abs=0.1)


def test_a_robot_whose_way_is_barred_gives_its_queue_to_a_teammate():
    team = team_at_work()
    team.are_searches_slow = True  # no trade moves the task
    _, robot = with_task(team)
    for other in team.others(robot):
        place(team, other, 100.0)  # on the island, from where no lane leads
    team.run(0.5)
    team.submit('q2')
    team.run(0.5)
    queued = team.reply('q2').task_id
    assert team.task(queued).robot == robot
    team[robot].machine.heed_traffic(FloorGrant(0, 0.0, is_barred=True))
    team.run(3.0)
    assert (team.task(queued).state, team.task(queued).attempt) == (TaskState.PENDING, 1)
    helper = team.others(robot)[0]
    place(team, helper, 0.0)
    team.run_until(lambda: (queued, 2) in team[helper].started)
    assert team.task(queued).failures == 0
