# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Two teams in one DDS domain, kept apart by their namespaces alone: all their names are equal."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from lone_body import Body
from muster_msgs.msg import Stop, TaskRequest, TaskSpec
from wire import PATIENCE_S, RobotProcesses, Wire

from muster.client.exits import NoTeamError
from muster.client.ros.brakes import Brakes, Pull
from muster.client.ros.inquiry import Inquiry
from muster.client.ros.team_link import TeamLink
from muster.core.types import Pose2D
from muster.dashboard.recording.listener import TOLD, Listener

pytestmark = [pytest.mark.ros, pytest.mark.team]


@pytest.fixture
def away(domain: None) -> Iterator[Wire]:
    """Hears the team in `/site_b`."""
    observer = Wire(['r1'], '/site_b/operators')
    yield observer
    observer.close()


@pytest.fixture
def robots_away(team_file: Path, tmp_path: Path, domain: None) -> Iterator[RobotProcesses]:
    folder = tmp_path / 'away'
    folder.mkdir()
    with RobotProcesses(team_file, folder) as processes:
        yield processes


def test_what_one_team_is_told_the_other_does_not_hear(
    robots: RobotProcesses, robots_away: RobotProcesses, wire: Wire, away: Wire
) -> None:
    body, body_away = (Body(one.node, 'r1', Pose2D(0.0, 0.0)) for one in (wire, away))
    robots.only('r1')
    robots.start('r1')
    robots_away.start('r1', '-r', '__ns:=/site_b/r1')

    def until(condition: object, what: str) -> None:
        wire.until(lambda: away.listen() or condition(), what)

    def is_ready(one: Wire) -> bool:
        is_heard = one.team is not None and 'r1' in one.status
        return is_heard and one.team.has_quorum and one.team.robots[0].is_fit

    until(lambda: is_ready(wire), 'the team')
    until(lambda: is_ready(away), 'the other team')
    processes = (wire.status['r1'].process_id, away.status['r1'].process_id)
    assert processes == (robots.pid('r1'), robots_away.pid('r1'))

    spec = TaskSpec(kind='go_to', stops=[Stop(place='east')], robots_needed=1, exclusive=True)
    away.ask(TaskRequest(request_id='there', operation=TaskRequest.SUBMIT, spec=spec))
    until(lambda: body_away.pose.x > 0.5, 'the robot that was asked goes')
    assert not body.is_moving and body.pose.x == 0.0
    assert not wire.responses and 'task_submitted' not in wire.kinds()
    assert wire.tasks is None or not wire.tasks.tasks

    until(lambda: away.tasks is not None and away.tasks.tasks, 'the task in the list')
    (task_id,) = (task.id for task in away.tasks.tasks)
    inquiry = Inquiry(wire.node, task_id)
    until(inquiry.is_over, 'an answer')
    assert inquiry.robots == ('/r1/explain_task',)
    assert not inquiry.answer.found, 'the other team has a task of that name'

    brakes = Brakes(wire.node)
    until(lambda: brakes.look() or 'r1' in brakes.robots, 'the brake')
    assert not [robot for robot in brakes.robots if 'site_b' in robot]
    pull = Pull(brakes, is_pulled=True, by='alice')
    until(lambda: pull.ask(['r1']) or pull.done, 'stopped')
    went = body_away.pose.x
    until(lambda: body_away.pose.x > went + 0.5, 'the other robot goes on')

    listener = Listener(away.node, TOLD, lambda channel, data: None)
    listener.look()
    assert {'/team/status', '/r1/status', '/diagnostics'} <= listener.topics.keys()
    assert not [topic for topic in listener.topics if 'site_b' in topic]


def test_operators_find_the_team_of_a_namespace(
    robots: RobotProcesses, monkeypatch: pytest.MonkeyPatch
) -> None:
    robots.only('r1')
    robots.start('r1', '-r', '__ns:=/site_b/r1')
    with TeamLink({'MUSTER_NAMESPACE': 'site_b'}) as link:
        assert link.find_team(PATIENCE_S).leader == 'r1'
    with TeamLink({}) as link:
        assert link.session.spin_until(lambda: bool(link.other_teams), PATIENCE_S)
        with pytest.raises(NoTeamError, match='MUSTER_NAMESPACE=/site_b'):
            link.find_team(0.1)


def test_a_robot_must_be_where_its_peers_look_for_it(robots: RobotProcesses) -> None:
    robots.start('r1', '-r', '__ns:=/site_b')
    assert robots.wait('r1') == os.EX_CONFIG
    assert '__ns:=/site_b/r1' in robots.log_file('r1').read_text()
