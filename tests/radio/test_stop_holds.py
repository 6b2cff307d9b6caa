# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Invariant I19 in virtual time: a stop reaches a robot that was absent, before it moves."""

import asyncio
import math

import pytest

from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.stop_relay import StopRelay
from muster.core.ledger.commands import FollowDuty
from muster.simulation.bodies.kinematic import KinematicBody

from .sites import Site


def estop(site, *robots, is_stopped=True):
    return asyncio.run(site.transport().estop(robots, is_stopped, 'eve'))


def stopped(site):
    return {name for name, one in site.simulation.robots.items() if one.body.is_stopped}


@pytest.mark.parametrize('squads', ['aaa', 'aaabbb'])
@pytest.mark.parametrize('absence', ['gap', 'reboot', 'new disk'])
def test_the_commit_alone_stops_an_absent_robot(tmp_path, monkeypatch, squads, absence):
    monkeypatch.setattr(StopRelay, 'heard', lambda *_: None)
    with Site(tmp_path, squads=squads) as site:
        robot = site.simulation.robots['r1']
        order = site.client.submit('go_to', ['middle'], robot='r1')
        site.run_until(lambda: site.pose('r1').x > 3)
        site.inject(
            'roaming', 'r1', severity=14, period_s=999
        ) if absence == 'gap' else site.switch_off('r1')
        site.run(8)
        report, before = estop(site), site.pose('r1')
        assert report.silent == ('r1',) and report.is_committed and 'r1' not in stopped(site)
        for disk in robot.disks.values() if absence == 'new disk' else ():
            disk.records.clear()
        site.run_until(lambda: robot.has_radio) if absence == 'gap' else site.switch_on('r1')
        site.run(12)
        assert len(stopped(site)) == len(squads)
        assert math.hypot(site.pose('r1').x - before.x, site.pose('r1').y - before.y) < 0.01
        site.client.release_estop('r1')
        site.finish(order)
        assert len(stopped(site)) == len(squads) - 1


def test_neither_lease_nor_floor_overtakes_a_stop_on_its_way_to_a_squad(tmp_path, monkeypatch):
    """The squad's ledger lags behind the team's, and no teammate's word arrives."""
    monkeypatch.setattr(StopRelay, 'heard', lambda *_: None)
    with Site(tmp_path, squads='aaabbb') as site:
        robots = site.simulation.robots
        robot = next(x for x in robots.values() if x.host.top_replica() is None)
        propose = Replica.propose

        def lagging(replica, key, command, *arguments, **options):
            if not isinstance(command, FollowDuty):
                propose(replica, key, command, *arguments, **options)

        monkeypatch.setattr(Replica, 'propose', lagging)
        robots[site.leader].hear_estop('eve/1', [robot.name], True)
        site.run(8)
        assert robot.coordinator.ledger.duty.stops is None
        assert not robot.coordinator.has_lease(robot.now().steady)
        assert stopped(site) == {robot.name}, 'the grant of floor has told it'


def test_a_stop_and_its_release_travel_without_a_leader(tmp_path):
    with Site(tmp_path, squads='aaaaa') as site:
        for name in ('r1', 'r3', 'r4', 'r5'):
            site.switch_off(name)
        site.run(3)
        assert estop(site, 'r1').is_committed is False
        site.switch_off('r2')
        site.switch_on('r2')
        site.run(1)
        site.switch_on('r1')
        site.run_until(lambda: stopped(site) == {'r1'}, 2)
        site.switch_off('r1')
        site.run(1)
        assert estop(site, 'r1', is_stopped=False).silent == ('r1',)
        site.switch_on('r1')
        site.run_until(lambda: not stopped(site), 2)
        assert not site.leader


def test_a_robot_that_missed_the_release_stops_nobody_and_the_talk_ends(tmp_path):
    with Site(tmp_path) as site:
        assert site.client.estop().is_committed
        site.switch_off('r1')
        assert estop(site, is_stopped=False).done == ('r2', 'r3')
        site.switch_on('r1')
        assert stopped(site) == {'r1'}
        site.run(5)
        assert not stopped(site) and site.count('robot_stopped') == 3

        def talk():
            hosts = (one.host for one in site.simulation.robots.values())
            return [x for host in hosts for x in host.talk_views() if x.kind == 'team.stops']

        before = talk()
        site.run(3)
        assert before and talk() == before


@pytest.mark.parametrize('squads', ['a', 'aaa', 'aaabbb'])
@pytest.mark.parametrize('is_at_work', [True, False])
def test_a_stopped_robot_wins_no_task_before_its_body_has_reported(
    tmp_path, monkeypatch, squads, is_at_work
):
    """On a real robot, the body's report of its fitness comes later than the stop."""
    with Site(tmp_path, squads=squads) as site:
        site.run(3)
        order = site.client.submit('go_to', ['middle']) if is_at_work else None
        site.run(3)
        attempt = site.client.task(order.id).attempt if order else 0
        with monkeypatch.context() as late:
            late.setattr(KinematicBody, 'unfit_reason', '')
            estop(site)
            order = order or site.client.submit('go_to', ['middle'])
            site.run(2)
            assert len(stopped(site)) == len(squads)
            robots = site.simulation.robots.values()
            assert not any(one.body.unfit_reason for one in robots)
            assert site.client.task(order.id).attempt == attempt
        site.client.release_estop()
        site.finish(order)
