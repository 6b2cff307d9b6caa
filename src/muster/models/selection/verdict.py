# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether a model's answer can be trusted, as far as that can be seen from outside."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import NDArray

Values = NDArray[Any]
Shapes = tuple[tuple[int, ...], ...]
"""Of the inputs of a model; 0 stands for any size."""
NOT_FINITE = 'its answer is not finite'


@dataclass(frozen=True)
class Bounds:
    """What sound answers keep to."""

    least: float = float('-inf')
    most: float = float('inf')
    stuck_calls: int = 50
    """Equal answers in a row, to questions that differ, from which on a model counts as stuck; 0:
    never."""
    is_padded: bool = False
    """A detector may pad an empty result, so that none of its values is positive."""


class Examiner:
    """Looks at the answers of one ladder, in the order in which they come."""

    def __init__(self, bounds: Bounds, by_output: Sequence[tuple[str, Bounds]] = ()) -> None:
        """`by_output` has the name and the bounds of each output, in their order."""
        self._bounds = bounds
        self._limits = [_limits(*one) for one in by_output]
        self._other_limits = _limits('its answer', bounds)
        self._last: dict[int, tuple[list[bytes], list[bytes]]] = {}
        """Question and answer, by rung."""
        self._repeats: dict[int, int] = {}

    def flaw(self, rung: int, question: Sequence[Values], answer: Sequence[Values]) -> str:
        """What is wrong with an answer; empty for nothing."""
        flaw = self.out_of_bounds(answer)
        return flaw or (self._stuck(rung, question, answer) if self._bounds.stuck_calls else '')

    def out_of_bounds(self, answer: Sequence[Values]) -> str:
        """The part of `flaw` that does not depend on earlier answers."""
        for place, values in enumerate(answer):
            name, bounds, sound_squares = (
                self._limits[place] if place < len(self._limits) else self._other_limits
            )
            if _squares(values) <= sound_squares or not values.size:
                continue
            least, most = values.min(), values.max()  # what is not finite ends up there, too
            if not (math.isfinite(least) and math.isfinite(most)):
                return NOT_FINITE
            if not (bounds.least <= least and most <= bounds.most):
                return (
                    f'{name} reaches from {least:.3g} to {most:.3g}, beyond '
                    f'{bounds.least:g} to {bounds.most:g}'
                )
        return ''

    def _is_empty(self, answer: Sequence[Values]) -> bool:
        if not all(one.size for one in answer):
            return True
        return self._bounds.is_padded and not any((one > 0).any() for one in answer)

    def _stuck(self, rung: int, question: Sequence[Values], answer: Sequence[Values]) -> str:
        asked = [one.tobytes() for one in question]
        answered = [one.tobytes() for one in answer]
        asked_before, answered_before = self._last.get(rung, (asked, []))
        self._last[rung] = asked, answered
        if answered != answered_before or self._is_empty(answer):
            self._repeats[rung] = 0
            return ''
        self._repeats[rung] += asked != asked_before
        if self._repeats[rung] < self._bounds.stuck_calls:
            return ''
        return f'it has given the same answer to {self._repeats[rung]} questions'


def _limits(name: str, bounds: Bounds) -> tuple[str, Bounds, float]:
    """Adds a sum of squares up to which values are surely finite and within the bounds."""
    reach = min(-bounds.least, bounds.most)
    return name, bounds, min(reach**2, float(np.finfo(float).max)) if reach > 0.0 else -1.0


def in_rows(question: Sequence[Values], inputs: Shapes) -> tuple[Values, ...]:
    """A question whose arrays may be a single row each, without the axis that counts rows."""
    if len(question) != len(inputs):
        return tuple(question)
    return tuple(
        one[np.newaxis] if one.ndim == len(shape) - 1 else one
        for one, shape in zip(question, inputs, strict=True)
    )


def misfit(question: Sequence[Values], inputs: Shapes) -> str:
    """Why a model cannot take a question; empty when it can."""
    given = tuple(one.shape for one in question)
    if _are_alike(given, inputs, lambda own, wanted: own > 0 and wanted in (0, own)):
        return ''
    return f'its shapes are {given}, but the models take {inputs}, where 0 is 1 or more'


def are_compatible(some: Shapes, others: Shapes) -> bool:
    """Whether two models can be asked the same."""
    return _are_alike(some, others, lambda mine, theirs: mine == theirs or 0 in (mine, theirs))


def _are_alike(some: Shapes, others: Shapes, fits: Callable[[int, int], bool]) -> bool:
    return len(some) == len(others) and all(
        len(one) == len(other) and all(map(fits, one, other))
        for one, other in zip(some, others, strict=True)
    )


def is_sound(question: Sequence[Values]) -> bool:
    """Whether a question can be put to any model: what is not finite would poison all."""
    for values in question:
        is_float = values.dtype.kind == 'f'
        if is_float and not (_squares(values) < math.inf or np.isfinite(values).all()):
            return False
    return True


def _squares(values: NDArray[Any]) -> float:
    """Their sum: in one quick pass it says that all values are finite, and that none is larger
    than its root. Infinite for what it cannot tell of."""
    return float(np.vdot(values, values)) if values.dtype.kind == 'f' else math.inf
