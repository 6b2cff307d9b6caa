# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures a freshly loaded model with made-up inputs: its signature, its time by input size, and
whether requests can be batched."""

from __future__ import annotations

import statistics
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

import numpy as np

from muster.models.selection.signature import Signature, TensorSpec
from muster.models.selection.verdict import Shapes, Values
from muster.models.serving.messages import Loaded
from muster.models.serving.network import Network, Program
from muster.models.serving.onnx_network import CPU, OnnxNetwork

TRIES = 20
"""Calls that tell how long one takes. Slow models get `FEW_TRIES`, or as many as `BUDGET_S`."""
FEW_TRIES = 3
BUDGET_S = 0.3
GROWTH = 4, 16, 64, 256
"""Factors by which dynamic axes are enlarged to time larger inputs."""
LONG_S = 0.03
"""[s] No larger input is timed after a call that took this long."""
MOST_ELEMENTS = 1_000_000
ROW_TOLERANCE = 0.1
"""Share of an output's largest value by which batching may change it. Dynamic quantisation scales
all rows together, which changes them a little."""


def elements(inputs: Sequence[Values]) -> int:
    """The size of a request."""
    count = 0
    for one in inputs:
        count += one.size
    return count


def input_specs(network: Network, shapes: Shapes) -> tuple[TensorSpec, ...]:
    """The inputs that a network declares, or else float32 arrays of these shapes."""
    if isinstance(network, OnnxNetwork | Program):
        return network.signature.inputs
    return tuple(TensorSpec(f'input_{n}', 'float32', shape) for n, shape in enumerate(shapes))


def made_up(
    specs: Sequence[TensorSpec], rows: int, size: int, has_weights: bool
) -> tuple[Values, ...]:
    """An input of floats from 0 to 1, since zeros would hide the weights that they are multiplied
    with. Integers are 0, which is a valid index into anything, but masks are 1.

    Parameters
    ----------
    rows, size : of a dynamic first axis, and of the other dynamic axes.
    has_weights : else there are zeros alone, since noise may take a program longer than anything
        that it is made for.
    """
    random = np.random.default_rng(0)
    named: dict[str, int] = {}
    inputs = []
    for spec in specs:
        shape = []
        for axis, own in enumerate(spec.shape):
            chosen, name = own or (size if axis else rows), spec.axes[axis] if spec.axes else ''
            shape.append(named.setdefault(name, chosen) if name else chosen)
        if has_weights and np.dtype(spec.dtype).kind == 'f':
            inputs.append(np.asarray(random.random(shape, np.float32), spec.dtype))
        else:
            inputs.append(np.full(shape, 'mask' in spec.name, spec.dtype))
    return tuple(inputs)


def profile(network: Network, shapes: Shapes, size: int, has_weights: bool) -> Loaded:
    """Measure a network that is known to take one row with dynamic axes of this size."""
    specs = input_specs(network, shapes)
    probe = made_up(specs, 1, size, has_weights)
    seconds = _timed(network, probe, TRIES, time.monotonic)
    outputs = [np.asarray(one) for one in network(probe)]
    loaded = Loaded(
        statistics.median(seconds),
        inputs=shapes,
        outputs=tuple(one.shape for one in outputs),
        timings=(
            (elements(probe), _idle_s(network, probe)),
            *_larger(network, specs, size, has_weights),
        ),
        is_batchable=_is_batchable(network, specs, size, has_weights),
    )
    declared = network.signature.outputs if isinstance(network, OnnxNetwork | Program) else ()
    signature = Signature(specs, tuple(_output_specs(declared, outputs, loaded.is_batchable)))
    if isinstance(network, OnnxNetwork):
        loaded = replace(
            loaded, has_names=True, provider=network.provider, warning=network.warning
        )
    elif isinstance(network, Program):
        loaded = replace(loaded, has_names=network.has_names)
    return replace(loaded, signature=signature)


def _output_specs(
    declared: Sequence[TensorSpec], outputs: Sequence[Values], has_rows: bool
) -> Iterator[TensorSpec]:
    for number, one in enumerate(outputs):
        spec = (
            declared[number] if number < len(declared) else TensorSpec(f'output_{number}', '', ())
        )
        seen = (0, *one.shape[1:]) if has_rows else one.shape
        yield replace(spec, dtype=one.dtype.name, shape=spec.shape or seen)


def _idle_s(network: Network, inputs: Sequence[Values]) -> float:
    """[s] of a call on an idle computer. Robots are busiest while they start, so processor time
    is taken where the call neither sleeps nor waits for a device."""
    is_on_cpu = isinstance(network, OnnxNetwork) and network.provider == CPU
    return min(
        _timed(network, inputs, FEW_TRIES, time.thread_time if is_on_cpu else time.monotonic)
    )


def _timed(
    network: Network, inputs: Sequence[Values], tries: int, clock: Callable[[], float]
) -> list[float]:
    seconds: list[float] = []
    while len(seconds) < tries and (len(seconds) < FEW_TRIES or sum(seconds) < BUDGET_S):
        began_at = clock()
        network(inputs)
        seconds.append(clock() - began_at)
    return seconds


def _larger(
    network: Network, specs: Sequence[TensorSpec], size: int, has_weights: bool
) -> Iterator[tuple[int, float]]:
    """Time ever longer inputs, or ever more rows where only those are dynamic."""
    grows_inside = any(0 in spec.shape[1:] for spec in specs)
    last = elements(made_up(specs, 1, size, has_weights))
    for factor in GROWTH:
        rows, inner = (1, size * factor) if grows_inside else (factor, size)
        inputs = made_up(specs, rows, inner, has_weights)
        if elements(inputs) == last:
            return
        last = elements(inputs)
        try:
            seconds = _idle_s(network, inputs)
        except Exception:  # models have limits that they do not declare
            return
        yield last, seconds
        if seconds > LONG_S or last > MOST_ELEMENTS:
            return


def _is_batchable(
    network: Network, specs: Sequence[TensorSpec], size: int, has_weights: bool
) -> bool:
    """Compare a call of three rows with a call of their last. A dynamic first axis may also be
    time, or be summed over."""
    if not specs or not all(spec.shape[:1] == (0,) for spec in specs):
        return False
    batch = made_up(specs, 3, size, has_weights)
    for one in batch:
        if not one.any():
            one[1] = 1  # rows must differ to show that they are mixed
    try:
        together = [np.asarray(one, float) for one in network(batch)]
        alone = [np.asarray(one, float) for one in network([one[2:] for one in batch])]
        with np.errstate(all='ignore'):
            return all(
                whole.shape == (3, *row.shape[1:])
                and len(row) == 1
                and np.abs(whole[2:] - row).max() <= ROW_TOLERANCE * np.abs(row).max() + 1e-6
                for whole, row in zip(together, alone, strict=True)
            )
    except Exception:  # whatever a model throws, it takes no batches
        return False
