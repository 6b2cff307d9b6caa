# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The queue of one ladder, and the threads that serve it.

The first worker owns the ladder with all its rungs. While requests keep waiting, more workers are
started, each with a copy of the rung in charge in a process of its own. They end when they are not
needed, or when another rung takes charge. What such a replica cannot serve goes to the first.

Up to eight waiting requests are batched if they differ only in their number of rows, fit the
deadline together, and the model treats rows independently, which is tested at the start. Nothing
is padded.

Ladders with short deadlines take precedence. If another ladder of the same node has a deadline at
most half as long, a ladder's processes run at nice 10, which also makes them yield to other
programs. Linux may still keep a thread waiting for up to 4 ms, so its networks without `providers`
also pause briefly every millisecond, which makes them slower. This does not apply to ladders with
`priority` or `slows_body`.
"""

from __future__ import annotations

import logging
import math
import os
import threading
import time
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import Future
from contextlib import closing
from dataclasses import dataclass, field, replace

import numpy as np

from muster.core.types import ConfigurationError, RobotId
from muster.models.selection.sharing.counter import Counter, Waiting
from muster.models.selection.signature import BAD_INPUT, InputError
from muster.models.selection.verdict import Values, is_sound
from muster.models.serving.ladder_file import LadderFile
from muster.models.serving.loaded_rungs import LoadedRung
from muster.models.serving.priority import move_to_background
from muster.models.serving.profiling import elements
from muster.models.serving.respondent import Answer, Respondent

AT_ONCE = 8
"""Most requests in one batch."""
BATCH_SHARE = 0.4
"""Of the deadline, and of the time that its requests have left, that a batch may take."""
GROW_S = 0.3
"""[s] for which requests must have kept waiting before a worker is added."""
SHRINK_S = 5.0
"""[s] without work after which a replica ends, and after a failed one until the next."""
URGENCY = 2.0
"""Factor between two deadlines from which the ladder with the longer one gives way."""
BUSY = 'there is too much to do: no answer in time'

_log = logging.getLogger(__name__)


@dataclass(frozen=True)
class Result:
    """Of one request."""

    answer: Answer | None = None
    reason: str = ''
    """Why there is no answer."""
    waited_s: float = 0.0
    took_s: float = 0.0
    waiting: int = 0
    """Requests in the queue when it was done."""


@dataclass(frozen=True)
class Request:
    """One input. Requests are equal if their sender and number are."""

    asked_by: RobotId
    number: int
    inputs: tuple[Values, ...] = field(default=(), compare=False)
    on_done: Callable[[Result], None] = field(default=lambda result: None, compare=False)
    """Called once, from any thread. It must not block."""
    caller: str = field(default='', compare=False)
    """Whose recurrent state it continues."""


Batch = list[Waiting[Request]]


class WorkerPool:
    """Serves one ladder without ever blocking the thread that submits.

    Parameters
    ----------
    open_server : loads the ladder; called on the first worker's thread, which also calls
        `ask_models` and `close`. Other threads call `read`, `replica` and the properties, and
        `recall` and `remember` one at a time.
    is_background : the models' processes give way to other programs.

    Raises
    ------
    ConfigurationError
        from `open_server`.
    """

    def __init__(self, open_server: Callable[[], Respondent], is_background: bool = False) -> None:
        self._is_background = is_background
        self._moved: dict[int, dict[str, int]] = {}
        """Processes that are in the background, by their worker's thread."""
        self._changed = threading.Condition()
        self._is_closed = False
        self._is_first_busy = False
        self._handed_back: deque[Waiting[Request]] = deque()
        self._replicas: list[threading.Thread] = []
        self._is_growing = False
        self._grow_at = math.inf
        """When a worker is added unless one has run out of work before."""
        self._no_growth_until = 0.0
        opened: Future[None] = Future()
        self._first = threading.Thread(target=self._run, args=(open_server, opened), daemon=True)
        self._first.start()
        opened.result()

    @property
    def workers(self) -> int:
        """That are ready to serve."""
        return self._queue.workers

    @property
    def usual_s(self) -> float:
        """[s] that a typical call has taken of late."""
        return self._queue.takes_s

    def close(self) -> None:
        """End all workers and their models. Waiting requests are declined."""
        with self._changed:
            self._is_closed = True
            threads = [*self._replicas, self._first]
            self._changed.notify_all()
        for thread in threads:
            thread.join()
        for one in (*self._handed_back, *self._queue.next(math.inf)[1]):
            self._finish(one, time.monotonic(), reason='the ladder is closed')

    def submit(self, request: Request, until: float) -> None:
        """Queue a request that is of use until a time [s, steady clock]. It is declined at once
        if it would be late."""
        now = time.monotonic()
        with self._changed:
            if (remembered := self.server.recall(request.inputs)) is not None:
                request.on_done(Result(remembered, waiting=len(self._queue)))
                return
            if self._is_first_busy:
                self._grow_at = min(self._grow_at, now + GROW_S)
            rung = self.server.in_charge
            weight = rung.scale(elements(request.inputs)) if rung is not None else 1.0
            if not self._queue.offer(request, until, now, weight):
                request.on_done(Result(reason=BUSY, waiting=len(self._queue)))
            self._changed.notify_all()
            self._grow(now)

    def withdraw(self, asked_by: RobotId, number: int) -> None:
        """Drop a request that still waits."""
        with self._changed:
            for one in self._queue.withdraw(Request(asked_by, number)):
                self._finish(one, time.monotonic(), reason='the request was withdrawn')

    def _run(self, open_server: Callable[[], Respondent], opened: Future[None]) -> None:
        try:
            self.server = open_server()
        except BaseException as error:  # raised again by the constructor
            opened.set_exception(error)
            return
        with closing(self.server):
            self._queue: Counter[Request] = Counter(
                at_once=AT_ONCE if self.server.is_batchable else 1
            )
            opened.set_result(None)
            while batch := self._take_first():
                self._work(self.server, batch)

    def _take_first(self) -> Batch:
        """The first worker's next batch; empty once the pool is closed."""
        with self._changed:
            while not self._is_closed:
                batch = [self._handed_back.popleft()] if self._handed_back else self._next()
                self._is_first_busy = bool(batch)
                if batch:
                    if self._queue and self._replicas:
                        self._changed.notify_all()
                    return batch
                self._grow_at = math.inf
                self._changed.wait()
            return []

    def _take_for_replica(self, rung: LoadedRung) -> Batch:
        """A replica's next batch; empty when it is to end."""
        until = time.monotonic() + SHRINK_S
        with self._changed:
            while not self._is_closed and self.server.in_charge is rung:
                if self._is_first_busy and (batch := self._next()):
                    return batch
                self._grow_at = math.inf
                if (left_s := until - time.monotonic()) <= 0.0:
                    break
                self._changed.wait(left_s)
            return []

    def _next(self) -> Batch:
        now = time.monotonic()
        batch, late = self._queue.next(now, self._is_batch)
        for one in late:
            self._finish(one, now, reason=BUSY)
        if self._queue:
            self._grow_at = min(self._grow_at, now + GROW_S)
            self._grow(now)
        return batch

    def _is_batch(self, batch: Sequence[Waiting[Request]]) -> bool:
        """Inputs are joined only where no padding is needed, which could change outputs."""
        first, last = batch[0].item.inputs, batch[-1].item.inputs
        if not self.server.is_batchable or any(
            len({len(x) for x in one}) > 1 for one in (first, last)
        ):
            return False
        if [one.shape[1:] for one in first] != [one.shape[1:] for one in last]:
            return False
        size = sum(elements(one.item.inputs) for one in batch)
        left_s = min(self.server.file.deadline_s, batch[0].until - time.monotonic())
        fits = self.server.predicted_s(size) <= BATCH_SHARE * left_s
        return fits and is_sound(first) and is_sound(last)

    def _grow(self, now: float) -> None:
        rung = self.server.in_charge
        if now < max(self._grow_at, self._no_growth_until) or self._is_growing or rung is None:
            return
        processors = len(os.sched_getaffinity(0)) // rung.entry.threads
        if self.workers < (self.server.file.workers or processors) and not self._is_closed:
            self._is_growing = True
            thread = threading.Thread(target=self._run_replica, args=(rung,), daemon=True)
            self._replicas.append(thread)
            thread.start()

    def _run_replica(self, rung: LoadedRung) -> None:
        replica = None
        try:
            if self.server.has_room_for_replica(self.workers - 1):
                replica = self.server.replica(rung)
        except ConfigurationError as error:
            _log.warning('%s gets no further worker: %s', self.server.file.ladder, error)
        with self._changed:
            self._is_growing, self._grow_at = False, math.inf
            self._queue.workers += replica is not None
        is_healthy = replica is not None
        if replica is not None:
            with closing(replica):
                while is_healthy and (batch := self._take_for_replica(rung)):
                    self._work(replica, batch)
                    is_healthy = replica.in_charge is not None
        with self._changed:
            self._queue.workers -= replica is not None
            self._replicas.remove(threading.current_thread())
            if not is_healthy:
                self._no_growth_until = time.monotonic() + SHRINK_S

    def _work(self, server: Respondent, batch: Batch) -> None:
        if self._is_background and server.processes != self._moved.get(threading.get_ident()):
            processes = self._moved[threading.get_ident()] = server.processes
            for pid in processes.values():
                move_to_background(pid)
        began_at, weight = time.monotonic(), batch[0].weight
        with self._changed:
            # Another program may have asked the same meanwhile.
            batch = [one for one in batch if not self._recalls(one, began_at)]
        is_served = bool(batch) and self._serve(server, batch)
        if not is_served and len(batch) > 1:
            # One bad input must not cost the others their outputs.
            for one in batch:
                self._serve(server, [one])
        with self._changed:
            self._queue.answered(time.monotonic() - began_at if is_served else None, weight)

    def _recalls(self, one: Waiting[Request], now: float) -> bool:
        remembered = self.server.recall(one.item.inputs)
        if remembered is not None:
            waited_s = now - one.came_at
            one.item.on_done(Result(remembered, waited_s=waited_s, waiting=len(self._queue)))
        return remembered is not None

    def _serve(self, server: Respondent, batch: Batch) -> bool:
        """Whether one call gave all their outputs. A single request is dealt with either way."""
        began_at, inputs = time.monotonic(), batch[0].item.inputs
        if began_at >= batch[0].until and len(batch) == 1:
            self._finish(batch[0], began_at, reason=BUSY)
            return False
        answer, reason = None, ''
        try:
            if len(batch) > 1:
                parts = zip(*(one.item.inputs for one in batch), strict=True)
                inputs = tuple(map(np.concatenate, parts))
            caller = batch[0].item.caller
            answer = server.ask_models(inputs, caller) if caller else server.ask_models(inputs)
        except InputError as error:
            reason = f'{BAD_INPUT}{error}'
        except Exception as error:  # the thread must go on, or every later request would hang
            _log.exception('%s failed', server.file.ladder)
            reason = f'the ladder failed: {type(error).__name__}: {error}'
        answers = _split(answer, batch) if answer is not None and not answer.is_old else []
        with self._changed:
            for one, own in zip(batch, answers, strict=False):
                self.server.remember(one.item.inputs, own)
                self._finish(one, began_at, own)
            if not answers and len(batch) == 1:
                if server is self.server:
                    self._finish(batch[0], began_at, answer, reason)
                else:
                    self._handed_back.append(batch[0])
                    self._changed.notify_all()
        return bool(answers)

    def _finish(
        self,
        one: Waiting[Request],
        began_at: float,
        answer: Answer | None = None,
        reason: str = '',
    ) -> None:
        took_s = time.monotonic() - began_at
        one.item.on_done(Result(answer, reason, began_at - one.came_at, took_s, len(self._queue)))


def gives_way(ladder: LadderFile, others: Iterable[LadderFile]) -> bool:
    """Whether a ladder runs in the background: another is far more urgent, and it neither has a
    real-time priority nor steers the body."""
    is_outranked = any(URGENCY * other.deadline_s <= ladder.deadline_s for other in others)
    return is_outranked and not ladder.priority and not ladder.limits_speed


def _split(answer: Answer, batch: Batch) -> list[Answer]:
    """Give each request its rows; empty if the outputs have other rows than the inputs."""
    if len(batch) == 1:
        return [answer]
    ends = np.cumsum([len(one.item.inputs[0]) for one in batch])
    if any(one.shape[:1] != (ends[-1],) for one in answer.values):
        return []
    parts = zip(*(np.split(one, ends[:-1]) for one in answer.values), strict=True)
    return [replace(answer, values=values) for values in parts]
