# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the archives of all robots that can be found, and merges them.

A robot that was away may have gaps, and with several squads only some robots have everything.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from concurrent.futures import Future

import msgspec

from muster.client.errors import EventsLostError, FailedError, NoTeamError
from muster.client.jobs.link import Job, Link
from muster.core.ledger.history import WHOLE_ENTRY, Action, Event, Position
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskId
from muster.runtime.storage.archive import BUSY, MOST_ROWS, Found, Query, TaskFilter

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
    fields = msgspec.structs.asdict(wanted)
    queries = [
        Query(**fields | {'task_ids': ids[start : start + MOST_ROWS]})
        for start in range(0, max(len(ids), 1), MOST_ROWS)
    ]
    pages = yield from _read(link, queries, limit, errors)
    tasks = [task for found in pages for task in found.tasks]
    # A squad's view of a task names no request. The team's view has a lower attempt number, and
    # the squad as its robot.
    merged = {task.id: task for task in sorted(tasks, key=lambda task: bool(task.request_id))}
    for task in tasks:
        known = merged[task.id]
        if task.state is known.state and task.attempt > known.attempt:
            merged[task.id] = msgspec.structs.replace(
                known, robot=task.robot, crew=task.crew, attempt=task.attempt
            )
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
    pages = yield from _read(link, [query], limit, errors)
    merged = {(one.at, one.request_id): one for found in pages for one in found.actions}
    return [merged[key] for key in sorted(merged)][-limit:]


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
    robots = yield from link.archives(_living(link))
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
        raise FailedError(_reasons({robot: one.error for robot, one in answers.items()}))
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
    found = (yield from _ask(link, [leader], Query(events_after=after)))[leader]
    return not (found.error or found.events or found.resumes_at)


def _living(link: Link) -> list[RobotId]:
    team = link.observer.team
    return [one.robot for one in team.robots if one.is_alive] if team is not None else []


def _read(
    link: Link, queries: Sequence[Query], limit: int, errors: dict[RobotId, str] | None
) -> Job[list[Found]]:
    robots = yield from link.archives(_living(link))
    answers: list[Found] = []
    errors = {} if errors is None else errors
    errors |= {robot: 'it offers none' for robot in _living(link) if robot not in robots}
    for query in queries:
        asked = [robot for robot in robots if errors.get(robot) != NO_ANSWER]
        for offset in range(0, limit, MOST_ROWS):
            rows = min(limit - offset, MOST_ROWS)
            page = msgspec.structs.replace(query, limit=rows, offset=offset)
            found = yield from _ask(link, asked, page)
            errors |= {robot: one.error for robot, one in found.items() if one.error}
            answers += (one for one in found.values() if not one.error)
            asked = [
                robot for robot, one in found.items() if len(one.tasks or one.actions) == rows
            ]
            if not asked:
                break
    if not answers and limit > 0:
        raise FailedError(_reasons(errors))
    return answers


def _reasons(errors: dict[RobotId, str]) -> str:
    reasons = '; '.join(f'{robot}: {error}' for robot, error in sorted(errors.items()))
    return f'no archive can be read: {reasons or "no robot offers one"}'


def _ask(link: Link, robots: list[RobotId], query: Query) -> Job[dict[RobotId, Found]]:
    calls: list[tuple[RobotId, Future[Found]]] = []

    def silent() -> set[RobotId]:
        return {*robots} - {robot for robot, call in calls if call.done()}

    try:
        for _ in range(round(ANSWER_S / REPEAT_S)):
            calls.extend((robot, link.ask_archive(robot, query)) for robot in silent())
            if (yield from link.until(lambda: not silent(), REPEAT_S)):
                break
        answers = {robot: call for robot, call in calls if call.done()}
        return {
            robot: answers[robot].result() if robot in answers else Found(error=NO_ANSWER)
            for robot in robots
        }
    finally:
        for _, call in calls:
            call.cancel()
