# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which stations a task can claim.

A task claims a load at each source, room at each destination and the use of each machine, all at
once and before it is auctioned. A task that waits for its first claim holds nothing, so claims
cannot form a cycle.

A mission with several machines may begin while the later ones are still in use. It takes a turn
for those, and gets each before every task that began later. So it waits only for tasks that began
before it, and there is still no cycle. It lifts no load before it has claimed the next machine.

A mission that prefetches its load claims its source first; `prefetch` says why that is safe.

- A load that a mission puts into a machine is kept for that mission's next pick there.
- A mission that names a group several times stays with one station, until it repeats a pick or a
  drop.
- Clean-up steps claim and wait like any others.
- A pick after a command does not need its load in advance, because the command may produce it.
- Steps with a condition claim their stations too. An `optional` step claims nothing in advance,
  and fails if its station is not ready.

A task that waits for a predecessor or its earliest start claims nothing yet. An `optional` step
claims nothing in advance, and fails if its station is not ready. A mission waits until all its
machines are free if a mission ahead of it has an `optional` step at one of them, or uses one with
a load in its hands.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from itertools import chain

from msgspec.structs import replace

from muster.core.ledger.features import Feature
from muster.core.ledger.loads.table import Location
from muster.core.ledger.receipts import task_number
from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.loads import TRANSFERS, LoadEvent, open_picks
from muster.core.stations import OUT_OF_SERVICE, Visit, members_of, steps_of
from muster.core.types import Step, StepStatus, TaskId, TaskState
from muster.core.waits import Wait, WaitKind

IN_USE = 'in use'
"""The detail of a wait that another task will end."""
NOT_THERE = 'without that load'
_OR = ' or '


def obstacles_in(wait: Wait) -> list[str]:
    """Return the codes of `ClaimTable.obstacle` that the stored wait for a station holds."""
    return wait.detail.split(_OR)


