# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Answers that are given again to questions which hardly differ, so that a model need not work
twice: several programs ask about one picture, or nothing moves."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Sequence
from hashlib import blake2b

import numpy as np

from muster.models.selection.hits import Hits
from muster.models.selection.verdict import Values


class Memory:
    """Of one ladder's answers.

    Parameters
    ----------
    alike : by which any two values of questions may differ that share an answer; 0: not at all.
        Some questions that are as alike do not: values are compared by the step of a scale that
        they are on.
    lasts_s : [s] for which an answer is remembered; 0: nothing is.
    room_bytes : for answers. Those that nobody asked for longest make room.
    """

    def __init__(self, alike: float, lasts_s: float, room_bytes: int = 16_000_000) -> None:
        self._alike = alike
        self._lasts_s = lasts_s
        self._left_bytes = room_bytes
        self._answers: OrderedDict[bytes, tuple[float, tuple[Values, ...]]] = OrderedDict()
        self.hits = Hits()
        """Of answers that were given, which were remembered."""

    @property
    def is_used(self) -> bool:
        """Whether anything is remembered."""
        return self._lasts_s > 0.0

    def recall(self, question: Sequence[Values], now: float) -> tuple[Values, ...]:
        """The answer to a question, empty if it is not remembered."""
        if not self._lasts_s:
            return ()
        key = self._key(question)
        until, answer = self._answers.get(key, (now, ()))
        if until <= now:
            return ()
        self.hits.note(True)
        self._answers.move_to_end(key)
        return answer

    def note(self, question: Sequence[Values], answer: tuple[Values, ...], now: float) -> None:
        """A model has answered."""
        if not self._lasts_s:
            return
        self.hits.note(False)
        key = self._key(question)
        _, before = self._answers.pop(key, (0.0, ()))
        self._answers[key] = now + self._lasts_s, answer
        self._left_bytes += _bytes(before) - _bytes(answer)
        while self._left_bytes < 0:
            _, (_, gone) = self._answers.popitem(last=False)
            self._left_bytes += _bytes(gone)

    def _key(self, question: Sequence[Values]) -> bytes:
        """A checksum, since questions may be as large as pictures."""
        key = blake2b(digest_size=16)
        for one in question:
            key.update(repr(one.shape).encode())
            is_rounded = self._alike and one.dtype.kind == 'f'  # neighbouring ids are unrelated
            key.update((np.floor(one / self._alike) if is_rounded else one).tobytes())
        return key.digest()


def _bytes(answer: Sequence[Values]) -> int:
    return sum(one.nbytes for one in answer)
