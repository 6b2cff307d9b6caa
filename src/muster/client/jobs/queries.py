# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The jobs that read a team's status, tasks, results and events."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence

from muster.client.errors import (
    EventsLostError,
    InvalidRequestError,
    NoTeamError,
    NotFoundError,
)
from muster.client.incidents import Incident, incidents_of
from muster.client.jobs.archive_reader import (
    has_left_ledger,
    read_actions,
    read_events,
    read_tasks,
)
from muster.client.jobs.link import FIND_S, LATCHED_S, Job, Link
from muster.client.transport import Alert, Closure, EventPage, Status, whom_to_switch_on
from muster.core.ledger.history import Action, Event, Position, position_of
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import TaskId, TaskResult
from muster.runtime.storage.archive import TaskFilter

POLL_S = 1.0
"""[s] between two reads of the archives while the leader reports nothing new."""


def now(link: Link) -> Job[float]:
    """[s] team time."""
    yield from link.found()
    return link.now


def status(link: Link) -> Job[Status]:
    """The team, with the report of every robot that is alive."""
    yield from link.controls()
    yield from link.until(lambda: link.has_heard_all, link.statuses_due_s)
    observer, told = link.observer, link.observer.controls
    assert observer.team is not None
    ends = {one.lane: one.opens_at for one in told.closure_ends}
    return Status(
        now=link.now,
        team=observer.team,
        robots=dict(observer.robots),
        alerts=observer.active_alerts(),
        is_evacuating=told.is_evacuating,
        paused=told.paused,
        is_shut_down=told.is_shut_down,
        help=told.help,
        closed_lanes=tuple(Closure(*lane, ends.get(lane, 0.0)) for lane in told.closed_lanes),
        vehicles=told.vehicles,
        stations=told.stations,
        task_orders=told.sequences,
        ledger=observer.ledger,
        reports={name: observer.report(name) for name in observer.robots},
    )


def alerts(link: Link, waits: bool) -> Job[tuple[Alert, ...]]:
    """The active alerts. Without a leader, the robots' own tell why there is none."""
    known = link.observer.active_alerts()
    unled_s = min(link.observer.silence, link.monotonic() - link.observer.subscribed_at)
    if not waits or (unled_s > FIND_S and whom_to_switch_on(known)):
        return known
    try:
        return (yield from status(link)).alerts
    except NoTeamError:
        if link.observer.heard and (known := link.observer.active_alerts()):
            return known
        raise


def incidents(link: Link) -> Job[tuple[Incident, ...]]:
    """The incidents. Without a leader the site is not known, so places are coordinates."""
    yield from alerts(link, True)
    found = incidents_of(link.observer)
    if found and link.observer.is_led:
        with contextlib.suppress(NoTeamError):
            places = (yield from link.site()).places
            return incidents_of(link.observer, places)
    return found


def expected_ends(link: Link) -> Job[dict[TaskId, float]]:
    """[s] team time, for the tasks of robots that are heard and may work."""
    yield from link.controls()
    listed, state = (yield from link.current_tasks()), link.observer
    robots = {robot for task in state.under_way(listed) for robot in task.crew}
    left_s = state.follow_forecasts() + 2 * LATCHED_S - link.monotonic()
    yield from link.until(lambda: state.forecasts.has_heard(robots), left_s)
    return state.expected_ends(listed)


def tasks(link: Link, wanted: TaskFilter, limit: int, is_archived: bool) -> Job[list[Task]]:
    """The newest tasks that match, oldest first."""
    listed = yield from link.current_tasks()
    numbered = {task.id: task for task in wanted.select(listed)}
    if wanted.task_ids:
        gone = {one for one in wanted.task_ids if task_number(one)} - {one.id for one in listed}
        newest = max((task_number(one.id) for one in listed), default=0)
        may_be_older = any(task_number(one) < newest for one in gone)
    else:
        may_be_older = bool(listed) and len(listed) < task_number(listed[-1].id)
    has_ended = not wanted.states or any(state.is_final for state in wanted.states)
    if is_archived and may_be_older and has_ended:
        older = yield from read_tasks(link, wanted, limit)
        in_ledger = {task.id for task in listed}
        numbered |= {task.id: task for task in older if task.id not in in_ledger}
    ordered = sorted(numbered.values(), key=lambda task: task_number(task.id))
    return ordered[max(len(ordered) - limit, 0) :]


