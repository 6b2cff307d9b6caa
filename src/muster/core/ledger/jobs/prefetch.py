# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets a mission fetch its load while its machine still runs for another task.

The mission first claims only its source. It claims the machine and all later stations at once,
when they are free, and works at none of them before. While its robot waits it has taken its load,
so it holds no claim and is part of no cycle. If it loses that robot, it waits for all its stations
like any other mission.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from msgspec.structs import replace

from muster.core.ledger.commands import PrefetchLoad
from muster.core.ledger.jobs import lines
from muster.core.ledger.jobs.choice import send_to_stations
from muster.core.ledger.jobs.claims import IN_USE, ClaimTable
from muster.core.ledger.receipts import task_number
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import DROP, PICK
from muster.core.queues import MOST_OVERTAKEN, Rank, rank
from muster.core.stations import Visit, members_of, steps_of
from muster.core.types import TaskId, TaskState
from muster.core.waits import Wait


def machines_for(state: LedgerState, table: ClaimTable, task: Task) -> list[str]:
    """Return the machines for which a task may prefetch its load now. Nothing else keeps it
    waiting, and no other task has a better right to them."""
    job = state.job_records.get(task.id)
    if job is None or not (job.is_queued and job.wait and _feeds_machine(task, job.visits)):
        return []
    wanted = job.visits[1].wanted
    if (job.wait.blocked_by, job.wait.detail) != (wanted, IN_USE):
        return []
    others = {one.wanted for one in job.visits} - {wanted}
    if isinstance(table.bind_only(task, job.visits, others), Wait):
        return []
    members, taken = members_of(wanted, state.station_configs()), awaited_machines(state).values()
    if _has_rival(state, task.id, {wanted, *members}):
        return []
    return [name for name in members if name not in taken and table.claimants(name)]


def awaited_machines(state: LedgerState) -> dict[TaskId, str]:
    """Return the machine for which each prefetching task waits."""
    return {
        task_id: steps_of(state.tasks[task_id].spec)[one.step].stops[one.stop].place
        for task_id, job in state.job_records.active().items()
        if job.waits_at is not None
        for one in [x for x in unclaimed(job.visits) if x.action == 'put' and x.stop >= 0][:1]
    }


def unclaimed(visits: Sequence[Visit]) -> list[Visit]:
    """Return the visits for which a task still lacks a station."""
    return [one for one in visits if not (one.station or one.is_over)]


def bind_rest(state: LedgerState, table: ClaimTable, task: Task) -> tuple[Visit, ...] | Wait:
    """Return a prefetching task's visits with all their stations, or what to wait for. It takes no
    machine at which another robot waits."""
    visits = state.job_records[task.id].visits
    reserved = {name for other, name in awaited_machines(state).items() if other != task.id}
    return table.bind_only(task, visits, {one.wanted for one in unclaimed(visits)}, reserved)


def prefetch_load(state: LedgerState, command: PrefetchLoad) -> Applied:
    """Claim a task's source, and offer the task to the robots."""
    task, table = state.tasks.get(command.task_id), ClaimTable(state)
    if task is None or command.machine not in machines_for(state, table, task):
        return Applied()
    job = state.job_records[task.id]
    visits = table.bind_only(task, job.visits, {job.visits[0].wanted})
    assert not isinstance(visits, Wait)
    members = members_of(visits[0].wanted, state.station_configs())
    for name in (one for one in command.sources if one in members):
        if name == visits[0].station:
            break
        if moved := table.move(task.id, visits, 0, name):
            visits = moved
            break
    state.job_records[task.id] = replace(
        job, visits=visits, ticket=None, has_own_wait=False, waits_at=command.waits_at
    )
    machine = visits[1].wanted
    heading = [replace(x, station=command.machine) if x.wanted == machine else x for x in visits]
    send_to_stations(state, task, heading)
    state.set_job_wait(task.id, None)
    lines.note_served(state, task, (one.wanted for one in visits))
    state.needs_job_review = True
    return Applied((Change('task_unblocked', task.id, task.attempt),))


def _feeds_machine(task: Task, visits: Sequence[Visit]) -> bool:
    """Return whether a new mission takes a load straight to its only machine."""
    steps = task.spec.steps
    if task.state is not TaskState.PENDING or task.progress or task.cargo or len(visits) < 3:
        return False
    if [one.kind for one in steps[:2]] != [PICK, DROP] or any(x.optional or x.when for x in steps):
        return False
    source, machine, *later = visits
    return (
        (source.step, source.stop, machine.step, machine.action) == (0, 0, 1, 'put')
        and machine.stop >= 0
        and not source.loads
        and {one.station for one in steps if one.command} == {machine.wanted}
        and all(one.wanted != source.wanted for one in (machine, *later))
    )


def _has_rival(state: LedgerState, task_id: TaskId, names: Collection[str]) -> bool:
    """Return whether another task is to be served first at one of some stations. One that already
    waits at a machine counts only when it has been overtaken too often."""
    jobs = state.job_records

    def overtaken(one: TaskId) -> int:
        return lines.times_overtaken(state, one, jobs[one])

    def turn(one: TaskId) -> Rank:
        return rank(state.urgency_of(state.tasks[one]), task_number(one), overtaken(one))

    waiting = {*jobs.heads(), *(one for one, job in jobs.active().items() if job.wait)} - {task_id}
    return any(
        overtaken(one) >= MOST_OVERTAKEN if jobs[one].waits_at else turn(one) < turn(task_id)
        for one in waiting
        if any(x.wanted in names for x in unclaimed(jobs[one].visits))
    )
