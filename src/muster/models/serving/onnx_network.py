# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""ONNX models, run by ONNX Runtime on the execution providers that are installed.

These options for TensorRT are from ONNX Runtime's documentation; no GPU was used to try them.

    providers: [TensorRT, CUDA]
    provider_options:
      TensorRT:
        trt_engine_cache_enable: true
        trt_engine_cache_path: /var/cache/engines
        trt_int8_enable: true

muster adds the model's hash to the name of a cached engine, so a retrained model never runs the
old one. Loading, and the first call of each shape, may take `load_s` before they count as hung: 30
minutes with TensorRT. Give the ladder a sample, so that the engine is built at the start.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.signature import Signature, TensorSpec
from muster.models.selection.verdict import Values
from muster.models.serving.indices import check_indices, table_sizes
from muster.models.serving.stale_outputs import StaleOutputGuard

BESIDE = 'session.model_external_initializers_file_folder_path'
SUFFIX = 'ExecutionProvider'
CPU = f'CPU{SUFFIX}'
CACHE_PREFIX = 'trt_engine_cache_prefix'
LOCATION = b'\n\x08location'
"""The key of an external tensor's file, as protobuf writes it."""
ERROR = 3
"""ONNX Runtime's log severity that hides warnings."""
FATAL = 4
"""ONNX Runtime's log severity at which a failed call is raised without also being printed."""


class OnnxNetwork:
    """A session of ONNX Runtime, called with one array for each input.

    Parameters
    ----------
    data : the contents of an ONNX file.
    folder : of its external weights.
    providers : execution providers, preferred first, such as `CUDA` or `CUDAExecutionProvider`.
        The CPU comes last.
    provider_options : the provider, the name and the value of each.

    Raises
    ------
    ConfigurationError
        the model cannot be run, even on the CPU.
    """

    def __init__(
        self,
        data: bytes,
        name: str,
        folder: Path,
        providers: Sequence[str] = (),
        threads: int = 1,
        provider_options: Sequence[tuple[str, str, str]] = (),
    ) -> None:
        try:
            import onnxruntime
        except ImportError as error:
            raise ConfigurationError(
                f'{name} needs the Python package onnxruntime: pip install onnxruntime'
            ) from error
        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = threads
        options.inter_op_num_threads = 1
        if not providers:
            # Exports such as DINOv2's take any size, but declare their outputs for one. Each call
            # of another size would print a warning. A provider's warnings are worth reading.
            options.log_severity_level = ERROR
        # Threads that spin between calls take a core from everything else.
        options.add_session_config_entry('session.force_spinning_stop', '1')
        options.add_session_config_entry(BESIDE, str(folder.absolute()))
        installed = {_short(one): one for one in onnxruntime.get_available_providers()}
        usable = [installed[_short(one)] for one in providers if _short(one) in installed]
        usable = list(dict.fromkeys([*usable, CPU]))
        problems = [f'{one} is not installed' for one in providers if _short(one) not in installed]
        provider_options = _with_cache_prefix(provider_options, data, folder)
        while True:
            settings = [_settings(one, threads, provider_options) for one in usable]
            try:
                self._session = onnxruntime.InferenceSession(
                    data, options, usable, settings, enable_fallback=0
                )
                break
            except Exception as error:  # the library's own errors have no common base
                if len(usable) == 1:
                    raise ConfigurationError(
                        f'{name} is no ONNX model that can be run: {error}'
                    ) from error
                problems.append(f'{usable.pop(0)} cannot load it ({error})')
        active = self._session.get_providers()
        problems += [f'{one} did not start' for one in usable if one not in active]
        self.provider: str = active[0]
        """The preferred provider of those in use."""
        self.warning = ''
        """Names the providers that were asked for and are not in use."""
        if problems:
            self.warning = (
                f'{name} runs on {self.provider}: {"; ".join(problems)}. This build of ONNX '
                f'Runtime has {", ".join(installed.values())}'
            )
        self.signature = Signature(
            tuple(_spec(one, _dtype(name, one.type)) for one in self._session.get_inputs()),
            tuple(_spec(one, '') for one in self._session.get_outputs()),
        )
        """Output types are left empty: only a call shows whether they are arrays."""
        self._inputs = [(one.name, np.dtype(one.dtype)) for one in self.signature.inputs]
        self._outputs = [one.name for one in self.signature.outputs]
        self._quiet = onnxruntime.RunOptions()
        self._quiet.log_severity_level = FATAL
        self._tables: list[tuple[int, int]] = []
        """Inputs that index a table, with its rows. Only the CPU provider checks them itself."""
        if self.provider != CPU:
            try:
                sizes = table_sizes(data)
            except ImportError:
                sizes = {}
                missing = f'{name}: indices are not checked without onnx: pip install onnx'
                self.warning = '. '.join(filter(None, (self.warning, missing)))
            inputs = enumerate(self.signature.inputs)
            self._tables = [(place, sizes[one.name]) for place, one in inputs if one.name in sizes]
        is_openvino = any(_short(one) == 'openvino' for one in active)
        self._guard = StaleOutputGuard(self._run) if is_openvino else None

    def declared_outputs(self) -> tuple[TensorSpec, ...]:
        """The outputs with their declared types. Raises ConfigurationError if one is no array."""
        return tuple(_spec(x, _dtype(x.name, x.type)) for x in self._session.get_outputs())

    def abandon(self, is_abandoned: bool = True) -> None:
        """Have the running call and all later ones fail, or end that. Any thread may call it."""
        self._quiet.terminate = is_abandoned

    def __deepcopy__(self, memo: dict[int, Any]) -> OnnxNetwork:
        """Copies share it, as they would a function: a session cannot be copied."""
        return self

    def __call__(self, inputs: Sequence[Values]) -> tuple[Values, ...]:
        for place, rows in self._tables:
            check_indices(self._inputs[place][0], inputs[place], rows)
        return self._run(inputs) if self._guard is None else self._guard(inputs)

    def bind(
        self, inputs: Sequence[Values], outputs: Sequence[Values]
    ) -> Callable[[], None] | None:
        """A call that reads and writes these contiguous arrays in place. The caller must keep them
        alive. None unless they have the model's input types and its fixed output shapes, and for
        any provider but the CPU, since a device would get its copy of the inputs only once."""
        names = [name for name, _ in self._inputs] + self._outputs
        if (
            self.provider != CPU
            or len(set(names)) < len(names)  # an input that is passed through would not be written
            or [one.dtype for one in inputs] != [dtype for _, dtype in self._inputs]
            or [one.shape for one in outputs] != [one.shape for one in self.signature.outputs]
        ):
            return None
        binding = self._session.io_binding()
        for (name, _), one in zip(self._inputs, inputs, strict=True):
            binding.bind_input(name, 'cpu', 0, one.dtype.type, one.shape, one.ctypes.data)
        for name, one in zip(self._outputs, outputs, strict=True):
            binding.bind_output(name, 'cpu', 0, one.dtype.type, one.shape, one.ctypes.data)
        return partial(self._session.run_with_iobinding, binding, self._quiet)

    def _run(self, inputs: Sequence[Values]) -> tuple[Values, ...]:
        feed = {
            name: values.astype(dtype, copy=False)
            for (name, dtype), values in zip(self._inputs, inputs, strict=True)
        }
        return tuple(self._session.run(self._outputs, feed, self._quiet))


