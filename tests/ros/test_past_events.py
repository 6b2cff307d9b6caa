# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot has told before it found a listener, on real DDS."""

from __future__ import annotations

import pytest
from wire import Wire

from muster.client.ros.observer import TeamObserver
from muster.core.coordinator.base.effects import Report
from muster.dashboard.recording.listener import Listener
from muster.ros.base import names
from muster.ros.base.event_log import EventLog

pytestmark = [pytest.mark.ros]


@pytest.fixture
def event_log(wire: Wire) -> EventLog:
    """Of a robot that has joined its team."""
    log = EventLog(wire.node, 'r1')
    log.tell(Report('robot_joined'))
    return log


@pytest.mark.parametrize(('hears_past', 'first'), [(True, 'robot_joined'), (False, 'robot_fit')])
def test_only_who_asks_for_the_past_hears_it(
    hears_past: bool, first: str, wire: Wire, event_log: EventLog
) -> None:
    heard = []
    TeamObserver(wire.node, hears_past=hears_past).hear_records(heard.append)
    # Within one process, DDS can let a new event overtake the past while it matches a reader.
    wire.until(
        lambda: heard or (not hears_past and event_log.tell(Report('robot_fit'))), 'an event'
    )
    assert heard[0].kind == first


def test_a_recording_does_not_take_the_past_for_news(wire: Wire, event_log: EventLog) -> None:
    heard = []
    listener = Listener(wire.node, (names.TEAM_EVENTS,), lambda _, data: heard.append(data))
    wire.until(lambda: listener.topics or listener.look(), 'the topic')
    wire.until(lambda: heard or event_log.tell(Report('robot_fit')), 'an event')
    assert b'robot_fit' in heard[0]
