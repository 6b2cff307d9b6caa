# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sums up a period. Time that no robot has recorded is `unknown`, and is never estimated."""

from __future__ import annotations

import math
import statistics
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence

import msgspec

from muster.core.failures import WORDS
from muster.core.ledger import sheet
from muster.core.ledger.history_records import Event
from muster.core.ledger.sheet import Entry
from muster.core.shift.bottleneck import (
    AISLE,
    DOCKS,
    DOOR,
    LIFT,
    ROBOTS,
    STATION,
    Resource,
    bottleneck,
)
from muster.core.shift.tally import Brief, Tally
from muster.core.types import RobotId, TaskId, TaskState
from muster.core.waits import WaitKind

MOST_LATE = 200
"""Late tasks that are listed. All are counted."""
_RESOURCES = {x: x for x in (STATION, LIFT, DOOR, AISLE)} | {WaitKind.DOCK.value: DOCKS}
_WORK = (sheet.LOADED, sheet.EMPTY, sheet.HANDLING, sheet.WAITING)
_ORDERED = (WaitKind.PAUSE.value, WaitKind.EVACUATION.value)
"""Waits that are no work, because an operator has stopped that."""
_BEFORE_START = 'not_started'
_ASKED, _ANSWERED = 'help_requested', 'help_answered'
Seconds = Iterable[tuple[Entry, float]]


class Spent(msgspec.Struct, frozen=True):
    """Time under one heading."""

    label: str
    """The heading in words."""
    seconds: float
    share: float
    """[0..1] of the time of the robot, of all robots, or of the task."""
    activity: str
    """walking_loaded, walking_empty, handling, waiting, charging, idle, out_of_service or unknown.
    For a task, also not_started."""
    cause: str = ''
    """What is waited for: a station, lift, door or aisle, or another kind of wait."""
    name: str = ''
    """Of that station or passage."""


class LateTask(msgspec.Struct, frozen=True):
    """A task that has ended after its deadline, or is still open after it."""

    id: TaskId
    kind: str
    state: str
    deadline: float
    """[s] team time."""
    late_s: float
    why: str
    """Why it has failed, or else what took longest."""
    time: tuple[Spent, ...]
    """Where its time went, longest first. Each of its robots counts."""


class Limit(msgspec.Struct, frozen=True):
    """What limits the work, or would do so first if more came."""

    kind: str
    """station, lift, door, aisle, docks, or the robots themselves."""
    name: str
    use: float | None
    """[0..1] of the recorded time in which it was occupied; None if that is not measured."""
    waited_s: float
    """For it, by all robots together."""
    summary: str


class HelpFigures(msgspec.Struct, frozen=True):
    """The requests for help that robots have made in the period."""

    causes: dict[str, int]
    outcomes: dict[str, int]
    median_s: float | None
    """Until a person answered."""


class ShiftAccount(msgspec.Struct, frozen=True, kw_only=True):
    """What a team did in a period, and where the time of its robots went."""

    since: float
    """[s] team time. It is no earlier than the team's oldest record."""
    until: float
    done: int
    """This and the next two count the tasks that have ended in the period."""
    failed: int
    cancelled: int
    done_by_kind: dict[str, int]
    failures: dict[str, int]
    """By cause, the most frequent first. A skill's own reasons count together, under the last."""
    start_waits_s: tuple[float, ...]
    """Until a task's last attempt: the median, the 95th percentile and the longest."""
    late_count: int
    late: tuple[LateTask, ...]
    """The 200 that are most overdue."""
    time: tuple[Spent, ...]
    """Of all robots together, by activity. The shares add up to 1."""
    waits: tuple[Spent, ...]
    """Their waiting by cause, longest first."""
    robots: dict[RobotId, tuple[Spent, ...]]
    """The time of each. Its seconds add up to the period."""
    limit: Limit | None
    """None if no work was recorded."""
    help: HelpFigures | None
    """None if no archive could tell."""
    unread: dict[RobotId, str]
    """Why the time of these robots could not be read."""


