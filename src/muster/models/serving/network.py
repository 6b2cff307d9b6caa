# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Models as functions from arrays to arrays."""

from __future__ import annotations

import hashlib
import importlib.util
import itertools
import logging
import zlib
from collections.abc import Callable, Sequence
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.signature import Signature, TensorSpec, converted
from muster.models.selection.verdict import Shapes, Values
from muster.models.serving.onnx_network import OnnxNetwork
from muster.models.serving.onnx_network import has_weights_beside as has_weights_beside

Network = Callable[[Sequence[Values]], tuple[Values, ...]]
"""One array for each input and output of the model, in their order."""

_log = logging.getLogger(__name__)


def open_network(
    path: Path, sha256: str = '', *, providers: Sequence[str] = (), threads: int = 1
) -> tuple[Network, Shapes]:
    """A model, and what it takes.

    Parameters
    ----------
    path : `.onnx`, which ONNX Runtime runs; `.npz`, the layers of a small
        dense network (`DenseNetwork`), which needs nothing but numpy; or `.py`, a program that
        answers without a network (`open_program`).
    sha256 : that the file must have; empty for any.
    providers, threads : of ONNX Runtime. A provider that is absent is left out with a warning.

    Raises
    ------
    ConfigurationError
        the file cannot be read, is another one, or is no model.
    """
    network, inputs = load_network(path, sha256, providers, threads)
    if isinstance(network, OnnxNetwork) and network.warning:
        _log.warning('%s', network.warning)
    return network, inputs


def load_network(
    path: Path,
    sha256: str,
    providers: Sequence[str],
    threads: int,
    provider_options: Sequence[tuple[str, str, str]] = (),
) -> tuple[Network, Shapes]:
    """`open_network` for a caller that reports `OnnxNetwork.warning` itself."""
    try:
        data = path.read_bytes()
    except OSError as error:
        raise ConfigurationError(f'{path} cannot be read: {error.strerror}') from error
    found = hashlib.sha256(data).hexdigest()
    if sha256 and found != sha256:
        raise ConfigurationError(
            f'{path} is not the model that the ladder asks for: its sha256 is {found}'
        )
    if path.suffix == '.npz':
        dense = DenseNetwork(path)
        return dense, ((0, dense.features),)
    if path.suffix == '.py':
        return open_program(path)
    return _with_shapes(
        OnnxNetwork(data, path.name, path.parent, providers, threads, provider_options)
    )


def open_program(path: Path) -> tuple[Network, Shapes]:
    """A file with a `Network` of the name `answer`, and the shapes of its `INPUTS`."""
    program = Program(path)
    return program, tuple(one.shape for one in program.signature.inputs)


class Program:
    """A Python file as a network. It may declare `INPUT_NAMES`, `INPUT_TYPES` and `OUTPUT_NAMES`;
    without types, it is given float32."""

    def __init__(self, path: Path) -> None:
        spec = importlib.util.spec_from_file_location(path.stem, path)
        assert spec is not None and spec.loader is not None
        program = importlib.util.module_from_spec(spec)
        try:
            spec.loader.exec_module(program)
            shapes = tuple(tuple(map(int, shape)) for shape in program.INPUTS)
            self._answer = program.answer
            names = getattr(program, 'INPUT_NAMES', [f'input_{n}' for n in range(len(shapes))])
            types = getattr(program, 'INPUT_TYPES', ['float32'] * len(shapes))
            inputs = zip(names, types, shapes, strict=True)
            self.signature = Signature(
                tuple(TensorSpec(name, np.dtype(one).name, shape) for name, one, shape in inputs),
                tuple(TensorSpec(name, '', ()) for name in getattr(program, 'OUTPUT_NAMES', ())),
            )
        except Exception as error:  # whatever a program throws is its own failure
            raise ConfigurationError(
                f'{path} is no program that answers: {type(error).__name__}: {error}; it needs a '
                'function `answer`, and `INPUTS`, such as ((1, 0),) for one array of one row'
            ) from error
        self.has_names = hasattr(program, 'INPUT_NAMES') or hasattr(program, 'INPUT_TYPES')

    def __deepcopy__(self, memo: dict[int, object]) -> Program:
        """Copies share it, as they would a function."""
        return self

    def __call__(self, question: Sequence[Values]) -> tuple[Values, ...]:
        found = self._answer(tuple(map(converted, question, self.signature.inputs)))
        return (found,) if isinstance(found, np.ndarray) else found


class DenseNetwork:
    """Layers `weight_0` (inputs, outputs), `bias_0`, `weight_1`... of a file, with ELU between
    them."""

    def __init__(self, path: Path) -> None:
        try:
            with np.load(path) as file:
                count = len(file.files) // 2
                self._layers = [(file[f'weight_{n}'], file[f'bias_{n}']) for n in range(count)]
            self.features = len(self._layers[0][0])
        except (OSError, ValueError, KeyError, IndexError) as error:
            raise ConfigurationError(f'{path} holds no layers of a network: {error}') from error

    def checksum(self) -> int:
        """CRC-32 of the weights as they are in memory now."""
        return zlib.crc32(b''.join(one.tobytes() for one in itertools.chain(*self._layers)))

    def __call__(self, question: Sequence[Values]) -> tuple[Values, ...]:
        (values,) = question
        *hidden, (weight, bias) = self._layers
        for inner, offset in hidden:
            values = values @ inner + offset
            values = np.where(values > 0.0, values, np.expm1(np.minimum(values, 0.0)))
        return (values @ weight + bias,)


def open_bytes(data: bytes, name: str, folder: Path = Path()) -> tuple[Network, Shapes]:
    """The contents of an ONNX file, likewise.

    Parameters
    ----------
    folder : where weights are that it has not in itself.
    """
    return _with_shapes(OnnxNetwork(data, name, folder))


def _with_shapes(network: OnnxNetwork) -> tuple[Network, Shapes]:
    return network, tuple(one.shape for one in network.signature.inputs)
