# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's part: it keeps its newest records, fits them, and tests the team's candidate.

The fit leaves out tasks that failed or were stopped, tasks during which its health changed or it
was paused or helped, missions, and tasks for several robots. A walk that takes up to twice as long
as stated counts in full. A larger slowdown needs more evidence, so that a wait in one short walk
cannot slow the team's plans. For example, three times as long needs 10 s of stated walking, and
four times needs 15 s. If the robot has walked less than half of its planned route, only the walked
part counts, so a short cut does not pass for speed. Energy counts only if the battery's reading
changed four times during the task. The records stay in `DATA/ROBOT/learning/records.json` through
restarts. A new robot starts from the team's model. If the file is damaged, the robot logs the
cause, keeps the file as `records.damaged-N.json` and also starts from the team's model.
"""

from __future__ import annotations

import math
import statistics
from collections import deque
from collections.abc import Collection

from muster.core.services.learning.types import model
from muster.core.services.learning.types.model import (
    Parameter,
    TeamModel,
    Update,
    Values,
    key,
    parts,
    values_of,
)
from muster.core.services.learning.types.records import Job, Memory, Record, Sample
from muster.core.types import Pace
from muster.extensions.learning.rules.regression import OWN_SD, UPDATE_SD, fit

REMEMBERED, RECENT = 32, 8
"""Records that are fitted, and records that models are judged by."""
MIN_S = 0.5
"""[s] below which a duration is mostly the delay of messages."""
MAX_RATIO = 50.0
"""A duration further than this from the stated one is a fault of the clock."""
SHOWS_S = 5.0
"""[s] of stated walking that it takes to learn that walks last one more time as long. Otherwise a
wait in one short walk could make a team plan so slowly that no battery lasts for any task."""
PLAUSIBLE = 2.0
"""Walks that last up to so many times as long as stated are believed however short they are."""
MIN_GAIN = 0.002
"""In mean relative error; for less a robot does not vote."""
_OWN = (model.WALK, model.WALK_POWER, model.SPREAD, model.POWER_SPREAD)


class Learner:
    """For the life of a robot's process. Robots of one `kind` share what they learn."""

    def __init__(self, kind: str) -> None:
        self.kind = kind
        self.team = TeamModel()
        self.tasks = 0
        self.values: dict[str, float] = {}
        """What is planned with for this robot: the team's model, and its own correction."""
        self.memory: Memory | None = None
        """Replaced whenever the records change."""
        self._records: deque[tuple[Record, Sample]] = deque(maxlen=REMEMBERED)
        self._errors: deque[tuple[float, float]] = deque(maxlen=RECENT)
        self._recalled: Memory | None = None
        self._fitted: dict[str, Parameter] | None = None

    def follow(self, team: TeamModel) -> None:
        """Take the model that the ledger has."""
        before, self.team = self.team, team
        if team.resets != before.resets:
            self._errors.clear()
            if self._records:
                self._records.clear()
                self._remember()
        if self._recalled is not None:
            self.recall(self._recalled)
        if team.version != before.version:
            self._correct()

    def recall(self, memory: Memory) -> None:
        """Take the records of an earlier process, unless the team was reset since. They wait while
        the robot's ledger is behind them."""
        self._recalled = memory if memory.resets > self.team.resets else None
        if (memory.kind, memory.resets) == (self.kind, self.team.resets):
            newer = list(self._records)
            self._records.clear()
            sound = filter(self._is_sane, memory.records)
            self._records.extend([*((one, one.time_sample(self.kind)) for one in sound), *newer])
            self._remember()
            self._correct()

    def add(self, record: Record) -> None:
        """Learn from a task that succeeded undisturbed."""
        if self.team.is_frozen or not self._is_sane(record):
            return
        self._errors.append((record.error(self.kind, self.values), record.error(self.kind, {})))
        self._records.append((record, record.time_sample(self.kind)))
        self.tasks += 1
        self._remember()
        self._correct()

    def seconds(self, job: Job) -> float:
        """[s] median duration of a job for this robot."""
        return job.seconds(self.kind, self.values)

    def pace(self, deviations: float) -> Pace | None:
        """Its walking, so many standard deviations above the median; None if nothing is known."""
        if not self.values:
            return None
        time, power, spread, power_spread = (self.values.get(key(self.kind, x), 0.0) for x in _OWN)
        return Pace.of(
            math.exp(time + deviations * min(spread, model.MAX_SPREAD)),
            math.exp(power + deviations * min(power_spread, model.MAX_SPREAD)),
        )

    def update(self, freshness: float = 1.0) -> Update | None:
        """What to tell the leader; `freshness` (0 to 1) scales its weights."""
        if not self._errors:
            return None
        team = self.team
        if self._fitted is None:
            self._fitted = self._fit(values_of(team.parameters))
        heaviest = sorted(self._fitted.items(), key=lambda one: -one[1].weight)[: model.MAX_KEYS]
        learned, stated = (statistics.median(one) for one in zip(*self._errors, strict=True))
        return Update(
            number=team.number,
            version=team.version,
            resets=team.resets,
            parameters={
                name: Parameter(one.value, max(round(one.weight * freshness, 2), 0.01))
                for name, one in heaviest
            },
            tasks=self.tasks,
            votes={self.kind: self._vote()} if team.candidate else {},
            error=round(learned, 4),
            stated_error=round(stated, 4),
        )

    def _is_sane(self, record: Record) -> bool:
        if not record.job.is_sound or not math.isfinite(record.joules):
            return False
        stated_s = record.job.seconds(self.kind, {}) + 1.0
        return max(MIN_S, stated_s / MAX_RATIO) <= record.seconds <= stated_s * MAX_RATIO

    def _remember(self) -> None:
        records = tuple(record for record, _ in self._records)
        self.memory = Memory(self.kind, self.team.resets, records)

    def _vote(self) -> int:
        """By the errors of duration and of energy on its newest tasks."""
        gain = self._loss(values_of(self.team.parameters))
        gain -= self._loss(values_of(self.team.candidate))
        return (gain > MIN_GAIN) - (gain < -MIN_GAIN)

    def _loss(self, values: Values) -> float:
        recent = list(self._records)[-RECENT:]
        samples = [time for _, time in recent]
        samples += filter(
            None, (one.energy_sample(self.kind, time, values) for one, time in recent)
        )
        return statistics.fmean(
            abs(math.log(sum(term.value(values) for term in one.terms) / one.measured))
            for one in samples
        )

    def _correct(self) -> None:
        """Fit its own walking, given what planners assume of turns, skills, loads and areas."""
        self._fitted = None
        values, shared = {}, {key(self.kind, one) for one in model.TURNS}
        for name, value in self.team.pooled.items():
            _, quantity, rest = parts(name)
            own = name if quantity == model.AREA else key(self.kind, quantity, rest)
            if quantity not in _OWN:
                values[own] = value
                shared.add(own)
            elif own in self.team.parameters:
                values[own] = self.team.parameters[own].value
        for name, one in self._fit(values, shared, OWN_SD).items():
            if parts(name)[1] in _OWN:
                values[name] = one.value
        self.values = values

    def _fit(
        self, team: Values, fixed: Collection[str] = (), team_sd: float = UPDATE_SD
    ) -> dict[str, Parameter]:
        kind, records = self.kind, self._records
        found, spread = fit([time for _, time in records], team, fixed, team_sd=team_sd)
        if (walk := key(kind, model.WALK)) in found:
            walked_s = sum(sum(one.job.legs_s) for one, _ in records)
            most = max(math.log(max(PLAUSIBLE, 1 + walked_s / SHOWS_S)), team.get(walk, 0.0))
            found[walk] = Parameter(min(found[walk].value, most), found[walk].weight)
        times = values_of(found)
        samples = [*filter(None, (one.energy_sample(kind, time, times) for one, time in records))]
        powers, power_spread = fit(samples, team, fixed, team_sd=team_sd)
        for quantity, value, count in (
            (model.SPREAD, spread, len(records)),
            (model.POWER_SPREAD, min(power_spread, model.MAX_SPREAD), len(samples)),
        ):
            if count > 2:
                found[key(kind, quantity)] = Parameter(value, min(count, model.MAX_WEIGHT))
        return found | powers
