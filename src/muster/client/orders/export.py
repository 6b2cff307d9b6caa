# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes tasks as CSV, in which no text is taken for a formula.

Text that a spreadsheet would run as a formula gets a leading apostrophe.
"""

from __future__ import annotations

import csv
import io
from collections.abc import Sequence
from datetime import datetime, timezone

from muster.core.ledger.task import Task
from muster.core.types import LEVEL_MARK, Stop
from muster.runtime.files.moments import YEAR_2001_S
from muster.runtime.files.table import as_text

HEADINGS = (
    *('task', 'kind', 'stops', 'state', 'robot', 'priority', 'attempt', 'step', 'submitted'),
    *('started', 'ended', 'deadline', 'detail', 'parameters', 'requester', 'request_id'),
)


def tasks_csv(tasks: Sequence[Task]) -> str:
    """One row for each task, and a column for each label.

    Text beyond ASCII gets a byte order mark, without which Excel assumes another encoding.
    """
    labels = sorted({name for task in tasks for name in task.spec.labels})
    out = io.StringIO()
    writer = csv.writer(out)
    writer.writerow((*HEADINGS, *(f'label.{name}' for name in labels)))
    for task in tasks:
        cells = (*_cells(task), *(task.spec.labels.get(name, '') for name in labels))
        writer.writerow(as_text(cell) if isinstance(cell, str) else cell for cell in cells)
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
