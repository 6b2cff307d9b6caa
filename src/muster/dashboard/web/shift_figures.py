# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team did in a period, computed from the tasks that ended in it.

A task records only its last attempt. Earlier attempts therefore count as waiting, not as work.

A task's wait lasts until the start of its last attempt. The use of robots counts only those last
attempts, without charging or waiting for help.
"""

from __future__ import annotations

import math
import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from muster.core.ledger.task import Task
from muster.core.types import CARGO_MARK, RobotId, TaskId, TaskState
from muster.dashboard.web.merge_patch import Document

MOST_CAUSES = 8
"""Rarer causes are added up."""
_PREFIX = re.compile(r'^(failed \d+ times, last on \S+: |step \d+[^:]*: )+')
_WORD = re.compile(r'[\w-]+(?:\.\d+)?')


@dataclass(frozen=True, slots=True)
class EndedTask:
    """What the figures need of a task. Times are team time."""

    state: TaskState
    crew: tuple[RobotId, ...]
    due_at: float
    """When it could have started."""
    started_at: float
    """0 if it never did."""
    ended_at: float
    cause: str
    id: TaskId = ''

    @classmethod
    def of(cls, task: Task) -> EndedTask:
        return cls(
            task.state,
            task.crew or ((task.robot,) if task.robot else ()),
            max(task.submitted_at, task.spec.earliest_start_s),
            task.work_began_at,
            task.ended_at,
            _cause(task) if task.state is TaskState.FAILED else '',
            task.id,
        )


def figures(
    tasks: Iterable[EndedTask],
    robots: Iterable[RobotId],
    begin: float,
    end: float,
    help_waits: Mapping[TaskId, Iterable[tuple[float, float]]] | None = None,
) -> Document:
    """The figures of a period. `robots` are listed even if they did nothing.

    `help_waits` are the times from and to which tasks waited for a person, which is no use.
    """
    ended = [task for task in tasks if task.ended_at >= begin]
    begun = [task for task in ended if task.started_at]
    states = Counter(task.state for task in ended)
    waits = sorted(max(task.started_at - task.due_at, 0.0) for task in begun)
    worked_s: defaultdict[RobotId, float] = defaultdict(float, dict.fromkeys(robots, 0.0))
    for task in begun:
        spans = (help_waits or {}).get(task.id, ())
        seconds = _seconds_outside(spans, max(task.started_at, begin), task.ended_at)
        for robot in task.crew:
            worked_s[robot] += seconds
    causes = Counter(task.cause for task in ended if task.cause).most_common()
    if rare := causes[MOST_CAUSES:]:
        causes[MOST_CAUSES:] = [('other causes', sum(count for _, count in rare))]
    span_s = max(end - begin, 1.0)
    return {
        'span_s': round(span_s),
        'done': states[TaskState.DONE],
        'failed': states[TaskState.FAILED],
        'cancelled': states[TaskState.CANCELLED],
        'waits_s': [
            round(waits[math.ceil(q * len(waits)) - 1], 1) for q in (0.5, 0.95, 1) if waits
        ],
        'causes': causes,
        'use': [[robot, round(min(s / span_s, 1.0), 4)] for robot, s in sorted(worked_s.items())],
    }


def _seconds_outside(spans: Iterable[tuple[float, float]], begin: float, end: float) -> float:
    """How much of a period lies in none of the spans, which may overlap."""
    seconds = 0.0
    for since, until in (*sorted(spans), (end, end)):
        seconds += max(min(since, end) - begin, 0.0)
        begin = max(begin, until)
    return seconds


def _cause(task: Task) -> str:
    """The reason for a failure without its names and numbers, so that equal causes add up."""
    names = {*task.crew, task.robot, *(stop.place for stop in task.spec.stops)}

    def general(match: re.Match[str]) -> str:
        return '…' if match[0] in names or re.search(r'\d', match[0]) else match[0]

    reason = _PREFIX.sub('', task.detail.partition(f'; {CARGO_MARK}')[0])
    return _WORD.sub(general, reason).removeprefix('…: ') or 'no reason was recorded'
