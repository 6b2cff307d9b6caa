# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The account of a shift, for a terminal."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import timedelta

from rich.console import Group, RenderableType
from rich.table import Table
from rich.text import Text

from muster.client.orders.export import period_text
from muster.core.shift.account import ShiftAccount

MOST_ROWS = 10
"""Of late tasks and of causes. JSON and CSV have more."""


def account_tables(found: ShiftAccount) -> Group:
    """The whole account. Parts without rows are left out."""
    ended = f'{found.done} done, {found.failed} failed, {found.cancelled} cancelled'
    lines = [
        f'{period_text(found)} ({_span(found.until - found.since)})',
        f'{ended}, {found.late_count} late',
        f'limit: {found.limit.summary if found.limit else "not known: no work was recorded"}',
    ]
    if waits := [_span(one) for one in found.start_waits_s]:
        lines.append('started within: half {}, 95% {}, all {}'.format(*waits))
    lines += (f'the time of {robot} is unknown: {why}' for robot, why in found.unread.items())
    times = {**found.robots, 'all robots': found.time}
    late = ((x.id, x.kind, x.state.lower(), _span(x.late_s), x.why) for x in found.late)
    waited = ((x.label, _span(x.seconds), f'{x.share:.1%}') for x in found.waits)
    return Group(
        Text('\n'.join(lines)),
        *_table(
            ('robot', *(one.label.replace(' ', '\n', 1) for one in found.time)),
            ((name, *(f'{one.share:.0%}' for one in row)) for name, row in times.items()),
            most=None,
        ),
        *_table(('waits', 'time', 'share'), waited),
        *_table(('late task', 'kind', 'state', 'late by', 'why'), late),
        *_table(('done', 'tasks'), found.done_by_kind.items()),
        *_table(('failed because', 'tasks'), found.failures.items()),
        *_table(('asked for help', 'times'), found.help.causes.items() if found.help else ()),
    )


def _table(
    headings: Sequence[str], rows: Iterable[Sequence[object]], most: int | None = MOST_ROWS
) -> list[RenderableType]:
    table, listed = Table(*headings, box=None, pad_edge=False, collapse_padding=True), list(rows)
    for row in listed[:most]:
        table.add_row(*(Text(str(cell)) for cell in row))
    more = [Text('and more: see --csv')] if len(listed) > table.row_count else []
    return [Text(), table, *more] if listed else []


def _span(seconds: float) -> str:
    return str(timedelta(seconds=round(seconds)))
