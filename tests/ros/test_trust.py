# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team with keys on real DDS: who is believed, and how keys change while it is at work."""

from __future__ import annotations

import os
from array import array
from pathlib import Path
from typing import Any

import pytest
from diagnostic_msgs.msg import DiagnosticStatus
from muster_msgs.msg import Envelope
from wire import RobotProcesses, Wire

from muster.core.coordinator.base.wire import decode_message, encode_message
from muster.core.ledger.features import SUPPORTED
from muster.core.membership.admission import JoinAnswered, JoinAsked, RollCall
from muster.core.trust.keyring import Cover, Keyring
from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.ros.base import names, qos
from muster.runtime.access.key_file import write_keys

pytestmark = [pytest.mark.ros]

KEYS = TeamKeys('trio', (Key(b'1' * SECRET_BYTES, 0.0),))
ALL = {'r1', 'r2', 'r3'}
KIND, PAYLOAD = encode_message(RollCall(1.0, SUPPORTED))


def signed(keys: TeamKeys, sequence: int, **changes: Any) -> Envelope:
    """An envelope of r2 for r1; `changes` are made after it was signed."""
    cover = Cover(Envelope.VERSION, 'trio', 'r2', 'r1', KIND, incarnation=1, sequence=sequence)
    fields = {
        **cover._asdict(),
        'payload': array('B', PAYLOAD),
        'tag': array('B', Keyring(keys).sign(cover, PAYLOAD)),
    }
    return Envelope(**{**fields, **changes})


def has_keys(team_file: Path) -> Path:
    """Give the team keys; returns their file."""
    path = team_file.with_suffix('.keys')
    write_keys(path, KEYS)
    team_file.write_text(f'{team_file.read_text()}\nkeys: {path.name}\n')
    return path


def trust(wire: Wire, robot: str) -> dict[str, str]:
    """What a robot tells of it on /diagnostics."""
    status = wire.diagnostics.get(f'{robot}: trust')
    return {one.key: one.value for one in status.values} if status is not None else {}


def refused(wire: Wire) -> dict[str, int]:
    """By reason, as r1 has it."""
    prefix = 'refused: '
    return {
        key.removeprefix(prefix): int(value)
        for key, value in trust(wire, 'r1').items()
        if key.startswith(prefix) and value != '0'
    }


def test_only_what_the_team_has_signed_is_heard_and_only_once(
    robots: RobotProcesses, wire: Wire
) -> None:
    has_keys(robots.team_file)
    robots.start('r1')
    wire.until(lambda: 'r1: trust' in wire.diagnostics, 'the robot')
    assert wire.diagnostics['r1: trust'].message == f'goes by {KEYS.keys[0].name}'
    put = wire.inbox('r1')
    wire.until(lambda: put(signed(KEYS, 1)) or refused(wire), 'the robot has found this writer')
    before = refused(wire)['replayed']

    stolen = TeamKeys('trio', (Key(b'2' * SECRET_BYTES, 0.0),))
    for envelope in (
        signed(KEYS, 2),
        signed(KEYS, 2),
        signed(KEYS, 3, tag=array('B')),
        signed(KEYS, 4, recipient=''),
        signed(KEYS, 5, payload=array('B', PAYLOAD[:-1])),
        signed(KEYS, 6, tag=array('B', bytes(100_000))),
        signed(stolen, 7),
        *(signed(KEYS, 8, sender='r3') for _ in range(100)),
    ):
        put(envelope)
    wire.until(lambda: refused(wire).get('forged', 0) >= 103, 'all refused')
    assert refused(wire).pop('replayed') > before
    assert refused(wire)['unsigned'] == 1 and refused(wire)['unknown key'] == 1
    assert refused(wire)['forged'] == 103
    assert wire.diagnostics['r1: trust'].level == DiagnosticStatus.WARN
    wire.until(lambda: wire.kinds().count('envelope_refused') >= 5, 'the events')
    told = [event for event in wire.events if event.kind == 'envelope_refused']
    assert sorted(event.subject for event in told) == ['r2'] * 4 + ['r3'], 'no flood'
    assert 'envelope_dropped' not in wire.kinds()


