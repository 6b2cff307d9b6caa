# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A wrong correction of team time is one incident, whichever robot is lost next."""

from tests.virtual_hall import write_hall

from muster.testing import VirtualTeam


def test_every_robot_alerts_as_soon_as_it_learns_of_a_correction(tmp_path):
    with VirtualTeam(write_hall(tmp_path), start=1.8e9) as team:
        team.run(6.5)
        team.client.set_time(team.now + 3600)
        team.run(1.0)
        raisers = {one.robot for one in team.client.alerts() if one.code == 'clock_differs'}
        assert raisers == {'r1', 'r2', 'r3'}


def test_the_alert_ends_without_a_leader_once_the_clock_is_set(tmp_path):
    with VirtualTeam(write_hall(tmp_path), start=1.8e9) as team:
        team.client.set_time(team.now + 3600)
        team.run(1.0)
        team.switch_off('r2')
        team.switch_off('r3')
        team.run(10.0)
        robot = team.simulation.robots['r1']

        def is_raised():
            return any(one.code == 'clock_differs' for one in team._link.observer.active_alerts())

        assert is_raised()
        robot.set_wall_clock(team.simulation.node_time - robot.wall_s)
        team.run(3.0)
        assert not is_raised()
