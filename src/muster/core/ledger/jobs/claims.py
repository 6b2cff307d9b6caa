# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which stations a task can claim.

A task claims a load at each source, room at each destination and the use of each machine, all at
once and before it is auctioned. A task that waits for its first claim holds nothing, so claims
cannot form a cycle.

- A load that a mission puts into a machine is kept for that mission's next pick there.
- A mission that names a group several times stays with one station, until it repeats a pick or a
  drop.
- Clean-up steps claim and wait like any others. Their first pick claims the station on which the
  mission's load lies.
- A pick after a command does not need its load in advance, because the command may produce it.
- Steps with a condition claim their stations too. An `optional` step claims nothing in advance,
  and fails if its station is not ready.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence

from msgspec.structs import replace

from muster.core.ledger.state import LedgerState
from muster.core.ledger.task import Task
from muster.core.stations import OUT_OF_SERVICE, Visit, members_of, steps_of
from muster.core.types import TaskId
from muster.core.waits import Wait, WaitKind

IN_USE = 'in use'
"""The detail of a wait that another task will end."""
NOT_THERE = 'without that load'


class ClaimTable:
    """The claims of all open or stopping tasks, by station."""

    def __init__(self, state: LedgerState) -> None:
        self._state = state
        self._configs = state.station_configs()
        self._visits: dict[str, dict[TaskId, list[Visit]]] = defaultdict(dict)
        for task_id, job in state.job_records.items():
            if not job.is_queued:
                self._add(task_id, job.visits)

    def claimants(self, station: str) -> tuple[TaskId, ...]:
        """Return the tasks that have a claim on a station."""
        return tuple(self._visits[station])

    def record(self, task_id: TaskId, visits: Iterable[Visit]) -> None:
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
        steps, bound = steps_of(task.spec), list(visits)
        for position, visit in enumerate(visits):
            is_due = not steps[visit.step].optional if step is None else visit.step == step
            if visit.is_over or not is_due:
                continue
            earlier = bound[:position]
            if visit.action == 'take':  # A command may be what produces the load.
                commands = (one.command and not one.status for one in steps[: visit.step])
                ignores_stock = visit.is_begun or any(commands) or visit.is_retrieval
            else:  # The station may be full of this task's own load.
                is_elsewhere = task.cargo is not None and bool(task.cargo.left_at)
                ignores_stock = visit.is_begun and step is None and not is_elsewhere
            obstacles = []
            for name in self._candidates(visit, earlier):
                obstacle = self.obstacle(task.id, name, visit, earlier, ignores_stock)
                if not obstacle and (name not in reserved or name == visit.station):
                    bound[position] = _at(visit, name)
                    break
                obstacles.append(obstacle or IN_USE)
            else:
                detail = IN_USE if IN_USE in obstacles else ' or '.join(sorted(set(obstacles)))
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
        rivals = [one for other, one in self._visits[name].items() if other != task_id]
        # A task that has its claim competes with nobody, but the stock must still suffice.
        others = [] if visit.station == name else rivals
        is_machine = any(x.action == 'use' for one in (*others, [visit]) for x in one)
        if is_machine and len(others) >= station.config.capacity:
            return IN_USE
        if visit.action == 'use' or ignores_stock:
            return ''
        own = [one for one in earlier if one.station == name]
        needs = _peak([*own, replace(visit, is_counted=False)], visit.action)
        free = station.available if visit.action == 'take' else station.room
        if visit.action == 'put':
            free = min(free, station.config.capacity - sum(map(_deposited, others)))
        if needs and needs > free - sum(_peak(one, visit.action) for one in others):
            moves = {x.action for one in rivals for x in one if not x.is_over} - {
                'use',
                visit.action,
            }
            return (
                IN_USE if needs <= free or moves else 'empty' if visit.action == 'take' else 'full'
            )
        knows_names = visit.action == 'take' and needs and len(station.loads) == station.count
        return NOT_THERE if knows_names and not {*visit.loads} <= {*station.loads} else ''

    def _candidates(self, visit: Visit, earlier: Sequence[Visit]) -> list[str]:
        """A mission stays with one member of a group, until it repeats a pick or a drop there."""
        before = [one for one in earlier if one.wanted == visit.wanted and one.station]
        if before and (visit.action == 'use' or before[-1].action != visit.action):
            return [before[-1].station]
        members = members_of(visit.wanted, self._configs)
        return sorted(members, key=lambda name: (name != visit.station, len(self._visits[name])))

    def _add(self, task_id: TaskId, visits: Iterable[Visit]) -> None:
        visits = [one for one in visits if one.station]
        for name in dict.fromkeys(one.station for one in visits if not one.is_over):
            self._visits[name][task_id] = [one for one in visits if one.station == name]


def _at(visit: Visit, station: str) -> Visit:
    if visit.station == station:
        return visit
    return replace(visit, station=station, is_begun=False, is_counted=False)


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
