# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks inputs that are indices into a model's tables, such as token ids.

Execution providers other than the CPU may read beyond a table without an error. Only indices that
reach a constant table unchanged are found; those that the model computes are not.
"""

from __future__ import annotations

from muster.models.selection.signature import InputError
from muster.models.selection.verdict import Values

KEEP_VALUES = frozenset({'Cast', 'Flatten', 'Identity', 'Reshape', 'Squeeze', 'Unsqueeze'})
"""Operators whose output holds the indices of their first input."""
KEEP_SHAPE = frozenset({'Cast', 'DequantizeLinear', 'Identity'})


def table_sizes(data: bytes) -> dict[str, int]:
    """The rows of the smallest table that each input of an ONNX model indexes, by input name.
    Raises ImportError without the package `onnx`."""
    import onnx

    graph = onnx.load_model_from_string(data).graph
    shapes = {one.name: tuple(one.dims) for one in graph.initializer}
    origins = {one.name: one.name for one in graph.input if one.name not in shapes}
    sizes: dict[str, int] = {}
    for node in graph.node:  # in topological order
        attributes = {one.name: one for one in node.attribute}
        first = node.input[0] if node.input else ''
        if node.op_type == 'Constant' and 'value' in attributes:
            shapes[node.output[0]] = tuple(attributes['value'].t.dims)
        elif node.op_type in KEEP_SHAPE and first in shapes:
            shapes[node.output[0]] = shapes[first]
        elif node.op_type in KEEP_VALUES and first in origins:
            is_mask = 'to' in attributes and attributes['to'].i == onnx.TensorProto.BOOL
            if not is_mask:
                origins[node.output[0]] = origins[first]
        elif node.op_type == 'Gather' and first in shapes and node.input[1] in origins:
            rows = shapes[first][attributes['axis'].i if 'axis' in attributes else 0]
            name = origins[node.input[1]]
            sizes[name] = min(rows, sizes.get(name, rows))
    return sizes


def check_indices(name: str, values: Values, rows: int) -> None:
    """Raises InputError for an index beyond a table. Negative ones count from its end."""
    for index in (int(values.min(initial=0)), int(values.max(initial=0))):
        if not -rows <= index < rows:
            raise InputError(f'{name} has the index {index}, but its table has {rows} rows')
