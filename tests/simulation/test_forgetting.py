# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams that forget finished work much sooner than others keep all their promises."""

from __future__ import annotations

import pytest

from muster.core.coordinator.leader import oblivion
from muster.core.ledger.state import LedgerState
from muster.selftest.teams.run import TeamRun

FORGETFUL = {'KEPT': 3, 'AGE_S': 15.0, 'WORTH': 2, 'LOOK_S': 1.0}


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize(('seed', 'robots', 'squads'), [(0, 5, 1), (1, 5, 1), (2, 6, 2)])
def test_nothing_that_is_needed_is_forgotten(
    seed: int, robots: int, squads: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in FORGETFUL.items():
        monkeypatch.setattr(oblivion, name, value)
    forgotten = []
    drop = LedgerState.drop

    def dropped(ledger: LedgerState, task_ids: list[str]) -> None:
        forgotten.extend(task_ids)
        drop(ledger, task_ids)

    monkeypatch.setattr(LedgerState, 'drop', dropped)
    assert not TeamRun(seed, robots, 60.0, squads=squads).run().violation
    assert forgotten
