# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the archives of all robots that can be found, and merges them.

A robot that was away may have gaps, and with several squads only some robots have everything.
"""

from __future__ import annotations

import math
from bisect import bisect_right
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import Future
from typing import Any

import msgspec

from muster.client.errors import EventsLostError, FailedError, NoTeamError
from muster.client.jobs.link import Job, Link
from muster.core.ledger.history import WHOLE_ENTRY, Action, Event, Position
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId
from muster.runtime.storage.archive import BUSY, MOST_ROWS, Found, Query, TaskFilter, row_key

ANSWER_S = 5.0
REPEAT_S = 1.0
"""[s] between copies of a query. A service drops answers to clients it has not discovered."""
HEDGE_S = 0.25
"""[s] after which the next robot is asked for events too."""
NO_ANSWER = f'no answer within {ANSWER_S:g} s'


def has_left_ledger(task_id: TaskId, listed: Sequence[Task]) -> bool:
    """Whether a task that was accepted is missing from a list because it is old, not new."""
    is_older = any(task_number(task.id) > task_number(task_id) for task in listed)
    return is_older and all(task.id != task_id for task in listed)


def read_tasks(
    link: Link, wanted: TaskFilter, limit: int, errors: dict[RobotId, str] | None = None
) -> Job[list[Task]]:
    """The newest tasks that match, oldest first; FailedError if no archive can be read.

    `errors` gets the reason of each robot whose archive could not be read to its end.
    """
    ids = wanted.task_ids
    query = Query(**msgspec.structs.asdict(wanted))
    queries = [
        msgspec.structs.replace(query, task_ids=ids[start : start + MOST_ROWS])
        for start in range(0, max(len(ids), 1), MOST_ROWS)
    ]
    merged: dict[TaskId, Task] = {}
    yield from scan(link, queries, limit, lambda x: merged.update({t.id: t for t in x}), errors)
    ordered = sorted(wanted.select(merged.values()), key=lambda one: task_number(one.id))
    return ordered[max(len(ordered) - limit, 0) :]


def read_actions(
    link: Link,
    task_ids: Collection[TaskId],
    limit: int,
    errors: dict[RobotId, str] | None = None,
) -> Job[list[Action]]:
    """The newest actions of operators, on these tasks if any are named; oldest first."""
    query = Query(of_actions=True, task_ids=tuple(task_ids))
    actions: list[Action] = []
    yield from scan(link, [query], limit, actions.extend, errors)
    return sorted(actions, key=lambda one: (one.at, one.request_id))[-limit:]


def read_events(
    link: Link, after: Position, committed: int
) -> Job[tuple[tuple[Event, ...], bool]]:
    """The next events from any robot that has them without a gap, and whether all robots that
    answered are behind entry `committed`.

    Robots are asked one after another, the last useful one first.

    Raises
    ------
    EventsLostError
        every robot has a gap there.
    FailedError
        no robot keeps events.
    """
    robots = yield from link.archives(living(link))
    unasked = sorted(robots, key=lambda robot: robot != link.event_source)
    is_from_start = after[0] == 0
    answers: dict[RobotId, Found] = {}
    calls: dict[RobotId, Future[Found]] = {}
    asked_at = 0.0
    try:
        while unasked or (calls and link.monotonic() < asked_at + ANSWER_S / 2):
            if unasked and (not calls or link.monotonic() > asked_at + HEDGE_S):
                robot, asked_at = unasked.pop(0), link.monotonic()
                calls[robot] = link.ask_archive(robot, Query(events_after=after))
            yield
            for robot in [robot for robot, call in calls.items() if call.done()]:
                found = answers[robot] = calls.pop(robot).result()
                if found.events or (found.head >= committed and not found.resumes_at):
                    link.event_source = robot
                    return found.events, False
    finally:
        for call in calls.values():
            call.cancel()
    keepers = [found for found in answers.values() if found.head]
    resumes_at = min((found.resumes_at for found in keepers), default=0)
    if calls or not robots or any(one.error == BUSY for one in answers.values()):
        return (), True
    if not keepers and committed > after[0] and all(one.error for one in answers.values()):
        raise FailedError(reasons({robot: one.error for robot, one in answers.items()}))
    if resumes_at and is_from_start:
        return (yield from read_events(link, (resumes_at, WHOLE_ENTRY), committed))
    if resumes_at:
        if link.has_just_lost_a_robot:
            raise NoTeamError('a robot that may have the next events is not heard')
        raise EventsLostError(
            f'no robot has the events between entries {after[0]} and {resumes_at}: read the '
            f'tasks anew, and go on from cursor {resumes_at}',
            str(resumes_at),
        )
    return (), True


def has_no_later_events(link: Link, after: Position) -> Job[bool]:
    """Whether the leader's archive ends here. The newest log entries need not be commands."""
    leader = (yield from link.found()).leader
    found = (yield from ask_each(link, {leader: Query(events_after=after)}))[leader]
    return not (found.error or found.events or found.resumes_at)