def _short(provider: str) -> str:
    return provider.lower().removesuffix(SUFFIX.lower())


def _settings(
    provider: str, threads: int, options: Sequence[tuple[str, str, str]]
) -> dict[str, str]:
    """OpenVINO has a thread pool of its own."""
    usual = {'num_of_threads': str(threads)} if _short(provider) == 'openvino' else {}
    return usual | {name: value for of, name, value in options if _short(of) == _short(provider)}


def _with_cache_prefix(
    options: Sequence[tuple[str, str, str]], data: bytes, folder: Path
) -> Sequence[tuple[str, str, str]]:
    """Add the model's hash to the names of TensorRT's cached engines.

    ONNX Runtime names them after the graph alone, so a retrained model would run the old engine.
    """
    given = {name: (of, value) for of, name, value in options if _short(of) == 'tensorrt'}
    if 'trt_engine_cache_enable' not in given:
        return options
    digest = hashlib.sha256(data)
    if has_weights_beside(data):
        for path in external_files(data, folder):
            with suppress(OSError), path.open('rb') as file:  # ONNX Runtime reports it
                while piece := file.read(1 << 20):
                    digest.update(piece)
    provider, prefix = given.get(CACHE_PREFIX, (given['trt_engine_cache_enable'][0], ''))
    return (*options, (provider, CACHE_PREFIX, f'{prefix}{digest.hexdigest()[:16]}'))


def has_weights_beside(data: bytes) -> bool:
    """False only if an ONNX file has no external weights. It does not parse the file, which would
    hold up a control loop; `onnx_weights` finds the weights themselves."""
    return LOCATION in data


def external_files(data: bytes, folder: Path) -> list[Path]:
    """The files that an ONNX file names for its weights."""
    found = re.finditer(re.escape(LOCATION) + rb'\x12([\x01-\x7f])', data)
    names = {data[one.end() : one.end() + one[1][0]] for one in found}
    return [folder / os.fsdecode(name) for name in sorted(names) if b'\0' not in name]


def _spec(tensor: Any, dtype: str) -> TensorSpec:
    shape = tuple(max(size, 0) if isinstance(size, int) else 0 for size in tensor.shape)
    # Exporters write `?` and the like for axes that have nothing in common.
    axes = tuple(
        one if isinstance(one, str) and one.isidentifier() else '' for one in tensor.shape
    )
    return TensorSpec(tensor.name, dtype, shape, axes)


def _dtype(model: str, kind: str) -> str:
    """The numpy name of one of ONNX Runtime's types."""
    word = kind.removeprefix('tensor(').removesuffix(')')
    try:
        return np.dtype({'float': 'float32', 'double': 'float64'}.get(word, word)).name
    except TypeError:
        raise ConfigurationError(
            f'{model} takes {kind}, but questions are arrays of numbers'
        ) from None
