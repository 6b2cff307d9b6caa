# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Copies the robots' archives into a backup, page by page, so that its memory does not grow."""

from __future__ import annotations

from collections.abc import Callable

from muster.client.errors import EventsLostError, FailedError, NoTeamError
from muster.client.jobs.archive_reader import REPEAT_S, has_no_later_events, read_events, scan
from muster.client.jobs.link import Job, Link
from muster.core.ledger.history import WHOLE_ENTRY, Action, Archive, Event, position_of
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.types import RobotId, TaskResult, TaskSpec
from muster.runtime.backup.file import Backup
from muster.runtime.storage.archive import Query

ALL = 2**31
"""More rows than an archive has."""
_NO_WORK = TaskSpec(kind='')


def save_history(
    link: Link, backup: Backup, ledger: Ledger, patience_s: float
) -> Job[list[Archive]]:
    """Write what was archived up to the moment of a ledger; or raise FailedError.

    Returns the tasks whose results have files, reduced to what `named_files` needs.
    """
    errors: dict[RobotId, str] = {}
    with_files: list[Task] = []
    made, still_open = ledger.tasks_made, {task.id for task in ledger.open_tasks()}

    def add_tasks(tasks: list[Task]) -> None:
        ended = tuple(x for x in tasks if task_number(x.id) <= made and x.id not in still_open)
        write(Archive(ended))
        with_files.extend(
            Task(id=x.id, request_id='', spec=_NO_WORK, result=TaskResult(files=x.result.files))
            for x in ended
            if x.result and x.result.files
        )

    def add_actions(actions: list[Action]) -> None:
        earlier = (one for one in actions if task_number(one.task_id) <= made or not one.accepted)
        write(Archive(actions=tuple(earlier)))

    with backup.adding_history() as write:
        try:
            yield from scan(link, [Query()], ALL, add_tasks, errors)
            yield from scan(link, [Query(of_actions=True)], ALL, add_actions, errors)
        except FailedError:
            if errors and all('retention.archive_days' in one for one in errors.values()):
                return []
            raise
        yield from _copy_events(link, backup.manifest.index, patience_s, write)
    backup.manifest.missing += (
        f'what only the archive of {k} has: {x}' for k, x in errors.items()
    )
    return [Archive(tuple(with_files))]


def _copy_events(
    link: Link, index: int, patience_s: float, write: Callable[[Archive], None]
) -> Job[None]:
    """Copy the events up to a log entry. No record has a gap, or a part of an entry."""
    events: list[Event] = []
    cursor, heard_at = (0, WHOLE_ENTRY), link.monotonic()
    begins = 0
    while cursor[0] <= index:
        try:
            page, is_behind = yield from read_events(link, cursor, index)
        except EventsLostError as gap:
            write(Archive(events=tuple(events), span=(begins, cursor[0])))
            cursor, events = position_of(gap.cursor), []
            begins = cursor[0]
            continue
        except NoTeamError:
            page, is_behind = (), True
        if page:
            if not cursor[0]:
                begins = position_of(page[0].id)[0] - 1
            events += page
            cursor, heard_at = position_of(page[-1].id), link.monotonic()
            last = min(cursor[0] - 1, index)
            if whole := tuple(one for one in events if position_of(one.id)[0] <= last):
                write(Archive(events=whole, span=(begins, last)))
                begins, events = last, events[len(whole) :]
        elif not is_behind or (yield from has_no_later_events(link, cursor)):
            break
        elif link.monotonic() > heard_at + patience_s:
            raise FailedError('no robot hands over the events: see `muster alerts`, and try again')
        else:
            yield from link.until(lambda: False, REPEAT_S)
    rest = tuple(one for one in events if position_of(one.id)[0] <= index)
    write(Archive(events=rest, span=(min(begins, index), index)))
