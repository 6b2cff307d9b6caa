# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detects calls that fail silently.

When a call fails, the OpenVINO provider of ONNX Runtime raises nothing, and returns the outputs of
the call before. Such outputs follow whatever was asked last, which true outputs do not.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from muster.models.selection.verdict import Values

Arrays = tuple[Values, ...]
Contents = list[tuple[tuple[int, ...], bytes]]


class StaleOutputGuard:
    """Wraps a network. Where a new input gets the previous outputs, it calls the network with
    another input and then again, and raises RuntimeError if the outputs follow."""

    def __init__(self, run: Callable[[Sequence[Values]], Arrays]) -> None:
        self._run = run
        self._last: tuple[Contents, Contents] = [], []
        self._references: list[tuple[Arrays, Contents]] = []
        """The first two inputs with different outputs."""

    def __call__(self, inputs: Sequence[Values]) -> Arrays:
        outputs = self._run(inputs)
        asked, given = _contents(inputs), _contents(outputs)
        other = next((one for one, its in self._references if its != given), None)
        if other is not None and given == self._last[1] and asked != self._last[0]:
            self._last = _contents(other), _contents(self._run(other))
            if _contents(self._run(inputs)) == self._last[1]:
                # After a failure, inputs of the last good shape fail too until the shape changes.
                for one, _ in self._references * 2:
                    self._last = _contents(one), _contents(self._run(one))
                raise RuntimeError(
                    'the execution provider fails on it without a reason; check its size and its '
                    'indices, or run it on the CPU for the reason'
                )
        self._last = asked, given
        if len(self._references) < 2 and all(its != given for _, its in self._references):
            self._references.append((tuple(one.copy() for one in inputs), given))
        return outputs


def _contents(arrays: Sequence[Values]) -> Contents:
    return [(one.shape, one.tobytes()) for one in arrays]
