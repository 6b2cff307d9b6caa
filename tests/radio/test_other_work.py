# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A crossing protects one attempt. Other work of the robot and its squad is not held up."""

import pytest
from tests.radio.sites import Site, in_band, marked


@pytest.mark.parametrize('squads', ['aaa', pytest.param('ababab', marks=pytest.mark.slow)])
def test_a_queued_task_is_released_after_the_ordinary_lease(tmp_path, squads):
    with Site(tmp_path, marked(), in_band, squads) as team:
        inside = team.client.submit('hold', ['middle'], duration_s=10, robot='r1')
        team.run_until(lambda: team.pose('r1').x > 4)
        queued = team.client.submit('go_to', ['near'], robot='r1')
        team.run_until(lambda: team.is_offline('r1'))
        assert team.task(queued).is_held
        team.switch_off('r1')
        team.client.take_back(queued.id)
        team.run_until(lambda: not team.task(queued).trouble, 6)
        assert (team.task(inside).is_held, team.task(inside).attempt) == (True, 1)


@pytest.mark.slow
def test_another_squad_takes_over_from_the_mate_of_a_crossing_robot(tmp_path):
    with Site(tmp_path, marked(), in_band, 'aabbb') as team:
        inside = team.client.submit('hold', ['middle'], duration_s=60, robot='r1')
        team.run_until(lambda: team.pose('r1').x > 6)
        outside = team.client.submit('hold', ['2,5'], duration_s=6)
        team.run_until(lambda: team.is_offline('r1'))
        assert team.task(outside).robot == 'a'
        team.switch_off('r2')
        team.run_until(lambda: team.task(outside).robot == 'b', 12)
        assert (team.task(inside).is_held, team.task(inside).attempt) == (True, 1)


def test_the_next_task_gets_no_longer_lease(tmp_path):
    with Site(tmp_path, marked()) as team:
        team.simulation.radios.marks = ()
        team.client.submit('hold', ['middle'], duration_s=1, robot='r1')
        team.run_until(lambda: team.pose('r1').x > 4)
        second = team.client.submit('hold', ['middle'], duration_s=30, robot='r1')
        robot = team.simulation.robots['r1'].coordinator
        team.is_dead = lambda at: in_band(at) and robot.floor.attempt[0] == second.id
        team.run_until(lambda: team.is_offline('r1'))
        team.cut.add('r1')
        team.run(3.2)
        assert 'r1' in team.simulation.ledger.duty.crossings
        assert not robot.body_lease_s(robot.time.now.steady)
