# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ledger's record of the team's edition; `muster.core.editions` has the rules."""

from __future__ import annotations

from muster.core.ledger.commands import SetEdition
from muster.core.ledger.section import SHARED, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState


def set_edition(state: LedgerState, command: SetEdition) -> Applied:
    """Follow another edition from this entry on."""
    before, after = state.duty.edition, command.edition
    if after == before:
        return Applied()
    state.change_duty(edition=after)
    detail = f'from edition {before} to {after}'
    return Applied((Change('edition_changed', detail=detail, data={'edition': after}),))


SECTION = Section(
    'edition',
    Scope.TEAM,
    fields=fields(SHARED, 'duty.edition'),
    rules={SetEdition: set_edition},
    renamed=None,
    time_stepped=None,
    restored=None,
)
