# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A squad whose robots answer each other's questions, in virtual time.

The machines are those that robots run (`muster.models.selection.sharing`). Models are numbers: how
long an answer takes. So a day of questions takes a moment, and the same seed gives the same day.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from random import Random

from muster.core.types import RobotId
from muster.models.selection.sharing.caller import Caller, Deed, Put, Settled, Terms, Withdraw
from muster.models.selection.sharing.colleague import Told
from muster.models.selection.sharing.counter import Counter, Waiting
from muster.simulation.agenda import Agenda

Takes = Callable[[Random, float], float]
"""[s] that an answer takes, at a moment [s]."""
Question = tuple[RobotId, int]
"""Who asks, and its number there."""


@dataclass(frozen=True)
class Squad:
    """Who is there, and what is asked."""

    takes: Mapping[RobotId, Takes]
    """How long a robot's model takes; ``inf``: it never answers again."""
    per_second: float
    """Questions of each robot, at random moments."""
    within_s: float = 1.0
    way_s: float = 0.002
    """[s] that anything takes from one robot to another."""
    at_once: int = 1
    """Questions that a model answers together in the time of one."""
    room: int = 64
    terms: Terms = field(default_factory=Terms)


@dataclass
class Day:
    """What became of the questions."""

    took_s: list[float] = field(default_factory=list)
    """Of each that was answered in time."""
    unanswered: int = 0
    asked_twice: int = 0
    answered_by: dict[RobotId, int] = field(default_factory=dict)
    """Answers that robots gave, needed or not."""
    longest_queue: int = 0

    @property
    def asked(self) -> int:
        return len(self.took_s) + self.unanswered


class _Run:
    def __init__(self, squad: Squad, seed: int) -> None:
        self.day = Day(answered_by=dict.fromkeys(squad.takes, 0))
        self._squad = squad
        self._random = Random(seed)
        self._agenda = Agenda()
        self._callers = {
            robot: Caller([robot, *(one for one in squad.takes if one != robot)], squad.terms)
            for robot in squad.takes
        }
        self._counters: dict[RobotId, Counter[Question]] = {
            robot: Counter(squad.room, squad.at_once) for robot in squad.takes
        }
        self._at_work: set[RobotId] = set()
        self._asked_at: dict[Question, float] = {}

    def run(self, seconds: float) -> Day:
        for robot in self._squad.takes:
            self._ask_later(robot, seconds)
        self._agenda.run(seconds + 2.0 * self._squad.within_s)
        self.day.asked_twice = sum(one.asked_twice for one in self._callers.values())
        return self.day

    def _ask_later(self, robot: RobotId, until: float) -> None:
        at = self._agenda.now + self._random.expovariate(self._squad.per_second)
        if at < until:
            self._agenda.at(at, partial(self._ask, robot, until))

    def _ask(self, robot: RobotId, until: float) -> None:
        number, deeds = self._callers[robot].put(self._squad.within_s, self._agenda.now)
        self._asked_at[robot, number] = self._agenda.now
        self._perform(robot, deeds)
        self._ask_later(robot, until)

    def _perform(self, caller: RobotId, deeds: list[Deed]) -> None:
        for deed in deeds:
            match deed:
                case Put(number, robot, within_s):
                    come = partial(
                        self._come, robot, (caller, number), self._agenda.now + within_s
                    )
                    self._agenda.after(self._way_s(caller, robot), come)
                case Withdraw(number, robot):
                    drop = partial(self._counters[robot].withdraw, (caller, number))
                    self._agenda.after(self._way_s(caller, robot), drop)
                case Settled(number, robot):
                    took_s = self._agenda.now - self._asked_at.pop((caller, number))
                    if robot:
                        self.day.took_s.append(took_s)
                    else:
                        self.day.unanswered += 1
        due_at = self._callers[caller].due_at
        if due_at < math.inf:
            self._agenda.at(due_at, partial(self._tick, caller, due_at))

    def _tick(self, caller: RobotId, due_at: float) -> None:
        if self._callers[caller].due_at == due_at:
            self._perform(caller, self._callers[caller].tick(self._agenda.now))

    def _come(self, robot: RobotId, question: Question, until: float) -> None:
        """A question arrives at a robot."""
        counter = self._counters[robot]
        if not counter.offer(question, until, self._agenda.now):
            self._reply(robot, question, None)
        self.day.longest_queue = max(self.day.longest_queue, len(counter))
        self._work(robot)

    def _work(self, robot: RobotId) -> None:
        if robot in self._at_work:
            return
        chosen, late = self._counters[robot].next(self._agenda.now)
        for one in late:
            self._reply(robot, one.item, None)
        if chosen:
            self._at_work.add(robot)
            took_s = self._squad.takes[robot](self._random, self._agenda.now)
            self._agenda.after(took_s, partial(self._answer, robot, chosen, took_s))

    def _answer(self, robot: RobotId, chosen: list[Waiting[Question]], took_s: float) -> None:
        self._at_work.remove(robot)
        counter = self._counters[robot]
        counter.answered(took_s)
        for one in chosen:
            self.day.answered_by[robot] += 1
            waited_s = self._agenda.now - took_s - one.came_at
            self._reply(robot, one.item, Told(waited_s, took_s, len(counter)))
        self._work(robot)

    def _reply(self, robot: RobotId, question: Question, told: Told | None) -> None:
        caller, number = question
        self._agenda.after(
            self._way_s(caller, robot), partial(self._hear, caller, number, robot, told)
        )

    def _hear(self, caller: RobotId, number: int, robot: RobotId, told: Told | None) -> None:
        self._perform(caller, self._callers[caller].hear(number, robot, told, self._agenda.now))

    def _way_s(self, one: RobotId, other: RobotId) -> float:
        return 0.0 if one == other else self._squad.way_s


def spend(squad: Squad, seconds: float, seed: int = 0) -> Day:
    """Have a squad's robots ask each other for so long; all that was asked is settled at the
    end."""
    return _Run(squad, seed).run(seconds)
