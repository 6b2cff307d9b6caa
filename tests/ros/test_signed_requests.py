# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot process with and without `operators`: requests, stops and releases over DDS."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from lone_body import Body
from muster_msgs.msg import EstopRequest, EstopResponse, SignedRequest, Stop, TaskRequest, TaskSpec
from std_srvs.srv import SetBool
from test_trust import has_keys
from wire import PATIENCE_S, RobotProcesses, Wire

from muster.cli.arguments.options import account
from muster.client.exits import RefusedError
from muster.client.jobs.archive_reader import read_actions
from muster.client.ros.brakes import Brakes, Pull
from muster.client.ros.team_link import TeamLink
from muster.core.model_versions import RolloutPlan, Version
from muster.core.types import (
    Leave,
    Pause,
    Pose2D,
    SetEvacuation,
    SetPause,
    StartRollout,
    SteerRollout,
)
from muster.ros.base import names, qos
from muster.runtime.access.signers import UNSIGNED, Role, Signer, write_signers
from muster.runtime.access.signing_key import create_key

pytestmark = [pytest.mark.ros, pytest.mark.slow]


@pytest.fixture
def key_file(robots: RobotProcesses, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Starts a team of one in which this account is the operator alice."""
    path = tmp_path / 'alice.key'
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(path))
    signer = Signer(Role.OPERATOR, create_key(path, 'alice').public_key)
    write_signers(tmp_path / 'trio.operators', {'alice': signer})
    robots.only('r1')
    has_keys(robots.team_file)
    robots.team_file.write_text(f'{robots.team_file.read_text()}operators: trio.operators\n')
    robots.start('r1')
    return path


def pulled(wire: Wire, brakes: Brakes, *, is_pulled: bool, by: str) -> Pull:
    pull = Pull(brakes, is_pulled=is_pulled, by=by)
    wire.until(lambda: pull.ask(['r1']) or not pull.silent, 'an answer')
    return pull


def recorded(wire: Wire) -> list[tuple[str, str, bool]]:
    """Stops and releases, as r1 has told them."""
    events = [one for one in wire.events if one.kind in ('robot_stopped', 'robot_released')]
    assert all(one.robot == one.subject == 'r1' and one.sequence for one in events)
    data = [json.loads(one.data) for one in events]
    return [(one.kind, it['by'], it['is_verified']) for one, it in zip(events, data, strict=True)]


def call(wire: Wire, *, is_stopped: bool) -> SetBool.Response:
    client = wire.node.create_client(SetBool, '/r1/estop')
    return wire.call(client, SetBool.Request(data=is_stopped))


PLAN = RolloutPlan(ladder='walk', version=Version('v', ()))


def test_a_team_with_keys_takes_no_rollout_without_operators(robots: RobotProcesses) -> None:
    robots.only('r1')
    has_keys(robots.team_file)
    robots.start('r1')
    with TeamLink({}) as link:
        link.find_team(PATIENCE_S)
        for request in (StartRollout('a', PLAN), SteerRollout('b', 'walk', 'promote')):
            with pytest.raises(RefusedError, match='signature'):
                link.ask(request, PATIENCE_S, '')


def test_an_evacuation_starts_without_a_key_and_ends_only_with_one(key_file: Path) -> None:
    hidden = key_file.rename(key_file.with_suffix('.hidden'))
    with TeamLink({}) as link:
        link.find_team(PATIENCE_S)
        link.ask(SetEvacuation('start', True), PATIENCE_S, '')
        assert link.session.spin_until(lambda: link.observer.controls.is_evacuating, PATIENCE_S)
        plain = link.session.node.create_publisher(TaskRequest, names.TASK_REQUESTS, qos.REQUESTS)
        end = TaskRequest(request_id='alice/end', operation=TaskRequest.END_EVACUATION)
        reasons: list[str] = []
        link.observer.hear_responses(lambda response, robot: reasons.append(response.reason))
        assert link.session.spin_until(
            lambda: plain.publish(end) or link.session.spin(0.1) or UNSIGNED in reasons, PATIENCE_S
        )
        assert link.observer.controls.is_evacuating
        hidden.rename(key_file)
        link.ask(SetEvacuation('end', False), PATIENCE_S, '')
        assert link.session.spin_until(
            lambda: not link.observer.controls.is_evacuating, PATIENCE_S
        )


def test_only_signed_requests_count_and_only_once(key_file: Path, wire: Wire) -> None:
    Body(wire.node, 'r1', Pose2D(0.0, 0.0))
    heard: list[SignedRequest] = []
    with TeamLink({}) as link:
        link.find_team(PATIENCE_S)
        node = link.session.node
        node.create_subscription(SignedRequest, names.SIGNED_REQUESTS, heard.append, qos.REQUESTS)
        again = node.create_publisher(SignedRequest, names.SIGNED_REQUESTS, qos.REQUESTS)
        link.ask(SetPause(f'{account()}/hold', Pause.HOLDING), PATIENCE_S, '')
        link.ask(SetPause('resume', Pause.NONE), PATIENCE_S, '')
        with pytest.raises(RefusedError, match='alice has the role operator'):
            link.ask(Leave('leave', 'r1'), PATIENCE_S, '')
        with pytest.raises(RefusedError, match='this needs admin'):
            link.ask(StartRollout('rollout', PLAN), PATIENCE_S, '')

        answers: list[str] = []
        link.hear_responses(lambda response: answers.append(response.request_id))
        replayed = f'{account()}/hold'
        assert link.session.spin_until(
            lambda: again.publish(heard[0]) or link.session.spin(0.1) or replayed in answers,
            PATIENCE_S,
        )
        key_file.unlink()
        with pytest.raises(RefusedError, match='muster operators keygen'):
            link.ask(SetPause('keyless', Pause.HOLDING), PATIENCE_S, '')

    spec = TaskSpec(kind='go_to', stops=[Stop(place='east')])

    def unsigned() -> list[str]:
        wire.requests.publish(TaskRequest(request_id='alice/unsigned', spec=spec))
        return [one.reason for one in wire.responses if one.request_id == 'alice/unsigned']

    wire.until(unsigned, 'a refusal')
    assert set(unsigned()) == {UNSIGNED}
    wire.until(lambda: 'team_resumed' in wire.kinds(), 'the events')
    (pause,) = (one for one in wire.events if one.kind == 'team_paused')
    assert json.loads(pause.data)['by'] == 'alice'
    assert 'task_submitted' not in wire.kinds()


def test_anybody_stops_but_a_release_needs_a_fresh_signature(
    key_file: Path, robots: RobotProcesses, wire: Wire
) -> None:
    stopped = robots.data / 'r1' / 'stopped'
    sent: list[EstopRequest] = []
    answers: list[EstopResponse] = []
    wire.node.create_subscription(EstopRequest, names.TEAM_ESTOP, sent.append, qos.INBOX)
    wire.node.create_subscription(
        EstopResponse, names.TEAM_ESTOP_RESPONSES, answers.append, qos.INBOX
    )
    brakes = Brakes(wire.node)
    wire.until(lambda: 'r1' in wire.status, 'the robot')
    wire.until(lambda: wire.team is not None, 'a leader')
    assert pulled(wire, brakes, is_pulled=True, by='visitor').done == {'r1': ''}
    assert call(wire, is_stopped=False).message == UNSIGNED
    assert stopped.exists()
    assert pulled(wire, brakes, is_pulled=False, by=account()).done == {'r1': ''}
    assert not stopped.exists()
    assert call(wire, is_stopped=True).success
    wire.until(lambda: len(recorded(wire)) == 3, 'the events')
    assert recorded(wire) == [
        ('robot_stopped', 'visitor', False),
        ('robot_released', 'alice', True),
        ('robot_stopped', '', False),
    ]

    with TeamLink({}) as link:
        link.find_team(PATIENCE_S)
        actions = link.finish(read_actions(link, (), 10))
        archived = [(one.operation, one.by) for one in actions]
    assert archived == [('estop', 'visitor'), ('release', 'alice'), ('estop', '')]

    release = next(one for one in sent if one.signature)

    def is_refused(reason: str) -> bool:
        brakes.publisher.publish(release)
        return any(reason in one.message for one in answers)

    wire.until(lambda: is_refused('stopped again since'), 'a refusal of the replay')
    robots.stop('r1')
    robots.start('r1')
    wire.until(lambda: is_refused('stopped or restarted'), 'a refusal after the restart')
    key_file.unlink()
    assert 'keygen' in pulled(wire, brakes, is_pulled=False, by=account()).refused['r1']
    assert stopped.exists()


@pytest.mark.team
@pytest.mark.soak
def test_a_teammate_passes_a_release_on_only_if_it_was_signed(
    robots: RobotProcesses, wire: Wire, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'missing.key'))
    signer = Signer(Role.OPERATOR, create_key(tmp_path / 'alice.key', 'alice').public_key)
    write_signers(tmp_path / 'trio.operators', {'alice': signer})
    has_keys(robots.team_file)
    robots.team_file.write_text(f'{robots.team_file.read_text()}operators: trio.operators\n')
    robots.start('r1')
    brakes, stopped = Brakes(wire.node), robots.data / 'r2' / 'stopped'

    def tell_all(is_pulled: bool) -> Pull:
        pull = Pull(brakes, is_pulled=is_pulled, by=account(), is_for_all=True)
        wire.until(lambda: pull.ask(['r1']) or 'r1' not in pull.silent, 'an answer')
        return pull

    assert tell_all(True).is_committed is False
    assert 'r1' in tell_all(False).refused
    robots.start('r2')
    wire.until(stopped.exists, 'the stop that r2 has missed')
    robots.stop('r2')
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'alice.key'))
    assert 'r1' in tell_all(False).done
    robots.start('r2')
    wire.until(lambda: not stopped.exists(), 'the release that r2 has missed')


def test_a_stop_of_all_names_the_members_that_are_silent(
    robots: RobotProcesses, wire: Wire
) -> None:
    robots.start('r1')
    wire.until(lambda: 'r1' in wire.status, 'the robot')
    brakes = Brakes(wire.node)
    stop = Pull(brakes, is_pulled=True, by='bob', is_for_all=True)
    wire.until(lambda: stop.ask(()) or stop.done, 'an answer')
    assert stop.knows_roster and stop.silent == {'r2', 'r3'}
    assert pulled(wire, brakes, is_pulled=False, by='bob').done == {'r1': ''}
    wire.until(lambda: len(recorded(wire)) >= 2, 'the events')
    assert recorded(wire)[:2] == [
        ('robot_stopped', 'bob', False),
        ('robot_released', 'bob', False),
    ]


def test_a_recorder_of_the_signed_topic_does_not_make_a_team_require_keys(
    robots: RobotProcesses, wire: Wire
) -> None:
    robots.only('r1')
    robots.start('r1')
    wire.node.create_subscription(SignedRequest, names.SIGNED_REQUESTS, pytest.fail, qos.REQUESTS)
    with TeamLink({}) as link:
        link.find_team(PATIENCE_S)
        node = link.session.node
        assert link.session.spin_until(
            lambda: node.count_subscribers(names.SIGNED_REQUESTS) > 0, PATIENCE_S
        )
        assert link.ask(SetPause('hold', Pause.HOLDING), PATIENCE_S, '').accepted
