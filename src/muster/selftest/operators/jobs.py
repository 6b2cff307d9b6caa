# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A warehouse system: it submits missions, confirms, interrupts and cancels them, and keeps a
schedule."""

from __future__ import annotations

import itertools

from muster.core.ledger.missions import awaits_confirmation
from muster.core.ledger.task import Task
from muster.core.types import (
    CONFIRM,
    MISSION,
    Cancel,
    Confirm,
    Interrupt,
    RemoveSchedule,
    Request,
    Schedule,
    SetSchedule,
    Step,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
)
from muster.selftest.operators.drawn_work import PLACES
from muster.simulation.operators.workload import Operators
from muster.simulation.robot import Surroundings

EVERY_S = 9.0
"""[s] between the occurrences of its schedule."""
LOOK_S = 1.0
MISSIONS = 3
MEDDLING = 0.04
"""Chance that it interrupts or cancels a running mission when it looks."""
_SCHEDULE = 'rounds'


class JobSystem:
    """Asks for new things as long as the operators do, and sees to those that wait for it until
    the end."""

    def __init__(self, shared: Surroundings, operators: Operators) -> None:
        agenda, rng = self._agenda, self._rng = shared.agenda, shared.stream('jobs')
        self._operators, self._ask, self._newest = operators, operators.ask, shared.newest
        self._ids = (f'job_{number:03d}' for number in itertools.count())
        schedule = Schedule(name=_SCHEDULE, spec=self._plain(), every_s=EVERY_S)
        agenda.at(0.5, lambda: self._ask(SetSchedule(next(self._ids), schedule)))
        for _ in range(MISSIONS):
            agenda.at(rng.uniform(0.5, operators.until_s / 2), self._submit)
        agenda.after(LOOK_S, self._look)

    def _submit(self) -> None:
        rng = self._rng
        # Two places, as with plain tasks: a longer walk could outlast the small batteries.
        count, first, last = rng.randint(2, 4), self._plain().stops, self._plain().stops
        steps = tuple(self._step(n, first if 2 * n < count else last) for n in range(count))
        spec = TaskSpec(
            kind=MISSION,
            steps=steps,
            on_cancel=(self._step(0, first),) if rng.random() < 0.5 else (),
            on_failure=(self._step(0, first),) if rng.random() < 0.5 else (),
            robot=rng.choice(self._operators.founders) if rng.random() < 0.2 else '',
            is_interruptible=rng.random() < 0.3,
            retries=rng.choice((0, 2)),
        )
        self._ask(Submit(next(self._ids), spec))

    def _plain(self) -> TaskSpec:
        return TaskSpec(kind='go_to', stops=(Stop(place=self._rng.choice(PLACES)),))

    def _step(self, index: int, stops: tuple[Stop, ...]) -> Step:
        rng = self._rng
        restart_from = rng.randint(1, index + 1) if rng.random() < 0.2 else 0
        if index and rng.random() < 0.25:
            return Step(kind=CONFIRM, duration_s=2.0, restart_from=restart_from)
        kind = rng.choice(('go_to', 'inspect'))
        return Step(kind=kind, stops=stops, restart_from=restart_from)

    def _look(self) -> None:
        ledger = self._newest()
        if self._agenda.now > self._operators.until_s and _SCHEDULE in ledger.schedules:
            self._ask(RemoveSchedule(next(self._ids), _SCHEDULE))
        for task in ledger.open_tasks():
            if task.spec.steps and (request := self._answer(task)) is not None:
                self._ask(request)
        self._agenda.after(LOOK_S, self._look)

    def _answer(self, task: Task) -> Request | None:
        chance = self._rng.random()
        if task.is_interrupted:
            return Interrupt(next(self._ids), task.id, False) if chance < 0.4 else None
        is_running = task.state is TaskState.EXECUTING
        if is_running and chance < MEDDLING and self._agenda.now < self._operators.until_s:
            return self._rng.choice((Cancel, Interrupt))(next(self._ids), task.id)
        if task.progress is None or not awaits_confirmation(task):
            return None
        return Confirm(next(self._ids), task.id, task.progress.step + 1)
