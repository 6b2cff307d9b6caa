# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A model that notices when its weights are no longer what they were.

From time to time it is asked what it was asked when it was loaded, and the checksum of its weights
is taken, where they can be read: ONNX Runtime keeps its own to itself. If either is not as it was,
it is loaded again, and says so to the next question: somebody should look at such a computer.

`sha256` verifies a file on every load. In memory, a model must reproduce its outputs for probe
inputs, which takes 10 to 80 s a round. Probes miss some bit flips, especially in 8-bit networks,
and non-deterministic models are not checked. Nor is a picture model of a fixed size that needs
over 40 % of its deadline, or a model whose shapes are unknown at the start.
"""

from __future__ import annotations

import re
import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.signature import NUMBERS, InputError
from muster.models.selection.verdict import Shapes, Values
from muster.models.serving.messages import Fault, Load, Loaded, Reply
from muster.models.serving.network import DenseNetwork, load_network
from muster.models.serving.onnx_network import OnnxNetwork
from muster.models.serving.profiling import elements, input_specs, made_up, profile
from muster.models.serving.sample_file import read_sample

Fingerprint = tuple[list[bytes], int | None]
"""What a network answers, and the checksum of its weights."""

OUT_OF_MEMORY = re.compile('MemoryError|bad_alloc|allocate memory|out of memory|ALLOC_FAILED')
SOURCE_PLACE = re.compile(r'/\S+\.(cc|h):\d+ .*?\) (const )?')
"""Where in its own source ONNX Runtime failed, which is of no use to a caller."""
LONGEST_TROUBLE = 1000
"""[characters] The text must fit into a packet."""
RECHECK_S = 10.0
"""[s] in which a quick model is asked all probes again, and any model one of them."""
RECHECK_SHARE = 0.01
"""Of the time that a model may spend on probes beyond that one: questions wait meanwhile."""
SCALES = 1.0, -1.0, 0.1, -0.1, 0.3, -0.3, 3.0, -3.0
"""Probes are one question times each of these. A single one leaves half of the neurons silent,
and hides their weights."""
OPEN_SIZES = 1, 64
"""That are tried for a probe where a model takes any size and has no sample. Networks that halve
pictures time and again fail with small ones."""
PROBING_S = 1.0
"""[s] after which a model that is being loaded gets no further scales."""
RELOADED = 'its weights had changed in memory; it has been loaded again'


class Model:
    """Raises ConfigurationError like `open_network`."""

    def __init__(self, load: Load) -> None:
        self._load = load
        self._trouble = ''
        """Why it cannot answer."""
        self._news = ''
        """For whoever asks next, in the place of an answer."""
        self._largest = 0
        """Elements of the largest input that it has served."""
        self.lock = threading.Lock()
        """For ladders on several threads that share it."""
        self._open()

    def _open(self) -> None:
        load = self._load
        self._in_place: Callable[[], None] | None = None
        self._bound: tuple[Sequence[Values], ...] = ()
        """The arrays of `_in_place`, which only knows their addresses."""
        self._network, self.inputs = load_network(
            load.model, load.sha256, load.providers, load.threads, load.provider_options
        )
        has_weights = self._has_weights = load.model.suffix != '.py'
        self._sample = self._read_sample()
        self._probe = self._try(has_weights)
        self._expected: deque[tuple[float, Fingerprint]] = deque()
        """By scale of the probe, the next one first."""
        until = time.monotonic() + PROBING_S
        # Programs have no weights, and may remember questions.
        for scale in SCALES if has_weights and self._probe else ():
            with suppress(Exception):  # some networks take no negative numbers
                self._expected.append((scale, self._fingerprint(scale)))
            if time.monotonic() > until:
                break
        if not self.is_intact():  # a few throw dice
            self._expected.clear()
        self._check_at = time.monotonic() + RECHECK_S / len(SCALES)

    def _read_sample(self) -> tuple[Values, ...]:
        path = self._load.sample
        return read_sample(path, input_specs(self._network, self.inputs)) if path else ()

    def _try(self, has_weights: bool) -> tuple[Values, ...]:
        """Return a small input that it can take; none if only a real one can show its shape."""
        name, specs = self._load.model.name, input_specs(self._network, self.inputs)
        if self._sample:
            if trouble := self._fails_with(self._sample):
                raise ConfigurationError(
                    f'{name} fails on its sample: {trouble}; {self._remedy()}'
                )
            # A provider might build a second engine for the second shape.
            small = self._sample if self._load.providers else _cropped(self._sample, self.inputs)
            is_whole = elements(small) == elements(self._sample)
            return self._sample if is_whole or self._fails_with(small) else small
        for size in OPEN_SIZES:
            question = made_up(specs, 1, size, has_weights)
            if not (trouble := self._fails_with(question)):
                return question
        if has_weights and any(0 in shape[1:] for shape in self.inputs):
            return ()
        shapes = ' and '.join(str(one.shape) for one in question)
        raise ConfigurationError(
            f'{name} fails when it is tried with numbers of the shape {shapes}: {trouble}'
        )

    def _remedy(self) -> str:
        """Say what to do about a sample that the model cannot take."""
        return "give a `sample` that is one of the model's real inputs"

    def _fails_with(self, question: Sequence[Values]) -> str:
        try:
            tuple(self._network(question))
        except Exception as error:  # whatever a model throws is its own failure
            return f'{type(error).__name__}: {error}'
        return ''

    def loaded(self) -> Loaded:
        """What it takes, and how long a call does."""
        real, network = self._sample, self._network
        return profile(network, self.inputs, real or self._probe, bool(real), self._has_weights)

    @property
    def _usual(self) -> tuple[Values, ...]:
        return self._sample or self._probe

    def answer(self, question: Sequence[Values]) -> Reply:
        if self._trouble or self._news:
            trouble, self._news = self._trouble or self._news, ''
            return Reply(time.monotonic(), trouble=trouble)
        try:
            values = tuple([np.asarray(one) for one in self._network(question or self._usual)])
        except Exception as error:  # the library's own errors have no common base
            return self._failure(question, error)
        if not values:
            return Reply(time.monotonic(), trouble='it says nothing')
        for one in values:
            if one.dtype.kind not in NUMBERS:
                return Reply(time.monotonic(), trouble='there are other things than numbers in it')
        self._largest = max(self._largest, elements(question))
        if not self._probe:
            self._probe = tuple(one.copy() for one in question)
        return Reply(time.monotonic(), values)

    def bind(self, inputs: Sequence[Values], outputs: Sequence[Values]) -> None:
        """Choose the arrays for `answer_in_place`: those of a call that has succeeded."""
        self._in_place, self._bound = None, (inputs, outputs)
        if isinstance(self._network, OnnxNetwork):
            with suppress(Exception):  # the library's own errors have no common base
                self._in_place = self._network.bind(inputs, outputs)

    def answer_in_place(self) -> bool:
        """Compute the bound outputs from the bound inputs, without allocating or copying either.
        If that returns False, call `answer`, which also finds out whose fault a failure is."""
        if self._in_place is None:
            return False
        try:
            self._in_place()
        except Exception:  # the library's own errors have no common base
            return False
        return True

    def _failure(self, question: Sequence[Values], error: Exception) -> Reply:
        """Decide whose fault an exception is. A network is a function of its input: if it still
        handles its probe, it cannot take this input."""
        text = SOURCE_PLACE.sub('', str(error)).strip()[:LONGEST_TROUBLE]
        if isinstance(error, InputError):
            return Reply(time.monotonic(), trouble=text, fault=Fault.INPUT)
        trouble = f'{type(error).__name__}: {text}'
        fault = Fault.INPUT if self._has_weights else Fault.UNKNOWN
        lacks_memory = OUT_OF_MEMORY.search(trouble) and elements(question) <= self._largest
        if lacks_memory or not self._handles_probe():
            fault = Fault.MODEL
        return Reply(time.monotonic(), trouble=trouble, fault=fault)

    def _handles_probe(self) -> bool:
        if self._expected:
            return self._passes_next_probe()
        return not (self._probe and self._fails_with(self._probe))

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
        answer = network(
            [
                np.asarray(scale * one, one.dtype) if one.dtype.kind == 'f' else one
                for one in self._probe
            ]
        )
        checksum = network.checksum() if isinstance(network, DenseNetwork) else None
        return [np.asarray(one).tobytes() for one in answer], checksum


def _cropped(sample: Sequence[Values], shapes: Shapes) -> tuple[Values, ...]:
    """Return the start of each dynamic axis, which uses the same weights in less time."""
    parts = (tuple(slice(own or OPEN_SIZES[-1]) for own in shape) for shape in shapes)
    return tuple(np.array(one[part]) for one, part in zip(sample, parts, strict=True))
