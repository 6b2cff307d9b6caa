# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads ONNX files, describes their inputs, and copies them with their weights inside."""

from __future__ import annotations

import shutil
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import onnx

from muster.core.types import ConfigurationError
from muster.models.serving.onnx_weights import embed_weights, read_graph, serialised


@dataclass(frozen=True)
class InputSpec:
    """One input of a model."""

    name: str
    dtype: np.dtype[Any]
    shape: tuple[int | None, ...] | None
    """None as a size: a dynamic axis. None as a whole: the model does not declare its rank."""

    def accepts(self, shape: tuple[int, ...]) -> bool:
        """True if an array of this shape can be fed as it is."""
        return self.shape is None or (
            len(shape) == len(self.shape)
            and all(own in (None, size) for own, size in zip(self.shape, shape, strict=True))
        )

    def __str__(self) -> str:
        sizes = (None,) if self.shape is None else self.shape
        return f'{self.name} {self.dtype}[{", ".join(str(one or "any") for one in sizes)}]'


def read_inputs(path: Path) -> tuple[InputSpec, ...]:
    """The inputs of a model, in its order. Raises ConfigurationError if it is no usable model."""
    graph = read_graph(path).graph
    constants = {one.name for one in graph.initializer}
    specs = tuple(_spec(path, one) for one in graph.input if one.name not in constants)
    if not specs:
        raise ConfigurationError(f'{path} has no inputs; export it again with at least one')
    return specs


def copy_model(source: Path, target: Path, like: Path | None = None) -> None:
    """Copy a model into one file, so that its hash covers its weights too.

    A ladder passes arrays by position. Inputs and outputs that have the same names as those of
    `like` are therefore put in its order.
    """
    model = read_graph(source)
    unchanged = serialised(model, source)
    if like is not None:
        reference = read_graph(like).graph
        _reorder(model.graph.input, reference.input)
        _reorder(model.graph.output, reference.output)
    embed_weights(model, source)
    data = serialised(model, source)
    if data == unchanged:
        shutil.copyfile(source, target)
    else:
        target.write_bytes(data)


def _spec(path: Path, value: onnx.ValueInfoProto) -> InputSpec:
    tensor = value.type.tensor_type
    kind = tensor.elem_type or onnx.TensorProto.STRING  # sequences and maps have none
    dtype = np.dtype(onnx.helper.tensor_dtype_to_np_dtype(kind))
    if dtype.kind not in 'biuf':
        raise ConfigurationError(
            f'input {value.name!r} of {path} is not a tensor of numbers, which a ladder needs; '
            'export the model without its preprocessing'
        )
    sizes = tuple(one.dim_value if one.dim_value > 0 else None for one in tensor.shape.dim)
    return InputSpec(value.name, dtype, sizes if tensor.HasField('shape') else None)


def _reorder(values: Any, reference: Any) -> None:
    order = {one.name: place for place, one in enumerate(reference)}
    if all(one.name in order for one in values):
        values.sort(key=lambda one: order[one.name])
