# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operations on the site: lanes, held floor and the world file."""

from __future__ import annotations

from functools import partial

from muster.core import types
from muster.core.ledger.features import Feature
from muster.core.operations.row import Cli, Http, Operation, Role, Team
from muster.core.time_steps import LATEST_DATE


def _is_lane(request: types.SetLane, team: Team) -> str:
    from muster.core.site.rules import lane  # Clients load this table, and need no numpy.

    a, b = request.a, request.b
    if not request.is_closed and lane(a, b) in team.ledger.closed_lanes:
        return ''  # even if the world file has lost that lane
    for name in (a, b):
        if name not in team.roadmap.places:
            return f'lane: the roadmap has no place {name!r}'
    if lane(a, b) not in team.roadmap.lanes:
        return f'lane: the roadmap has no lane between {a} and {b}'
    return ''


def _has_an_end(request: types.CloseLaneUntil, team: Team) -> str:
    left_s = request.until - team.now if request.until else request.for_s
    if bool(request.for_s) == bool(request.until):
        return 'a closure that ends needs either for_s or until, and not both'
    if not left_s > 0:
        return 'the end of the closure has passed; give a later one, or open the lane'
    if not request.for_s + request.until < LATEST_DATE:
        return 'the end of the closure is too far away; give seconds, and not milliseconds'
    return _is_lane(types.SetLane(request.request_id, request.a, request.b, True), team)


_lane = partial(
    Operation,
    request=types.SetLane,
    role=Role.OPERATOR,
    check=_is_lane,
    command='SetLane',
    http=Http(
        'PUT',
        '/lanes/{a}/{b}',
        'Close or open the lane between two neighbouring places.',
        'set_lane',
        'LaneModel',
    ),
)

ROWS = (
    _lane(
        'close_lane',
        fixed={'is_closed': True},
        cli=Cli('lane close', 'lane between {a} and {b} closed'),
    ),
    Operation(
        'close_lane_until',
        types.CloseLaneUntil,
        Role.OPERATOR,
        feature=Feature.CLOSURE_ENDS,
        check=_has_an_end,
        http=Http('POST', '/lanes/{a}/{b}/close', 'Close a lane for a while, or until a time.'),
        cli=Cli('lane close --until', 'lane between {a} and {b} closed for a while'),
    ),
    _lane(
        'open_lane',
        fixed={'is_closed': False},
        cli=Cli(
            'lane open', 'lane between {a} and {b} open', 'Open the lane between A and B again.'
        ),
    ),
    Operation(
        'clear_floor',
        types.ClearFloor,
        Role.OPERATOR,
        command='ClearFloor',
        http=Http(
            'POST',
            '/robots/{robot}/clear-floor',
            'Free the floor of a robot that was switched off and carried away.',
        ),
        cli=Cli(
            'floor clear',
            'floor of {robot} cleared',
            'Free the floor of ROBOT, which was switched off and carried away.\n\n'
            'A silent robot keeps its floor, because its body may still be there. Take the body '
            'away first: after this command, other robots walk where it was.',
        ),
    ),
    # The leader's review of the file makes the command. The sender serves the file meanwhile.
    Operation(
        'apply_site',
        types.ApplySite,
        Role.OPERATOR,
        command='SetSite',
        cli=Cli('site apply'),
        is_forwarded=False,
    ),
)
