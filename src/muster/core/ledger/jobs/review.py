# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Brings claims and steps up to date after a command has changed a task or a station."""

from __future__ import annotations

import heapq
from collections.abc import Collection, Iterable

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.heirs import keep_job
from muster.core.ledger.jobs import lines, prefetch, reach, stock
from muster.core.ledger.jobs.choice import send_to_stations
from muster.core.ledger.jobs.claims import IN_USE, NOT_THERE, ClaimTable
from muster.core.ledger.jobs.exclusion import (
    OCCUPIED,
    follow_admissions,
    wait_for_access,
    wait_for_occupants,
)
from muster.core.ledger.jobs.reports import abandon_command, set_outcome
from muster.core.ledger.jobs.steps import (
    apply_conditions,
    begin_step,
    pass_step,
    takes_picked_load,
    wait_for_outcome,
)
from muster.core.ledger.jobs.table import Ticket
from muster.core.ledger.jobs.visits import (
    first_load,
    follow_visits,
    has_put,
    unclaimed_source,
    wait_for_load,
)
from muster.core.ledger.loads.counts import follow_moves
from muster.core.ledger.loads.findings import leave_doubts_to_people
from muster.core.ledger.loads.transfers import follow_transfers
from muster.core.ledger.missions import end_step, set_step_status, step_change
from muster.core.ledger.receipts import task_number
from muster.core.ledger.state import Applied, Change, JobRecord, LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import TRANSFERS
from muster.core.missions import CLEANUP_OF, has_rules
from muster.core.queues import MOST_OVERTAKEN, Rank, rank
from muster.core.stations import OUT_OF_SERVICE, Visit, members_of, steps_of
from muster.core.types import StepStatus, TaskHold, TaskId, TaskState
from muster.core.waits import Wait, WaitKind


def with_jobs(state: LedgerState, result: Applied) -> Applied:
    """Return a command's result with all that follows from it for stations and steps."""
    changes = []
    follow_moves(state)
    while state.changed_jobs or state.needs_job_review:
        changed, state.changed_jobs = state.changed_jobs, {}
        for task_id in changed:
            changes += _follow_transfers(state, state.tasks[task_id])
            changes += _follow_task(state, state.tasks[task_id])
        is_whole, state.needs_job_review = state.needs_job_review, False
        if state.job_records or state.duty.holds or state.duty.occupied:
            changes += _Review(state, is_whole).run(changed)
        reach.forget_reach(state)
        follow_moves(state)
    return replace(result, changes=(*result.changes, *changes)) if changes else result


def _follow_transfers(state: LedgerState, task: Task) -> list[Change]:
    steps, job = task.spec.steps, state.job_records.get(task.id)
    if job is None or not any(step.command for step in steps):
        return []
    is_loading = any(step.transfer in TRANSFERS for step in steps)
    changes = follow_transfers(state, task, job) if is_loading else []
    for name, station in state.stations.items() if task.state is TaskState.PENDING else ():
        command = station.command
        is_unsent = command and (command.task_id, command.state) == (task.id, 'pending')
        if command and is_unsent and _needs_robot(state, task, command.step - 1):
            set_step_status(state, state.tasks[task.id], command.step - 1, '')
            changes += set_outcome(
                state, name, 'failed', state.last_stamp, detail='its robot left'
            )
    return changes


def _needs_robot(state: LedgerState, task: Task, index: int) -> bool:
    return task.spec.steps[index].transfer in TRANSFERS or takes_picked_load(state, task, index)