@pytest.mark.team
@pytest.mark.slow
def test_a_revoked_robot_is_lost_to_the_others_until_it_has_new_keys(
    robots: RobotProcesses, wire: Wire, tmp_path: Path
) -> None:
    path = has_keys(robots.team_file)
    common = robots.team_file
    # Patient robots: on a busy machine others would be at elections most of the time.
    its_own = common.with_name('stolen.yaml')
    its_own.write_text(common.read_text().replace(path.name, 'stolen.keys'))
    write_keys(tmp_path / 'stolen.keys', KEYS)
    robots.start('r1')
    robots.start('r2')
    robots.team_file = its_own
    robots.start('r3')

    def present() -> set[str]:
        return {one.robot for one in wire.team.robots if one.is_alive} if wire.team else set()

    wire.until(lambda: present() == ALL, 'all three')
    changed = KEYS.revoke(['r3'], b'3' * SECRET_BYTES, 1.0)
    write_keys(path, changed)
    wire.until(lambda: present() == {'r1', 'r2'}, 'the others do without it')
    wire.until(lambda: 'robot_lost' in wire.kinds(), 'its work may be given away')
    wire.until_told('envelope_refused')
    refusals = [event for event in wire.events if event.kind == 'envelope_refused']
    assert {event.subject for event in refusals} == {'r3'}
    assert not robots.has_ended('r3')
    wire.until(lambda: all('keys_changed' in wire.kinds(one) for one in ('r1', 'r2')), 'new keys')

    write_keys(tmp_path / 'stolen.keys', changed)
    wire.until(lambda: present() == ALL, 'it is believed again')
    write_keys(path, changed.retire())
    write_keys(tmp_path / 'stolen.keys', changed.retire())
    newest = changed.keys[-1].name
    wire.until(
        lambda: all(trust(wire, robot).get('keys') == newest for robot in ALL),
        'all have the newest key alone',
    )
    assert present() == ALL


def test_a_robot_whose_keys_others_can_read_does_not_start(robots: RobotProcesses) -> None:
    has_keys(robots.team_file).chmod(0o644)
    robots.start('r1')
    assert robots.wait('r1') == os.EX_CONFIG
    assert '`chmod 600' in robots.log_file('r1').read_text()


def test_a_robot_that_is_sent_to_nobody_asks_on(robots: RobotProcesses, wire: Wire) -> None:
    heard: list[Envelope] = []
    wire.node.create_subscription(Envelope, names.inbox_of('r2'), heard.append, qos.INBOX)
    robots.start('r1', join=('r2',))
    put = wire.inbox('r1')
    wire.until(lambda: heard, 'an application')
    asked = decode_message(heard[-1].kind, bytes(heard[-1].payload))
    assert isinstance(asked, JoinAsked)
    kind, payload = encode_message(JoinAnswered(ticket=asked.ticket, leader='no robot!'))
    answer = signed(KEYS, 1, kind=kind, payload=array('B', payload))

    def has_turned_away() -> bool:
        """It asks r2 twice a second, and for some seconds whom r2 names."""
        put(answer)
        heard.clear()
        return wire.stays(lambda: not heard, 1.5)

    wire.until(has_turned_away, 'it asks elsewhere')
    wire.until(lambda: heard, 'it asks r2 again')
    assert not robots.has_ended('r1')


@pytest.mark.team
def test_a_robot_of_another_team_cannot_join_and_does_not_disturb(
    robots: RobotProcesses, wire: Wire
) -> None:
    lines = robots.team_file.read_text().splitlines()
    mine = [line for line in lines if 'name: r3,' not in line]
    theirs = [line for line in lines if 'name: r1,' not in line and 'name: r2,' not in line]
    robots.team_file.write_text('\n'.join(mine))
    robots.start('r1')
    robots.start('r2')
    other = robots.team_file.with_name('other.yaml')
    other.write_text('\n'.join(theirs).replace('team: trio', 'team: quartet'))
    robots.team_file = other
    robots.start('r3', join=('r1',))
    wire.until(lambda: 'not_admitted' in wire.warnings(), 'it waits in vain')
    assert 'r1 does not answer' in wire.warnings()['not_admitted']
    wire.until(
        lambda: 'r1' in wire.status and wire.status['r1'].envelopes_dropped, 'it is not heard'
    )
    assert "it is of team 'quartet'" in robots.log_file('r1').read_text()
    wire.until(lambda: wire.team is not None and wire.team.has_quorum, 'the team')
    assert wire.team is not None and {one.robot for one in wire.team.robots} == {'r1', 'r2'}
