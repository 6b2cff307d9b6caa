# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The tasks that the operators of a drawn run ask for, and their changes of mind."""

from __future__ import annotations

import math
from functools import partial

import msgspec

from muster.core.patches import patch_of
from muster.core.types import (
    Amend,
    Cancel,
    Request,
    RequestId,
    SetLane,
    Stop,
    Submit,
    TakeBack,
    TaskId,
    TaskSpec,
)
from muster.simulation.operators.workload import Operators
from muster.simulation.robot import Surroundings

LATER = 0.15
"""Share of tasks that may not begin at once."""
PLACES = tuple(f'place_{x}{y}' for x in range(3) for y in range(3))


class Workload:
    """Draws requests until the operators' `until_s`."""

    def __init__(self, shared: Surroundings, operators: Operators) -> None:
        self._agenda, self._operators = shared.agenda, operators
        self._rng, self._starts = operators.rng, shared.stream('starts')
        self._asked: dict[RequestId, TaskSpec] = {}
        self._given_up: set[RequestId] = set()
        self._lanes_closed = 0

    @property
    def _tasks(self) -> dict[TaskId, TaskSpec]:
        """Those whose acceptance the operators have heard of."""
        answers = (one for one in self._operators.answers.values() if one.accepted)
        return {
            x.task_id: self._asked[x.request_id] for x in answers if x.request_id in self._asked
        }

    def begin(self) -> None:
        """Plan when to ask for what."""
        rng, robots, until_s = self._rng, self._operators.founders, self._operators.until_s
        count, rush_s = rng.choice(((3 * len(robots) + 3, until_s), (5 * len(robots), 5.0)))
        for number in range(count):
            at = rng.uniform(0.5, min(rush_s, until_s))
            self._agenda.at(at, partial(self._ask_any, f'request_{number:02d}'))

    def give_up(self, task_id: TaskId) -> None:
        """Cancel it, unless that has been asked for."""
        request = Cancel(f'give_up_{task_id}', task_id)
        if request.request_id not in self._given_up:
            self._given_up.add(request.request_id)
            self._operators.ask(request)

    def _ask_any(self, request_id: RequestId) -> None:
        if self._tasks and self._rng.random() < 0.25:
            self._operators.ask(self._draw_change(request_id))
        else:
            spec = self._asked[request_id] = self._draw_spec()
            self._operators.ask(Submit(request_id, spec))

    def _draw_change(self, request_id: RequestId) -> Request:
        """Somebody changes their mind, or a door."""
        rng = self._rng
        task_id = rng.choice(list(self._tasks))
        match rng.choice(('cancel', 'cancel', 'amend', 'take back', 'lane')):
            case 'amend':
                known = self._tasks[task_id]
                same = {name: getattr(known, name) for name in ('predecessors', 'starts_with')}
                spec = msgspec.structs.replace(self._draw_spec(), **same)
                if len(self._tasks) % 2:
                    return patch_of(request_id, task_id, {'priority': spec.priority})
                return Amend(request_id, task_id, spec)
            case 'take back':
                return TakeBack(request_id, task_id)
            case 'lane':
                self._lanes_closed += 1
                is_closed = self._lanes_closed % 2 == 1
                return SetLane(request_id, 'place_11', 'place_12', is_closed)
        return Cancel(request_id, task_id)

    def _draw_spec(self) -> TaskSpec:
        rng = self._rng
        kind, stops = rng.choice((('go_to', 1), ('go_to', 2), ('inspect', 1), ('carry', 2)))
        if rng.random() < 0.05:
            kind = 'fly'
        now = self._operators.team_now
        deadline = now + rng.uniform(2.0, 30.0) if rng.random() < 0.15 else 0.0
        predecessors = (
            (rng.choice(list(self._tasks)),) if self._tasks and rng.random() < 0.15 else ()
        )
        partner = (
            (rng.choice(list(self._tasks)[-3:]),) if self._tasks and rng.random() < 0.1 else ()
        )
        start = 0.0
        if self._starts.random() < LATER:
            start = now + self._starts.uniform(2.0, 20.0)
        if math.isnan(now):
            deadline = start = 0.0  # nobody has told the time yet
        return TaskSpec(
            kind=kind,
            earliest_start_s=0.0 if deadline and start >= deadline else round(start, 3),
            stops=tuple(Stop(place=rng.choice(PLACES)) for _ in range(stops)),
            priority=rng.choice((50, 100, 100, 200)),
            deadline_s=round(deadline, 3),
            predecessors=predecessors,
            exclusive=rng.random() < 0.7,
            requester='operator',
            robots_needed=rng.choice((1, 1, 1, 1, 2, 2, 3)),
            starts_with=() if predecessors else partner,
            duration_spread_s=rng.choice((0.0, 0.0, 1.0)),
            deadline_is_soft=bool(deadline) and rng.random() < 0.5,
            is_critical=rng.random() < 0.2,
        )
