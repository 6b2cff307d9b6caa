# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Closures of lanes that end by themselves. No correction of team time ends one early."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.commands import EndClosure, SetLane
from muster.core.ledger.correction import Correction
from muster.core.ledger.requests import rule, set_lane
from muster.core.ledger.section import KEPT, Names, Scope, Section, fields
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.site.renames import renamed_lane
from muster.core.site.rules import lane
from muster.core.time_steps import EARLIEST_DATE
from muster.core.types import CloseLaneUntil, ClosureEnd


@rule.register(CloseLaneUntil)
def close_until(request: CloseLaneUntil, state: LedgerState, at: float) -> Applied:
    """Close a lane, or give its closure another end."""
    applied = set_lane(state, SetLane(request.request_id, request.a, request.b, True, at))
    lacks_date = at < EARLIEST_DATE <= request.until  # So the team cannot tell the time left.
    until = request.until if request.until and not lacks_date else at + request.for_s
    state.closure_ends += (ClosureEnd(lane(request.a, request.b), until, request.until),)
    return applied


def end_closure(state: LedgerState, command: EndClosure) -> Applied:
    """Open a lane, unless its closure has been changed since the leader saw it end."""
    end = command.end
    if end not in state.closure_ends:
        return Applied()
    state.closure_ends = tuple(one for one in state.closure_ends if one != end)
    state.closed_lanes -= {end.lane}
    return Applied((Change('lane_opened', detail=' to '.join(end.lane)),))


def _rename(state: LedgerState, names: Names) -> None:
    ends = state.closure_ends
    state.closure_ends = tuple(replace(x, lane=renamed_lane(x.lane, names)) for x in ends)


def _keep_closed(state: LedgerState, correction: Correction) -> None:
    ends = state.closure_ends
    state.closure_ends = tuple(replace(x, until=x.until + correction.by_s) for x in ends)


SECTION = Section(
    'closure ends',
    Scope.TEAM,
    fields=fields(KEPT, 'closure_ends'),
    rules={EndClosure: end_closure},
    renamed=_rename,
    time_stepped=_keep_closed,
    restored=None,
)
