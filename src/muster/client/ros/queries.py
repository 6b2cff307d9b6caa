# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The jobs of the ROS transport: everything but requests to the leader."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence

import msgspec
from std_msgs.msg import String

from muster.client.errors import (
    EventsLostError,
    FailedError,
    InvalidRequestError,
    NoTeamError,
    NotFoundError,
)
from muster.client.ros.archive_reader import has_left_ledger, read_actions, read_events, read_tasks
from muster.client.ros.brakes import Pull
from muster.client.ros.files import file_client
from muster.client.ros.inquiry import Inquiry
from muster.client.ros.team_link import FIND_S, LATCHED_S, Job, TeamLink, until
from muster.client.transport import ANSWER_S, Alert, Closure, EventPage, Status, StopReport
from muster.core.coordinator.base.views import Controls
from muster.core.coordinator.status.explanation import Explanation
from muster.core.ledger.history import Action, Event, Position, position_of
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.rollout.status import Models
from muster.core.types import UNREADABLE, RobotId, ScheduleStatus, TaskId, TaskResult
from muster.invariants.record import Record
from muster.ros.base import names, qos
from muster.ros.base.conversions import explanation_from_msg, text_to_msg
from muster.runtime.site_listing import SiteListing
from muster.runtime.storage.archive import TaskFilter

BRAKE_S = 2.0
"""[s] after which a robot that has not answered a stop is reported as silent."""
POLL_S = 1.0
"""[s] between two reads of the archives while the leader reports nothing new."""


def now(link: TeamLink) -> Job[float]:
    """[s] team time."""
    yield from link.found()
    return link.now


def status(link: TeamLink) -> Job[Status]:
    """The team, with the report of every robot that is alive."""
    yield from controls(link)
    yield from until(lambda: link.has_heard_all, link.statuses_due_s)
    observer, told = link.observer, link.observer.controls
    assert observer.team is not None
    return Status(
        now=link.now,
        team=observer.team,
        robots=dict(observer.robots),
        alerts=tuple(_alert(*key, one, told) for key, one in observer.alerts.items()),
        is_evacuating=told.is_evacuating,
        paused=told.paused,
        help=told.help,
        closed_lanes=tuple(Closure(*lane) for lane in told.closed_lanes),
        vehicles=told.vehicles,
    )


def _alert(robot: RobotId, code: str, record: Record, told: Controls) -> Alert:
    seen = told.acknowledgement(robot, code, record.at)
    return Alert(
        robot=robot,
        code=code,
        text=record.detail,
        at=record.at,
        is_acknowledged=seen is not None,
        acknowledged_by=seen.by if seen is not None else '',
    )


def controls(link: TeamLink) -> Job[Controls]:
    """Empty under a leader of a release that does not publish them."""
    team = yield from link.found()
    yield from link.caught_up()
    node, observer = link.session.node, link.observer
    if node.count_publishers(names.of_team(node, names.TEAM_CONTROLS)):
        yield from until(lambda: observer.controls_version[0] >= team.term, LATCHED_S)
    return observer.controls


def expected_ends(link: TeamLink) -> Job[dict[TaskId, float]]:
    """[s] team time, for the tasks of robots that are heard and may work."""
    forecasts = link.observer.forecasts
    told = yield from controls(link)
    listed = yield from link.current_tasks()
    team = link.observer.team
    assert team is not None
    working = {one.robot for one in team.robots if one.is_alive} - {*told.paused}
    held = [task for task in listed if task.is_held and working.issuperset(task.crew)]
    left_s = forecasts.opened_at + 2 * LATCHED_S - time.monotonic()
    yield from until(lambda: all(forecasts.robots.issuperset(one.crew) for one in held), left_s)
    ends = {} if told.is_evacuating else {task.id: forecasts.ends.of(task) for task in held}
    return {task_id: end for task_id, end in ends.items() if end is not None}


def site(link: TeamLink) -> Job[SiteListing]:
    """The places, skills and map that the leader works with."""
    history = (yield from controls(link)).sites
    team = yield from link.found()
    node, heard = link.session.node, list[String]()
    topic = names.of_team(node, f'/{team.leader}/{names.SITE}')
    subscription = node.create_subscription(String, topic, heard.append, qos.STATE)
    try:
        if not (yield from until(lambda: bool(heard), FIND_S)):
            raise NoTeamError(
                f'{team.leader} has not published its site within {FIND_S:g} s; that needs '
                'release 0.3 or later'
            )
        if history is not None:  # the leader may be about to switch
            wanted = history.current.file.sha256
            yield from until(lambda: f'"sha256":"{wanted}"' in heard[-1].data, LATCHED_S)
    finally:
        node.destroy_subscription(subscription)
    try:
        return msgspec.json.decode(heard[-1].data, type=SiteListing)
    except UNREADABLE as error:
        raise FailedError(f'the site of {team.leader} cannot be read: {error}') from error


def schedules(link: TeamLink) -> Job[list[ScheduleStatus]]:
    """None in a team of a release that has no schedules."""
    team = yield from link.found()
    yield from link.caught_up()
    yield from until(lambda: link.observer.schedules_version[0] >= team.term, LATCHED_S)
    return list(link.observer.schedules)


def models(link: TeamLink) -> Job[Models]:
    """Empty for a team without ladders."""
    observer = link.observer.models
    yield from link.found()
    yield from until(lambda: link.has_heard_all, link.statuses_due_s)
    team = link.observer.team
    alive = [one.robot for one in team.robots if one.is_alive] if team is not None else []
    # A robot's publisher of models may be discovered after its others. All have one if they learn.
    since = time.monotonic() if observer.models().learning else observer.opened_at
    yield from until(lambda: observer.has_heard(alive), since + 2 * LATCHED_S - time.monotonic())
    yield from until(lambda: observer.has_heard_all, 2 * LATCHED_S)
    return observer.models()


