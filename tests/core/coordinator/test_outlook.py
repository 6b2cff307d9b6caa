# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""When a robot at work expects to be free."""

import pytest

from muster.core.coordinator.base.events import SkillProgressed
from muster.core.types import Stop

from .team import with_task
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
