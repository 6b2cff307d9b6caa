# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulated robot that must keep a separation, but cannot sense people."""

from tests.execution.test_people import team_in


def test_it_is_unfit_as_on_ros(tmp_path):
    with team_in(tmp_path, {'separation_m': 1.0}) as team:
        team.simulation.terrain.shows_neighbours = False
        team.run(20)
        (robot,) = team.client.status().team.robots
        has_alert = 'sensor_failed' in [one.code for one in team.client.alerts()]
        assert has_alert and not robot.is_fit
