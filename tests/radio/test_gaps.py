# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A gap suspends work, and the team waits for as long as that is worth it."""

import pytest
from tests.radio.sites import HALL, Site


def carrying(team):
    order = team.client.submit('carry_parcel', ['near', 'east'])
    team.run_until(lambda: team.pose('r1').x > 6.5)
    return order


def holding(team, seconds=20, **options):
    order = team.client.submit('hold', ['near'], duration_s=seconds, **options)
    team.run(13)
    return order


@pytest.mark.parametrize(
    ('squads', 'cut'), [('aaa', ['r1']), ('abbcc', ['r1']), ('aaa', ['r1', 'r2'])]
)
def test_a_load_stays_in_the_hands_through_a_gap(tmp_path, squads, cut):
    with Site(tmp_path, squads=squads) as team:
        order = carrying(team)
        team.gap(8, *cut)
        stood_at = team.pose('r1').x
        team.gap(6, *cut)
        assert team.pose('r1').x == pytest.approx(stood_at, abs=0.05)
        team.finish(order)
        assert team.count('lease_lapsed')
        assert (team.task(order).attempt, team.count('parcel_left')) == (1, 0)


def test_work_on_the_spot_resumes_and_the_gap_does_not_count_as_work(tmp_path):
    with Site(tmp_path) as team:
        order = holding(team)
        team.gap(20, 'r1')
        back_at = team.now
        team.finish(order)
        assert team.task(order).attempt == 1
        assert 4 < team.now - back_at < 15


@pytest.mark.slow
def test_queued_work_goes_at_once_and_begun_work_at_the_limit_whoever_leads(tmp_path):
    with Site(tmp_path, squads='aaaaa', work_wait_s=20) as team:
        order = holding(team, 60)
        queued = team.client.submit('hold', ['near'], robot='r1')
        team.run_until(lambda: team.task(queued).crew == ('r1',))
        team.cut.add('r1')
        team.run(8)
        assert not team.task(queued).crew
        team.gap(9, team.leader)
        assert team.task(order).crew == ('r1',)
        team.run(9)
        assert team.task(order).crew != ('r1',)


def test_a_robot_that_only_walks_loses_its_task_at_once_and_does_not_resume_it(tmp_path):
    with Site(tmp_path, dead_spot_m=0) as team:
        order = team.client.submit('go_to', ['east'])
        team.run_until(lambda: team.pose('r1').x > 4)
        team.gap(6, 'r1')
        assert team.task(order).attempt == 2
        body = team.simulation.robots['r1'].body
        stop = body.stop  # On a robot, the stop travels as a message, and the lease does not.
        body.stop = lambda effect: team.simulation.agenda.after(1.0, lambda: stop(effect))
        team.finish(order)


def test_nobody_waits_for_a_process_that_has_ended(tmp_path):
    with Site(tmp_path) as team:
        order = holding(team)
        team.simulation.robots['r1'].crash()
        team.run(6)
        assert team.task(order).crew != ('r1',)


@pytest.mark.slow
def test_a_robot_gives_its_load_up_when_the_team_stops_waiting(tmp_path):
    with Site(tmp_path, load_wait_s=10) as team:
        order = carrying(team)
        team.cut.add('r1')
        team.run_until(lambda: team.task(order).crew != ('r1',), 15)
        team.run(1)
        assert team.simulation.robots['r1'].body.work is None
        team.cut.clear()
        team.finish(order)
        assert team.count('parcel_left') == 1


@pytest.mark.slow
def test_repeated_restarts_raise_an_alert(tmp_path):
    with Site(tmp_path, work_wait_s=0) as team:
        order = holding(team, robot='r1')
        for _ in range(3):
            assert not team.alerts('task_keeps_restarting')
            team.gap(6, 'r1')
            team.run(5)
        assert order.id in team.alerts('task_keeps_restarting')[0].text
        team.finish(order)
        team.run_until(lambda: not team.alerts('task_keeps_restarting'), 5)


@pytest.mark.slow
@pytest.mark.parametrize('robot', ['r1', 'r2'])
def test_a_pair_keeps_its_load_while_one_of_them_has_no_radio(tmp_path, robot):
    beam = {'name': 'beam', 'place': 'near', 'size': [2.2, 0.12, 0.12], 'carriers': 2}
    with Site(tmp_path, HALL | {'parcels': [beam]}, retreat_m=4) as team:
        team.client.pause_robot('r3')
        order = team.client.submit(
            'carry_together', ['near', 'east'], robots_needed=2, parameters={'parcel': 'beam'}
        )
        team.run_until(lambda: team.pose(robot).x > 7)
        team.gap(25, robot)
        team.finish(order)
        assert team.count('lease_lapsed')
        assert (team.task(order).attempt, team.count('parcel_left')) == (1, 0)
