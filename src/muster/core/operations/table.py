# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All operations, and the way from a request to its row."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.operations import assistance, models, robots, site, stations, tasks, team
from muster.core.operations.row import Operation
from muster.core.types import Request

OPERATIONS: Mapping[str, Operation] = {
    row.name: row
    for subject in (tasks, stations, team, robots, site, assistance, models)
    for row in subject.ROWS
}
_BY_TYPE: dict[type, list[Operation]] = {}
for _row in OPERATIONS.values():
    _BY_TYPE.setdefault(_row.request, []).append(_row)


def operation_of(request: Request) -> Operation:
    """Return the row of a request. One with an invalid value has the last row of its type."""
    *others, last = _BY_TYPE[type(request)]
    for row in others:
        name, value = next(iter(row.fixed.items()))
        given = getattr(request, name)
        if given == value or (value is True and given):
            return row
    return last
