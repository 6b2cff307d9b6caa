# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Moves a task's claim to a better station of its group.

A first claim takes any free station, and so reserves room in the group. The ledger knows no
distances, so the leader names better stations later. A task that needs its station now may also
exchange it with a mission that does not need its own yet. Every task keeps a station throughout,
so a choice adds no wait and no cycle.

A robot that carries a load to its station may be told that a better one has become free. Its claim
moves only when it has stopped that step and asked again, so it never works at a station that it
has not claimed.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from muster.core.ledger.commands import ChooseStations, StationChoice
from muster.core.ledger.jobs import lines
from muster.core.ledger.jobs.claims import ClaimTable, stays_with
from muster.core.ledger.state import Applied, Change, LedgerState
from muster.core.ledger.task import Task
from muster.core.missions import from_step
from muster.core.queues import MOST_OVERTAKEN
from muster.core.stations import Visit, may_change_station, steps_of
from muster.core.types import TaskId, TaskState

Claims = dict[TaskId, tuple[Visit, ...]]


class Choices:
    """The moves that the ledger's present claims allow."""

    def __init__(self, state: LedgerState) -> None:
        self._state, self.table = state, ClaimTable(state)
        jobs = state.job_records
        self._kept = {
            visit.wanted
            for task_id, _, _ in jobs.waits()
            if lines.times_overtaken(state, task_id, jobs[task_id]) >= MOST_OVERTAKEN
            for visit in jobs[task_id].visits
        }
        """What the tasks ask for that must not be overtaken again."""
        self._moved: Claims = {}

    def visits(self, task_id: TaskId) -> tuple[Visit, ...]:
        """Return a task's visits after the moves that were taken."""
        return self._moved.get(task_id) or self._state.job_records[task_id].visits

    def take(self, claims: Claims) -> None:
        """Count a move as made."""
        self._moved |= claims
        for task_id, visits in claims.items():
            self.table.record(task_id, visits)

    def claims(self, task: Task, position: int, name: str, is_due: bool) -> Claims:
        """Return the visits of each task that change if one visit gets a station; empty if it
        cannot. Only a visit that `is_due` takes a station from another task."""
        visits = self.visits(task.id)
        station, visit = self._state.stations.get(name), visits[position]
        if station is None or station.config.group != visit.wanted or name in self._kept:
            return {}
        if name == visit.station:
            return {}
        if moved := self.table.move(task.id, visits, position, name):
            return {task.id: moved}
        # Loads are not exchanged, or the farthest one might never be fetched.
        for other, index in self._lenders(name, visit) if is_due and visit.action == 'put' else ():
            theirs = self.visits(other)
            self.table.record(other, _without(theirs, index))
            self.table.record(task.id, _without(visits, position))
            moved = self.table.move(task.id, visits, position, name)
            lent = self.table.move(other, theirs, index, visit.station)
            self.table.record(other, theirs)
            self.table.record(task.id, visits)
            if moved and lent:
                return {task.id: moved, other: lent}
        return {}

    def _lenders(self, name: str, visit: Visit) -> Iterator[tuple[TaskId, int]]:
        """Yield the missions that have room in a station for later, each with that visit."""
        for task_id in self.table.claimants(name):
            task, visits = self._state.tasks[task_id], self.visits(task_id)
            for position in open_choices(self._state, task) if task.spec.steps else ():
                one = visits[position]
                if (one.station, one.wanted, one.action) == (name, visit.wanted, 'put'):
                    yield task_id, position


def open_choices(state: LedgerState, task: Task, is_stopped: bool = False) -> list[int]:
    """Return the positions of a task's visits for which another station of the group would do.
    If its robot `is_stopped`, they include the one to which that was carrying a load."""
    job, steps = state.job_records.get(task.id), steps_of(task.spec)
    # A vehicle, and a robot with a task that is no mission, gets all its stops at the start.
    is_told_later = task.is_held and bool(task.spec.steps) and task.robot not in state.vehicles
    if job is None or not (task.state is TaskState.PENDING or is_told_later):
        return []
    if task.hand_over or any(one.turn for one in job.visits):
        return []
    return [
        position
        for position, one in enumerate(job.visits)
        if one.station not in ('', one.wanted) and one.stop >= 0
        if not (one.is_over or steps[one.step].into)
        if not one.is_begun or (is_stopped and _may_be_redirected(task, one))
        if not (one.action == 'take' and one.loads)
        if not stays_with(one, job.visits[:position])
    ]


