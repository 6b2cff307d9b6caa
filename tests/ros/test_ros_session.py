# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ctrl-C in a program that listens to a team, at the worst moments, on real DDS."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from std_msgs.msg import String

from muster.client.ros.ros_session import RosSession
from muster.ros.base import qos
from muster.runtime.processes.stop_signals import StopSignals

pytestmark = [pytest.mark.ros]
PATIENCE_S = 60.0


@pytest.fixture
def session(domain: None) -> Iterator[RosSession]:
    """With a word waiting for whoever listens to `news`, and Ctrl-C as in a terminal."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    with RosSession('listener', {}) as opened:
        opened.node.create_publisher(String, 'news', qos.STATE).publish(String(data='word'))
        yield opened
    signal.signal(signal.SIGINT, before)


def press_ctrl_c(*_: object) -> None:
    signal.raise_signal(signal.SIGINT)


def test_ctrl_c_while_a_message_is_unpacked_is_no_other_error(
    session: RosSession, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(String, 'data', property(fset=press_ctrl_c))
    session.node.create_subscription(String, 'news', lambda _: None, qos.STATE)
    with pytest.raises(KeyboardInterrupt):
        session.spin(PATIENCE_S)


def test_ctrl_c_in_a_callback_shows_no_traceback(
    session: RosSession, capfd: pytest.CaptureFixture[str]
) -> None:
    session.node.create_subscription(String, 'news', press_ctrl_c, qos.STATE)
    with pytest.raises(KeyboardInterrupt):
        session.spin(PATIENCE_S)
    assert 'press_ctrl_c' not in capfd.readouterr().err
    assert signal.getsignal(signal.SIGINT) is signal.default_int_handler


def test_a_program_that_handles_ctrl_c_itself_keeps_it(session: RosSession) -> None:
    session.node.create_subscription(String, 'news', press_ctrl_c, qos.STATE)
    with StopSignals() as stop:
        assert session.spin_until(lambda: stop.is_set, PATIENCE_S)


def test_another_thread_may_do_the_listening(session: RosSession) -> None:
    heard: list[String] = []
    session.node.create_subscription(String, 'news', heard.append, qos.STATE)
    with ThreadPoolExecutor(1) as thread:
        assert thread.submit(session.spin_until, lambda: bool(heard), PATIENCE_S).result()


def test_a_busy_topic_does_not_starve_a_later_one(session: RosSession) -> None:
    busy = session.node.create_publisher(String, 'busy', qos.STATE)
    session.node.create_subscription(String, 'busy', busy.publish, qos.STATE)
    busy.publish(String())
    heard: list[String] = []
    session.node.create_subscription(String, 'news', heard.append, qos.STATE)
    assert any(session.spin_until(lambda: bool(heard), 0.04) for _ in range(250))


def test_a_subscription_may_be_replaced_in_the_middle_of_a_burst(session: RosSession) -> None:
    node, heard = session.node, []
    publisher = node.create_publisher(String, 'burst', qos.EVENTS)
    words = [str(number) for number in range(200)]
    for word in words:
        publisher.publish(String(data=word))

    def replace(_: String) -> None:
        node.destroy_subscription(first)
        node.create_subscription(String, 'burst', lambda one: heard.append(one.data), qos.EVENTS)

    first = node.create_subscription(String, 'burst', replace, qos.EVENTS)
    assert session.spin_until(lambda: len(heard) >= len(words), PATIENCE_S)
    assert heard == words
