# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads the account of a period from the robots' archives.

Each robot has only its own time. Most have the same tasks, so those are read from one archive of
each digest.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from functools import partial

from msgspec.structs import replace

from muster.client.errors import FailedError, InvalidRequestError
from muster.client.jobs.archive_reader import ask_each, living, read_tasks, reasons
from muster.client.jobs.link import Job, Link
from muster.core.ledger.sheet import Entry
from muster.core.shift.account import MOST_LATE, ShiftAccount, account_of, late_tasks
from muster.core.shift.tally import Brief, Tally
from muster.core.types import RobotId
from muster.runtime.storage.archive import MOST_BRIEFS, Query, TaskFilter


def read_account(
    link: Link, since: float, until: float, last_s: float
) -> Job[Callable[[], ShiftAccount]]:
    """See `Transport.account`. The caller does the sums, so that they hold up no other job."""
    listed = yield from link.current_tasks()
    team, until = (yield from link.found()), min(until or math.inf, link.now)
    if since >= until:
        raise InvalidRequestError(
            'the period is empty: `since` must lie before `until`, and in the past'
        )
    period = since or until - last_s, until
    query = Query(tally=period, limit=0)
    robots = yield from link.archives(living(link))
    first = {x: replace(query, limit=MOST_BRIEFS if x == team.leader else 0) for x in robots}
    answers = yield from ask_each(link, first)
    errors = {robot: one.error for robot, one in answers.items()}
    if all(errors.values()):
        raise FailedError(reasons(errors))
    tallies = {robot: one.tally for robot, one in answers.items() if one.tally is not None}
    ended = yield from _ended(link, query, tallies)
    if len(tallies) < list(errors.values()).count(''):  # An earlier release answers no tally.
        ended += map(Brief.of, (yield from read_tasks(link, TaskFilter(ended=period), 2**31)))
    tasks = {x.id: Brief.of(x) for x in listed if x.spec.deadline_s and not x.state.is_final}
    tasks |= {x.id: x for x in sorted(ended, key=lambda one: one.is_of_team)}
    of_late: list[tuple[Entry, float]] = []
    if late := late_tasks(tasks.values(), until)[:MOST_LATE]:
        began = min(one.due_at for one in late)
        query = Query(tally=(began, until), task_ids=tuple(one.id for one in late), limit=0)
        for found in (yield from ask_each(link, dict.fromkeys(tallies, query))).values():
            of_late += found.tally.seconds if found.tally else ()
    why = {robot: error or 'its release records no time' for robot, error in errors.items()}
    bodies = (one.robot for one in team.robots if not one.is_witness)
    members = {robot: why.get(robot, 'it is off, or out of reach') for robot in bodies}
    return partial(account_of, period, tasks.values(), tallies, members, of_late)


def _ended(link: Link, query: Query, tallies: Mapping[RobotId, Tally]) -> Job[list[Brief]]:
    ended: list[Brief] = []
    by_pages = sorted(tallies.items(), key=lambda pair: len(pair[1].tasks))
    for robot, tally in {one.digest: (robot, one) for robot, one in by_pages}.values():
        ended += tally.tasks
        for offset in range(MOST_BRIEFS if tally.tasks else 0, tally.digest[0], MOST_BRIEFS):
            page = replace(query, limit=MOST_BRIEFS, offset=offset)
            found = (yield from ask_each(link, {robot: page}))[robot]
            if found.tally is None:
                raise FailedError(f'the archive of {robot} failed ({found.error}): try again')
            ended += found.tally.tasks
    return ended
