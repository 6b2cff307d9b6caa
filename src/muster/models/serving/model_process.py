# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The robot's end of a process that runs a model: one question at a time, and a new process when
the old one has died or hangs. Several ladders may ask it."""

from __future__ import annotations

import logging
import threading
import time
from collections import deque
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass

from muster.models.selection.hits import Hits
from muster.models.selection.state import RecurrentState
from muster.models.selection.verdict import Shapes, Values
from muster.models.serving.messages import Load, Loaded, Reply
from muster.models.serving.model_line import ModelLine
from muster.models.serving.priority import queued_s

HUNG_S = 1.0
"""[s] without a reply after which a process is replaced."""
MOST_SHAPES = 256
AGAIN_S = 1.0
"""[s] for which nobody must have needed a model, to need it again."""
SLOW_S = 5.0
"""[s] after which people are told that a model takes long to load."""
RESTART_S = 2.0
"""[s] at least between two starts: a model that kills its process shall not take the processor."""

_log = logging.getLogger(__name__)


@dataclass(slots=True)
class Call:
    """A question that the model has not answered."""

    question: tuple[Values, ...]
    sent_at: float
    """[s] steady clock; while it waits for others, when it was put."""
    reply: Reply | None = None
    """Its answer, once that has come."""
    patience_s: float = 0.0
    """[s] after which the process counts as hung, if that is longer than `HUNG_S`."""


class ModelProcess:
    """Used under its `lock`. Only `load` waits for longer than it is told to.

    Parameters
    ----------
    starter : starts processes; it must live as long as they shall.
    hits : hear whether the model is loaded whenever it is needed again.
    """

    def __init__(self, model: Load, starter: ThreadPoolExecutor, hits: Hits | None = None) -> None:
        self._model = model
        self.lock = threading.RLock()
        self._starter = starter
        self._hits = hits or Hits()
        self.seats: list[Seat] = []
        """Of the ladders that ask it."""
        self._calls: deque[Call] = deque()
        """That are open, in their order. It is at the first."""
        self._started_at = time.monotonic()
        self._built: deque[Shapes] = deque(maxlen=MOST_SHAPES)
        """The input shapes that this process has been given."""
        self._loaded: Loaded | None = None
        self._trouble = ''
        """Why it could not be loaded again."""
        self._line = starter.submit(ModelLine, model).result()
        self._next: Future[ModelLine] | None = None
        """To the process that will take its place."""
        self.is_resting = False
        """It has no process, and gets one when it is to be ready."""
        self.wanted_at = self._started_at
        """[s] steady clock, when it was last to be ready."""

    @property
    def sha256(self) -> str:
        """Of the file that it runs."""
        return self._model.sha256

    @property
    def pid(self) -> int:
        return self._line.pid

    @property
    def memory_bytes(self) -> int:
        """That its process takes."""
        return 0 if self._loaded is None else self._loaded.memory_bytes

    def load(self, within_s: float) -> Loaded:
        """Wait until the model is loaded, or tell why it is not.

        Time in which its process waits for a processor does not count. A robot is busiest while
        it starts, and would otherwise lose its best rung for good.
        """
        self.wanted_at = time.monotonic()
        self.is_ready()
        if self._next is not None:
            self._line, self._next = self._next.result(), None
        model, until = self._model.model, time.monotonic() + within_s - queued_s(self.pid)
        patience_s, has_warned = min(SLOW_S, within_s), False
        while self._loaded is None:
            try:
                message = self._line.hear(patience_s)
            except (EOFError, OSError):
                return Loaded(trouble=f'{model} kills the process that loads it')
            if message is not None:
                self._take(message)
                continue
            patience_s = until + queued_s(self.pid) - time.monotonic()
            if patience_s <= 0.0:
                return Loaded(trouble=f'{model} does not load within {within_s:g} s')
            if not has_warned:
                _log.warning('%s is still being loaded, and has %.0f s left', model, patience_s)
            has_warned = True
        return self._loaded

    def rest(self) -> None:
        """End the process until it is needed."""
        self.is_resting = True
        self._drop_calls('it had to make room for others')
        if self._next is None:
            self._starter.submit(self._line.kill)
        else:
            self._starter.submit(_kill_started, self._next)
            self._next = None

    def is_ready(self) -> bool:
        """Whether it can be asked now."""
        now = time.monotonic()
        if now > self.wanted_at + AGAIN_S:
            self._hits.note(not self.is_resting)
        self.wanted_at = now
        if self.is_resting:
            self.is_resting, self._loaded = False, None
            self._started_at = now
            self._next = self._starter.submit(ModelLine, self._model)
        if self._loaded is None:
            self.hear(now)
        return self._loaded is not None

    def ask(self, question: tuple[Values, ...], patience_s: float = 0.0) -> Call:
        """Have a question answered, after those that were put before. Only while it `is_ready`."""
        if self._model.build_s and (shapes := tuple(x.shape for x in question)) not in self._built:
            patience_s = max(patience_s, self._model.build_s)
            self._built.append(shapes)
        call = Call(question, time.monotonic(), None, patience_s)
        if self.is_resting or self._loaded is None:  # by another thread, since `is_ready`
            call.reply = Reply(call.sent_at, trouble='its process ended')
            return call
        self._calls.append(call)
        if len(self._calls) == 1:
            self._send(call)
        return call

    def leave(self, seat: Seat) -> None:
        """A ladder needs it no more. The process ends with the last of them."""
        self.seats.remove(seat)
        if self.seats:
            return
        if self._next is not None:
            self._line = self._next.result()
        self._line.close()

    def hear(self, until: float) -> bool:
        """Whether there is news of the process, by then at the latest [s, steady clock]."""
        if self._next is not None:
            if not self._next.done():
                return False
            self._line, self._next = self._next.result(), None
        now = time.monotonic()
        try:
            message = self._line.hear(max(0.0, until - now))
        except (EOFError, OSError):
            self._replace(self._trouble or 'its process ended')
            return True
        if type(message) is Loaded and message.trouble:
            self._trouble = message.trouble
            self._replace(message.trouble)
            return True
        if message is not None:
            self._take(message)
            return True
        if self._calls and now > self._calls[0].sent_at + max(HUNG_S, self._calls[0].patience_s):
            self._replace('its process hung')
            return True
        return False

    def _take(self, message: Loaded | Reply) -> None:
        if isinstance(message, Reply):
            self._calls.popleft().reply = message
            if self._calls:
                self._send(self._calls[0])
        else:
            self._loaded, self._trouble = message, ''
            self._built.clear()
            self._built.append(message.inputs)

    def _send(self, call: Call) -> None:
        call.sent_at = time.monotonic()
        self._line.ask(call.question)

    def _replace(self, trouble: str) -> None:
        """Have a new process started; the old one owes nothing any more."""
        now = time.monotonic()
        if now > self._started_at + RESTART_S:
            self._started_at = now
            self._loaded = None
            self._next = self._starter.submit(_successor, self._line, self._model)
        for seat in self.seats:
            if seat.call is None:
                seat.trouble = trouble
        self._drop_calls(trouble)

    def _drop_calls(self, trouble: str) -> None:
        while self._calls:
            self._calls.popleft().reply = Reply(time.monotonic(), trouble=trouble)


class Seat:
    """One ladder's place at a model that others may ask, too."""

    def __init__(self, process: ModelProcess) -> None:
        self.process = process
        self.call: Call | None = None
        """What the model is to answer."""
        self.is_in_charge = False
        self.state: RecurrentState | None = None
        self.trouble = ''
        """Why the process is being replaced, for a ladder that did not ask it when it ended."""
        process.seats.append(self)

    def close(self) -> None:
        """Ask no more."""
        with self.process.lock:
            self.process.leave(self)

    def load(self, within_s: float) -> Loaded:
        """Wait until the model is loaded, or tell why it is not."""
        with self.process.lock:
            return self.process.load(within_s)

    def is_ready(self) -> bool:
        """Whether a question can be put to it. Nobody waits any more for what it is at."""
        if self.call is not None:
            self.reply(time.monotonic())
        with self.process.lock:
            is_loaded = self.process.is_ready()
        if is_loaded:
            self.trouble = ''
        elif not self.trouble:
            return False
        return self.call is None

    def ask(self, question: tuple[Values, ...], patience_s: float = 0.0) -> None:
        """Only while it `is_ready`."""
        if self.state:
            question = self.state.add_to(question)
        if self.trouble:
            now = time.monotonic()
            self.call = Call(question, now, Reply(now, trouble=self.trouble))
            self.trouble = ''
        else:
            with self.process.lock:
                self.call = self.process.ask(question, patience_s)

    def reply(self, until: float) -> Reply | None:
        """What it says to the `call`, which is over then; None if that has not come by then [s,
        steady clock]."""
        call = self.call
        assert call is not None
        while call.reply is None:
            if not self.process.lock.acquire(timeout=max(0.0, until - time.monotonic())):
                return None
            try:
                if call.reply is None and not self.process.hear(until):
                    return None
            finally:
                self.process.lock.release()
        self.call = None
        return without_state(call.reply, self.state)


def without_state(reply: Reply, state: RecurrentState | None) -> Reply:
    """A reply as a ladder sees it. The state of a recurrent model is kept for its next call."""
    return reply._replace(values=state.take_from(reply.values)) if state else reply


def _kill_started(line: Future[ModelLine]) -> None:
    line.result().kill()


def _successor(old: ModelLine, model: Load) -> ModelLine:
    old.kill()
    return ModelLine(model)
