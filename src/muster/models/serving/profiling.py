# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures a freshly loaded model: its signature, its time, and whether requests can be batched.

A model is timed on its ladder's sample. Without one, a made-up probe gives a first estimate, which
the first real calls replace. That probe is only enlarged along one axis, rows or a sequence, where
every size is a real one.
"""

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
"""Calls that tell how long one takes. Slow models get `FEW_TRIES`, or as many as `BUDGET_S`. The
slowest get as many as `LONGEST_S`."""
LONGEST_S = 1.0
UNTIMED_S = 1e-3
"""[s] that a model is taken to need until a real input shows it."""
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


def profile(
    network: Network, shapes: Shapes, probe: Sequence[Values], is_real: bool, has_weights: bool
) -> Loaded:
    """Measure a network on an input that it is known to take; there may be none."""
    if not probe:
        loaded = described(network, shapes, ())
        return replace(loaded, typical_s=UNTIMED_S, timings=((0, UNTIMED_S),))
    specs = input_specs(network, shapes)
    seconds = statistics.median(_timed(network, probe, TRIES, time.monotonic))
    idle_s = _idle_s(network, probe)
    size = _open_size(specs, probe)
    can_grow = not is_real and all(spec.shape[1:].count(0) <= 1 for spec in specs)
    batch = _rows_of(probe) if is_real else made_up(specs, 3, size, has_weights)
    is_batchable = _is_batchable(network, specs, batch)
    return replace(
        described(network, shapes, network(probe), is_batchable),
        typical_s=seconds,
        timings=(
            (elements(probe), idle_s),
            *(_larger(network, specs, size, has_weights) if can_grow else ()),
        ),
        is_sampled=is_real,
    )


def described(
    network: Network, shapes: Shapes, outputs: Sequence[Values], is_batchable: bool = False
) -> Loaded:
    """Describe a network, except for its time. Without outputs, its declaration counts."""
    seen = [np.asarray(one) for one in outputs]
    declared = network.signature.outputs if isinstance(network, OnnxNetwork | Program) else ()
    specs = tuple(_output_specs(declared, seen, is_batchable))
    if isinstance(network, OnnxNetwork) and not seen:
        specs = network.declared_outputs()
    loaded = Loaded(
        inputs=shapes,
        outputs=tuple(one.shape for one in seen or specs),
        signature=Signature(input_specs(network, shapes), specs),
        is_batchable=is_batchable,
    )
    if isinstance(network, OnnxNetwork):
        return replace(loaded, has_names=True, provider=network.provider, warning=network.warning)
    return replace(loaded, has_names=isinstance(network, Program) and network.has_names)


def typical_seconds(
    call: Network, inputs: Sequence[Values], network: Network, threads: int
) -> float:
    """[s] of a call around a network on an idle computer; see `_idle_s`."""
    clock = _clock_of(network) if threads == 1 else time.monotonic
    return statistics.median(_timed(call, inputs, TRIES, clock))


def _open_size(specs: Sequence[TensorSpec], probe: Sequence[Values]) -> int:
    """The size that a made-up probe has along its dynamic axes, other than the first."""
    axes = (
        zip(x.shape[1:], one.shape[1:], strict=True) for x, one in zip(specs, probe, strict=True)
    )
    return next((size for pairs in axes for own, size in pairs if not own), 1)


def _rows_of(sample: Sequence[Values]) -> tuple[Values, ...]:
    """Three differing rows like a sample's first."""
    rows = (np.atleast_1d(one)[:1] for one in sample)
    return tuple(np.concatenate((np.zeros_like(one), np.flip(one), one)) for one in rows)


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
    return min(_timed(network, inputs, FEW_TRIES, _clock_of(network)))


def _clock_of(network: Network) -> Callable[[], float]:
    is_on_cpu = isinstance(network, OnnxNetwork) and network.provider == CPU
    return time.thread_time if is_on_cpu else time.monotonic


def _timed(
    network: Network, inputs: Sequence[Values], tries: int, clock: Callable[[], float]
) -> list[float]:
    seconds: list[float] = []
    while len(seconds) < tries and sum(seconds) < (
        BUDGET_S if seconds[FEW_TRIES - 1 :] else LONGEST_S
    ):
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


def _is_batchable(network: Network, specs: Sequence[TensorSpec], batch: Sequence[Values]) -> bool:
    """Compare a call of three rows with a call of their last. A dynamic first axis may also be
    time, or be summed over."""
    if not specs or not all(spec.shape[:1] == (0,) for spec in specs):
        return False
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
