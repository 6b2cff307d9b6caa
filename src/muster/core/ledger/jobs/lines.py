# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides in which line a waiting task stands, and counts how often it has been overtaken."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence

import msgspec

from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.claims import IN_USE, NOT_THERE, obstacles_in
from muster.core.ledger.jobs.table import FOR_CHANGE, FOR_START, FOR_TASKS, JobRecord, Ticket
from muster.core.ledger.receipts import task_number
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import open_picks
from muster.core.queues import MOST_OVERTAKEN, Urgency
from muster.core.stations import Visit, members_of
from muster.core.types import TaskId
from muster.core.waits import Wait, WaitKind


def ticket_for(task: Task, visits: Sequence[Visit], wait: Wait | None) -> Ticket:
    """Return the ticket of a task that has neither begun nor claimed anything."""
    spec = task.spec
    if wait is None or wait.kind is WaitKind.RESUMPTION:
        return Ticket(FOR_CHANGE)
    if wait.kind is WaitKind.START_TIME:
        return Ticket(FOR_START, urgency=Urgency(0, spec.earliest_start_s))
    if wait.kind is WaitKind.PREDECESSOR:
        return Ticket(FOR_TASKS, spec.predecessors)
    names = tuple(name for one in visits if one.action == 'take' for name in one.loads)
    return Ticket(line_of(task, visits), names, Urgency.of(spec))


def line_of(task: Task, visits: Sequence[Visit]) -> str:
    """Return a digest of all that `ClaimTable.bind` reads of such a task, but for loads' names."""
    steps = task.spec.steps
    wishes = [(*x.key, x.amount, bool(x.loads), x.is_begun, x.turn) for x in visits]
    rules = [
        (x.optional, x.station, x.transfer, x.status, x.command and open_picks(steps, n))
        for n, x in enumerate(steps)
    ]
    data = msgspec.msgpack.encode((wishes, rules, task.spec.first_step))
    return hashlib.blake2b(data, digest_size=8).hexdigest()


def depends_on_names(state: LedgerState, visits: Sequence[Visit], wait: Wait) -> bool:
    """Return whether a task for other loads might be spared this wait."""
    if NOT_THERE in obstacles_in(wait):
        return True
    there = [one for one in visits if one.wanted == wait.blocked_by]
    is_named = any(one.action == 'take' and one.loads for one in there)
    is_choice = is_named and wait.blocked_by not in state.stations
    return is_choice and (wait.detail == IN_USE or len(there) > 1)


def loads_at_sources(state: LedgerState, visits: Sequence[Visit]) -> list[str]:
    """Return the known loads of the stations from which a task takes."""
    configs = state.station_configs()
    sources = (
        x for one in visits if one.action == 'take' for x in members_of(one.wanted, configs)
    )
    return [name for source in sources for name in state.stations[source].loads]


def times_overtaken(state: LedgerState, task_id: TaskId, job: JobRecord) -> int:
    """Return how many later tasks have got a station that this one waits for."""
    if job.wait is None or not state.overtakers:
        return job.overtaken
    number = task_number(task_id)
    later = {x for one in job.visits for x in state.overtakers.get(one.wanted, ()) if x > number}
    return job.overtaken + len(later)


def note_served(state: LedgerState, served: Task, stations: Iterable[str]) -> None:
    """Count a task's first claim against the older tasks that wait for those stations."""
    records, taken, number = state.job_records, set(stations), task_number(served.id)
    if state.all_have(Feature.LONG_RUNS):
        for name in sorted(taken):
            numbers = sorted({*state.overtakers.get(name, ()), number})
            state.overtakers[name] = tuple(numbers[-MOST_OVERTAKEN:])
        return
    for task_id, job in records.items():
        is_rival = job.wait is not None and any(one.wanted in taken for one in job.visits)
        if is_rival and task_number(task_id) < number:
            records[task_id] = msgspec.structs.replace(job, overtaken=job.overtaken + 1)
