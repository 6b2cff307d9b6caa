# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where questions wait for one model.

The most urgent is next, with as many others as the model answers at once. A question that would be
answered too late is turned away when it comes, while somebody else may still be asked: a long
queue helps nobody.
"""

from __future__ import annotations

from bisect import insort
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Generic, TypeVar

Item = TypeVar('Item')
NEWS = 0.2
"""Weight of the newest answer in what is expected of the next."""


@dataclass(frozen=True, order=True)
class Waiting(Generic[Item]):
    """A question in the queue."""

    until: float
    """[s] steady clock, after which its answer is of no use."""
    number: int
    """In the order in which they came."""
    item: Item = field(compare=False)
    came_at: float = field(compare=False)
    weight: float = field(default=1.0, compare=False)
    """How many typical calls its input is worth."""


class Counter(Generic[Item]):
    """One queue.

    Parameters
    ----------
    room : questions that may wait.
    at_once : that the model answers together in about the time of one.
    """

    def __init__(self, room: int = 64, at_once: int = 1) -> None:
        self._room = room
        self._at_once = at_once
        self._queue: list[Waiting[Item]] = []
        self.takes_s = 0.0
        """[s] that the model usually takes; 0 until it has answered."""
        self._came = 0
        self.workers = 1
        """That take from the queue."""
        self._at_work: list[float] = []
        """Weights of the calls that are under way."""

    def __len__(self) -> int:
        return len(self._queue)

    def offer(self, item: Item, until: float, now: float, weight: float = 1.0) -> bool:
        """A question comes; False when it has to go elsewhere."""
        full_batches = self._queue[: len(self._queue) - len(self._queue) % self._at_once]
        before = sum(one.weight for one in full_batches) / self._at_once
        if len(self._at_work) >= self.workers:
            before += sum(self._at_work)
        # An idle model takes anything: how long answers take is learned from answers alone.
        is_too_late = before and now + (before / self.workers + weight) * self.takes_s > until
        if is_too_late or len(self._queue) >= self._room:
            return False
        self._came += 1
        insort(self._queue, Waiting(until, self._came, item, now, weight))
        return True

    def withdraw(self, item: Item) -> list[Waiting[Item]]:
        """Nobody wants this answer any more; returns what waits for it no longer, if anything
        did."""
        gone = [one for one in self._queue if one.item == item]
        self._queue = [one for one in self._queue if one.item != item]
        return gone

    def next(
        self, now: float, is_batch: Callable[[Sequence[Waiting[Item]]], bool] = lambda batch: True
    ) -> tuple[list[Waiting[Item]], list[Waiting[Item]]]:
        """What is to be answered now, together; and what it is too late for.

        Parameters
        ----------
        is_batch : whether these requests can be served by one call.
        """
        late = [one for one in self._queue if one.until <= now]
        in_time = self._queue[len(late) :]
        chosen, self._queue = in_time[:1], []
        for one in in_time[1:]:
            joins = len(chosen) < self._at_once and is_batch([*chosen, one])
            (chosen if joins else self._queue).append(one)
        if chosen:
            self._at_work.append(chosen[0].weight)
        return chosen, late

    def answered(self, took_s: float | None, weight: float = 1.0) -> None:
        """The model has answered what `next` gave, in so long; None: the time tells nothing."""
        if self._at_work:
            self._at_work.remove(weight if weight in self._at_work else self._at_work[0])
        if took_s is not None:
            self.takes_s += (NEWS if self.takes_s else 1.0) * (took_s / weight - self.takes_s)