class ClaimTable:
    """The claims of all open or stopping tasks, by station."""

    def __init__(self, state: LedgerState) -> None:
        self._state = state
        self._configs = state.station_configs()
        self._follows_moves = state.all_have(Feature.LOAD_MOVES)
        self._visits: dict[str, dict[TaskId, list[Visit]]] = defaultdict(dict)
        self._turns: dict[TaskId, list[Visit]] = {}
        """The visits that wait for their turn."""
        for task_id, job in state.job_records.active().items():
            if not job.is_queued:
                self._add(task_id, job.visits)

    def claimants(self, station: str) -> tuple[TaskId, ...]:
        """Return the tasks that have a claim on a station."""
        return tuple(self._visits[station])

    def record(self, task_id: TaskId, visits: Sequence[Visit]) -> None:
        """Replace the claims of one task."""
        for claims in self._visits.values():
            claims.pop(task_id, None)
        self._add(task_id, visits)

    def bind(
        self,
        task: Task,
        visits: Sequence[Visit],
        step: int | None = None,
        reserved: Collection[str] = (),
    ) -> tuple[Visit, ...] | Wait:
        """Return the visits with a station for each, or the first thing to wait for.

        Parameters
        ----------
        step : claim only for this step, which a robot is about to begin.
        reserved : stations that are kept for a task which has been overtaken too often.
        """
        if not task.spec.steps or not _has_several_machines(self._state, task):
            return self._bind(task, visits, step, reserved, (), ())
        first = task.spec.first_step if step is None else step
        end = _next_cycle(task.spec.steps, first)
        needed = {one.wanted for one in visits if one.step <= end and not one.is_over}
        waiting = {one.wanted for one in visits if _awaits_turn(one)}
        is_new = not any(one.station or one.turn for one in visits)
        later: set[str] = set()
        while isinstance(
            bound := self._bind(task, visits, step, reserved, later, waiting & needed), Wait
        ):
            name = bound.blocked_by
            may_queue = is_new and bound.detail == IN_USE and self._may_queue(visits, reserved)
            if name in needed or not (name in waiting or may_queue):
                return bound
            later.add(name)
        turn = 1 + max((one[0].turn for one in self._turns.values()), default=0)
        return tuple(replace(x, turn=turn) if is_new and x.wanted in later else x for x in bound)

    def bind_only(
        self,
        task: Task,
        visits: Sequence[Visit],
        wanted: Collection[str],
        reserved: Collection[str] = (),
    ) -> tuple[Visit, ...] | Wait:
        """Like `bind`, for the visits to some stations or groups."""
        others = {one.wanted for one in visits}.difference(wanted)
        return self._bind(task, visits, None, reserved, others, ())

    def move(
        self, task_id: TaskId, visits: Sequence[Visit], position: int, name: str
    ) -> tuple[Visit, ...]:
        """Return the visits with one of them, and those that stay with it, at another station.
        The result is empty if that station is not free for them all."""
        moved, group = list(visits), visits[position].wanted
        if any(one.station == name and not one.is_over for one in visits):
            return ()
        for index in range(position, len(visits)):
            visit, earlier = visits[index], moved[:index]
            if visit.wanted != group or not visit.station:
                continue
            if index > position and not stays_with(visit, earlier):
                break
            is_taken = self._turns and self._is_promised(task_id, name, visit)
            if is_taken or self.obstacle(task_id, name, visit, earlier):
                return ()
            moved[index] = _at(visit, name)
        return tuple(moved)

    def _may_queue(self, visits: Sequence[Visit], reserved: Collection[str]) -> bool:
        """Return False if a task that has begun may yet ask for one of these stations: for an
        optional step, or for one that a takeover repeats after the station was left."""
        barred = set(reserved)
        for task_id in {one for claims in self._visits.values() for one in claims}:
            steps = steps_of(self._state.tasks[task_id].spec)
            for one in self._state.job_records[task_id].visits:
                is_repeated = one.action == 'use' and open_picks(steps, one.step)
                step = steps[one.step]
                if (step.optional and not one.is_over) or (is_repeated and not step.command):
                    barred.update(members_of(one.wanted, self._configs))
        return all(barred.isdisjoint(members_of(one.wanted, self._configs)) for one in visits)

    def _is_promised(self, task_id: TaskId, name: str, visit: Visit) -> bool:
        """Return whether an earlier task awaits its turn here. Anybody may empty a full one."""
        if task_id in self._visits[name]:
            return False
        is_full = not self._state.stations[name].room
        ahead = (
            one
            for other, visits in self._turns.items()
            for one in visits
            if other != task_id and not 0 < visit.turn < one.turn
        )
        first = next((one for one in ahead if name in members_of(one.wanted, self._configs)), None)
        if first is None or (first.action, visit.action) == ('take', 'put'):
            return False
        return not (first.action == 'put' and is_full)

    def _bind(
        self,
        task: Task,
        visits: Sequence[Visit],
        step: int | None,
        reserved: Collection[str],
        left_out: Collection[str],
        included: Collection[str],
    ) -> tuple[Visit, ...] | Wait:
        steps, bound = steps_of(task.spec), list(visits)
        for position, visit in enumerate(visits):
            is_due = not steps[visit.step].optional if step is None else visit.step == step
            is_due |= visit.wanted in included and not steps[visit.step].optional
            if visit.is_over or not is_due or visit.wanted in left_out:
                continue
            earlier = bound[:position]
            if visit.action == 'take':  # A command may be what produces the load.
                commands = (one.command and not one.status for one in steps[: visit.step])
                ignores_stock = visit.is_begun or any(commands) or visit.is_retrieval
            else:  # The station may be full of this task's own load.
                is_elsewhere = task.cargo is not None and bool(task.cargo.left_at)
                ignores_stock = visit.is_begun and step is None and not is_elsewhere
            obstacles = []
            for name in self._candidates(task, visit, earlier):
                obstacle = self.obstacle(task.id, name, visit, earlier, ignores_stock)
                if not obstacle and self._turns and self._is_promised(task.id, name, visit):
                    obstacle = IN_USE
                if not obstacle and (name not in reserved or name == visit.station):
                    bound[position] = _at(visit, name)
                    break
                obstacles.append(obstacle or IN_USE)
            else:
                detail = IN_USE if IN_USE in obstacles else _OR.join(sorted(set(obstacles)))
                return Wait(WaitKind.STATION, visit.wanted, detail)
        return tuple(bound)

    def obstacle(
        self,
        task_id: TaskId,
        name: str,
        visit: Visit,
        earlier: Sequence[Visit] = (),
        ignores_stock: bool = False,
    ) -> str:
        """Say in a word why a task cannot have a station for a visit; empty if it can."""
        station = self._state.stations[name]
        if station.state in OUT_OF_SERVICE:
            return station.state
        if station.command and station.command.is_open and station.command.task_id != task_id:
            return IN_USE
        is_take = visit.action == 'take' and visit.amount and not (visit.is_over or ignores_stock)
        if is_take and not (station.available or earlier or self._visits[name]):
            return 'empty'  # The rest would come to the same, and this is asked most often.
        rivals = {
            other: one
            for other, one in self._visits[name].items()
            if other != task_id and not self._yields(other, task_id, name)
        }
        # A task that has its claim competes with nobody, but the stock must still suffice.
        competing = {} if visit.station == name else rivals
        others = list(competing.values())
        is_machine = any(x.action == 'use' for one in (*others, [visit]) for x in one)
        if is_machine and len(others) >= station.config.capacity:
            return IN_USE
        if visit.action == 'use' or ignores_stock:
            return ''
        own = [one for one in earlier if one.station == name]
        needs = _peak([*own, replace(visit, is_counted=False)], visit.action)
        if visit.action == 'take':
            free = (
                station.available
                + station.surplus
                - self._strays(name, visit, {task_id, *competing})
            )
        else:
            free = min(station.room, station.config.capacity - sum(map(_deposited, others)))
        if needs and needs > free - sum(_peak(one, visit.action) for one in others):
            moves = {x.action for one in rivals.values() for x in one if not x.is_over} - {
                'use',
                visit.action,
            }
            return (
                IN_USE if needs <= free or moves else 'empty' if visit.action == 'take' else 'full'
            )
        knows_names = visit.action == 'take' and needs and len(station.loads) == station.count
        return NOT_THERE if knows_names and not {*visit.loads} <= {*station.loads} else ''

    def _yields(self, other: TaskId, task_id: TaskId, name: str) -> bool:
        """Two tasks may each keep a claim on a station or group and need more of it, if a load was
        left there. The older one then goes first, or they would wait for each other."""
        state = self._state
        job, is_younger = state.job_records.get(other), task_number(other) > task_number(task_id)
        wait = job.wait if job else None  # Its robot may be the one that waits.
        if not (self._follows_moves and is_younger and wait and wait.detail == IN_USE):
            return False
        if state.all_have(Feature.KEPT_FACTS):
            awaited = members_of(wait.blocked_by, self._configs)
        else:
            awaited = [wait.blocked_by] * (state.tasks[other].state is TaskState.PENDING)
        return name in awaited and any(task_id in self._visits[x] for x in awaited)

    def _candidates(self, task: Task, visit: Visit, earlier: Sequence[Visit]) -> list[str]:
        if station := stays_with(visit, earlier):
            return [station]
        members = members_of(visit.wanted, self._configs)
        lacking: set[str] = set()
        if visit.action == 'take' and visit.loads and self._follows_moves:
            row = self._state.loads.outermost(visit.loads[0])
            if row is not None and row.location == Location.STATION and row.holder in members:
                return [row.holder]
            lacking = {x.place for x in task.findings or () if x.event == LoadEvent.ABSENT}
        return sorted(
            members, key=lambda x: (x in lacking, x != visit.station, len(self._visits[x]))
        )

    def _strays(self, name: str, visit: Visit, counted: Collection[TaskId]) -> int:
        """Count the loads that tasks have left in a station, and only named picks take. Those of
        the `counted` tasks are left out. An ended task's load is free again at its source."""
        state = self._state
        rows = state.loads.under_way.values() if self._follows_moves and not visit.loads else ()
        count = 0
        for row in (x for x in rows if (x.location, x.holder) == (Location.STATION, name)):
            task_state = state.state_of(row.task_id)
            if task_state in (TaskState.CANCELLED, TaskState.FAILED):
                count += row.report.source.place != name
            elif task_state not in (None, TaskState.DONE) and row.task_id not in counted:
                count += state.all_have(Feature.KEPT_FACTS)
        return count

    def _add(self, task_id: TaskId, visits: Sequence[Visit]) -> None:
        self._turns.pop(task_id, None)
        if waiting := [one for one in visits if _awaits_turn(one)]:
            self._turns[task_id] = waiting
        visits = [one for one in visits if one.station]
        for name in dict.fromkeys(one.station for one in visits if not one.is_over):
            self._visits[name][task_id] = [one for one in visits if one.station == name]


