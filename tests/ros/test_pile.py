# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hundreds of requests at once do not keep a robot from hearing the others."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from muster_msgs.msg import TaskRequest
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