def _follow_task(state: LedgerState, task: Task) -> list[Change]:
    job = state.job_records.get(task.id)
    follow = follow_visits if state.all_have(Feature.LOAD_MOVES) else stock.follow_visits
    visits = follow(state, task, job.visits if job else ())
    admitted = follow_admissions(state, task, replace(job or JobRecord(), visits=visits))
    has_moved = job is not None and (visits != job.visits or bool(task.found_empty))
    state.needs_job_review |= has_moved or task.state.is_final
    if not task.state.is_final:
        is_waiting = wait_for_load(state, task) is not None
        if job or visits or has_rules(task.spec) or is_waiting:
            job = replace(job or JobRecord(), visits=visits, admitted=admitted)
            state.job_records[task.id] = job
        if is_waiting:
            return _stop_for_load(state, state.tasks[task.id])
        return _stop_for_claim(state, state.tasks[task.id], visits)
    leave_doubts_to_people(state, task)
    if task.id in state.stopping:
        state.job_records[task.id] = JobRecord(
            visits, aboard=job.aboard if job else {}, admitted=admitted
        )
    else:
        state.job_records.pop(task.id, None)
        keep_job(state, task, job and replace(job, visits=visits))
    if (task.spec.on_cancel or task.spec.on_failure) and state.all_have(Feature.KEPT_CLAIMS):
        # The load that the clean-up is to fetch may have come to lie on a station.
        cleanups = (one.id for one in state.index.labelled(CLEANUP_OF, task.id))
        state.changed_jobs.update(dict.fromkeys(cleanups))
    return _give_up_commands(state, task) if job else []


def _stop_for_load(state: LedgerState, task: Task) -> list[Change]:
    """End an attempt that has set out for a load which another robot turns out to hold."""
    wait = wait_for_load(state, task)
    if wait is None or not task.is_held or task.trouble:
        return []
    row = state.loads.rows[wait.detail]
    # The attempt that has taken it up ends by itself, but a squad may have begun another.
    is_awaiting_help = any(one.task_id == task.id for one in state.duty.inbox)
    is_own = row.task_id == task.id and task.includes(row.report.attempt)
    if is_own and (is_awaiting_help or not state.is_of_units):
        return []
    return _stop(state, task, f'{wait.blocked_by} still holds {wait.detail}')


def _stop_for_claim(state: LedgerState, task: Task, visits: tuple[Visit, ...]) -> list[Change]:
    """End an attempt whose load has come to lie in a station that it has not claimed. Its hands
    would be barred there, and until then it would hold up the station's commands."""
    if not state.all_have(Feature.LOAD_MOVES) or not task.is_held or task.trouble:
        return []
    station = unclaimed_source(state, task, visits)
    return _stop(state, task, f'it must first be admitted to {station}') if station else []


def _stop(state: LedgerState, task: Task, trouble: str) -> list[Change]:
    state.move(task, task.state, trouble=trouble)
    return [Change('task_troubled', task.id, task.attempt, task.robot, trouble)]


def _give_up_commands(state: LedgerState, task: Task) -> list[Change]:
    changes = []
    for name, station in state.stations.items():
        if (command := station.open_command) is None or command.task_id != task.id:
            continue
        if command.state == 'pending':
            changes += set_outcome(
                state, name, 'failed', state.last_stamp, detail='its task ended'
            )
        elif state.all_have(Feature.KEPT_CLAIMS):
            abandon_command(state, name)
    return changes


