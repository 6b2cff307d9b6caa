# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Cuts ONNX models where a single activation passes, and large layers into columns."""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from pathlib import Path
from statistics import median
from typing import Any

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.splitting.plans import Part
from muster.models.selection.verdict import Values
from muster.models.serving.cut_points import LAYERS as LAYERS
from muster.models.serving.cut_points import find_cuts
from muster.models.serving.network import Network, open_bytes

EIGHT_BIT = frozenset(
    {'QuantizeLinear', 'DequantizeLinear', 'QLinearConv', 'QLinearMatMul', 'DynamicQuantizeLinear'}
)
"""Rounded otherwise when cut, since ONNX Runtime joins them to their neighbours."""
TRIES = 10
"""Calls that tell how long a part takes."""
OPEN_SIZES = 64, 1
"""Tried for dynamic axes other than the first, where no example is given."""


class Cuttable:
    """A model with any number of inputs and outputs, and activations of 32-bit floats.

    Parameters
    ----------
    example : one array per input, with which the parts are timed; None: one is made up.

    Raises
    ------
    ConfigurationError
        the package `onnx` is missing, the file is no ONNX model, or the model has 8-bit layers or
        fails on the example.
    """

    def __init__(self, path: Path, example: Sequence[Values] | None = None) -> None:
        try:
            import onnx
            import onnx.utils
        except ImportError as error:
            raise ConfigurationError(
                'to cut a model takes the Python package onnx: pip install onnx'
            ) from error
        try:
            self._model: Any = onnx.shape_inference.infer_shapes(onnx.load(path))
        except Exception as error:  # protobuf's and onnx's own errors have no common base
            raise ConfigurationError(f'{path} is no ONNX model: {error}') from error
        graph = self._model.graph
        if EIGHT_BIT & {node.op_type for node in graph.node}:
            raise ConfigurationError(
                f'{path.name} has 8-bit layers, and would answer otherwise when cut; cut the '
                'model that it was made from'
            )
        constants = {one.name for one in graph.initializer}
        self._name = path.name
        self._inputs = [one for one in graph.input if one.name not in constants]
        self._tensors = {one.name: one for one in (*graph.value_info, *graph.input, *graph.output)}
        floats = {
            name
            for name, one in self._tensors.items()
            if one.type.tensor_type.elem_type == onnx.TensorProto.FLOAT
        }
        self.cuts = tuple(find_cuts(graph, [one.name for one in self._inputs], floats))
        """Names of the tensors that cross each cut, from its inputs to its outputs."""
        self.joints = tuple(cut[0] for cut in self.cuts)
        """The first tensor of each cut."""
        self._example = self._find_example(example)
        self._extractor = onnx.utils.Extractor(self._model)

    def part(self, begin: int, end: int) -> Any:
        """The model between two joints. It passes on the inputs that later parts need."""
        inputs, outputs = self.cuts[begin], self.cuts[end]
        computed = [name for name in outputs if name not in inputs]
        part = self._extractor.extract_model(list(inputs), computed)
        del part.graph.output[:]
        part.graph.output.extend(self._tensors[name] for name in outputs)
        return part

    def columns(self, begin: int, end: int, count: int) -> list[Any]:
        """A part that `has_columns`, as several that give some columns of its answer each."""
        found = []
        for number in range(count):
            part = self.part(begin, end)
            _keep_columns(part, number, count)
            found.append(part)
        return found

    def has_columns(self, begin: int, end: int) -> bool:
        """Whether a part is one layer that multiplies with constant weights."""
        if len(self.cuts[begin]) > 1 or len(self.cuts[end]) > 1:
            return False
        part = self.part(begin, end)
        constants = {one.name for one in part.graph.initializer}
        return (
            [node.op_type for node in part.graph.node] in (['Gemm'], ['MatMul'])
            and part.graph.node[0].input[1] in constants
            and set(part.graph.node[0].input[2:]) <= constants
        )

    def measured(self) -> list[Part]:
        """What lies between neighbouring joints, as plans need it."""
        question = values = self._example
        parts = []
        for end in range(1, len(self.joints)):
            model = self.part(end - 1, end)
            network, _ = open_bytes(model.SerializeToString(), self.joints[end])
            takes_s = _call_s(network, values)
            values = network(values)
            weights = sum(len(one.raw_data) for one in model.graph.initializer)
            sent_bytes = sum(one.nbytes for one in values)
            parts.append(Part(takes_s, sent_bytes, weights, self.has_columns(end - 1, end)))
        # Each call costs something by itself, which the whole model pays only once.
        whole, _ = open_bytes(self._model.SerializeToString(), self.joints[-1])
        share = _call_s(whole, question) / sum(part.takes_s for part in parts)
        return [replace(part, takes_s=share * part.takes_s) for part in parts]

    @property
    def question_bytes(self) -> int:
        """What its input takes on its way to another robot."""
        return sum(one.nbytes for one in self._example)

    def _find_example(self, given: Sequence[Values] | None) -> tuple[Values, ...]:
        """Inputs that the model takes. Running it also completes the shapes at the cuts."""
        probe = type(self._model)()
        probe.CopyFrom(self._model)
        del probe.graph.output[:]
        names = list(dict.fromkeys((*self.joints[1:], *self.cuts[-1])))
        probe.graph.output.extend(self._tensors[name] for name in names)
        network, _ = open_bytes(probe.SerializeToString(), self._name)
        examples = [tuple(given)] if given else [self._made_up(size) for size in OPEN_SIZES]
        for example in examples:
            try:
                first = network(example)
                break
            except Exception as error:  # ONNX Runtime's errors have no common base
                reason = str(error)
        else:
            raise ConfigurationError(
                f'{self._name} fails on inputs of the shapes {[one.shape for one in example]}: '
                f'{reason}; give inputs that it takes with --samples'
            )
        # Shape inference loses sizes after a Reshape, and a part must declare what it takes.
        with suppress(Exception):
            second = network(
                [
                    np.tile(values, [1 if size else 2 for size in _size(one)])
                    for values, one in zip(example, self._inputs, strict=True)
                ]
            )
            for name, one, other in zip(names, first, second, strict=True):
                if name not in self.cuts[-1]:
                    _declare_shape(self._tensors[name], one.shape, other.shape)
        return example

    def _made_up(self, size: int) -> tuple[Values, ...]:
        """Inputs of ones, which are valid as token ids, masks and pixels."""
        from onnx.helper import tensor_dtype_to_np_dtype

        return tuple(
            np.ones(
                [own or (size if axis else 1) for axis, own in enumerate(_size(one))],
                tensor_dtype_to_np_dtype(one.type.tensor_type.elem_type),
            )
            for one in self._inputs
        )


