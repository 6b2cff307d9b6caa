# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How many tasks an auction offers."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from muster.core.allocation.config import AuctionConfig
from muster.core.coordinator.leader import lots
from muster.core.coordinator.leader.lots import Lots


@pytest.mark.parametrize(
    ('held', 'offered'),
    [
        ((0, 0, 0, 0, 0), 64),
        ((8, 8, 8, 8, 8), 64),
        ((60, 60, 60, 60, 60), 16),
        ((300, 300, 300, 300, 300), 8),
    ],
)
def test_a_leader_plans_no_longer_than_others_wait_for_its_heartbeats(
    monkeypatch: pytest.MonkeyPatch, held: tuple[int, ...], offered: int
) -> None:
    monkeypatch.setattr(lots, 'is_compiled', lambda: True)
    ledger: Any = SimpleNamespace(
        count_held=held.__getitem__, setting_out_with=lambda task: (task,)
    )
    waiting: list[Any] = [SimpleNamespace(id=f't{number}') for number in range(500)]
    call = Lots(AuctionConfig(), ledger).next_call(waiting, range(len(held)))
    assert len(call) == offered