def task(link: Link, task_id: TaskId, wait_s: float) -> Job[Task]:
    """A task when it has ended, or as it is after `wait_s`."""
    deadline = link.monotonic() + wait_s
    number = task_number(task_id)
    while True:
        listed = yield from link.current_tasks(number)
        found = next((one for one in reversed(listed) if one.id == task_id), None)
        if found is None and number and has_left_ledger(task_id, listed):
            found = next(iter((yield from read_tasks(link, TaskFilter((task_id,)), 1))), None)
        if found is None:
            raise NotFoundError(f'there is no task {task_id!r} in the ledger or in any archive')
        if found.state.is_final or link.monotonic() >= deadline:
            return found
        yield
        while link.observer.tasks is listed and link.monotonic() < deadline:
            link.want_tasks()
            yield


def result(link: Link, task_id: TaskId) -> Job[TaskResult]:
    """Read a task's result from the archives, because ROS messages have no field for it."""
    state = (yield from task(link, task_id, 0.0)).state
    if not state.is_final:
        raise NotFoundError(f'{task_id} is {state.name}; it has a result once it has ended')
    deadline = link.monotonic() + FIND_S
    while True:
        found = yield from read_tasks(link, TaskFilter((task_id,)), 1)
        is_late = link.monotonic() > deadline
        # Only the team's record names a request. A squad's may lack the steps of another squad.
        if found and (found[0].request_id or is_late):
            return found[0].result or TaskResult()
        if is_late:
            raise NotFoundError(f'no archive has {task_id} yet; try again')
        yield from link.until(lambda: False, POLL_S / 10)


def result_file(link: Link, task_id: TaskId, name: str) -> Job[bytes]:
    """Fetch one file of a task's result from any robot that has it."""
    files = {one.name: one for one in (yield from result(link, task_id)).files}
    if name not in files:
        listed = ', '.join(files) or 'none'
        raise NotFoundError(f'the result of {task_id} has no file {name[:80]!r}; it has {listed}')
    return (yield from link.fetch(files[name]))


def actions(link: Link, task_ids: Sequence[TaskId], limit: int) -> Job[list[Action]]:
    """The newest actions of operators, oldest first."""
    yield from link.found()
    return (yield from read_actions(link, task_ids, limit))


def events(link: Link, cursor: str | None, wait_s: float) -> Job[EventPage]:
    """The events after a cursor. The archives are read when the leader has committed more."""
    try:
        position = None if cursor is None else position_of(cursor)
    except ValueError as error:
        raise InvalidRequestError(str(error)) from None
    deadline = link.monotonic() + wait_s
    yield from link.found()
    if cursor is None or position is None:
        yield from link.caught_up()
        return EventPage((), str(link.commit_index))
    if not (yield from link.until(lambda: position[0] <= link.commit_index, FIND_S / 2)):
        heard_at = link.observer.team_heard_at
        yield from link.until(lambda: link.observer.team_heard_at > heard_at, FIND_S)
        if link.observer.team_heard_at == heard_at:
            raise NoTeamError('no leader is heard')
        if position[0] > link.commit_index:
            raise EventsLostError(
                f'cursor {cursor} is ahead of the ledger: it is from another team, or from before '
                'a recovery',
                str(link.commit_index),
            )
    while True:
        committed = link.commit_index
        found, is_behind = yield from _shared_read(link, position, committed)
        if found:
            return EventPage(found, found[-1].id)
        if (left_s := deadline - link.monotonic()) <= 0:
            return EventPage((), cursor)
        pause_s = min(POLL_S / 4 if is_behind else POLL_S, left_s)
        yield from link.until(lambda known=committed: link.commit_index != known, pause_s)  # type: ignore[misc]


def _shared_read(
    link: Link, position: Position, committed: int
) -> Job[tuple[tuple[Event, ...], bool]]:
    """Streams at the same cursor share one read, so that robots answer once for all of them."""
    results = link.event_reads.get(position)
    if results is None:
        results = link.event_reads[position] = []
        try:
            results.append((yield from read_events(link, position, committed)))
        finally:
            del link.event_reads[position]
    while link.event_reads.get(position) is results:
        yield
    return results[0] if results else ((), True)