def has_stopped(task: Task, step: int, asked: int) -> bool:
    """Return whether a robot's report asks anew for the step that the ledger has cleared last."""
    return task.progress is not None and task.progress.step == step and task.progress.asked < asked


def _may_be_redirected(task: Task, visit: Visit) -> bool:
    progress, step = task.progress, steps_of(task.spec)[visit.step]
    is_current = progress is not None and task.is_held and task.includes(progress.attempt)
    if progress is None or not is_current or progress.step != visit.step or task.trouble:
        return False
    return may_change_station(step) and not visit.is_counted


def choose_stations(state: LedgerState, command: ChooseStations) -> Applied:
    """Give each visit the first of the named stations that it can have."""
    choices = Choices(state)
    changes = [x for one in command.choices for x in _choose(state, choices, one)]
    return Applied((*changes, *(x for one in command.offers for x in _offer(state, one))))


def _offer(state: LedgerState, offer: StationChoice) -> Iterator[Change]:
    task = state.tasks.get(offer.task_id)
    if task is None or task.attempt != offer.attempt or (progress := task.progress) is None:
        return
    is_current = (progress.step, progress.asked + 1) == (offer.step, offer.asked)
    if is_current and task.is_held and progress.is_cleared and not progress.is_outdated:
        state.move(task, task.state, progress=replace(progress, is_outdated=True))
        data = {'station': offer.stations[0], 'step': offer.step + 1}
        yield Change('station_offered', task.id, task.attempt, task.robot, offer.stations[0], data)


def _choose(state: LedgerState, choices: Choices, choice: StationChoice) -> Iterator[Change]:
    task = state.tasks.get(choice.task_id)
    if task is None or task.attempt != choice.attempt:
        return
    for position in open_choices(state, task, has_stopped(task, choice.step, choice.asked)):
        visit = state.job_records[task.id].visits[position]
        if (visit.step, visit.stop) != (choice.step, choice.stop):
            continue
        for name in choice.stations:
            if name == visit.station:
                return
            if claims := choices.claims(task, position, name, choice.is_due):
                choices.take(claims)
                yield from (_record(state, state.tasks[k], one) for k, one in claims.items())
                return


def _record(state: LedgerState, task: Task, visits: tuple[Visit, ...]) -> Change:
    job = state.job_records[task.id]
    old, new = next(x for x in zip(job.visits, visits, strict=True) if x[0] != x[1])
    state.job_records[task.id], state.needs_job_review = replace(job, visits=visits), True
    send_to_stations(state, task, visits)
    detail = f'{new.station} in place of {old.station}'
    data = {'station': new.station, 'step': new.step + 1}
    robot = task.robot if task.is_held else ''
    return Change('station_chosen', task.id, task.attempt, robot, detail, data)


def send_to_stations(state: LedgerState, task: Task, visits: Sequence[Visit]) -> None:
    """Set a task's stops to the stations that it has claimed."""
    steps = list(steps_of(task.spec))
    for visit in (one for one in visits if one.station and one.stop >= 0):
        stops = list(steps[visit.step].stops)
        stops[visit.stop] = replace(stops[visit.stop], place=visit.station)
        steps[visit.step] = replace(steps[visit.step], stops=tuple(stops))
    if tuple(steps) != steps_of(task.spec):
        field = {'steps': tuple(steps)} if task.spec.steps else {'stops': steps[0].stops}
        spec = from_step(replace(task.spec, **field), task.spec.first_step)
        state.move(task, task.state, spec=spec)


def _without(visits: Sequence[Visit], position: int) -> list[Visit]:
    """Return the visits that are not at the station of one of them."""
    return [one for one in visits if one.station != visits[position].station]
