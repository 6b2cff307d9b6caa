# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Counts the orders in the team's ledger, and adds the announced ones to the forecast."""

from __future__ import annotations

import itertools
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping

import numpy as np
from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.commands import NoteDemand
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.receipts import task_name
from muster.core.ledger.schedules import SCHEDULE
from muster.core.ledger.state import ScheduleEntry
from muster.core.services.demand.types.history import MINUTE_S, MOST_ORIGINS, Minute, Origin
from muster.core.stations import members_of, steps_of
from muster.core.types import Step, TaskId, TaskSpec, TaskState
from muster.extensions.demand.rules.ensemble import AHEAD, Floats
from muster.extensions.demand.rules.forecast import ELSEWHERE, predict
from muster.extensions.demand.rules.layout import Layout

CATCHES_UP = 5
"""Minutes that a new leader records afterwards. The ledger keeps ended tasks for longer."""
COMMIT_S = 2.0
"""[s] after which the orders of a minute are in the ledger."""
MOST_TASKS, MOST_OCCURRENCES = 500, 20
"""That are read in one step, and of one schedule."""
FIRST_TASK_S, RECENT_TASKS = 60.0, 50
"""[s] that a task is taken to last until some have ended, and how many tell it then."""


class Arrivals:
    """Kept by the team's leader. All that it knows can be read from the ledger again."""

    def __init__(
        self,
        config: CoordinatorConfig,
        ledger: Ledger,
        next_occurrence: Callable[[ScheduleEntry, CoordinatorConfig], float],
    ) -> None:
        self._config, self._ledger, self._next_occurrence = config, ledger, next_occurrence
        self._unread = list(ledger.tasks)
        self._made = ledger.tasks_made
        self._orders: defaultdict[int, Counter[Origin]] = defaultdict(Counter)
        self._came = Counter[int]()
        self._announced: dict[TaskId, Origin] = {}
        self._basis: object = None
        self._expected: dict[Origin, Floats] = {}

    def expected(self, now: float, layout: Layout) -> dict[Origin, Floats]:
        """The orders at each origin in each of the next minutes, the present one first."""
        self._read(now)
        ledger, minute = self._ledger, int(now // MINUTE_S)
        basis = (minute, self._made, len(self._unread), ledger.demand, dict(ledger.schedules))
        if basis != self._basis:
            self._basis = basis
            history = ledger.demand
            if not history.minutes or history.minutes[-1].number < minute - 1:  # not recorded yet
                history = history.after(Minute(minute - 1, self._orders[minute - 1]), (), {})
            self._expected = predict(history, self._orders[minute], now, layout)
            for origin, at in self._known(now):
                if origin and 0 <= (ahead := int(at // MINUTE_S) - minute) < AHEAD:
                    self._expected.setdefault(origin, np.zeros(AHEAD))[ahead] += 1
        return self._expected

    def note(self, now: float, expected: Mapping[Origin, Floats]) -> NoteDemand | None:
        """The record of the next minute that is over, with the forecast of those after it."""
        history, newest = self._ledger.demand, int((now - COMMIT_S) // MINUTE_S) - 1
        last = history.minutes[-1].number if history.minutes else newest - CATCHES_UP - 1
        if self._unread or newest <= last <= newest + 1:
            return None
        number = last + 1 if 0 < newest - last <= CATCHES_UP else newest
        minute = Minute(
            number=number,
            orders=dict(self._orders[number].most_common(MOST_ORIGINS)),
            expected=history.ahead[0] if number == last + 1 else 0.0,
            came=self._came[number],
        )
        for old in [one for one in {*self._orders, *self._came} if one < number]:
            self._orders.pop(old, None)
            del self._came[old]
        ahead = tuple(np.round(sum(expected.values(), np.zeros(AHEAD)), 2).tolist())
        origins = Counter({key: round(float(one.sum()), 2) for key, one in expected.items()})
        del origins[ELSEWHERE]
        return NoteDemand(minute, ahead, dict((+origins).most_common(MOST_ORIGINS)))

    def standing(self) -> list[Origin]:
        """Return where the tasks of standing orders begin, apart from faulty stations."""
        stations, found = self._ledger.stations, dict[Origin, None]()
        for order in (one.schedule for one in self._ledger.schedules.values()):
            if not (order.whenever and (origin := self._origin(order.spec))):
                continue
            kind, _, place = origin.partition('@')
            group = _first_work(order.spec).stops[0].group
            for name in members_of(group, self._ledger.station_configs()) or (place,):
                if name not in stations or stations[name].state != 'faulty':
                    found[f'{kind}@{name}'] = None
        return list(found)

    def standing_walks(self) -> set[tuple[str, str]]:
        """Return the pairs of places between which recent tasks of standing orders have walked,
        or missions that fill a container, since those go to and fro."""
        recent = itertools.islice(reversed(self._ledger.tasks.values()), RECENT_TASKS)
        specs = (
            task.spec
            for task in recent
            if self._is_standing(task.spec) or any(step.into for step in task.spec.steps)
        )
        places = ([x.place for step in steps_of(spec) for x in step.stops] for spec in specs)
        return {pair for names in places for pair in itertools.pairwise(names)}

    def _is_standing(self, spec: TaskSpec) -> bool:
        entry = self._ledger.schedules.get(spec.labels.get(SCHEDULE, ''))
        return entry is not None and bool(entry.schedule.whenever)

    def task_s(self) -> float:
        """[s] for which a recent task has kept a robot busy."""
        recent = itertools.islice(reversed(self._ledger.tasks.values()), RECENT_TASKS)
        spans = [
            x.ended_at - x.started_at for x in recent if x.state is TaskState.DONE and x.started_at
        ]
        return max(float(np.median(spans)), 1.0) if spans else FIRST_TASK_S

    def _read(self, now: float) -> None:
        ledger = self._ledger
        self._unread += map(task_name, range(self._made + 1, ledger.tasks_made + 1))
        self._made = ledger.tasks_made
        batch, self._unread = self._unread[:MOST_TASKS], self._unread[MOST_TASKS:]
        for task in filter(None, map(ledger.tasks.get, batch)):
            at = max(task.submitted_at, task.spec.earliest_start_s)
            if at < now - (CATCHES_UP + 1) * MINUTE_S or not (origin := self._origin(task.spec)):
                continue
            if at > task.submitted_at:
                self._announced[task.id] = origin
                continue
            self._came[int(at // MINUTE_S)] += 1
            if SCHEDULE not in task.spec.labels or self._is_standing(task.spec):
                self._orders[int(at // MINUTE_S)][origin] += 1

    def _known(self, now: float) -> Iterator[tuple[Origin, float]]:
        """Future tasks and occurrences of schedules, each with its team time."""
        for task_id, origin in list(self._announced.items()):
            task = self._ledger.tasks.get(task_id)
            if task is None or task.state is TaskState.CANCELLED:
                del self._announced[task_id]
            elif (at := task.spec.earliest_start_s) <= now:
                del self._announced[task_id]
                self._came[int(at // MINUTE_S)] += 1
            else:
                yield origin, at
        for entry in self._ledger.schedules.values():
            spec, at = entry.schedule.spec, entry.after
            for _ in range(MOST_OCCURRENCES):
                at = self._next_occurrence(replace(entry, after=at), self._config)
                if at > now + AHEAD * MINUTE_S:
                    break
                yield self._origin(spec), at + spec.earliest_start_s

    def _origin(self, spec: TaskSpec) -> Origin:
        """Empty for a task that names its robot, or begins nowhere."""
        work, roadmap = _first_work(spec), self._config.roadmap
        if spec.robot or not work.stops or (pose := roadmap.pose_of(work.stops[0])) is None:
            return ''
        place = work.stops[0].place
        return f'{work.kind}@{place if place in roadmap.places else roadmap.name_near(pose)}'


def _first_work(spec: TaskSpec) -> Step | TaskSpec:
    return next((step for step in spec.steps if step.stops), spec)
