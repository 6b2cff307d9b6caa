# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams keep their promises when operators edit files and reuse request ids."""

from __future__ import annotations

import pytest

from muster.core.coordinator.requests import reception
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import FILE_CHANGES, OtherFiles, ReusedId


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize(
    ('change', 'squads'), [*((change, 1) for change in FILE_CHANGES), ('skill', 2)]
)
def test_edited_files_break_no_promise(change: str, squads: int) -> None:
    faults = (OtherFiles(6.0, 8.0, ('robot_1', 'robot_3'), change), ReusedId(3.0, 2.0))
    run = TeamRun(1, 3 * squads, 25.0, faults, squads, has_zones=change == 'tool')
    result = run.run()
    assert not result.violation
    assert result.bites['files edited'] == 2
    assert result.bites['reused ids refused'] == 1
    assert change in ('place', 'capability') or result.bites['alerts: files_differ']


def test_the_referee_notices_a_reused_id_that_is_accepted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reception, 'refusal_of_reuse', lambda first: first)
    monkeypatch.setattr(reception.Reception, '_refuse_unrecorded', _accept)
    result = TeamRun(1, 3, 25.0, (ReusedId(3.0, 1.0),), has_operators=False).run()
    assert result.violation.startswith('I3 broken')


def _accept(self: reception.Reception, request_id: str, reason: str, code: str) -> None:
    self._outbox.reply(self._replica.ledger.answer_to(request_id))
