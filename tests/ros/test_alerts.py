# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Alerts end when their cause does, for clients that stay connected or come late."""

from __future__ import annotations

from typing import Any

import pytest
from lone_body import Body
from muster_msgs.msg import RobotStatus
from wire import RobotProcesses, Wire

from muster.client.errors import NoTeamError
from muster.client.ros import observer as observer_module
from muster.client.ros.observer import TeamObserver
from muster.client.ros.team_link import TeamLink
from muster.core.alerts import Cause, Subject
from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy
from muster.dashboard.web.document import TeamDocument
from muster.ros.base import names, qos
from muster.ros.base.event_log import EventLog

pytestmark = [pytest.mark.ros]


class Client:
    """An observer and the dashboard's page, with a steady clock that the test sets."""

    def __init__(self, wire: Wire) -> None:
        self.now = 1000.0
        self.wire = wire
        self.observer = TeamObserver(wire.node)
        self.observer.clock = self.monotonic
        self._page = TeamDocument(lambda team: None)
        self.observer.hear_records(self._page.hear)
        self._publishers: dict[str, Any] = {}

    def monotonic(self) -> float:
        return self.now

    @property
    def alerts(self) -> set[tuple[str, str]]:
        """The robot and code of each, which the page must agree with."""
        self.observer.check_alerts()
        shown = self._page.write(self.observer)['alerts']
        assert {(x['robot'], x['kind']) for x in shown.values()} == set(self.observer.alerts)
        return set(self.observer.alerts)

    def publish(self, topic: str, message: Any) -> None:
        if topic not in self._publishers:
            create = self.wire.node.create_publisher
            self._publishers[topic] = create(type(message), topic, qos.ALERTS)
        self._publishers[topic].publish(message)

    def report(self, robot: str, **fields: Any) -> None:
        """Have a robot's status arrive now."""
        self.publish(f'/{robot}/{names.STATUS}', RobotStatus(robot=robot, squad='alpha', **fields))
        self.wire.until(lambda: self.observer.heard_at.get(robot) == self.now, 'the status')


@pytest.fixture
def client(wire: Wire, monkeypatch: pytest.MonkeyPatch) -> Client:
    made = Client(wire)
    monkeypatch.setattr(observer_module, 'time', made)
    return made


def test_a_restart_ends_every_alert_of_the_former_process(client: Client, wire: Wire) -> None:
    first, other = EventLog(wire.node, 'r1'), EventLog(wire.node, 'r2')
    for log, code in ((first, 'storage_failed'), (first, 'internal_error'), (other, 'no_leader')):
        log.warn(Warn(code, True, 'it is so'))
    wire.until(lambda: len(client.alerts) == 3, 'the alerts')
    EventLog(wire.node, 'r1').warn(Warn('log_replaced', True, 'it is so'))
    wire.until(lambda: ('r1', 'log_replaced') in client.alerts, 'the new process')
    assert client.alerts == {('r1', 'log_replaced'), ('r2', 'no_leader')}


def test_the_alerts_of_a_lost_leader_end_and_return_with_it(client: Client, wire: Wire) -> None:
    EventLog(wire.node, 'r1').warn(Warn('floor_blocked', True, 'it is so'))
    wire.until(lambda: client.alerts, 'the alert')
    client.report('r1', process_id=1)
    client.now += 9.0
    assert client.alerts == {('r1', 'floor_blocked')}
    client.now += 2.0
    assert client.alerts == set()
    client.report('r1', process_id=1)
    assert client.alerts == {('r1', 'floor_blocked')}


def test_a_robot_that_waits_to_join_has_its_alert_while_it_runs(
    client: Client, wire: Wire
) -> None:
    status = wire.node.create_publisher(RobotStatus, f'/r1/{names.STATUS}', qos.STATE)
    EventLog(wire.node, 'r1').warn(Warn('not_admitted', True, 'it is so'))
    wire.until(lambda: client.alerts, 'the alert')
    client.now += 60.0
    assert client.alerts == {('r1', 'not_admitted')}
    wire.node.destroy_publisher(status)
    wire.until(lambda: not client.alerts, 'the end of the alert')


