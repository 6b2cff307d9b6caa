# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records that a team follows the safe rules, which release 0.7 left to the team file.

A leader of this release always follows them. One of release 0.7 goes by this record: once it is
committed, that leader too keeps the floor of a robot that has left, and seats seven voters.
"""

from __future__ import annotations

from muster.core.ledger.commands import SetEdition
from muster.core.ledger.section import SHARED, Scope, Section, fields
from muster.core.ledger.state import Applied, LedgerState

SAFE = 2
FILE_ENTRIES = {'edition': SAFE}
"""Part of each robot's `DescribeRobot.files`. Without it, a 0.7 leader would undo the record."""


def due(state: LedgerState, at: float) -> SetEdition | None:
    """Return the entry that a team still needs, if any."""
    return None if state.duty.edition == SAFE else SetEdition(SAFE, at)


def _record(state: LedgerState, command: SetEdition) -> Applied:
    if command.edition != state.duty.edition:
        state.change_duty(edition=command.edition)
    return Applied()


SECTION = Section(
    'safe_rules',
    Scope.TEAM,
    fields=fields(SHARED, 'duty.edition'),
    rules={SetEdition: _record},
    renamed=None,
    time_stepped=None,
    restored=None,
)
