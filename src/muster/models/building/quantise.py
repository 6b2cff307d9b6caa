# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes 8-bit versions of a model with ONNX Runtime's quantisation tools.

Static quantisation leaves the last layers in floating point, since one 8-bit scale cannot hold
both pixels and scores.
"""

from __future__ import annotations

import contextlib
import io
import logging
import warnings
from collections.abc import Iterator, Sequence
from pathlib import Path

import onnx
from onnxruntime import quantization

from muster.models.building.samples import Sample

PER_CHANNEL_OPSET = 13
"""The first in which DequantizeLinear takes a scale per channel."""
LAYERS = ('Conv', 'Gemm', 'MatMul')
QUANTISERS = frozenset({'QuantizeLinear', 'DynamicQuantizeLinear', 'DequantizeLinear'})
ATTENTION = frozenset({'LayerNormalization', 'Erf', 'Gelu', 'Attention'})
"""Operators that mark a transformer, whose masks and residual sums do not fit in 8 bits."""
SYMMETRIC = {'ActivationSymmetric': True, 'QuantizeBias': False, 'DedicatedQDQPair': True}


class QuantisationError(Exception):
    """The model cannot be quantised in this way."""


class Quantiser:
    """Quantises one model. `scratch` is a file that it may write."""

    def __init__(self, source: Path, scratch: Path) -> None:
        model = onnx.load(source)
        self._operators = {node.op_type for node in model.graph.node}
        self.has_many_convolutions = sum(node.op_type == 'Conv' for node in model.graph.node) > 2
        """A vision transformer has one, for its patches."""
        # PyTorch's exporter states the shapes of weights, which ONNX Runtime's tools then change.
        del model.graph.value_info[:]
        onnx.save(model, scratch)
        self._prepared = scratch
        # Both steps only improve the result, and either may fail on an unusual graph.
        with _quiet():
            if _opset(model) < PER_CHANNEL_OPSET:
                with contextlib.suppress(Exception):
                    model = onnx.version_converter.convert_version(model, PER_CHANNEL_OPSET)
            self._per_channel = False
            with contextlib.suppress(Exception):
                onnx.save(model, scratch)
                quantization.quant_pre_process(scratch, scratch, skip_symbolic_shape=True)
                self._per_channel = _opset(model) >= PER_CHANNEL_OPSET
        model = onnx.load(scratch)
        for number, node in enumerate(model.graph.node):
            node.name = f'{node.name or node.op_type}_{number}'
        del model.graph.value_info[:]
        onnx.save(model, scratch)
        self._head = _head(model.graph)

    def dynamic(self, target: Path) -> None:
        """8-bit weights; the ranges of activations are found in each call."""
        # ConvInteger needs unsigned weights with one scale.
        has_conv = 'Conv' in self._operators
        kinds = quantization.QuantType
        with self._writing(target):
            quantization.quantize_dynamic(
                self._prepared,
                target,
                per_channel=not has_conv,
                reduce_range=not has_conv,
                weight_type=kinds.QUInt8 if has_conv else kinds.QInt8,
            )

    def static(self, target: Path, samples: Sequence[Sample], is_symmetric: bool = False) -> None:
        """8-bit weights and activations, with the ranges that the samples give. Symmetric ranges
        have no zero point, as TensorRT requires."""
        is_convolutional = 'Conv' in self._operators and not ATTENTION & self._operators
        kinds, covers_all = quantization.QuantType, is_convolutional and not is_symmetric
        with self._writing(target):
            quantization.quantize_static(
                self._prepared,
                target,
                _Calibration(samples),
                op_types_to_quantize=None if covers_all else list(LAYERS),
                nodes_to_exclude=self._head,
                per_channel=self._per_channel,
                reduce_range=True,  # full-range weights saturate on x86 processors without VNNI
                activation_type=kinds.QInt8 if is_symmetric else kinds.QUInt8,
                weight_type=kinds.QInt8,
                extra_options=SYMMETRIC if is_symmetric else {},
            )

    @contextlib.contextmanager
    def _writing(self, target: Path) -> Iterator[None]:
        if QUANTISERS & self._operators:
            raise QuantisationError('the model is already quantised')
        try:
            with _quiet():
                yield
        except OSError:
            raise
        except Exception as error:  # the library's errors have no common base
            raise QuantisationError(f'ONNX Runtime cannot quantise it: {error}') from error
        if not QUANTISERS & {node.op_type for node in onnx.load(target).graph.node}:
            raise QuantisationError('the model has no layer that can be quantised')


class _Calibration(quantization.CalibrationDataReader):
    def __init__(self, samples: Sequence[Sample]) -> None:
        self._samples = iter(samples)

    def get_next(self) -> Sample | None:
        return next(self._samples, None)


def _head(graph: onnx.GraphProto) -> list[str]:
    """The names of the last layers and of all nodes after them, which stay in floating point.

    Outputs often join quantities of different sizes, such as pixels and scores. One 8-bit scale
    for both would round the smaller to zero.
    """
    feeds_layer: set[str] = set()
    head = []
    for node in reversed(graph.node):
        if feeds_layer.isdisjoint(node.output):
            head.append(node)
        if node.op_type in LAYERS or not feeds_layer.isdisjoint(node.output):
            feeds_layer.update(node.input)
    layers = sum(node.op_type in LAYERS for node in graph.node)
    has_others = layers > sum(node.op_type in LAYERS for node in head)
    return [node.name for node in head if has_others or node.op_type not in LAYERS]


def _opset(model: onnx.ModelProto) -> int:
    return max(
        (one.version for one in model.opset_import if one.domain in ('', 'ai.onnx')), default=0
    )


@contextlib.contextmanager
def _quiet() -> Iterator[None]:
    """Hide the tools' advice, which goes to the root logger and to standard output."""
    disabled, handlers = logging.root.manager.disable, list(logging.root.handlers)
    logging.disable(logging.ERROR)
    try:
        with warnings.catch_warnings(), contextlib.redirect_stdout(io.StringIO()):
            warnings.simplefilter('ignore')
            yield
    finally:
        logging.disable(disabled)
        logging.root.handlers[:] = handlers
