# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Trains pruned and distilled students to imitate a feed-forward policy.

With a simulator, this is DAgger (Ross, Gordon and Bagnell, AISTATS 2011): the student walks, and
learns what the teacher would have done in its place. Imitating only the teacher's own walks is not
enough for a gait, because the first mistake leads to a state that the student has never seen.

Both need a policy with one input and one output, each a row of float32.

- `--distil` gives `distilled`: two new ELU layers with 15 % of the parameters. `distilled.npz` is
  the same for a robot without ONNX Runtime.
- `--prune` gives `pruned`: the most influential neurons of each layer, or 29 % of the parameters,
  retrained without layer normalisation. It needs one chain of dense layers with ELU, ReLU, leaky
  ReLU, tanh or SiLU.

Training takes up to 100,000 samples beyond `--max-samples`, and leaves out those that are
measured. Trained models are written even if they are dropped from the ladder.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Sequence

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.building.closed_loop import Trials
from muster.models.building.perceptron import ACTIVATIONS, Perceptron
from muster.models.building.samples import Array
from muster.models.building.teacher import Teacher

PRUNED, DISTILLED = 'pruned', 'distilled'
SIZES = {PRUNED: 0.29, DISTILLED: 0.15}
"""Each student's greatest share of the teacher's parameters."""
STEPS = 600
"""Optimiser steps after each round. As many again for each round follow at the end."""
RATE = 4e-3
VARIANTS = 10_000
"""Perturbed inputs in each round, which show how the teacher responds to each value."""
NOISE = 0.2
"""Their largest perturbation, in standard deviations."""
MOST_VALUES = 60_000_000
"""The inputs are thinned out to this many numbers, which bounds the memory."""


def train(
    rung: str,
    teacher: Teacher,
    samples: Array,
    trials: Trials | None,
    rounds: int,
    progress: Callable[[str], None],
) -> Perceptron:
    """Return the student for the rung `PRUNED` or `DISTILLED`. The seed is fixed."""
    random = np.random.default_rng(0)
    data = _TrainingSet(teacher, samples, trials.is_command if trials else None, random)
    budget = SIZES[rung] * teacher.parameters
    if rung == PRUNED:
        student = _pruned(teacher, data, data.variants(samples), budget)
    else:
        student = Perceptron.untrained(_widths(data, (1024, 1024), budget), random)
    for number in range(rounds):
        progress(f'training {rung}, round {number + 1} of {rounds}')
        student.fit(data.inputs, data.targets, STEPS, RATE, random)
        seen = trials.observations(data.unscaled(student)) if trials else samples[:0]
        data.add(np.concatenate((seen, data.variants(seen if len(seen) else samples))))
    student.fit(data.inputs, data.targets, STEPS * rounds, RATE, random)
    return data.unscaled(student)


class _TrainingSet:
    """Holds whitened inputs, and the teacher's standardised outputs for them.

    The steps of an observation history are almost equal, so training is slow without whitening.
    """

    def __init__(
        self,
        teacher: Teacher,
        samples: Array,
        is_command: Array | None,
        random: np.random.Generator,
    ) -> None:
        self._teacher, self._is_command, self._random = teacher, is_command, random
        self._mean, self._spread = (
            samples.mean(axis=0),
            samples.std(axis=0, dtype=float).astype('f4'),
        )
        scale = np.where(self._spread > 1e-6, self._spread, np.float32(1))
        standard = (samples - self._mean) / scale
        variances, axes = np.linalg.eigh(standard.T @ standard / len(standard))
        self._whitening = (axes / np.sqrt(variances + NOISE) / scale[:, None]).astype('f4')
        outputs = teacher(samples)
        if not np.isfinite(outputs).all():
            raise ConfigurationError(
                'the model gives outputs that are not finite; check the samples'
            )
        self._centre, spread = outputs.mean(axis=0), outputs.std(axis=0)
        self._unit = (spread + spread.mean()) / 2 + np.float32(1e-9)
        self.inputs, self.targets = self.whitened(samples), self.standardised(outputs)
        self.add(self.variants(samples))

    def whitened(self, inputs: Array) -> Array:
        return np.asarray((inputs - self._mean) @ self._whitening)

    def standardised(self, outputs: Array) -> Array:
        return np.asarray((outputs - self._centre) / self._unit)

    def add(self, inputs: Array) -> None:
        """Label inputs by the teacher, and keep them."""
        outputs = self._teacher(inputs)
        new = np.isfinite(outputs).all(axis=1)
        kept = self._random.permutation(len(self.inputs))[: MOST_VALUES // inputs.shape[1]]
        self.inputs = np.concatenate((self.inputs[kept], self.whitened(inputs[new])))
        self.targets = np.concatenate((self.targets[kept], self.standardised(outputs[new])))

    def variants(self, seen: Array) -> Array:
        """Return inputs near those that were seen.

        Some get another command: a robot mostly moves as it was told, so a student could not
        otherwise tell whether to heed the command or the motion.
        """
        random = self._random
        varied, one, other = (seen[random.integers(len(seen), size=VARIANTS)] for _ in range(3))
        if self._is_command is not None:
            varied[::3, self._is_command] = one[::3, self._is_command]
        noise = self._spread * random.standard_normal(varied.shape, np.float32) + one - other
        return np.asarray(varied + NOISE * random.random((VARIANTS, 1), np.float32) * noise)

    def unscaled(self, student: Perceptron) -> Perceptron:
        """Return the student with the scaling folded into its first and last layers."""
        (first, offset), *middle, (last, bias) = student.layers
        first = self._whitening @ first
        end = last * self._unit, bias * self._unit + self._centre
        return Perceptron(
            [(first, offset - self._mean @ first), *middle, end], student.activations
        )


def _pruned(teacher: Teacher, data: _TrainingSet, inputs: Array, budget: float) -> Perceptron:
    """Keep the neurons that matter most to the next layer, and refit each layer by least squares
    to make up for the others, and for any normalisation."""
    hidden = teacher.hidden_layers()
    *sums, outputs = teacher.tensors(inputs, [*(x.tensor for x in hidden), teacher.output_name])
    widths = _widths(data, [one.shape[1] for one in sums], budget)[1:-1]
    values, layers = data.whitened(inputs), []
    for layer, whole, width in zip(hidden, sums, widths, strict=True):
        activate = ACTIVATIONS[layer.activation]
        importance = activate(whole)[0].std(axis=0) * layer.influence
        weight, bias = _regression(values, whole[:, np.argsort(-importance)[:width]])
        layers.append((weight, bias))
        values = activate(values @ weight + bias)[0]
    layers.append(_regression(values, data.standardised(outputs)))
    return Perceptron(layers, [one.activation for one in hidden])


def _regression(inputs: Array, targets: Array) -> tuple[Array, Array]:
    known = np.column_stack((inputs, np.ones(len(inputs))))
    ridge = 1e-4 * len(known) * np.eye(known.shape[1])
    solved = np.linalg.solve(known.T @ known + ridge, known.T @ targets).astype('f4')
    return solved[:-1], solved[-1]


def _widths(data: _TrainingSet, hidden: Sequence[int], budget: float) -> list[int]:
    """Return all widths, with the hidden ones shrunk alike until the parameters fit the budget."""
    for widest in range(max(hidden), 0, -1):
        shrunk = (max(1, one * widest // max(hidden)) for one in hidden)
        widths = [data.inputs.shape[1], *shrunk, data.targets.shape[1]]
        if sum((a + 1) * b for a, b in itertools.pairwise(widths)) <= budget:
            break
    return widths