def living(link: Link) -> list[RobotId]:
    """The robots that the leader hears."""
    team = link.observer.team
    return [one.robot for one in team.robots if one.is_alive] if team is not None else []


def scan(
    link: Link,
    queries: Sequence[Query],
    limit: int,
    take: Callable[[list[Any]], object],
    errors: dict[RobotId, str] | None = None,
) -> Job[None]:
    """Pass the merged rows of all archives to `take`, newest first and a page at a time.

    At most one page of each robot is in memory, and at most `limit` rows are read from each.
    """
    robots = yield from link.archives(living(link))
    errors, is_answered = {} if errors is None else errors, False
    errors |= {robot: 'it offers none' for robot in living(link) if robot not in robots}
    for query in queries if limit > 0 else ():
        first = msgspec.structs.replace(query, limit=min(limit, MOST_ROWS))
        unread = {robot: first for robot in robots if errors.get(robot) != NO_ANSWER}
        pages: dict[RobotId, list[Any]] = {}
        while unread:
            due = {robot: one for robot, one in unread.items() if not pages.get(robot)}
            for robot, found in (yield from ask_each(link, due)).items():
                asked, rows = unread.pop(robot), list[Any](found.tasks or found.actions)
                errors |= {robot: found.error} if found.error else {}
                is_answered |= not found.error
                # New records shift the pages of an earlier release.
                pages[robot] = [x for x in rows if not asked.follows or row_key(x) > asked.follows]
                if len(rows) == asked.limit and (read := asked.offset + len(rows)) < limit:
                    last = row_key(pages[robot][-1]) if pages[robot] else asked.follows
                    unread[robot] = msgspec.structs.replace(
                        asked, limit=min(limit - read, MOST_ROWS), offset=read, follows=last
                    )
            known = min((x.follows for x in unread.values() if x.follows), default=(math.inf, ''))
            whole = []
            for page in pages.values():
                end = bisect_right(page, known, key=row_key)
                whole += page[:end]
                del page[:end]
            merged = {row_key(x): x for x in whole} if query.of_actions else _merged_tasks(whole)
            take(sorted(merged.values(), key=row_key))
    if not is_answered and limit > 0:
        raise FailedError(reasons(errors))


def _merged_tasks(tasks: Sequence[Task]) -> dict[TaskId, Task]:
    # A squad's view of a task names no request. The team's view has a lower attempt number, and
    # the squad as its robot.
    merged = {task.id: task for task in sorted(tasks, key=lambda task: bool(task.request_id))}
    for task in tasks:
        known = merged[task.id]
        if task.state is known.state and task.attempt > known.attempt:
            merged[task.id] = msgspec.structs.replace(
                known, robot=task.robot, crew=task.crew, attempt=task.attempt
            )
    return merged


def reasons(errors: dict[RobotId, str]) -> str:
    """The message for the case that no archive has answered."""
    each = '; '.join(f'{robot}: {error}' for robot, error in sorted(errors.items()))
    return f'no archive can be read: {each or "no robot offers one"}'


def ask_each(link: Link, queries: Mapping[RobotId, Query]) -> Job[dict[RobotId, Found]]:
    """Ask robots at once, and repeat each query until it is answered or its time is up."""
    calls: list[tuple[RobotId, Future[Found]]] = []

    def silent() -> set[RobotId]:
        return {*queries} - {robot for robot, call in calls if call.done()}

    try:
        for _ in range(round(ANSWER_S / REPEAT_S)):
            calls.extend((robot, link.ask_archive(robot, queries[robot])) for robot in silent())
            if (yield from link.until(lambda: not silent(), REPEAT_S)):
                break
        answers = {robot: call for robot, call in calls if call.done()}
        return {
            robot: answers[robot].result() if robot in answers else Found(error=NO_ANSWER)
            for robot in queries
        }
    finally:
        for _, call in calls:
            call.cancel()
