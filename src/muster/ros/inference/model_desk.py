# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The models of one ladder, and the questions that wait for them."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path

import numpy as np
from rclpy.node import Node
from rclpy.task import Future

from muster.core.inference.governor import Change
from muster.core.inference.sharing.colleague import Told
from muster.core.inference.sharing.counter import Counter, Waiting
from muster.core.inference.verdict import Values
from muster.core.types import RobotId
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer
from muster.runtime.inference.model_cache import ModelCache
from muster.runtime.inference.respondent import Answer, Respondent

AT_ONCE = 8
"""Questions that are answered together, by models that take any number of rows."""
AT_WORK_S = 1e-4
"""[s] from a question to the answer's beginning: what has arrived by then is answered with it."""


@dataclass(frozen=True)
class Reply:
    """To a question."""

    answer: Answer | None = None
    told: Told | None = None
    """How busy the models are; None when there is no answer."""


@dataclass(frozen=True)
class Question:
    """What somebody wants to know."""

    asked_by: RobotId
    number: int
    inputs: tuple[Values, ...] = field(default=(), compare=False)
    reply: Future[Reply] = field(default_factory=Future, compare=False)


class ModelDesk:
    """For the thread that spins the node."""

    def __init__(
        self,
        node: Node,
        ladder_file: Path,
        on_change: Callable[[str, Change], None],
        cache: ModelCache,
    ) -> None:
        self._node = node
        self.respondent = Respondent(
            ladder_file, lambda change: on_change(self.name, change), cache
        )
        self._counter: Counter[Question] = Counter(
            at_once=AT_ONCE if self.respondent.takes_any_number else 1
        )
        self._timer = steady_timer(node, AT_WORK_S, self._work)
        self._timer.cancel()

    @property
    def name(self) -> str:
        """Of the ladder."""
        return self.respondent.governor.ladder.name

    @property
    def deadline_s(self) -> float:
        """[s] for which answers are of use, if nobody says otherwise."""
        return self.respondent.governor.ladder.deadline_s

    def close(self) -> None:
        """End the models."""
        self._node.destroy_timer(self._timer)
        self.respondent.close()

    def put(self, question: Question, until: float) -> None:
        """Have a question answered by a time [s, steady clock]; it is told at once when there is
        too much to do."""
        if self._remembers(question):
            return
        if self._counter.offer(question, until, steady_now()):
            self._timer.reset()
        else:
            question.reply.set_result(Reply())

    def withdraw(self, asked_by: RobotId, number: int) -> None:
        """Nobody wants this answer any more."""
        for one in self._counter.withdraw(Question(asked_by, number)):
            one.item.reply.set_result(Reply())

    def _remembers(self, question: Question) -> bool:
        """Whether it needs no model."""
        remembered = self.respondent.recall(question.inputs)
        if remembered is None:
            return False
        # Whoever asks learns how fast the models are, not how good the memory is.
        told = Told(0.0, self._counter.takes_s, len(self._counter))
        question.reply.set_result(Reply(remembered, told))
        return True

    def _work(self) -> None:
        began_at = steady_now()
        chosen, late = self._counter.next(began_at)
        for one in late:
            one.item.reply.set_result(Reply())
        # Another program may have asked the same meanwhile.
        chosen = [one for one in chosen if not self._remembers(one.item)]
        if chosen:
            parts = zip(*(one.item.inputs for one in chosen), strict=True)
            answer = self.respondent.ask_models(tuple(map(np.concatenate, parts)))
            took_s = steady_now() - began_at
            self._counter.answered(took_s)
            self._hand_out(answer, chosen, began_at, took_s)
        if not self._counter:
            self._timer.cancel()

    def _hand_out(
        self, answer: Answer, chosen: list[Waiting[Question]], began_at: float, took_s: float
    ) -> None:
        """Give each question its rows. The last good answer stands in for one question alone: it
        has the rows of others."""
        if len(chosen) > 1 and (answer.is_old or answer.is_safe):
            for one in chosen:
                one.item.reply.set_result(Reply())
            return
        row = 0
        for one in chosen:
            rows = slice(row, row + len(one.item.inputs[0])) if len(chosen) > 1 else slice(None)
            row = rows.stop
            own = replace(answer, values=tuple(part[rows] for part in answer.values))
            self.respondent.remember(one.item.inputs, own)
            told = Told(began_at - one.came_at, took_s, len(self._counter))
            one.item.reply.set_result(Reply(own, told))
