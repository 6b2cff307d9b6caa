# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The banners that a client computes from what it hears of a team in virtual time."""

import contextlib
from types import SimpleNamespace

import pytest

from muster.client import OutcomeUnknownError
from muster.client.jobs.alerts import active_alerts
from muster.core.coordinator.base.views import Controls
from muster.dashboard.banners import banners_of
from muster.testing import VirtualTeam


class Watched:
    def __init__(self, team):
        self.team, self.client = team, team.client
        self.observer, self.records = team._link.observer, []
        self.observer.hear_records(self.records.append)
        self.follower = next(x for x in sorted(self.client.status().robots) if x != team.leader)

    def banners(self, seconds=1.0, records=None):
        self.team.run(seconds)
        self.observer.look()
        records = self.records if records is None else records
        return {x.kind: x for x in banners_of(self.observer, self.observer.controls, records)}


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
    assert watched.banners(records=[])['stop'].robots == stop.robots
    watched.client.release_estop()
    assert not watched.banners()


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
    heard, alerts = SimpleNamespace(team=None, robots=robots), active_alerts(watched.observer)
    stop, majority = banners_of(heard, Controls(), watched.records, alerts)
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
