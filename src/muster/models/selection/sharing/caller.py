# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Has questions answered by whichever robot of a squad is likely to be in time.

The robots with the best rung are asked first, and the balance chooses among them.

A question that takes longer than most is put to a second robot (Dean and Barroso, *The Tail at
Scale*, 2013); the first answer counts, and the other robot is told that it need not bother. How
many questions may be put twice is limited, so that a squad with too much to do is not given more.

The driver's duties: perform what `put`, `hear` and `tick` return, in order; tell every answer and
refusal with `hear`; call `tick` at `due_at`.
"""

from __future__ import annotations

import math
import statistics
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import TypeAlias

from muster.core.types import ConfigurationError, RobotId
from muster.models.selection.recent import RecentQuantile
from muster.models.selection.sharing.balance import BALANCES
from muster.models.selection.sharing.colleague import Colleague, Told

TRIPS = 100
"""Last round trips, of which the slow ones tell when a second robot is asked."""
EARLY_FACTOR = 3.0
"""Until there are that many, a request is slow after this multiple of their median."""
EARLY_SHARE = 0.05
"""Of its time that such a request waits at least: a few samples say little about jitter."""
EARLY_HEDGES = 3
"""Hedged requests that are allowed before `Terms.most_extra` amounts to as many."""


@dataclass(frozen=True)
class Terms:
    """How robots are chosen, and how much is done for a late answer."""

    balance: str = 'predicted'
    """A name in `BALANCES`."""
    slow: float = 0.97
    """Quantile of the last round trips after which a second robot is asked. Smaller: sooner, but
    `most_extra` is used up by answers that are hardly late, and missing when a robot hangs."""
    most_extra: float = 0.05
    """Share of the questions that may be put to a second robot; 0: none."""

    def __post_init__(self) -> None:
        if self.balance not in BALANCES:
            raise ConfigurationError(
                f'balance is {self.balance!r}, but must be one of {", ".join(BALANCES)}'
            )


@dataclass(frozen=True)
class Put:
    """Ask a robot, and tell it how long its answer is of use."""

    question: int
    robot: RobotId
    within_s: float


@dataclass(frozen=True)
class Withdraw:
    """Tell a robot that its answer is not needed any more."""

    question: int
    robot: RobotId


@dataclass(frozen=True)
class Settled:
    """A question is over."""

    question: int
    robot: RobotId = ''
    """Whose answer it is; empty: there is none."""


Deed: TypeAlias = Put | Withdraw | Settled


@dataclass
class _Question:
    until: float
    slow_at: float
    better_than: int | None = None
    """Only robots that are known to have a better rung are asked."""
    asked: dict[RobotId, float] = field(default_factory=dict)
    """Who has not answered yet, and when they were asked."""
    refused: set[RobotId] = field(default_factory=set)


class Caller:
    """Of one robot, for one kind of question. All times are of its steady clock [s]."""

    def __init__(self, robots: Iterable[RobotId], terms: Terms = Terms()) -> None:
        self.asked_twice = 0
        """Questions that were put to a second robot because the first was slow."""
        self._colleagues = {robot: Colleague(robot) for robot in robots}
        self._measure = BALANCES[terms.balance]
        self._terms = terms
        self._trips = RecentQuantile(TRIPS, terms.slow, first=math.inf)
        self._early_trips: list[float] = []
        self._open: dict[int, _Question] = {}
        self._number = 0
        self._turns = 0

    @property
    def due_at(self) -> float:
        """When `tick` is to be called next; ``inf``: not before anything else happens."""
        return min((min(one.slow_at, one.until) for one in self._open.values()), default=math.inf)

    def note_rung(self, robot: RobotId, rung: int, now: float) -> None:
        """A robot serves by the rung of this number, 0 for the best."""
        if robot in self._colleagues:
            self._colleagues[robot].has_rung(rung, now)

    def can_borrow(self, within_s: float, now: float, better_than: int) -> bool:
        """Whether `put` would ask anybody."""
        return bool(self._able(_Question(now + within_s, math.inf, better_than), now))

    def put(
        self, within_s: float, now: float, better_than: int | None = None
    ) -> tuple[int, list[Deed]]:
        """A new question, whose answer is of use for so long; returns its number."""
        self._number += 1
        slow_at = now + self._slow_s(within_s)
        self._open[self._number] = _Question(now + within_s, slow_at, better_than)
        return self._number, list(self._ask(self._number, now) or self._settle(self._number, now))

    def hear(self, number: int, robot: RobotId, told: Told | None, now: float) -> list[Deed]:
        """A robot has answered, or (None) turned the question away or lost it."""
        question = self._open.get(number)
        if question is None or robot not in question.asked:
            return []
        trip_s = now - question.asked.pop(robot)
        colleague = self._colleagues[robot]
        colleague.open -= 1
        if told is not None:
            colleague.answered(trip_s, told, now)
            self._add_trip(trip_s)
            return list(self._settle(number, now, robot))
        colleague.refused(trip_s, now)
        question.refused.add(robot)
        if question.asked:
            return []
        return self._ask(number, now) or list(self._settle(number, now))

    def tick(self, now: float) -> list[Deed]:
        """Time has passed."""
        deeds: list[Deed] = []
        for number, question in list(self._open.items()):
            if now >= question.until:
                deeds += self._settle(number, now)
            elif now >= question.slow_at:
                question.slow_at = math.inf
                if self._may_hedge():
                    second = self._ask(number, now)
                    self.asked_twice += len(second)
                    deeds += second
        return deeds

    def _slow_s(self, within_s: float) -> float:
        """[s] after which a request is hedged."""
        if len(self._early_trips) == TRIPS:
            return self._trips.value
        usual_s = statistics.median(self._early_trips or [math.inf])
        return min(max(EARLY_FACTOR * usual_s, EARLY_SHARE * within_s), within_s / 2)

    def _add_trip(self, trip_s: float) -> None:
        self._trips.add(trip_s)
        if len(self._early_trips) < TRIPS:
            self._early_trips.append(trip_s)

    def _may_hedge(self) -> bool:
        share = self._terms.most_extra
        return share > 0.0 and self.asked_twice + 1 <= max(share * self._number, EARLY_HEDGES)

    def _ask(self, number: int, now: float) -> list[Deed]:
        """Put a question to the best robot that has not had it; empty when none could be in
        time."""
        question = self._open[number]
        able = self._able(question, now)
        if not able:
            return []
        chosen = min(able, key=lambda one: (one.rung(now) or 0, self._measure(one, now), one.turn))
        for one in self._colleagues.values():
            # Who was away for a while need not catch up on work.
            one.given_s = max(one.given_s, chosen.given_s)
        self._turns += 1
        chosen.put(self._turns)
        question.asked[chosen.robot] = now
        return [Put(number, chosen.robot, question.until - now)]

    def _able(self, question: _Question, now: float) -> list[Colleague]:
        """A second robot must not overtake the first with the answer of a worse rung."""
        colleagues, bound = self._colleagues, question.better_than
        worst = min((colleagues[one].rung(now) or 0 for one in question.asked), default=math.inf)
        return [
            one
            for one in colleagues.values()
            if one.robot not in question.asked
            and one.robot not in question.refused
            and one.closed_until <= now
            and one.expected_s(now) <= question.until - now
            and ((rung := one.rung(now)) or 0) <= worst
            and (bound is None or (rung is not None and rung < bound))
        ]

    def _settle(self, number: int, now: float, robot: RobotId = '') -> Iterator[Deed]:
        for other, asked_at in self._open.pop(number).asked.items():
            colleague = self._colleagues[other]
            colleague.open -= 1
            # Left out, the slowest would be missing from what counts as slow.
            self._add_trip(max(now - asked_at, colleague.expected_s(now)))
            colleague.kept_silent(now - asked_at, now)
            yield Withdraw(number, other)
        yield Settled(number, robot)
