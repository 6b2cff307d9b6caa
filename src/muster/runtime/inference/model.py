# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A model that notices when its weights are no longer what they were.

From time to time it is asked what it was asked when it was loaded, and the checksum of its weights
is taken, where they can be read: ONNX Runtime keeps its own to itself. If either is not as it was,
it is loaded again, and says so to the next question: somebody should look at such a computer.
"""

from __future__ import annotations

import statistics
import time
from collections import deque
from collections.abc import Sequence
from contextlib import suppress

import numpy as np

from muster.core.inference.verdict import Shapes, Values
from muster.core.types import ConfigurationError
from muster.runtime.inference.messages import Load, Loaded, Reply
from muster.runtime.inference.network import DenseNetwork, open_network

Fingerprint = tuple[list[bytes], int | None]
"""What a network answers, and the checksum of its weights."""

TRIES = 20
"""Calls that tell how long one takes."""
NUMBERS = 'biuf'
"""Kinds of arrays that are answers."""
RECHECK_S = 10.0
"""[s] in which a quick model is asked all probes again, and any model one of them."""
RECHECK_SHARE = 0.01
"""Of the time that a model may spend on probes beyond that one: questions wait meanwhile."""
SCALES = 1.0, -1.0, 0.1, -0.1, 0.3, -0.3, 3.0, -3.0
"""Probes are one question times each of these. A single one leaves half of the neurons silent,
and hides their weights."""
OPEN_SIZES = 1, 64
"""That are tried where a model takes any size. Networks that halve pictures time and again fail
with small ones."""
RELOADED = 'its weights had changed in memory; it has been loaded again'


class Model:
    """Raises ConfigurationError like `open_network`."""

    def __init__(self, load: Load) -> None:
        self._load = load
        self._trouble = ''
        """Why it cannot answer."""
        self._news = ''
        """For whoever asks next, in the place of an answer."""
        self._open()

    def _open(self) -> None:
        self._network, self.inputs = open_network(self._load.model, self._load.sha256)
        has_weights = self._load.model.suffix != '.py'
        self._probe = self._try(has_weights)
        self._expected: deque[tuple[float, Fingerprint]] = deque()
        """By scale of the probe, the next one first."""
        # Programs have no weights, and may remember questions.
        for scale in SCALES if has_weights else ():
            with suppress(Exception):  # some networks take no negative numbers
                self._expected.append((scale, self._fingerprint(scale)))
        if not self.is_intact():  # a few throw dice
            self._expected.clear()
        self._check_at = time.monotonic() + RECHECK_S / len(SCALES)

    def _try(self, has_weights: bool) -> tuple[Values, ...]:
        """A question that it can take."""
        for size in OPEN_SIZES:
            question = _made_up(self.inputs, size, has_weights)
            try:
                tuple(self._network(question))
                return question
            except Exception as error:  # whatever a model throws is its own failure
                shapes = ' and '.join(str(one.shape) for one in question)
                trouble = f'{type(error).__name__}: {error}'
        raise ConfigurationError(
            f'{self._load.model.name} fails when it is tried with numbers of the shape {shapes}: '
            f'{trouble}'
        )

    def loaded(self) -> Loaded:
        """What it takes, and how long a call does."""
        seconds = []
        for _ in range(TRIES):
            began_at = time.monotonic()
            answer = self._network(self._probe)
            seconds.append(time.monotonic() - began_at)
        outputs = tuple(np.shape(one) for one in answer)
        return Loaded(statistics.median(seconds), inputs=self.inputs, outputs=outputs)

    def answer(self, question: Sequence[Values]) -> Reply:
        if self._trouble or self._news:
            trouble, self._news = self._trouble or self._news, ''
            return Reply(time.monotonic(), trouble=trouble)
        try:
            values = tuple([np.asarray(one) for one in self._network(question)])
        except Exception as error:  # whatever a model throws is its own failure
            return Reply(time.monotonic(), trouble=f'{type(error).__name__}: {error}')
        if not values:
            return Reply(time.monotonic(), trouble='it says nothing')
        for one in values:
            if one.dtype.kind not in NUMBERS:
                return Reply(time.monotonic(), trouble='there are other things than numbers in it')
        return Reply(time.monotonic(), values)

    def look_after(self) -> None:
        """Load it again if need be. Call it when nobody waits."""
        now = time.monotonic()
        if now <= self._check_at:
            return
        self._check_at = now + RECHECK_S
        if not self._trouble and self._passes_next_probe():
            rest_s = max((time.monotonic() - now) / RECHECK_SHARE, RECHECK_S / len(SCALES))
            self._check_at = min(self._check_at, now + rest_s)
        else:
            try:
                self._open()
                self._trouble, self._news = '', RELOADED
            except ConfigurationError as error:
                self._trouble = f'its weights changed in memory, and {error}'

    def is_intact(self) -> bool:
        """Is it still as it was loaded, by all probes?"""
        return all(self._passes_next_probe() for _ in range(len(self._expected)))

    def _passes_next_probe(self) -> bool:
        if not self._expected:
            return True
        scale, expected = self._expected[0]
        self._expected.rotate(-1)
        try:
            return self._fingerprint(scale) == expected
        except Exception:  # whatever a model throws is its own failure
            return False

    def _fingerprint(self, scale: float) -> Fingerprint:
        network = self._network
        answer = network([np.asarray(scale * one, np.float32) for one in self._probe])
        checksum = network.checksum() if isinstance(network, DenseNetwork) else None
        return [np.asarray(one).tobytes() for one in answer], checksum


def _made_up(inputs: Shapes, size: int, has_weights: bool) -> tuple[Values, ...]:
    """A question without zeros, which would hide the weights that they are multiplied with; from 0
    to 1, so that it may be the number of a word or the brightness of a pixel, too.

    Parameters
    ----------
    size : where a model takes any, but for its rows.
    has_weights : else there are zeros alone, since noise may take a program longer than anything
        that it is made for.
    """
    random = np.random.default_rng(0)
    shapes = (
        [*(own or 1 for own in one[:1]), *(own or size for own in one[1:])] for one in inputs
    )
    return tuple(has_weights * random.random(shape, np.float32) for shape in shapes)
