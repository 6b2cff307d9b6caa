# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Applies the team's list of blocked lanes."""

from __future__ import annotations

from muster.core.ledger import orders, requests
from muster.core.ledger.commands import FollowLanes, SetBlockers, SetLane
from muster.core.ledger.section import LOST, SHARED, Names, Scope, Section, fields, set_field
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.site.renames import renamed_blocker, renamed_lane
from muster.core.types import Blocker

CAUSES = {
    'lost': '{} is silent there',
    'fallen': '{} has fallen there',
    'no_radio': '{} has lost its radio there',
    'standing': '{} cannot move from there',
}


def set_blockers(state: LedgerState, command: SetBlockers) -> Applied:
    """Replace the list. Only the team's own ledger tells which entries came and went."""
    state.crowding = command.crowding
    before, state.blockers = state.blockers, command.blockers
    if before == command.blockers:
        return Applied()
    if command.is_from_above:
        return Applied((Change('lanes_followed', detail=f'{len(state.blockers)} blocked'),))
    gone = (_change('lane_cleared', one) for one in before if one not in state.blockers)
    new = (_change('lane_blocked', one) for one in state.blockers if one not in before)
    return Applied((*gone, *new))


def _change(kind: str, blocker: Blocker) -> Change:
    detail = ', '.join(f'{a} to {b}' for a, b in blocker.lanes)
    if kind == 'lane_blocked':
        detail += ': ' + CAUSES.get(blocker.cause, '{} met an obstacle').format(blocker.robot)
    at = blocker.at
    data = {
        'robot': blocker.robot,
        'cause': blocker.cause,
        'lanes': [list(ends) for ends in blocker.lanes],
        'x': at.x,
        'y': at.y,
        'level': at.level,
    }
    return Change(kind, detail=detail, data=data)


def _rename_blockers(state: LedgerState, names: Names) -> None:
    state.blockers = tuple(renamed_blocker(one, names) for one in state.blockers)


def _rename_lanes(state: LedgerState, names: Names) -> None:
    state.closed_lanes = frozenset(renamed_lane(ends, names) for ends in state.closed_lanes)


SECTION = Section(
    'blockers',
    Scope.COPIED,
    fields=fields(LOST, 'blockers', 'crowding'),
    rules={SetBlockers: set_blockers},
    renamed=_rename_blockers,
    time_stepped=None,
    restored=None,
)


LANES = Section(
    'lanes',
    Scope.COPIED,
    fields=(set_field('closed_lanes', SHARED),),
    rules={SetLane: requests.set_lane, FollowLanes: orders.follow_lanes},
    renamed=_rename_lanes,
    time_stepped=None,
    restored=None,
)
