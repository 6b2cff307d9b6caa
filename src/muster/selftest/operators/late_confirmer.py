# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An operator who lets a mission wait for its confirmation."""

from __future__ import annotations

import itertools
from functools import partial

from muster.core.ledger.missions import awaits_confirmation
from muster.core.types import CONFIRM, Confirm, RequestId, Step, Submit, TaskSpec
from muster.simulation.faults import LateConfirmation
from muster.simulation.operators.workload import REPEAT_S, Operators
from muster.simulation.referees.progress import PROMPT_S
from muster.simulation.robot import Surroundings

MISSION = TaskSpec(
    kind='mission', steps=(Step(kind=CONFIRM, duration_s=PROMPT_S),), requester='operator'
)


class LateConfirmer:
    """Inflicts `LateConfirmation`. The check of I4 notices work that stays behind the mission."""

    def __init__(self, shared: Surroundings, operators: Operators) -> None:
        self._shared = shared
        self._operators = operators
        self._ids = (f'late_{number}' for number in itertools.count())

    def submit(self, fault: LateConfirmation) -> None:
        """Submit the mission, and confirm it late."""
        request_id = next(self._ids)
        self._operators.ask(Submit(request_id, MISSION))
        self._watch(request_id, fault.lasts_s)

    def _watch(self, request_id: RequestId, left_s: float) -> None:
        answer = self._operators.answers.get(request_id)
        task = self._shared.newest().tasks.get(answer.task_id) if answer is not None else None
        if (answer is not None and not answer.accepted) or (task and task.state.is_final):
            return
        if task is not None and awaits_confirmation(task):
            left_s -= REPEAT_S
            machines = (one.coordinator for one in self._shared.robots.values())
            if any(one is not None and one.is_held_up for one in machines):
                self._shared.bites['seconds held up by a confirmation'] += 1
            if left_s <= 0:
                self._operators.ask(Confirm(next(self._ids), task.id))
        self._shared.agenda.after(REPEAT_S, partial(self._watch, request_id, left_s))