def late_tasks(tasks: Iterable[Brief], until: float) -> list[Brief]:
    """The tasks that are late at the end of a period, the most overdue first."""
    late = (x for x in tasks if x.deadline and _late_s(x, until) > 0)
    return sorted(late, key=lambda task: (-_late_s(task, until), task.id))


def account_of(
    period: tuple[float, float],
    tasks: Collection[Brief],
    tallies: Mapping[RobotId, Tally],
    robots: Mapping[RobotId, str],
    of_late_tasks: Seconds = (),
) -> ShiftAccount:
    """Sum up a period.

    Parameters
    ----------
    tasks : those that have ended in it, and any that are open.
    robots : all that have a body, each with the reason to give if it has no tally.
    of_late_tasks : what robots have recorded for the late tasks, also before the period.
    """
    since, until = period
    firsts = [one.first_at for one in tallies.values() if one.first_at is not None]
    since = max(since, min((until, *firsts, *(task.due_at for task in tasks))))
    ended = [task for task in tasks if task.state.is_final]
    states = Counter(task.state for task in ended)
    waits = sorted(max(x.started_at - x.due_at, 0.0) for x in ended if x.started_at)
    own = {x: _filled(tallies.get(x, Tally()).seconds, until - since) for x in sorted(robots)}
    together = [pair for one in own.values() for pair in one]
    late, by_task = late_tasks(tasks, until), defaultdict(list)
    for entry, seconds in of_late_tasks:
        by_task[entry.task_id].append((entry, seconds))
    return ShiftAccount(
        since=since,
        until=until,
        done=states[TaskState.DONE],
        failed=states[TaskState.FAILED],
        cancelled=states[TaskState.CANCELLED],
        done_by_kind=_counted(x.kind for x in ended if x.state is TaskState.DONE),
        failures=_failures(x for x in ended if x.state is TaskState.FAILED),
        start_waits_s=tuple(
            round(waits[math.ceil(q * len(waits)) - 1], 1) for q in (0.5, 0.95, 1) if waits
        ),
        late_count=len(late),
        late=tuple(_explained(x, by_task[x.id], until) for x in late[:MOST_LATE]),
        time=_by_activity(together),
        waits=tuple(x for x in _longest_first(together) if x.activity == sheet.WAITING),
        robots={name: _by_activity(one) for name, one in own.items()},
        limit=_limit([tallies[x] for x in own if x in tallies], together),
        help=_help(x for one in tallies.values() for x in one.help) if tallies else None,
        unread={name: why for name, why in robots.items() if name not in tallies},
    )


def _counted(names: Iterable[str]) -> dict[str, int]:
    return dict(Counter(names).most_common())


def _failures(failed: Iterable[Brief]) -> dict[str, int]:
    """Count by cause, and by skill where the cause is only known in words."""
    groups: defaultdict[tuple[str, str], list[Brief]] = defaultdict(list)
    for one in sorted(failed, key=lambda task: (task.ended_at, task.id)):
        is_known = one.failure in WORDS
        groups[one.failure, '' if is_known else one.skill or one.kind].append(one)
    return _counted(
        WORDS.get(failure) or f'{skill}, last: {tasks[-1].reason}'
        for (failure, skill), tasks in groups.items()
        for _ in tasks
    )


def _filled(seconds: Seconds, span_s: float) -> list[tuple[Entry, float]]:
    """Activities that add up to a span. After the clock was set back, sheets overlap."""
    known = [pair for pair in seconds if pair[0].activity in sheet.ACTIVITIES]
    known_s = sum(s for _, s in known)
    if known_s > span_s:
        return [(entry, s * span_s / known_s) for entry, s in known]
    return [*known, (Entry(sheet.UNKNOWN), span_s - known_s)]


def _summed(seconds: Seconds, first: Iterable[Entry] = ()) -> list[Spent]:
    sums = dict.fromkeys(first, 0.0)
    for entry, s in seconds:
        sums[entry] = sums.get(entry, 0.0) + s
    whole_s = sum(sums.values()) or 1.0
    return [Spent(_label(x), round(s, 1), round(s / whole_s, 4), *x[:3]) for x, s in sums.items()]


def _by_activity(seconds: Seconds) -> tuple[Spent, ...]:
    plain = ((Entry(entry.activity), s) for entry, s in seconds)
    return tuple(_summed(plain, map(Entry, sheet.ACTIVITIES)))


