# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What robots count of their talk is what is on the wire."""

from __future__ import annotations

import msgspec
import pytest
from diagnostic_msgs.msg import DiagnosticStatus
from muster_msgs.msg import Envelope
from rclpy.serialization import serialize_message

from muster.core.coordinator.base.views import TalkView
from muster.core.coordinator.base.wire import envelope_bytes
from muster.core.membership.accrual import LinkView
from muster.ros.base.diagnostics import link_status, talk_status


@pytest.mark.parametrize('payload_bytes', range(5))
@pytest.mark.parametrize('kind', ['raft.append', 'team.grant+raft.append', 'x'])
def test_the_size_of_an_envelope_is_that_of_its_serialization(
    kind: str, payload_bytes: int
) -> None:
    message = Envelope(
        version=1, team='warehouse', sender='g1_1', recipient='g1_2', kind=kind, sequence=7
    )
    message.payload = bytes(payload_bytes)
    counted = envelope_bytes('warehouse', 'g1_1', 'g1_2', kind, payload_bytes)
    assert counted == len(serialize_message(message))


def test_diagnostics_tell_what_was_sent_by_kind() -> None:
    grants = TalkView(kind='team.grant', sent=3, sent_bytes=39, received=0, received_bytes=0)
    status = talk_status('g1_1', 2, 250, [grants], slowdown=1.0)
    values = {one.key: one.value for one in status.values}
    assert status.name == 'g1_1: talk'
    assert values['bytes_sent'] == '250'
    assert values['team.grant sent_bytes'] == '39'
    assert status.level == DiagnosticStatus.OK
    status = talk_status('g1_1', 2, 250, [grants], slowdown=3.4)
    assert status.level == DiagnosticStatus.WARN
    assert 'talks 3.4 times less often' in status.message


def test_diagnostics_tell_how_a_leader_is_heard() -> None:
    usual = LinkView(leader='g1_2', interval_s=0.5, round_trip_s=0.012, slowest_s=0.2, phi=0.3)
    status = link_status('g1_1', usual)
    assert (status.name, status.level) == ('g1_1: link', DiagnosticStatus.OK)
    assert status.message == 'g1_2 answers within 12 ms'
    status = link_status('g1_1', msgspec.structs.replace(usual, phi=9.0))
    assert status.level == DiagnosticStatus.WARN
    assert 'silent for longer than usual' in status.message
