# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hundreds of requests at once do not keep a robot from hearing the others."""

from __future__ import annotations

from array import array
from types import SimpleNamespace
from typing import Any

import pytest
from muster_msgs.msg import SignedRequest, TaskRequest, TaskResponse
from rclpy.serialization import serialize_message

from muster.core.types import Request
from muster.ros.base.fuse import Fuse
from muster.ros.coordinator import request_desk

LOOK_S = 0.005
"""[s] that this robot takes for a request."""


def test_requests_leave_the_others_their_turn(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Any
) -> None:
    clock, later, heard = [0.0], [], []
    monkeypatch.setattr(request_desk, 'steady_now', lambda: clock[0])
    monkeypatch.setattr(request_desk.names, 'of_team', lambda node, topic: topic)

    def consider(request: Request) -> None:
        heard.append(request.request_id)
        clock[0] += LOOK_S

    subscribed: list[Any] = []
    node: Any = SimpleNamespace(
        executor=SimpleNamespace(create_task=later.append),
        create_publisher=lambda *_: None,
        create_subscription=lambda *args, **_: subscribed.append(args[2]),
    )
    fuse = Fuse(SimpleNamespace(fatal=pytest.fail), tmp_path / 'crash.txt')  # type: ignore[arg-type]
    request_desk.RequestDesk(node, 'r1', fuse, consider, lambda: True)
    asked = [f'q{number}' for number in range(20)]
    for name in asked:
        subscribed[0](
            serialize_message(TaskRequest(request_id=name, operation=TaskRequest.CANCEL))
        )
    assert heard == [], 'they are only put on a pile'
    turns = 0
    while later:
        before = clock[0]
        later.pop(0)()
        turns += 1
        assert clock[0] - before <= request_desk.TURN_S + LOOK_S
    assert heard == asked
    assert turns > 3


def test_requests_beyond_the_limit_raise_an_alert_until_the_rest_are_read(monkeypatch, tmp_path):
    later, heard, alerts, subscribed = [], [], [], []
    monkeypatch.setattr(request_desk.names, 'of_team', lambda node, topic: topic)
    node = SimpleNamespace(
        executor=SimpleNamespace(create_task=later.append),
        create_publisher=lambda *_: None,
        create_subscription=lambda *args, **_: subscribed.append(args[2]),
    )
    fuse = Fuse(SimpleNamespace(fatal=pytest.fail), tmp_path / 'crash.txt')
    request_desk.RequestDesk(node, 'r1', fuse, heard.append, lambda: True, warn=alerts.append)
    for number in range(2_005):
        assert len(alerts) == (number > 2_000)
        request = TaskRequest(request_id=f'q{number}', operation=TaskRequest.CANCEL)
        subscribed[0](serialize_message(request))
    while later:
        later.pop(0)()
    assert [one.request_id for one in heard] == [f'q{number}' for number in range(5, 2_005)]
    assert [(one.code, one.is_active) for one in alerts] == [
        ('too_many_requests', True),
        ('too_many_requests', False),
    ]
    assert '2,000' in alerts[0].text


def test_a_follower_answers_a_request_without_an_id(monkeypatch, tmp_path):
    later, told, subscribed = [], [], []
    monkeypatch.setattr(request_desk.names, 'of_team', lambda node, topic: topic)
    node = SimpleNamespace(
        executor=SimpleNamespace(create_task=later.append),
        create_publisher=lambda *_: SimpleNamespace(publish=told.append),
        create_subscription=lambda *args, **_: subscribed.append(args[2]),
    )
    fuse = Fuse(SimpleNamespace(fatal=pytest.fail), tmp_path / 'crash.txt')
    request_desk.RequestDesk(node, 'r2', fuse, pytest.fail, lambda: False)
    subscribed[0](serialize_message(TaskRequest()))
    later.pop()()
    assert (told[-1].accepted, told[-1].answered_by) == (False, 'r2')


def test_an_oversized_message_is_refused_by_its_id_without_being_decoded(monkeypatch, tmp_path):
    published, subscribed = [], []
    monkeypatch.setattr(request_desk.names, 'of_team', lambda node, topic: topic)
    monkeypatch.setattr(request_desk.qos, 'try_publish', lambda _, one: published.append(one))
    monkeypatch.setattr(request_desk, 'deserialize_message', pytest.fail)
    node = SimpleNamespace(
        create_publisher=lambda *_: None,
        create_subscription=lambda *args, **_: subscribed.append(args[2]),
    )
    fuse = Fuse(SimpleNamespace(fatal=pytest.fail), tmp_path / 'crash.txt')
    request_desk.RequestDesk(node, 'r1', fuse, pytest.fail, lambda: True, verifier=object())
    plain = serialize_message(TaskRequest(request_id='q1', task_id='x' * request_desk.MOST_BYTES))
    subscribed[0](serialize_message(SignedRequest(request=array('B', plain))))
    subscribed[1](plain)
    answers = [one for one in published if isinstance(one, TaskResponse)]
    assert [(one.request_id, one.accepted) for one in answers] == [('q1', False)] * 2
    assert all('1,048,576' in one.reason for one in answers)
