# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks an order list with the team, and then sends it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from urllib.parse import quote

import msgspec

from muster.client import Client
from muster.client.errors import InvalidRequestError
from muster.client.identity import new_request_id
from muster.client.orders.reading import Order
from muster.core import refusals
from muster.core.types import Check, Request, Response, Submit, TaskId, TaskSpec

PATIENCE_S = 60.0
"""[s] without any answer after which the rest is not sent. Longer than a failover."""
_REUSED = (
    'id: the team has accepted or refused other work under this id, such as another deadline or '
    'priority; change the task with `muster amend`, change the id, or name a new batch with '
    '--request-id'
)


@dataclass
class Outcome:
    """What has become of the orders, by their keys."""

    tasks: dict[str, TaskId] = field(default_factory=dict)
    known: set[str] = field(default_factory=set)
    """Those of `tasks` that an earlier run had made."""
    refused: dict[str, str] = field(default_factory=dict)
    unanswered: set[str] = field(default_factory=set)


class Sender:
    """One run of one list.

    Parameters
    ----------
    batch : begins every request id.
    """

    def __init__(self, team: Client, orders: Sequence[Order], batch: str) -> None:
        self.outcome = Outcome()
        self._team = team
        self._orders = orders
        self._batch = batch
        self._keys = {order.key for order in orders}

    def check(self, advance: Callable[[], None]) -> None:
        """Learn which orders the team would refuse, and which it has already. Changes nothing."""
        run, outcome = new_request_id(), self.outcome

        def check(order: Order, spec: TaskSpec, is_whole: bool) -> Request:
            submit_id = self._id(order) if is_whole else ''
            return Check(f'{run}.{order.line}', spec, submit_id, order.stated_times)

        for wave in _waves(self._orders):
            self._ask(wave, check, advance)
            self._find_earlier_forms(wave)
        outcome.known = set(outcome.tasks)

    def _find_earlier_forms(self, wave: Sequence[Order]) -> None:
        """Look for the tasks that release 0.7 has made of the rows that seem to be new."""
        outcome, run, now = self.outcome, new_request_id(), self._team.now()
        asked: list[tuple[str, Check]] = []
        for order in wave if not outcome.unanswered else ():
            is_open = outcome.refused.get(order.key, _REUSED) == _REUSED
            for form in order.earlier_forms if is_open and order.key not in outcome.tasks else ():
                spec, is_whole = self._resolved(form.spec(now))
                if is_whole:
                    check = Check(f'{run}.{len(asked)}', spec, self._id(form), form.stated_times)
                    asked.append((order.key, check))
        answers = self._team.request_all([x for _, x in asked], lambda _: None, PATIENCE_S)
        for (key, _), answer in zip(asked, answers, strict=True):
            if answer is None:
                outcome.unanswered.add(key)
            elif answer.accepted and answer.task_id and key not in outcome.tasks:
                outcome.tasks[key] = answer.task_id
                outcome.refused.pop(key, None)

    def send(self, advance: Callable[[], None]) -> None:
        """Submit the orders that the team does not have yet."""

        def submit(order: Order, spec: TaskSpec, is_whole: bool) -> Request | None:
            return Submit(self._id(order), spec, order.stated_times) if is_whole else None

        new = [order for order in self._orders if order.key not in self.outcome.known]
        self._ask(new, submit, advance)

    def _ask(
        self,
        orders: Sequence[Order],
        make: Callable[[Order, TaskSpec, bool], Request | None],
        advance: Callable[[], None],
    ) -> None:
        """`make` is told whether all of an order's predecessors have become tasks."""
        outcome = self.outcome
        for wave in _waves(orders):
            if outcome.unanswered:
                outcome.unanswered.update(order.key for order in wave)
                continue
            now, asked = self._team.now(), {}
            for order in wave:
                try:
                    spec = order.spec(now)
                except InvalidRequestError as error:
                    outcome.refused[order.key] = str(error)
                    continue
                if (request := make(order, *self._resolved(spec))) is None:
                    outcome.refused[order.key] = 'after: the row that it waits for was refused'
                else:
                    asked[order.key] = request
            answers = self._team.request_all(asked.values(), lambda _: advance(), PATIENCE_S)
            for key, answer in zip(asked, answers, strict=True):
                self._note(key, answer)

    def _note(self, key: str, answer: Response | None) -> None:
        if answer is None:
            self.outcome.unanswered.add(key)
        elif not answer.accepted:
            is_reused = refusals.code_of(answer) == refusals.ID_REUSED
            self.outcome.refused[key] = _REUSED if is_reused else answer.reason
        elif answer.task_id:
            self.outcome.tasks[key] = answer.task_id

    def _resolved(self, spec: TaskSpec) -> tuple[TaskSpec, bool]:
        made = self.outcome.tasks
        before = tuple(
            made.get(one, one) for one in spec.predecessors if one in made or one not in self._keys
        )
        is_whole = len(before) == len(spec.predecessors)
        return msgspec.structs.replace(spec, predecessors=before), is_whole

    def _id(self, order: Order) -> str:
        # The part of an id before a slash is taken for the operator's name.
        return f'{self._batch}:' + ''.join(
            quote(one, '') if one in '%/' else one for one in order.key
        )


def _waves(orders: Sequence[Order]) -> Iterator[list[Order]]:
    """Orders that can be sent together: each wave waits only for those before it."""
    depths: dict[str, int] = {}
    waves: list[list[Order]] = []
    for order in orders:
        depth = 1 + max((depths.get(one, -1) for one in order.work.predecessors), default=-1)
        depths[order.key] = depth
        if depth == len(waves):
            waves.append([])
        waves[depth].append(order)
    return iter(waves)
