# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots cross marked areas and lifts, and work there, while the others keep a leader."""

import pytest
from tests.radio.sites import HOUSE, Site, in_band, in_cabin, marked


def assert_undisturbed(team, *orders):
    team.finish(*orders, timeout=240)
    assert max(team.offline_s.values()) > 6
    assert not any(map(team.is_offline, team.simulation.robots))
    assert team.leaderless_s == 0
    assert [team.count(x) for x in ('robot_lost', 'task_released', 'parcel_left')] == [0, 0, 0]
    assert not team.client.alerts()
    team.run_until(lambda: not team.simulation.ledger.duty.crossings, 5)


@pytest.mark.parametrize('squads', ['aaa', 'ababab'])
def test_the_leader_hands_over_and_carries_a_load_across(tmp_path, squads):
    with Site(tmp_path, marked(speed=0.4), in_band, squads) as team:
        team.run_until(lambda: team.leader)
        order = team.client.submit('carry_parcel', ['near', 'east'], robot=team.leader)
        assert_undisturbed(team, order)
        assert 0.3 < team.fastest < 0.43


@pytest.mark.slow
def test_voters_cross_in_turn(tmp_path):
    with Site(tmp_path, marked(), in_band) as team:
        names = 'r1', 'r2', 'r3'
        assert_undisturbed(
            team, *(team.client.submit('go_to', ['east', 'near'], robot=x) for x in names)
        )


@pytest.mark.slow
@pytest.mark.parametrize(
    ('kind', 'stops', 'seconds'),
    [
        ('hold', ['middle'], 40),
        ('carry_parcel', ['middle', 'west'], 0),
        ('carry_parcel', ['near', 'middle'], 0),
    ],
)
def test_a_robot_works_inside_and_comes_out(tmp_path, kind, stops, seconds):
    with Site(tmp_path, marked(), in_band) as team:
        assert_undisturbed(team, team.client.submit(kind, stops, duration_s=seconds))


def test_a_robot_comes_out_although_its_link_had_lasted_far_into_the_area(tmp_path):
    with Site(tmp_path, marked()) as team:
        team.simulation.radios.marks = ()
        order = team.client.submit('hold', ['middle'], duration_s=15)
        team.run_until(lambda: team.pose('r1').x > 8.7)
        team.run(4)
        team.is_dead = in_band
        assert_undisturbed(team, order)


@pytest.mark.slow
def test_a_robot_comes_out_before_its_lease_ends(tmp_path):
    with Site(tmp_path, marked(max_silence_s=50), in_band) as team:
        assert_undisturbed(team, team.client.submit('hold', ['middle'], duration_s=50))


@pytest.mark.slow
@pytest.mark.parametrize('squads', ['aaa', 'ababab'])
def test_a_load_rides_a_lift_that_has_no_radio_even_with_open_doors(tmp_path, squads):
    with Site(tmp_path, HOUSE, in_cabin, squads) as team:
        assert_undisturbed(team, team.client.submit('carry_parcel', ['near', 'room']))


@pytest.mark.parametrize('squads', ['aaaaa', pytest.param('abbcc', marks=pytest.mark.slow)])
def test_work_is_taken_from_a_crossing_robot_only_after_its_lease(tmp_path, squads):
    with Site(tmp_path, marked(max_silence_s=40), in_band, squads) as team:
        order = team.client.submit('hold', ['middle'], duration_s=100)
        team.run_until(lambda: team.is_offline('r1'))
        team.cut.add('r1')
        team.gap(8, team.leader)
        robot = team.simulation.robots['r1']
        team.run_until(lambda: team.task(order).attempt > 1 or not team.task(order).crew, 50)
        assert team.offline_s['r1'] > 30
        assert not robot.coordinator.has_lease(robot.now().steady)


@pytest.mark.slow
def test_an_overdue_robot_is_named_although_its_teammates_have_restarted(tmp_path):
    with Site(tmp_path, marked(max_silence_s=60), in_band) as team:
        team.client.submit('hold', ['middle'], duration_s=100, robot='r1')
        team.run_until(lambda: team.is_offline('r1'))
        team.cut.add('r1')
        team.run(25)
        for name in 'r2', 'r3':
            team.switch_off(name)
            team.switch_on(name)
        team.run(40)
        assert 'r1' in team.simulation.ledger.duty.crossings
        assert [one.subject for one in team.alerts('robot_down')] == ['r1']


def test_a_voter_stays_out_if_the_rest_would_be_no_majority(tmp_path):
    with Site(tmp_path, marked(), in_band) as team:
        team.run(3)
        team.switch_off('r3')
        order = team.client.submit('go_to', ['east'], robot='r1')
        team.run_until(lambda: team.leader and team.alerts('robot_stuck'), 70)
        assert not team.offline_s
        team.switch_on('r3')
        team.finish(order)
