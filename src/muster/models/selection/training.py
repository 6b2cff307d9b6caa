# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whether questions are like those that a model was trained on.

A learned network answers whatever it is asked, and just as firmly where it has never learned
anything: when a sensor is stuck or shifted, or the robot is where it never was in training. That
shows in how the values of a question go together: a knee that stays where it is while its motor is
told to move is a usual angle at an unusual time. So each value is compared with what the others
let expect.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.models.selection.verdict import Shapes, Values

MOST_VALUES = 1000
"""Of a question. Single pixels of an image say nothing, and would take gigabytes."""
LEAST_SPREAD = 0.01
"""Of a value, in its unit: what never changed in training may do so by a little."""
LEAST_SHARE = 0.05
"""Of the spread in any direction. Smaller: smaller faults are seen, and sensors that are noisier
than those of the training count as strange."""
MARGIN = 1.5
"""Times the largest surprise of the training is strange. Smaller: smaller faults are seen, and
so is much that only happened not to come up in training."""
MOST_STRANGE = 15
"""Questions. Larger: a stumble is less likely to take a robot's walk away; smaller: a broken
sensor does so sooner."""


@dataclass(frozen=True)
class Training:
    """What the questions of a model's training had in common."""

    mean: NDArray[np.float32]
    """(values,)"""
    surprise: NDArray[np.float32]
    """(values, values) that makes of a difference from the mean how far each value is from what
    the others let expect; beyond -1 to 1 is strange."""

    def __post_init__(self) -> None:
        count = self.mean.size
        if self.mean.shape != (count,) or self.surprise.shape != (count, count) or not count:
            raise ConfigurationError(
                f'`mean` has the shape {self.mean.shape} and `surprise` {self.surprise.shape}; '
                'with n values in a question they must be (n,) and (n, n)'
            )
        if not (np.isfinite(self.mean).all() and np.isfinite(self.surprise).all()):
            raise ConfigurationError('`mean` and `surprise` must be finite')

    @classmethod
    def of(cls, questions: NDArray[np.floating]) -> Training:
        """Of questions (n, values).

        Raises
        ------
        ConfigurationError
            they cannot tell what is usual.
        """
        if questions.ndim != 2 or not 0 < questions.shape[1] <= MOST_VALUES:
            raise ConfigurationError(
                f'the questions have the shape {questions.shape}, but must have one row each, of '
                f'at most {MOST_VALUES} values'
            )
        count, width = questions.shape
        if count < 10 * width:
            raise ConfigurationError(
                f'{count} questions of {width} values are too few to tell what is usual; take '
                f'{10 * width} at least'
            )
        if not np.isfinite(questions).all():
            raise ConfigurationError('some questions are not finite; leave them out')
        mean = questions.mean(axis=0, dtype=float)
        spread = np.maximum(questions.std(axis=0, dtype=float), LEAST_SPREAD)
        scaled = (questions - mean) / spread
        sizes, directions = np.linalg.eigh(scaled.T @ scaled / count)
        # The inverse covariance has the regression of each value on all others in its columns.
        inverse = (directions / np.maximum(sizes, LEAST_SHARE**2)) @ directions.T
        residual = inverse / np.sqrt(np.diag(inverse))
        most = np.maximum(np.abs(scaled @ residual).max(axis=0), 1.0)
        surprise = residual / (MARGIN * most) / spread[:, np.newaxis]
        return cls(mean.astype(np.float32), surprise.astype(np.float32))

    def misfit(self, inputs: Shapes) -> str:
        """Why it cannot be of a model that takes these inputs; empty when it can."""
        values = sum(math.prod(size or 1 for size in shape) for shape in inputs)
        if values == self.mean.size:
            return ''
        return f'it is of questions of {self.mean.size} values, but the model takes {values}'

    def strangest(self, question: Sequence[Values]) -> int | None:
        """Which value of a question, with its inputs side by side, is strangest in any row; None
        when all are usual."""
        size = self.mean.size
        if len(question) == 1:
            joined = question[0].reshape(-1, size)
        else:
            rows = sum(part.size for part in question) // size
            joined = np.concatenate([part.reshape(rows, -1) for part in question], axis=1)
        surprises = np.abs((joined - self.mean) @ self.surprise)
        return None if surprises.max() <= 1.0 else int(surprises.max(axis=0).argmax())


class Strangeness:
    """Counts the strange questions that models were asked of late: one up for each, one down for
    each usual one. At `MOST_STRANGE` the model is not trusted until it is asked a usual one.

    Parameters
    ----------
    trainings : by rung; None for a model that is trusted with everything.
    """

    def __init__(self, trainings: Sequence[Training | None]) -> None:
        self._trainings = trainings
        self._counts = [0] * len(trainings)

    def flaw(self, rung: int, question: Sequence[Values]) -> str:
        """Why the answer of this rung cannot be trusted; empty for nothing."""
        training = self._trainings[rung]
        if training is None:
            return ''
        strangest = training.strangest(question)
        step = -1 if strangest is None else 1
        self._counts[rung] = min(max(self._counts[rung] + step, 0), MOST_STRANGE)
        if self._counts[rung] < MOST_STRANGE:
            return ''
        return f'it was trained on other questions: value {strangest} does not go with the rest'