def stays_with(visit: Visit, earlier: Sequence[Visit]) -> str:
    """Return the station that an earlier visit has decided. A mission stays with one member of a
    group, until it repeats a pick or a drop there."""
    before = [one for one in earlier if one.wanted == visit.wanted and one.station]
    is_tied = before and (visit.action == 'use' or before[-1].action != visit.action)
    return before[-1].station if is_tied else ''


def _has_several_machines(state: LedgerState, task: Task) -> bool:
    machines = {step.station for step in task.spec.steps if step.command}
    is_loaded = any(step.transfer in TRANSFERS for step in task.spec.steps)
    return len(machines) > 1 and not is_loaded and state.all_have(Feature.LOAD_TABLE)


def _next_cycle(steps: Sequence[Step], first: int) -> int:
    """Return the next command during which the robot has no load, and so can leave."""
    ahead = (n for n in range(first, len(steps)) if steps[n].command and not steps[n].optional)
    cycles = (n for n in ahead if steps[n].status not in StepStatus.FINAL)
    return next((n for n in cycles if not open_picks(steps, n)), len(steps))


def _awaits_turn(visit: Visit) -> bool:
    return bool(visit.turn) and not (visit.station or visit.is_over)


def _at(visit: Visit, station: str) -> Visit:
    if visit.station == station:
        return visit
    return replace(visit, station=station, is_begun=False, is_counted=False, is_sensed=False)


def _peak(visits: Iterable[Visit], action: str) -> int:
    """Return how many loads (`take`) or how much room (`put`) one task's open visits need."""
    level = peak = 0
    for visit in visits:
        if visit.action != 'use' and not (visit.is_over or visit.is_counted):
            level += visit.amount if visit.action == action else -visit.amount
            peak = max(peak, level)
    return peak


def _deposited(visits: Sequence[Visit]) -> int:
    """Return how many loads a task has put on a station and will take again."""
    put = sum(one.amount for one in visits if one.action == 'put' and one.is_counted)
    return min(put, sum(one.action == 'take' and not one.is_over for one in visits))


def awaited_claimants(state: LedgerState, task_id: TaskId) -> set[TaskId]:
    """Return the other tasks that have claimed the station or group for which a task waits."""
    wait = state.job_records[task_id].wait if task_id in state.job_records else None
    if wait is None or (wait.kind, wait.detail) != (WaitKind.STATION, IN_USE):
        return set()
    stations = members_of(wait.blocked_by, state.station_configs())
    return {*chain.from_iterable(map(ClaimTable(state).claimants, stations))} - {task_id}