def _declare_shape(tensor: Any, one: Sequence[int], other: Sequence[int]) -> None:
    """Fix the unknown axes that have one size for inputs that differ in every dynamic axis."""
    dimensions = tensor.type.tensor_type.shape.dim
    while len(dimensions) < len(one):
        dimensions.add()
    for dimension, size, other_size in zip(dimensions, one, other, strict=True):
        if size == other_size:
            dimension.dim_value = size


def _keep_columns(part: Any, number: int, count: int) -> None:
    """Of the only layer of a part, keep one of as many shares of the columns."""
    from onnx import numpy_helper

    (node,) = part.graph.node
    is_transposed = any(one.name == 'transB' and one.i for one in node.attribute)
    for place, name in enumerate(node.input[1:]):
        (stored,) = (one for one in part.graph.initializer if one.name == name)
        values = numpy_helper.to_array(stored)
        axis = 0 if is_transposed and place == 0 else -1
        if values.shape and values.shape[axis] > 1:
            share = np.array_split(values, count, axis)[number]
            stored.CopyFrom(numpy_helper.from_array(np.ascontiguousarray(share), name))
    columns = part.graph.output[0].type.tensor_type.shape.dim[-1]
    columns.ClearField('dim_value')
    columns.dim_param = 'columns'


def _size(tensor: Any) -> tuple[int, ...]:
    """0 stands for any."""
    return tuple(max(0, one.dim_value) for one in tensor.type.tensor_type.shape.dim)


def _call_s(network: Network, values: Sequence[Values]) -> float:
    network(values)
    moments = [time.perf_counter()]
    for _ in range(TRIES):
        network(values)
        moments.append(time.perf_counter())
    return median(later - sooner for sooner, later in pairwise(moments))
