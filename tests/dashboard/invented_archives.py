# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real archives with an invented past, from which the client's own job reads accounts."""

from __future__ import annotations

import math
import random
import time
from concurrent.futures import Future

import msgspec
from msgspec.structs import replace

from muster.client.errors import NoTeamError
from muster.client.jobs.link import until
from muster.client.jobs.runner import step_job
from muster.client.jobs.shift_account import read_account
from muster.core.ledger import sheet
from muster.core.ledger.history import Archive, Event
from muster.core.ledger.sheet import Entry, Sheet
from muster.core.ledger.task import Task
from muster.core.types import Stop, TaskSpec, TaskState
from muster.runtime.storage.archive import IN_MEMORY, ArchiveFile, Found

WORKER, PRESS = 'g1_2', '<b>press'
WORK = {
    Entry(sheet.LOADED): 0.1,
    Entry(sheet.EMPTY): 0.1,
    Entry(sheet.HANDLING): 0.05,
    Entry(sheet.WAITING, 'station', PRESS): 0.25,
}
"""Shares of the worker's time. It is idle for the other half, and the other robots always are."""


class InventedArchives:
    """The parts of a transport and of a link that an account needs. The leader has the tasks."""

    def __init__(self) -> None:
        self.team = self.observer = None
        self.off: set[str] = set()
        self._files: dict[str, ArchiveFile] = {}
        self._entry = 0

    def close(self) -> None:
        for file in self._files.values():
            file.close()

    def fill(self, team, count: int, every_s: float) -> None:
        """Give a team `count` ended tasks. Each tenth has failed, and each seventh is late."""
        self.team = self.observer = team
        self._files = {name: ArchiveFile(IN_MEMORY, math.inf) for name in team.robots}
        began = team.now - count * every_s
        tasks = tuple(_task(n + 1, began + n * every_s, every_s) for n in range(count))
        self._files[team.team.leader].add([Archive(tasks)])
        for name, file in self._files.items():
            minutes = range(math.ceil(count * every_s / 60))
            sheets = (_sheet(name, began, 60.0 * n, every_s) for n in minutes)
            file.add(Archive(sheet=one) for one in sheets)

    def add_event(self, kind: str, at: float, data: dict) -> None:
        self._entry += 1
        event = Event(id=f'{self._entry}.0', kind=kind, at=at, data=data)
        for file in self._files.values():
            file.add([Archive(events=(event,), span=(self._entry - 1, self._entry))])

    async def account(self, since, until, last_s):
        job, answer = read_account(self, since, until, last_s), Future()
        while step_job(job, answer):
            pass
        return answer.result()()

    @property
    def now(self):
        return self.team.now

    def until(self, condition, timeout):
        return until(condition, timeout, time.monotonic)

    def found(self):
        yield from ()
        if self.team is None:
            raise NoTeamError('no team was found')
        return self.team.team

    def current_tasks(self):
        yield from self.found()
        return self.team.tasks

    def archives(self, robots):
        yield from ()
        return [one for one in robots if one not in self.off]

    def ask_archive(self, robot, query):
        answer, sent = Future(), msgspec.json.encode(self._files[robot].find(query))
        answer.set_result(msgspec.json.decode(sent, type=Found))
        return answer


def _task(number: int, began: float, every_s: float) -> Task:
    place, at = f'shelf_{random.Random(number).randrange(9)}', began + 0.4 * every_s
    deadline = 0.0 if number % 7 else at + 0.3 * every_s
    task = Task(
        id=f'task_{number:04d}',
        request_id=f'request_{number}',
        spec=TaskSpec(kind='inspect', stops=(Stop(place=place),), deadline_s=deadline),
        state=TaskState.DONE,
        robot=WORKER,
        crew=(WORKER,),
        account=bytes(400),
        submitted_at=at,
        started_at=at + 0.04 * every_s,
        ended_at=at + 0.54 * every_s,
    )
    detail = f'failed {number} times, last on {WORKER}: {place}: blocked for {number}.5 s'
    return task if number % 10 else replace(task, state=TaskState.FAILED, detail=detail)


def _sheet(robot: str, began: float, after_s: float, every_s: float) -> Sheet:
    shares = {Entry(sheet.IDLE): 1.0}
    if robot == WORKER:
        task_id = f'task_{int(after_s / every_s) + 1:04d}'
        shares = {entry._replace(task_id=task_id): share for entry, share in WORK.items()}
        shares |= {Entry(sheet.IDLE): 0.5, Entry(sheet.RUNNING, 'station', PRESS): 0.25}
    since = began + after_s
    return Sheet(since, since + 60.0, tuple((x, 60.0 * share) for x, share in shares.items()))
