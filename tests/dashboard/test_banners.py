# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The banners that a client computes from what it hears of a team in virtual time."""

import contextlib
from functools import partial
from itertools import permutations

import pytest

from muster.client import OutcomeUnknownError, RefusedError
from muster.client.incidents import incidents_of
from muster.dashboard.banners import banners_of
from muster.invariants.record import Record
from muster.testing import VirtualTeam

from .known_team import known


class Watched:
    def __init__(self, team):
        self.team, self.client = team, team.client
        self.observer = team._link.observer
        self.follower = next(x for x in sorted(self.client.status().robots) if x != team.leader)

    def banners(self, seconds=1.0):
        self.team.run(seconds)
        self.observer.look()
        return {x.kind: x for x in banners_of(self.observer)}

    def estop(self):
        with contextlib.suppress(OutcomeUnknownError):
            self.client.estop()

    def lose_majority(self):
        leader = self.team.leader
        absent = tuple(sorted((leader, min(self.observer.robots.keys() - {leader}))))
        for robot in absent:
            self.team.cut_power(robot)
        return absent


@pytest.fixture
def watched():
    with VirtualTeam('trio', seed=1) as team:
        yield Watched(team)


def test_a_stop_shows_who_and_when_until_it_is_released(watched):
    assert not watched.banners()
    began = watched.team.now
    watched.client.estop()
    stop = watched.banners(15.0)['stop']
    assert (stop.is_committed, stop.unconfirmed, len(stop.robots)) == (True, (), 3)
    assert stop.by
    assert stop.since == pytest.approx(began, abs=1.0)
    watched.observer.onsets.clear()
    assert watched.banners()['stop'].robots == stop.robots
    watched.client.release_estop()
    assert not watched.banners()


@pytest.mark.parametrize('step_s', [-600.0, 600.0])
def test_a_release_ends_a_stop_however_team_time_was_set_between_them(watched, step_s):
    client, robot = watched.client, watched.follower
    client.estop(robot)
    assert watched.banners()['stop'].robots == (robot,)
    client.set_time(watched.team.now + step_s)
    client.release_estop(robot)
    watched.team.inject('sensor_dropout', robot)
    assert not watched.banners(3.0)
    client.set_time(watched.team.now + step_s)
    began = watched.team.now
    client.estop(robot)
    stop = watched.banners()['stop']
    assert (stop.unconfirmed, stop.since) == ((), pytest.approx(began, abs=1.0))


def test_past_events_of_one_robot_count_in_the_order_in_which_it_told_them():
    told = partial(Record, steady=0.0, robot='r1', subject='r1', incarnation=2)
    first = told(kind='robot_stopped', at=900.0, sequence=3)
    second = told(kind='robot_stopped', at=300.0, sequence=8)
    for order in permutations((first, second)):
        state = known()
        state.recall(order)
        assert [one.sequence for one in state.onsets.values()] == [8]


def test_a_stop_names_the_robot_that_has_not_confirmed_it(watched):
    watched.team.cut_power(watched.follower)
    with contextlib.suppress(OutcomeUnknownError):
        watched.client.estop()
    stop = watched.banners()['stop']
    assert (stop.is_committed, stop.unconfirmed) == (True, (watched.follower,))


def test_a_stop_without_a_majority_is_not_committed(watched):
    absent = tuple(sorted((watched.team.leader, watched.follower)))
    for robot in absent:
        watched.team.cut_power(robot)
    with contextlib.suppress(OutcomeUnknownError):
        watched.client.estop()
    stop = watched.banners()['stop']
    assert (stop.is_committed, stop.unconfirmed) == (False, absent)


def test_a_client_that_has_heard_no_leader_names_the_absent_robots_too(watched):
    absent = tuple(sorted((watched.team.leader, watched.follower)))
    for robot in absent:
        watched.team.cut_power(robot)
    with contextlib.suppress(OutcomeUnknownError):
        watched.client.estop()
    watched.banners(15.0)
    robots = {name: x for name, x in watched.observer.robots.items() if name not in absent}
    newcomer = known(robots=robots)
    newcomer.recall(watched.observer.onsets.values())
    stop, majority = banners_of(newcomer, (), watched.observer.active_alerts())
    assert (stop.is_committed, stop.unconfirmed) == (False, absent)
    assert (majority.kind, majority.robots) == ('majority', absent)
    assert stop.since < majority.since < stop.since + 15.0


