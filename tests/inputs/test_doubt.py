# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor of robots whose position is uncertain, and stops in a team with an old member."""

import json
import re

import pytest
from tests.inputs.ros_robot import ros_robot
from tests.inputs.teams import Team

from muster.core.operations.table import operation_of
from muster.core.types import ConfigurationError, Pause, PauseRobot, Pose2D, SetEvacuation

pytestmark = [pytest.mark.background, pytest.mark.slow]


@pytest.mark.parametrize('sigma_m', [0.06, 0.4])
def test_reported_uncertainty_widens_the_floor(tmp_path, sigma_m):
    team = Team(tmp_path)
    for name in ('r0', 'r2'):
        team.robots[name].body.odometry.sigma_m = sigma_m
    assert team.ask(PauseRobot('pause', 'r2', True)).accepted
    team.submit('p0_2', 'p3_2', robot='r0')
    team.submit('p0_0', robot='r1')
    team.until_all_done(90)
    assert team.run.traffic.crowd.least_gap_m > 0.8 + 2 * (sigma_m - 0.05)


def test_a_robot_past_its_limit_stands_and_the_others_keep_their_distance(tmp_path):
    team = Team(tmp_path)
    team.robots['r2'].body.odometry.sigma_m = 5.0
    team.submit('p0_0', robot='r1')
    team.submit('p3_1', robot='r0')
    team.until_all_done(60)
    assert team.pose('r2').x == 4 and team.alerts['pose_doubted'].startswith('r2:')


@pytest.mark.parametrize('has_fallen', [False, True])
def test_granted_floor_is_recalled_when_a_robot_is_put_on_it(tmp_path, has_fallen):
    team = Team(tmp_path)
    if has_fallen:  # Its new pose is then believed.
        team.robots['r1'].body.fall()
    team.submit('p0_2', robot='r0')
    team.until(lambda: team.pose('r0').y > 0.2, 20)
    assert team.run.ledger.floor['r0'].strips[-1].line[-1].imag > 2.5
    team.carry('r1', 0, 2.2)
    team.until_all_done(60)


def test_a_new_team_works_and_evacuates_although_a_whole_squad_is_off(tmp_path):
    team = Team(tmp_path, squads=3, off=('r2', 'r5'))
    team.crosses()
    assert re.findall(r'(r\d):', team.alerts['member_unheard']) == ['r2', 'r5']
    assert team.ask(SetEvacuation('alarm', True)).accepted
    assert team.run.ledger.duty.is_evacuating


def test_neither_a_fall_nor_a_restart_clears_a_jump_of_the_heading(tmp_path):
    team = Team(tmp_path)
    body = team.robots['r1'].body
    body.pose = Pose2D(6, 2, 3.0)
    for event in (bool, body.fall, body.stand_up, lambda: team.restart(*team.robots)):
        event()
        team.wait(4)
        assert body.unfit_reason


def test_a_localiser_that_finds_the_recorded_place_needs_no_operator(tmp_path):
    team = Team(tmp_path)
    body = team.robots['r0'].body
    team.restart('r0', meanwhile=lambda: setattr(body.odometry, 'offset', 4j))
    assert body.unfit_reason
    body.odometry.offset = 0j
    team.crosses()


@pytest.mark.parametrize('stop', [SetEvacuation('stop', True), PauseRobot('stop', 'r0', True)])
def test_a_stop_that_an_old_member_cannot_read_holds_the_team(tmp_path, monkeypatch, stop):
    monkeypatch.setitem(vars(operation_of(stop)), 'feature_for', lambda request: 1 << 60)
    team = Team(tmp_path)
    assert team.ask(stop).accepted
    assert team.run.ledger.duty.pause is Pause.HOLDING


def test_the_location_file_has_a_version_and_a_newer_one_is_left_alone(tmp_path, domain):
    file = tmp_path / 'located.json'

    def process(locates):
        with ros_robot(fix_file=file) as robot:
            robot.body.locator._publishers = lambda: ['driver']
            robot.walked(0.1)
            if locates:
                assert not robot.body.locator.locate(Pose2D(3.0, 0.0))
            return robot.body.pose.x

    process(locates=True)
    fields = json.loads(file.read_text())
    assert fields.pop('format_version') == 1
    file.write_text(json.dumps(fields))  # as release 0.3.0 wrote it
    assert process(locates=False) == 3.0
    file.write_text(newer := json.dumps(fields | {'format_version': 2}))
    with pytest.raises(ConfigurationError, match='newer release'):
        process(locates=True)
    assert file.read_text() == newer