class _Review:
    """One pass over the tasks that use stations or have rules, in the order of service.

    The fronts of the lines are included only if `is_whole`, when something may be free.
    """

    def __init__(self, state: LedgerState, is_whole: bool) -> None:
        self._is_whole = is_whole
        self._state, self._at = state, state.last_stamp
        self._table = ClaimTable(state)
        self._changes: list[Change] = []
        self._holds: dict[TaskId, TaskHold] = {}
        self._reserved: set[str] = set()
        self._refused: dict[object, Wait] = {}
        """Most tasks of a long backlog ask for the same, so each refusal is worked out once."""
        self._due: list[tuple[Rank, TaskId, Task]] = []
        self._seen: set[TaskId] = set()
        self._searched: set[str] = set()
        """The lines from which the tasks whose loads have arrived were called."""
        self._ticket: Ticket | None = None
        """Of the task that `_admit` has just looked at."""

    def run(self, changed: Collection[TaskId]) -> list[Change]:
        state, jobs = self._state, self._state.job_records
        self._add(k for k, job in jobs.active().items() if self._is_whole or not job.is_queued)
        self._add(changed)
        if self._is_whole:
            for task_id in tuple(jobs.with_own_wait):
                jobs[task_id] = replace(jobs[task_id], has_own_wait=False)
            self._add(one for one in jobs.heads() if not self._is_still_blocked(one))
            self._add((*jobs.starting_by(self._at), *state.inherited))
            self._add(one for task_id in changed for one in jobs.successors_of(task_id))
        while self._due:
            task = heapq.heappop(self._due)[-1]
            self._ticket, before = None, jobs[task.id].ticket
            is_in_line = before and before.is_for_stations and task.id not in changed
            if is_in_line and state.needs_job_review:
                continue  # A claim has just ended, so the next pass begins at the fronts again.
            if task.state is TaskState.PENDING:
                self._set_wait(task, self._admit(task))
            elif task.is_held:
                self._set_wait(task, None if task.trouble else self._guide(task))
            if before or self._ticket:
                self._line_up(task.id, before, self._ticket)
        if self._holds != state.duty.holds:
            state.change_duty(holds=self._holds)
        if (occupied := self._occupied()) != state.duty.occupied:
            state.change_duty(occupied=occupied)
        return self._changes

    def _occupied(self) -> tuple[str, ...]:
        state = self._state
        if not any(one.occupants or one.config.reach for one in state.stations.values()):
            return ()
        waits = (wait for _, wait, _ in state.job_records.waits())
        names = {one.blocked_by for one in waits if one.detail == OCCUPIED}
        return tuple(sorted(names.union(reach.unsent(state))))

    def _is_still_blocked(self, task_id: TaskId) -> bool:
        """Return whether the first station of a task is as empty or as faulty as it was, so that
        its line needs no look. That is the case for most lines most of the time."""
        job, steps = self._state.job_records[task_id], self._state.tasks[task_id].spec.steps
        if not job.visits:  # It needs no station any more, and has yet to leave its line.
            return False
        first, wait = job.visits[0], job.wait
        if wait is None or wait.blocked_by != first.wanted or wait.detail in (IN_USE, NOT_THERE):
            return False
        if first.wanted not in self._state.stations or any(x.optional for x in steps):
            return False
        return self._table.obstacle(task_id, first.wanted, first) == wait.detail

    def _add(self, task_ids: Iterable[TaskId]) -> None:
        """Have tasks looked at in their turn, each once."""
        state = self._state
        for task_id in task_ids:
            if task_id not in self._seen and task_id in state.job_records:
                self._seen.add(task_id)
                task = state.tasks[task_id]
                overtaken = lines.times_overtaken(state, task_id, state.job_records[task_id])
                urgency, number = state.urgency_of(task), task_number(task_id)
                turn = rank(urgency, number, overtaken, self._has_begun(task))
                heapq.heappush(self._due, (turn, task_id, task))

    def _line_up(self, task_id: TaskId, before: Ticket | None, ticket: Ticket | None) -> None:
        """Record where a task stands now, and call those for whom that may matter."""
        state, jobs = self._state, self._state.job_records
        if ticket != before:
            jobs[task_id] = replace(jobs[task_id], ticket=ticket, has_own_wait=False)
            if before and before.is_for_stations and self._is_whole:
                self._add(
                    (*jobs.heads(before.line), *jobs.heads_naming(before.line, before.names))
                )
            elif before and before.is_for_stations:
                state.needs_job_review = True
        if ticket is None or not ticket.is_for_stations:
            return
        job, is_front = jobs[task_id], jobs.heads(ticket.line)[0] == task_id
        if not self._is_whole:
            differs = is_front or jobs.wait_of(task_id) != job.wait
            state.needs_job_review |= ticket != before and differs
            return
        if not is_front:
            jobs[task_id] = replace(job, has_own_wait=True)
        if ticket.line not in self._refused and ticket.line not in self._searched:
            self._searched.add(ticket.line)
            self._add(jobs.heads_naming(ticket.line, lines.loads_at_sources(state, job.visits)))

    def _has_begun(self, task: Task) -> bool:
        """Whether a task keeps its claims, because a robot or a load depends on them."""
        visits = self._state.job_records[task.id].visits
        has_acted = any(one.is_over or (one.is_begun and one.action != 'take') for one in visits)
        return task.is_held or has_acted or task.cargo is not None

    def _admit(self, task: Task) -> Wait | None:
        """Claim the stations of a task that no robot has, or return what it waits for."""
        if self._state.job_records[task.id].waits_at and self._may_prefetch(task):
            return None
        task = self._state.tasks[task.id]
        job, has_begun = self._state.job_records[task.id], self._has_begun(task)
        if wait := wait_for_outcome(self._state, task) or self._wait_for_robot(task, job):
            is_for_load = wait.kind is WaitKind.LOAD and self._state.all_have(Feature.KEPT_FACTS)
            if is_for_load and not has_begun and any(one.station for one in job.visits):
                self._release(task)  # Whoever has the load may need these stations first.
            return wait
        is_new = not has_begun and not any(one.station for one in job.visits)
        may_line_up = is_new and self._state.all_have(Feature.LONG_RUNS)
        if not job.visits:
            if may_line_up and task.progress is None:
                self._ticket = lines.ticket_for(task, (), None)
            return None
        line = lines.line_of(task, job.visits) if may_line_up else ''
        key = (
            (job.visits, *((x.optional, x.command) for x in task.spec.steps))
            if is_new
            else task.id
        )
        wait = self._other_wait(task) or self._refused.get(key) or self._refused.get(line)
        bound = wait or self._table.bind(task, job.visits, reserved=self._reserved)
        if may_line_up and isinstance(bound, Wait):
            self._ticket = lines.ticket_for(task, job.visits, bound)
            if not (wait or lines.depends_on_names(self._state, job.visits, bound)):
                self._refused[line] = bound
        if not (isinstance(bound, Wait) or task.spec.steps):  # Its robot will not ask again.
            bound = wait_for_access(self._state, task, 0, bound) or bound
        if not isinstance(bound, Wait):
            is_its_turn = self._is_whole and not (may_line_up and self._state.needs_job_review)
            if is_new and bound != job.visits and not is_its_turn:
                self._state.needs_job_review = True  # The queue may have a better right.
                return job.wait
            self._claim(task, bound)
            if is_new:
                lines.note_served(self._state, task, (one.wanted for one in bound if one.station))
            return None
        if bound.kind is WaitKind.STATION and not may_line_up:
            self._refused[key] = bound
        if not (has_begun or is_new):
            self._release(task)
        overtaken = lines.times_overtaken(self._state, task.id, job)
        if bound.detail == IN_USE and overtaken >= MOST_OVERTAKEN:
            configs = self._state.station_configs()
            self._reserved.update(x for one in job.visits for x in members_of(one.wanted, configs))
        return bound

    def _release(self, task: Task) -> None:
        visits = self._state.job_records[task.id].visits
        self._claim(task, tuple(replace(x, station='', is_begun=False, turn=0) for x in visits))

    def _may_prefetch(self, task: Task) -> bool:
        """Return whether a task without a robot may begin with only its source. If not, it goes on
        as if it had never been allowed to."""
        jobs = self._state.job_records
        visits = jobs[task.id].visits
        is_fresh = bool(visits and visits[0].station) and not (task.progress or task.cargo)
        if is_fresh and not self._other_wait(task) and self._claim_rest(task) is not None:
            visits = jobs[task.id].visits
            if self._table.bind_only(task, visits, {visits[0].wanted}) == visits:
                return True
        jobs[task.id] = replace(jobs[task.id], waits_at=None)
        return False

    def _claim_rest(self, task: Task) -> Wait | None:
        """Claim the machine of a prefetching task, or return what it waits for."""
        state = self._state
        bound = prefetch.bind_rest(state, self._table, task)
        if isinstance(bound, Wait):
            return bound
        state.job_records[task.id] = replace(state.job_records[task.id], waits_at=None)
        self._claim(task, bound)
        return None

    def _wait_for_robot(self, task: Task, job: JobRecord) -> Wait | None:
        """Return the wait for a robot that holds the task's load, or is at its machine."""
        state = self._state
        if task.is_interrupted:
            return None
        first = task.spec.first_step
        wait = wait_for_load(state, task) or wait_for_occupants(state, task, first, job.visits)
        # An attempt that begins further back would only get to the same wait again.
        reached = min(task.progress.step, len(task.spec.steps) - 1) if task.progress else 0
        wait = wait or reach.wait_for_reach(state, task, max(first, reached), job.visits)
        step = steps_of(task.spec)[first] if first else None
        if wait or not (step and step.command and state.all_have(Feature.LOAD_MOVES)):
            return wait
        # A robot that stood by for this command could be in the way of the one that it waits for.
        return None if step.status else wait_for_access(state, task, first, job.visits)

    def _other_wait(self, task: Task) -> Wait | None:
        """A task that could not begin anyway takes no station away from others."""
        if task.is_interrupted:
            return Wait(WaitKind.RESUMPTION)
        if task.spec.earliest_start_s > self._at:
            return Wait(WaitKind.START_TIME)
        states = map(self._state.state_of, task.spec.predecessors)
        earlier = map(self._state.state_of, self._state.ordered_before(task))
        is_early = {*states} - {TaskState.DONE} or TaskState.PENDING in earlier
        return Wait(WaitKind.PREDECESSOR) if is_early else None

    def _guide(self, task: Task) -> Wait | None:
        """Decide the next step of a task that a robot has, and hold the robot if it must wait."""
        progress, job = task.progress, self._state.job_records[task.id]
        if job.waits_at and (wait := self._claim_rest(task)):
            is_asking = progress and task.includes(progress.attempt) and not progress.is_cleared
            steps = {one.step for one in prefetch.unclaimed(job.visits)}
            if progress and is_asking and progress.step in steps:
                is_needed = self._is_robot_needed()
                self._holds[task.id] = TaskHold(
                    progress.step, wait, frees_robot=is_needed, waits_at=job.waits_at
                )
                return wait
        task = self._state.tasks[task.id]
        if progress is None or not task.includes(progress.attempt):
            return None if task.spec.steps else self._watch(task, 0)
        if progress.is_cleared:
            return self._watch(task, progress.step)
        wait = self._decide(task, progress.step, is_begun=progress.action is not None)
        if wait is not None:
            self._holds[task.id] = TaskHold(
                progress.step, wait, frees_robot=self._is_robot_needed()
            )
        return wait

    def _decide(self, task: Task, index: int, is_begun: bool) -> Wait | None:
        state, step = self._state, task.spec.steps[index]
        if step.status in StepStatus.FINAL:
            pass_step(state, task, index)
        elif step.status or is_begun:
            return wait_for_outcome(state, task)
        elif ended := apply_conditions(state, task, index, self._at):
            self._changes += ended
        else:
            bound = self._table.bind(task, state.job_records[task.id].visits, index)
            if not isinstance(bound, Wait):
                bound = wait_for_access(state, task, index, bound) or bound
            if not isinstance(bound, Wait):
                if wait := reach.wait_for_reach(state, task, index, bound):
                    return wait
                self._begin(task, index, bound)
            elif step.optional and bound.detail != IN_USE:
                detail = f'{bound.blocked_by} is {bound.detail}'
                self._changes += end_step(
                    state, task, index, StepStatus.FAILED, self._at, detail=detail
                )
            else:
                return bound
        return None

    def _begin(self, task: Task, index: int, bound: tuple[Visit, ...]) -> None:
        state = self._state
        visits = tuple(
            replace(one, is_begun=True, is_counted=False, is_sensed=False)
            if one.step == index and not one.is_over and (one.action == 'put' or not one.is_begun)
            else one
            for one in bound
        )
        self._claim(task, visits)
        moved = state.tasks[task.id]
        if moved is not task and task.robot in state.vehicles:
            # A vehicle's route is fixed when it is awarded.
            state.move(moved, moved.state, trouble='it needs another station of the group')
            self._changes.append(Change('task_troubled', task.id, task.attempt, task.robot))
            return
        self._changes += step_change(task), *begin_step(state, moved, index, visits, self._at)

    def _watch(self, task: Task, index: int) -> Wait | None:
        """Hold a robot whose station has broken down or filled up while it walks there."""
        visits = self._state.job_records[task.id].visits
        for visit in (one for one in visits if one.step == index and not one.is_over):
            if (station := self._state.stations.get(visit.station)) is None:
                continue
            is_down = station.state in OUT_OF_SERVICE
            is_full = visit.action == 'put' and not station.room
            if is_down or (is_full and not has_put(self._state, task, visit)):
                wait = Wait(WaitKind.STATION, visit.station, station.state if is_down else 'full')
                has_other = not isinstance(self._table.bind(task, visits, index), Wait)
                self._holds[task.id] = TaskHold(
                    index,
                    wait,
                    only_if_loaded=not is_down,
                    frees_robot=has_other or self._is_robot_needed(),
                )
                return wait
        return None

    def _is_robot_needed(self) -> bool:
        """Whether a half-done task lacks a robot. Its load may be what fills the station."""
        tasks = (
            self._state.tasks[k]
            for k, job in self._state.job_records.active().items()
            if not job.wait
        )
        unattended = TaskState.PENDING, TaskState.AWARDED
        return any(x.state in unattended and (x.cargo or x.progress) for x in tasks)

    def _claim(self, task: Task, visits: tuple[Visit, ...]) -> None:
        """Record a task's claims, and send its stops to the stations that were chosen."""
        state = self._state
        if visits != (before := state.job_records[task.id].visits):
            state.needs_job_review |= bool(
                {x.station for x in before} - {'', *(x.station for x in visits)}
            )
            state.needs_job_review |= any(one.turn and not one.station for one in before)
            state.job_records[task.id] = replace(state.job_records[task.id], visits=visits)
            self._table.record(task.id, visits)
        send_to_stations(state, task, visits)

    def _call_fetchers(self, task: Task) -> None:
        """Have the tasks looked at that name a load which this one holds."""
        state = self._state
        held = {x.name for x in state.loads.under_way.values() if x.task_id == task.id}
        if held and state.all_have(Feature.KEPT_FACTS):
            active = state.job_records.active()
            state.changed_jobs |= {x: None for x in active if first_load(state.tasks[x]) in held}

    def _set_wait(self, task: Task, wait: Wait | None) -> None:
        before = self._state.job_records[task.id].wait
        if wait is not None:
            wait = wait.after(before, self._at)
        if wait == before:
            return
        if before and wait and self._ticket:  # It stays in a line, so nothing follows from this.
            self._state.job_records[task.id] = replace(self._state.job_records[task.id], wait=wait)
            return
        self._state.set_job_wait(task.id, wait)
        if wait is not None:
            leave_doubts_to_people(self._state, task)
        self._call_fetchers(task)
        robot = task.robot if task.is_held else ''
        if wait is None:
            self._changes.append(Change('task_unblocked', task.id, task.attempt, robot))
        elif wait.kind is WaitKind.OUTCOME:
            self._changes.append(
                Change('outcome_unknown', task.id, task.attempt, robot, wait.detail)
            )
        elif wait.kind in (WaitKind.STATION, WaitKind.LOAD) and before is None:
            self._changes.append(
                Change('task_blocked', task.id, task.attempt, robot, wait.activity)
            )
