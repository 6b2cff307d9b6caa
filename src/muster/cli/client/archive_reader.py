# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the archives of all robots that can be found, and merges them.

A robot that was away may have gaps, and with several squads only some robots have everything.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

import msgspec
from rcl_interfaces.srv import GetParameters

from muster.cli.client.team_link import TeamLink
from muster.cli.terminal.exits import FailedError
from muster.core.ledger.history import Action
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import UNREADABLE, RobotId, TaskId, TaskState
from muster.ros.base.names import READ_ARCHIVE, of_team
from muster.runtime.storage.archive import MOST_ROWS, Found, Query

DISCOVERY_S = 3.0
"""[s] to wait for the services of all living robots; those of release 0.1 have none."""
ANSWER_S = 5.0


def has_left_ledger(task_id: TaskId, listed: Sequence[Task]) -> bool:
    """Whether a task that was accepted is missing from a list because it is old, not new."""
    is_older = any(task_number(task.id) > task_number(task_id) for task in listed)
    return is_older and all(task.id != task_id for task in listed)


def archived_tasks(
    link: TeamLink,
    task_ids: Collection[TaskId] = (),
    states: Collection[TaskState] = (),
    limit: int = MOST_ROWS,
) -> list[Task]:
    """The tasks with these ids, or else the newest; oldest first.

    Raises
    ------
    FailedError
        no robot can read its archive.
    """
    ids = tuple(task_ids)
    queries = [
        Query(task_ids=ids[start : start + MOST_ROWS], states=tuple(states))
        for start in range(0, max(len(ids), 1), MOST_ROWS)
    ]
    limit = len(ids) or limit
    tasks = [task for found in _read(link, queries, limit) for task in found.tasks]
    # A squad's view of a task names no request; the team's view is preferred.
    merged = {task.id: task for task in sorted(tasks, key=lambda task: bool(task.request_id))}
    return sorted(merged.values(), key=lambda task: task_number(task.id))[-limit:]


def archived_actions(link: TeamLink, task_ids: Collection[TaskId], limit: int) -> list[Action]:
    """The newest actions of operators, on these tasks if any are named; oldest first."""
    pages = _read(link, [Query(of_actions=True, task_ids=tuple(task_ids))], limit)
    merged = {(one.at, one.request_id): one for found in pages for one in found.actions}
    return [merged[key] for key in sorted(merged)][-limit:]


def _read(link: TeamLink, queries: Sequence[Query], limit: int) -> list[Found]:
    node, team = link.session.node, link.observer.team
    robots = [one.robot for one in team.robots if one.is_alive] if team is not None else []
    clients: dict[RobotId, Any] = {
        robot: node.create_client(GetParameters, of_team(node, f'/{robot}/{READ_ARCHIVE}'))
        for robot in robots
    }
    answers: list[Found] = []
    errors: dict[RobotId, str] = {}
    try:
        link.session.spin_until(
            lambda: all(client.service_is_ready() for client in clients.values()), DISCOVERY_S
        )
        for query in queries:
            asked = [robot for robot, client in clients.items() if client.service_is_ready()]
            for offset in range(0, limit, MOST_ROWS):
                rows = min(limit - offset, MOST_ROWS)
                page = msgspec.structs.replace(query, limit=rows, offset=offset)
                found = _ask(link, {robot: clients[robot] for robot in asked}, page)
                errors |= {robot: one.error for robot, one in found.items() if one.error}
                answers += (one for one in found.values() if not one.error)
                asked = [
                    robot for robot, one in found.items() if len(one.tasks or one.actions) == rows
                ]
    finally:
        for client in clients.values():
            node.destroy_client(client)
    if not answers:
        reasons = '; '.join(f'{robot}: {error}' for robot, error in sorted(errors.items()))
        raise FailedError(f'no archive can be read: {reasons or "no robot offers one"}')
    return answers


def _ask(link: TeamLink, clients: dict[RobotId, Any], query: Query) -> dict[RobotId, Found]:
    request = GetParameters.Request(names=[msgspec.json.encode(query).decode()])
    calls = {robot: client.call_async(request) for robot, client in clients.items()}
    if calls:
        link.session.spin_until(lambda: all(call.done() for call in calls.values()), ANSWER_S)
    return {robot: _found(call) for robot, call in calls.items()}


def _found(call: Any) -> Found:
    if not call.done():
        return Found(error=f'no answer within {ANSWER_S:g} s')
    text = ''.join(value.string_value for value in call.result().values)
    try:
        return msgspec.json.decode(text, type=Found)
    except UNREADABLE as error:
        return Found(error=f'its answer cannot be read: {error}')
