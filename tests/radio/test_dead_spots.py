# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Nobody follows a robot into an unmarked dead spot, and it walks back if the files allow."""

import pytest
from tests.radio.sites import HALL, Site, in_band, places


def walk_in(team, robot='r1'):
    order = team.client.submit('go_to', ['east'], robot='' if robot == 'r1' else robot)
    team.run_until(lambda: team.is_offline(robot))
    return order


@pytest.mark.parametrize('senses', [False, True])
def test_nobody_is_sent_after_a_silent_robot(tmp_path, senses):
    with Site(tmp_path, is_dead=in_band, senses=senses) as team:
        walk_in(team)
        team.run(45)
        assert set(team.offline_s) == {'r1'} and team.fastest < 0.05
        assert 'middle' in team.alerts('dead_spot')[0].text
        assert team.alerts('dead_spot')[0].involved == ('r1',)
        team.finish(team.client.submit('go_to', ['south']))


@pytest.mark.parametrize(('squads', 'leads'), [('aaa', False), ('aaa', True), ('ababab', False)])
def test_a_robot_retreats_slowly_and_the_spot_is_closed(tmp_path, squads, leads):
    with Site(tmp_path, is_dead=in_band, squads=squads, retreat_m=4) as team:
        team.run_until(lambda: team.leader)
        robot = team.leader if leads else 'r1'
        walk_in(team, robot)
        team.run(35)
        assert set(team.offline_s) == {robot} and team.offline_s[robot] < 15
        assert 0.1 < team.fastest < 0.33
        (spot,) = team.alerts('dead_spot')
        assert not spot.involved, 'it is no part of a later silence of that robot'


@pytest.mark.slow
def test_the_lack_of_a_leader_is_not_taken_for_a_dead_spot(tmp_path):
    with Site(tmp_path, squads='aaaaa', retreat_m=4) as team:
        order = team.client.submit('go_to', ['east'])
        team.run_until(lambda: team.pose('r1').x > 7)
        team.gap(9, 'r3', 'r4', 'r5')
        assert team.pose('r1').x < 7.5
        team.finish(order, timeout=30)
        assert not team.count('lane_blocked')


def test_a_retreat_ends_well_before_the_place_of_the_last_answer(tmp_path):
    with Site(tmp_path, is_dead=in_band, retreat_m=4) as team:
        walk_in(team)
        team.is_dead = lambda at: at.x > 6.3
        team.run_until(lambda: not team.is_offline('r1'), 20)
        assert team.offline_s['r1'] > 5


@pytest.mark.slow
def test_a_team_of_two_finds_the_spot_that_takes_its_leader(tmp_path):
    with Site(tmp_path, is_dead=in_band, squads='aa', retreat_m=4) as team:
        walk_in(team)
        team.run(40)
        assert team.alerts('dead_spot') and not team.is_offline('r1')


def test_a_retreat_is_no_longer_than_the_file_says(tmp_path):
    with Site(tmp_path, is_dead=in_band, retreat_m=0.5) as team:
        walk_in(team)
        team.run(3.5)
        deepest = team.pose('r1').x
        team.run(15)
        assert 0.2 < deepest - team.pose('r1').x < 0.65


@pytest.mark.slow
def test_a_load_is_carried_round_a_dead_spot(tmp_path):
    world = HALL | {
        'places': HALL['places'] | places(a=(3, 5), b=(14, 5)),
        'lanes': [*HALL['lanes'], ['near', 'a'], ['a', 'b'], ['b', 'east']],
    }
    with Site(tmp_path, world, lambda at: in_band(at) and at.y < 2, retreat_m=4) as team:
        order = team.client.submit('carry_parcel', ['near', 'east'])
        team.finish(order)
        assert team.offline_s['r1'] > 5
        assert (team.task(order).attempt, team.count('parcel_left')) == (1, 0)


@pytest.mark.slow
def test_a_spot_is_forgotten_when_its_coverage_has_returned(tmp_path):
    with Site(tmp_path, is_dead=in_band, retreat_m=4) as team:
        order = walk_in(team)
        team.run(20)
        assert team.alerts('dead_spot')
        team.is_dead = lambda at: False
        team.finish(order, timeout=200)
        assert not team.alerts('dead_spot')


def test_cleared_floor_stays_held_while_its_robot_may_retreat(tmp_path):
    with Site(tmp_path, is_dead=in_band, retreat_m=4) as team:
        walk_in(team)
        team.cut.add('r1')
        team.run(3)
        team.client.clear_floor('r1')
        team.run(22)
        assert 'r1' in team.simulation.ledger.floor
        team.switch_off('r1')
        team.move('r1', (9, 5))
        team.run(15)
        assert 'r1' not in team.simulation.ledger.floor


def test_nobody_is_asked_to_clear_a_floor_a_second_time(tmp_path):
    def offered():
        remedies = (x for one in team.client.incidents() for x in one.remedies)
        return any(one.operation == 'clear_floor' for one in remedies)

    with Site(tmp_path, is_dead=in_band, retreat_m=10) as team:
        walk_in(team)
        team.cut_power('r1')
        team.run_until(offered)
        team.move('r1', (17, 5))
        team.client.clear_floor('r1')
        team.run(2)
        assert 'r1' in team.simulation.ledger.floor
        assert not offered()


def test_the_checker_knows_where_a_robot_fell_silent_that_was_carried_off_at_once(tmp_path):
    with Site(tmp_path) as team:
        team.simulation.shared.network.out_of_reach.clear()  # It makes all robots count as absent.
        team.client.submit('go_to', ['east'], robot='r1')
        team.run_until(lambda: team.pose('r1').x > 7)
        team.cut_power('r1')
        team.move('r1', (17, 5))
        team.run_until(lambda: team.alerts('dead_spot'))
        team.run(2)


@pytest.mark.parametrize('squads', ['aaa', pytest.param('aaabb', marks=pytest.mark.slow)])
def test_the_load_of_a_robot_whose_radio_has_died_is_fetched(tmp_path, squads):
    with Site(tmp_path, squads=squads, senses=True, load_wait_s=10) as team:
        order = team.client.submit('carry_parcel', ['near', 'east'])
        team.run_until(lambda: team.pose('r1').x > 7)
        team.cut.add('r1')
        team.finish(order)
        assert team.pose('r1').x < 10 and team.task(order).loads[-1].robot != 'r1'


@pytest.mark.slow
def test_nobody_follows_a_robot_that_falls_silent_while_it_fetches_a_load(tmp_path):
    with Site(tmp_path, is_dead=in_band, squads='aaaaa', senses=True, load_wait_s=10) as team:
        team.client.submit('carry_parcel', ['near', 'east'])
        team.run_until(lambda: team.is_offline('r1'))
        for _ in range(3):
            team.client.submit('go_to', ['middle'])
        team.run(100)
        assert len(team.offline_s) == 2 and team.leader


def test_a_silent_robot_does_not_close_the_aisle_behind_a_wall(tmp_path):
    world = HALL | {
        'places': HALL['places'] | places(a=(3, 2), b=(8, 2)),
        'lanes': [*HALL['lanes'], ['near', 'a'], ['a', 'b']],
        'walls': [{'start': [4, 1], 'end': [13, 1]}],
    }
    with Site(tmp_path, world, lambda at: in_band(at) and at.y < 1) as team:
        walk_in(team)
        team.finish(team.client.submit('go_to', ['b']), timeout=60)
        assert set(team.offline_s) == {'r1'}