def _longest_first(seconds: Seconds) -> tuple[Spent, ...]:
    found = (one for one in _summed(seconds) if one.seconds)
    return tuple(sorted(found, key=lambda one: (-one.seconds, one.label)))


def _label(entry: Entry) -> str:
    words = ' for '.join(filter(None, (entry.activity, entry.cause))).replace('_', ' ')
    return f'{words} {entry.name}'.rstrip()


def _late_s(task: Brief, until: float) -> float:
    return (task.ended_at if task.state.is_final else until) - task.deadline


def _explained(task: Brief, recorded: Seconds, until: float) -> LateTask:
    end = task.ended_at if task.state.is_final else until
    began = min(task.started_at, end) if task.started_at else end
    parts = [pair for pair in recorded if pair[0].activity in sheet.ACTIVITIES]
    recorded_s = sum(s for _, s in parts)
    # What was recorded beyond the last attempt belongs to earlier ones.
    queued_s = began - task.due_at - max(recorded_s - (end - began), 0.0)
    parts += [(Entry(_BEFORE_START), max(queued_s, 0.0))]
    parts += [(Entry(sheet.UNKNOWN), max(end - began - recorded_s, 0.0))]
    time = _longest_first(parts)
    why = task.reason or (time[0].label if time else 'its deadline had passed when it was due')
    late_s = round(_late_s(task, until), 1)
    return LateTask(task.id, task.kind, task.state.name, task.deadline, late_s, why, time)


def _limit(tallies: Sequence[Tally], together: Seconds) -> Limit | None:
    use: defaultdict[Resource, float] = defaultdict(float)
    running: defaultdict[Resource, float] = defaultdict(float)
    for entry, s in (pair for one in tallies for pair in one.seconds):
        resource = Resource(entry.cause, entry.name)
        if entry.activity == sheet.OCCUPYING:
            use[resource] += s
        elif entry.activity == sheet.RUNNING:
            running[resource] = max(running[resource], s)
    waited: defaultdict[Resource, float] = defaultdict(float)
    known_s = busy_s = 0.0
    for entry, s in together:
        known_s += s if entry.activity != sheet.UNKNOWN else 0.0
        busy_s += s if entry.activity in _WORK and entry.cause not in _ORDERED else 0.0
        if entry.cause in _RESOURCES:
            waited[Resource(_RESOURCES[entry.cause], entry.name)] += s
    if not busy_s:
        return None
    # Shares are of the time of which there is a record, so that the hours of the night lower none.
    seen_s = max(
        sum(s for x, s in one.seconds if x.activity in sheet.ACTIVITIES) for one in tallies
    )
    shares = {x: min((use[x] + running[x]) / seen_s, 1.0) for x in sorted({*use, *running})}
    shares[Resource(ROBOTS)] = busy_s / known_s
    found = bottleneck(shares, {one: s / known_s for one, s in waited.items()})
    assert found is not None
    waited_s = waited[Resource(found.kind, found.name)]
    told = [f'in use {found.use:.0%} of the recorded time'] if found.use else []
    told += [f'awaited for {waited_s / busy_s:.0%} of the working time'] if waited_s else []
    summary = f'the {found.kind} {found.name}'.rstrip() + f': {", and ".join(told)}'
    use_share = None if found.use is None else round(found.use, 4)
    return Limit(found.kind, found.name, use_share, round(waited_s, 1), summary)


def _help(events: Iterable[Event]) -> HelpFigures:
    unique = {one.id: one for one in events}.values()
    asked = {one.data['id']: one.data['cause'] for one in unique if one.kind == _ASKED}
    ends = [one for one in unique if one.kind != _ASKED and one.data['id'] in asked]
    outcomes = [one.data.get('action', 'unanswered') for one in ends]
    waits = [one.data['waited_s'] for one in ends if one.kind == _ANSWERED]
    return HelpFigures(
        _counted(asked.values()),
        _counted(outcomes + ['open'] * (len(asked) - len(ends))),
        round(statistics.median(waits), 1) if waits else None,
    )