def test_an_alert_that_comes_and_goes_does_not_hide_a_lasting_one(wire: Wire) -> None:
    log = EventLog(wire.node, 'r1')
    log.warn(Warn('cost_failed', True, 'it is so'))
    for turn in range(2 * qos.ALERTS.depth):
        log.warn(Warn('off_roadmap', turn % 2 == 0, 'it is so'))
    log.warn(Warn('no_leader', True, 'it is so'))
    late = TeamObserver(wire.node)
    wire.until(lambda: ('r1', 'no_leader') in late.alerts, 'the newest alert')
    assert set(late.alerts) == {('r1', 'cost_failed'), ('r1', 'no_leader')}


def test_a_late_client_gets_the_remedies_of_every_robot(wire: Wire) -> None:
    remedies = {x: (Remedy('Go on', 'resume_robot', {'robot': x}),) for x in ('r1', 'r2')}
    logs = [EventLog(wire.node, robot) for robot in remedies]
    for log in logs:
        log.warn(Warn('drifted', True, 'it is so', remedies=remedies[log.robot]))
    late = TeamObserver(wire.node)
    wire.until(lambda: {x: late.remedies(x, 'drifted') for x in remedies} == remedies, 'both')
    logs[0].warn(Warn('drifted', True, 'it is otherwise'))
    wire.until(lambda: not late.remedies('r1', 'drifted'), 'their end')


def test_a_door_that_two_robots_report_is_one_alert_with_its_first_start(wire: Wire) -> None:
    gate, lift = Cause(Subject('door', 'gate'), 'silent'), Cause(Subject('lift', 'up'), 'silent')
    first, second = EventLog(wire.node, 'r1'), EventLog(wire.node, 'r2')
    for log, causes in ((first, [gate]), (second, [gate]), (first, [gate, lift])):
        log.warn(Warn.about('building_unknown', causes))
    late = TeamObserver(wire.node)

    def shown() -> list[tuple[str, str]]:
        return [(one.subject, one.robot) for one in late.active_alerts()]

    wire.until(lambda: len(late.alerts) == 2 and shown() == [('gate', 'r1'), ('up', 'r1')], 'both')
    first.warn(Warn.about('building_unknown', []))
    wire.until(lambda: shown() == [('gate', 'r2')], 'the door alone')


def follow(client: Client, seconds: int, **leaders: str) -> set[tuple[str, str]]:
    """Have robots report leases from these leaders; returns all alerts that were seen."""
    for robot in leaders:
        EventLog(client.wire.node, robot)
    seen = set()
    for _ in range(seconds):
        client.now += 1.0
        for robot, leader in leaders.items():
            client.report(robot, leader=leader, lease_remaining_s=3.0)
        seen |= client.alerts
    return seen


def test_two_teams_are_noticed_until_one_has_stopped(client: Client) -> None:
    follow(client, 10, r1='r1', r2='r2', r3='r2')
    assert client.alerts == {('', 'two_teams')}
    assert 'r1 leads r1; r2 leads r2, r3' in client.observer.alerts['', 'two_teams'].detail
    follow(client, 6, r1='r1')
    assert client.alerts == set()


def test_a_change_of_leader_is_not_two_teams(client: Client) -> None:
    seen = follow(client, 2, r1='r1', r2='r1', r3='r1')
    seen |= follow(client, 3, r1='r1', r2='r2', r3='r2')
    seen |= follow(client, 12, r2='r2', r3='r2')
    assert seen == set()


def test_a_real_robot_without_a_majority_and_its_restart(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body]
) -> None:
    archive = robots.data / 'r1' / 'archive.sqlite3'
    archive.parent.mkdir(parents=True)
    archive.write_bytes(bytes(range(256)) * 16)
    connected = TeamObserver(wire.node)
    robots.start('r1')
    wire.until(lambda: ('r1', 'archive_failed') in connected.alerts, 'the alert')
    wire.until(lambda: 'r1' in connected.robots, 'its status')
    with TeamLink({}) as link:
        assert link.session.spin_until(lambda: 'r1' in link.observer.robots, 60.0)
        with pytest.raises(NoTeamError, match=r'no majority: robots are there \(r1\)'):
            link.find_team(0.2)
    robots.kill('r1')
    archive.unlink()
    robots.start('r1')
    wire.until(lambda: connected.robots['r1'].incarnation == 2, 'the next process')
    wire.until(lambda: ('r1', 'archive_failed') not in connected.alerts, 'its end')
