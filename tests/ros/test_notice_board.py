# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A program that ends as soon as it has told something waits for everybody who listens."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from muster.ros.base import notice_board
from muster.ros.base.notice_board import QUIET_S, NoticeBoard


def test_listeners_who_are_found_late_are_waited_for(monkeypatch: pytest.MonkeyPatch) -> None:
    now, found, ready = 0.0, 0, 0
    monkeypatch.setattr(notice_board, 'steady_now', lambda: now)
    events = SimpleNamespace(
        topic_name='/team/events',
        get_subscription_count=lambda: ready,
        wait_for_all_acked=lambda timeout: True,
    )
    node: Any = SimpleNamespace(
        get_namespace=lambda: '/operators',
        create_publisher=lambda *_: events,
        count_subscribers=lambda topic: found,
    )
    board = NoticeBoard(node)
    now = 2 * QUIET_S
    assert not board.is_heard(), 'nobody listens'
    found = ready = 1
    assert not board.is_heard(), 'others may'
    now += 0.9 * QUIET_S
    found = 2
    assert not board.is_heard()
    now += 1.1 * QUIET_S
    assert not board.is_heard(), 'the second one would miss it'
    ready = 2
    assert board.is_heard() and board.wait_until_told(1.0)
    found = 3
    assert not board.wait_until_told(1.0), 'the third one has missed it'