def test_a_stop_does_not_hide_a_fall(watched):
    watched.team.inject('torque_loss', watched.follower)
    assert watched.banners()['fall'].robots == (watched.follower,)
    watched.client.estop()
    banners = watched.banners()
    assert banners['fall'].robots == (watched.follower,)
    assert banners['fall'].since is not None
    assert banners['stop'].unconfirmed == ()


def test_a_pause_shows_who_and_when(watched):
    watched.client.pause()
    pause = watched.banners()['pause']
    assert pause.by
    assert pause.since is not None
    watched.client.resume()
    assert not watched.banners()


def test_a_stop_is_not_confirmed_by_the_last_report_of_a_silent_robot(watched):
    watched.client.estop()
    assert watched.banners()['stop'].unconfirmed == ()
    absent = watched.lose_majority()
    for _ in range(8):
        banners = watched.banners(5.0)
        assert banners.keys() == {'stop', 'majority'}
        assert banners['stop'].unconfirmed == absent


def test_an_evacuation_stays_as_last_heard_while_the_majority_is_lost(watched):
    watched.client.evacuate()
    assert watched.banners()['evacuation'].as_of is None
    lost_at = watched.team.now
    watched.lose_majority()
    for _ in range(8):
        banners = watched.banners(5.0)
        assert banners.keys() == {'evacuation', 'majority'}
        assert banners['evacuation'].as_of == pytest.approx(lost_at, abs=0.1)


def test_a_stop_during_an_evacuation_is_no_critical_incident(watched):
    watched.client.evacuate()
    watched.team.run(1.0)
    watched.client.estop()
    for _ in range(12):
        assert watched.banners(5.0).keys() == {'stop', 'evacuation'}
        assert [(x.cause, x.priority) for x in incidents_of(watched.observer)] == [
            ('team_stopped', 'high')
        ]


def test_a_dead_robot_leaves_the_stop_unconfirmed_until_its_floor_is_cleared(watched):
    watched.team.cut_power(watched.follower)
    watched.estop()
    assert watched.banners(20.0)['stop'].unconfirmed == (watched.follower,)
    watched.client.clear_floor(watched.follower)
    stop = watched.banners(6.0)['stop']
    assert (stop.unconfirmed, len(stop.robots)) == ((), 2)
    watched.client.release_estop(*stop.robots)
    assert not watched.banners()


def test_a_missed_release_does_not_leave_a_fallen_robot_stopped(watched):
    watched.team.inject('torque_loss', watched.follower)
    watched.client.estop()
    assert watched.banners()['stop'].unconfirmed == ()
    told = dict(watched.observer.onsets)
    watched.client.release_estop()
    watched.team.run(10.0)
    watched.observer.onsets = told
    assert watched.banners(0.0).keys() == {'fall'}


@pytest.mark.parametrize('robots', [(), ('g1_2',)])
def test_a_taken_robot_is_not_given_back_under_a_stop(watched, robots):
    client = watched.client
    client.perform('take_control', robot='g1_2')
    client.estop(*robots)
    with pytest.raises(RefusedError, match='emergency stop'):
        client.answer_help('g1_2', 'retry')
    client.release_estop(*robots)
    watched.team.run(1.0)
    client.answer_help('g1_2', 'retry')
    watched.team.run(1.0)
    assert not client.status().help


def test_the_incidents_of_a_lost_leader_stay_as_they_were_and_are_stale(watched):
    watched.client.evacuate()
    watched.client.estop()
    watched.banners(20.0)
    watched.lose_majority()
    watched.banners(20.0)
    found = {x.cause: x.is_stale for x in incidents_of(watched.observer)}
    assert found == {'team_stopped': True, 'no_leader': False}