def tasks(link: TeamLink, wanted: TaskFilter, limit: int, is_archived: bool) -> Job[list[Task]]:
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


def task(link: TeamLink, task_id: TaskId, wait_s: float) -> Job[Task]:
    """A task when it has ended, or as it is after `wait_s`."""
    deadline = time.monotonic() + wait_s
    number = task_number(task_id)
    while True:
        listed = yield from link.current_tasks(number)
        found = next((one for one in reversed(listed) if one.id == task_id), None)
        if found is None and number and has_left_ledger(task_id, listed):
            found = next(iter((yield from read_tasks(link, TaskFilter((task_id,)), 1))), None)
        if found is None:
            raise NotFoundError(f'there is no task {task_id!r} in the ledger or in any archive')
        if found.state.is_final or time.monotonic() >= deadline:
            return found
        yield
        while link.observer.tasks is listed and time.monotonic() < deadline:
            link.want_tasks()
            yield


def result(link: TeamLink, task_id: TaskId) -> Job[TaskResult]:
    """Read a task's result from the archives, because ROS messages have no field for it."""
    state = (yield from task(link, task_id, 0.0)).state
    if not state.is_final:
        raise NotFoundError(f'{task_id} is {state.name}; it has a result once it has ended')
    deadline = time.monotonic() + FIND_S
    while True:
        found = yield from read_tasks(link, TaskFilter((task_id,)), 1)
        is_late = time.monotonic() > deadline
        # Only the team's record names a request. A squad's may lack the steps of another squad.
        if found and (found[0].request_id or is_late):
            return found[0].result or TaskResult()
        if is_late:
            raise NotFoundError(f'no archive has {task_id} yet; try again')
        yield from until(lambda: False, POLL_S / 10)


def result_file(link: TeamLink, task_id: TaskId, name: str) -> Job[bytes]:
    """Fetch one file of a task's result from any robot that has it."""
    files = {one.name: one for one in (yield from result(link, task_id)).files}
    if name not in files:
        listed = ', '.join(files) or 'none'
        raise NotFoundError(f'the result of {task_id} has no file {name[:80]!r}; it has {listed}')
    with file_client(link.session.node, (yield from link.found()).team) as client:
        return (yield from client.fetch(files[name]))


def actions(link: TeamLink, task_ids: Sequence[TaskId], limit: int) -> Job[list[Action]]:
    """The newest actions of operators, oldest first."""
    yield from link.found()
    return (yield from read_actions(link, task_ids, limit))


def events(link: TeamLink, cursor: str | None, wait_s: float) -> Job[EventPage]:
    """The events after a cursor. The archives are read when the leader has committed more."""
    try:
        position = None if cursor is None else position_of(cursor)
    except ValueError as error:
        raise InvalidRequestError(str(error)) from None
    deadline = time.monotonic() + wait_s
    yield from link.found()
    if cursor is None or position is None:
        yield from link.caught_up()
        return EventPage((), str(link.commit_index))
    if not (yield from until(lambda: position[0] <= link.commit_index, FIND_S / 2)):
        heard_at = link.observer.team_heard_at
        yield from until(lambda: link.observer.team_heard_at > heard_at, FIND_S)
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
        if (left_s := deadline - time.monotonic()) <= 0:
            return EventPage((), cursor)
        pause_s = min(POLL_S / 4 if is_behind else POLL_S, left_s)
        yield from until(lambda known=committed: link.commit_index != known, pause_s)  # type: ignore[misc]


def _shared_read(
    link: TeamLink, position: Position, committed: int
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


def explain(link: TeamLink, task_id: TaskId) -> Job[Explanation]:
    """The best explanation that any robot gives; nobody need lead."""
    inquiry = Inquiry(link.session.node, text_to_msg(task_id))
    try:
        yield from until(inquiry.is_over, ANSWER_S)
    finally:
        inquiry.close()
    answer = inquiry.answer
    if answer is None:
        raise NoTeamError(f'no robot has explained {task_id} within {ANSWER_S:g} s')
    if not answer.found:
        raise NotFoundError(f'{answer.answered_by} knows no task {task_id!r}')
    return explanation_from_msg(answer.explanation)


def estop(link: TeamLink, robots: Sequence[RobotId], is_stopped: bool, by: str) -> Job[StopReport]:
    """Stop or release robots; nobody need lead."""
    brakes = link.brakes
    pull = Pull(brakes, is_pulled=is_stopped, by=by, is_for_all=not robots)
    named = [text_to_msg(robot) for robot in robots]
    began = time.monotonic()
    discovery_s = max(link.opened_at + FIND_S - began, 0.0)
    heard = link.observer.robots

    def bodies(found: Iterable[RobotId]) -> list[RobotId]:
        return [one for one in found if one not in heard or not heard[one].is_witness]

    pull.ask(named or bodies(heard))

    def is_over() -> bool:
        brakes.look()
        pull.ask(named or bodies(brakes.robots | heard.keys()))
        return pull.is_begun and not pull.silent

    link.stops_under_way += 1
    try:
        yield from until(is_over, BRAKE_S + discovery_s)
    finally:
        link.stops_under_way -= 1
    if not pull.is_begun:
        raise NoTeamError('no robot was found; robots that are there may still move')
    if pull.unrecorded:
        pull.tell(link.now if link.observer.team else None)
    return StopReport(
        done=tuple(sorted(pull.done)),
        refused=dict(pull.refused),
        silent=tuple(sorted(pull.silent)),
        troubles=pull.troubles,
    )
