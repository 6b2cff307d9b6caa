# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes tasks and accounts as CSV, in which no text is taken for a formula.

Text that a spreadsheet would run as a formula gets a leading apostrophe.
"""

from __future__ import annotations

import csv
import io
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import datetime, timezone

from muster.core.ledger.task import Task
from muster.core.shift.account import ShiftAccount, Spent
from muster.core.types import LEVEL_MARK, Stop
from muster.runtime.files.moments import YEAR_2001_S
from muster.runtime.files.table import as_name, as_text

HEADINGS = (
    *('task', 'kind', 'stops', 'state', 'robot', 'priority', 'attempt', 'step', 'submitted'),
    *('started', 'ended', 'deadline', 'detail', 'parameters', 'requester', 'request_id'),
)
ACCOUNT_HEADINGS = ('section', 'subject', 'item', 'name', 'count', 'seconds', 'share', 'detail')


def tasks_csv(tasks: Sequence[Task]) -> str:
    """One row for each task, and a column for each label."""
    labels = sorted({name for task in tasks for name in task.spec.labels})
    rows = ((*_cells(x), *(x.spec.labels.get(name, '') for name in labels)) for x in tasks)
    return _csv(((*HEADINGS, *(f'label.{name}' for name in labels)), *rows), as_text)


def account_csv(found: ShiftAccount) -> str:
    """One row for each figure, so that a spreadsheet can filter and pivot them."""
    width = len(ACCOUNT_HEADINGS)
    rows = ((*row, *[None] * (width - len(row))) for row in _account_rows(found))
    return _csv((ACCOUNT_HEADINGS, *rows), as_name)


def period_text(found: ShiftAccount) -> str:
    """The start and the end of an account."""
    return f'from {_time(found.since) or 0} to {_time(found.until)}'


def _account_rows(found: ShiftAccount) -> Iterator[tuple[object, ...]]:
    def counts(section: str, counted: Mapping[str, int]) -> list[tuple[object, ...]]:
        return [(section, '', item, '', count) for item, count in counted.items()]

    def times(section: str, subject: str, spent: Iterable[Spent]) -> list[tuple[object, ...]]:
        return [
            (section, subject, x.cause or x.activity, x.name, '', x.seconds, x.share, x.label)
            for x in spent
        ]

    yield 'period', '', '', '', '', round(found.until - found.since, 1), '', period_text(found)
    ended = {'done': found.done, 'failed': found.failed, 'cancelled': found.cancelled}
    yield from counts('tasks', ended | {'late': found.late_count})
    yield from counts('done', found.done_by_kind) + counts('failed', found.failures)
    for item, seconds in zip(('median', 'p95', 'longest'), found.start_waits_s, strict=False):
        yield 'start_wait', '', item, '', '', seconds
    if (limit := found.limit) is not None:
        yield 'limit', '', limit.kind, limit.name, '', limit.waited_s, limit.use, limit.summary
    yield from times('time', '', found.time) + times('waiting', '', found.waits)
    for robot, spent in found.robots.items():
        yield from times('robot', robot, spent)
    for robot, why in found.unread.items():
        yield 'unread', robot, '', '', '', '', '', why
    for task in found.late:
        yield 'late', task.id, task.state.lower(), task.kind, '', task.late_s, '', task.why
        yield from times('late_time', task.id, task.time)
    if found.help is not None:
        yield from counts('help', found.help.causes) + counts('answers', found.help.outcomes)


def _csv(rows: Iterable[Iterable[object]], guard: Callable[[str], str]) -> str:
    """Text beyond ASCII gets a byte order mark, without which Excel assumes another encoding."""
    out = io.StringIO()
    csv.writer(out).writerows((guard(x) if isinstance(x, str) else x for x in row) for row in rows)
    text = out.getvalue()
    return text if text.isascii() else f'\ufeff{text}'


def _cells(task: Task) -> tuple[object, ...]:
    spec = task.spec
    stops = [stop for step in spec.steps for stop in step.stops] or spec.stops
    step = f'{task.progress.step + 1} of {len(spec.steps)}' if task.progress else ''
    times = task.submitted_at, task.started_at, task.ended_at, spec.deadline_s
    return (
        *(task.id, spec.kind, ' > '.join(map(_stop, stops)), task.state.name.lower()),
        *(' '.join(task.crew) or task.robot, spec.priority, task.attempt, step),
        *map(_time, times),
        *(task.detail, spec.parameters, spec.requester, task.request_id),
    )


def _stop(stop: Stop) -> str:
    at = stop.pose
    level = f'{LEVEL_MARK}{at.level}' if at.level else ''
    return stop.place or f'{float(at.x)},{float(at.y)},{float(at.yaw)}{level}'


def _time(at: float) -> object:
    """ISO 8601 in UTC; simulated time in seconds."""
    if not YEAR_2001_S < at < 2.5e11:
        return round(at, 3) or ''
    return f'{datetime.fromtimestamp(at, timezone.utc):%Y-%m-%dT%H:%M:%SZ}'
