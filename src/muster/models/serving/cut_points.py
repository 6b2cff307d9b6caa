# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds where an ONNX graph can be cut, and the tensors that cross each cut.

One activation crosses a cut. Tensors that are derived from the inputs without weights, such as an
attention mask, do not: the inputs are passed through the parts, and each part derives them again.
Every tensor between parts therefore has the rows of the request.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any

LAYERS = frozenset({'Conv', 'ConvTranspose', 'Gemm', 'MatMul'})
"""Operators that do most of the work. Models are cut before and after these only."""

Cut = tuple[str, ...]
"""Names of the tensors that cross: the activation, then those that are passed through."""


def find_cuts(graph: Any, inputs: Sequence[str], floats: Collection[str]) -> list[Cut]:
    """The inputs, the inner cuts in order, and the outputs. Activations are among `floats`."""
    nodes, outputs = graph.node, tuple(one.name for one in graph.output)
    last_use = {name: place for place, node in enumerate(nodes) for name in _reads(node)}
    last_use |= dict.fromkeys(outputs, len(nodes))
    tables = {one.name for one in graph.initializer if len(one.dims) > 1 and one.dims[0] > 1}
    sources = {name: {name} for name in inputs}
    """For each tensor that is cheap to derive, the tensors that it is derived from."""
    passing = {name for name in inputs if name in last_use}
    cuts = [tuple(inputs)]
    for place, node in enumerate(nodes):
        read = passing.intersection(_reads(node))
        if not read:
            continue
        is_lookup = node.op_type == 'Gather' and node.input[0] in tables
        if node.op_type not in LAYERS and not is_lookup and read <= sources.keys():
            sources |= dict.fromkeys(node.output, set().union(*(sources[name] for name in read)))
        passing = {name for name in (*passing, *node.output) if last_use.get(name, -1) > place}
        following = nodes[place + 1].op_type if place + 1 < len(nodes) else ''
        activations = passing if len(passing) == 1 else passing - sources.keys()
        if len(activations) != 1 or not LAYERS & {node.op_type, following}:
            continue
        (activation,) = activations
        if activation not in floats or activation == cuts[-1][0] or passing == set(outputs):
            continue
        carried = set().union(*(sources[name] for name in passing - activations))
        cuts.append((activation, *sorted(carried)))
        if activation in sources:
            sources = {activation: {activation}}
    return [*cuts, outputs]


def _reads(node: Any) -> Iterator[str]:
    """The inputs of a node, and the tensors that its branches and loops use."""
    yield from filter(None, node.input)
    for attribute in node.attribute:
        for inner in attribute.g.node:
            yield from _reads(inner)
