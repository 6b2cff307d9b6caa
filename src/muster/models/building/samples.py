# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads sample inputs for a model from NumPy files, as one request after another.

A single file holds samples stacked along the first axis. A folder holds one request per file, so
their lengths may differ, or one stacked `NAME.npy` per input. Pickled data is never loaded.

Every second sample calibrates static quantisation, and the others are measured. If an axis other
than the first is dynamic, the sample of median size is kept as `sample.npz`, on which robots time
the rungs.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.models.building.onnx_files import InputSpec

Array = NDArray[Any]
Sample = dict[str, Array]
"""The inputs of one request by name, and other arrays that came with them, such as labels."""

SUFFIXES = ('.npy', '.npz')
LABELS = 'labels'
"""Name of the array that holds the true classes."""


def read_samples(path: Path, inputs: Sequence[InputSpec], most: int) -> list[Sample]:
    """The first `most` requests, with the types that the model takes.

    Raises
    ------
    ConfigurationError
        names the file and the array that does not fit the model.
    """
    samples = list(itertools.islice(_samples(path, inputs), most))
    if not samples:
        raise ConfigurationError(
            f'{path} holds no samples; give a .npy or .npz file, or a folder of them, for '
            f'{_described(inputs)}'
        )
    return samples


def _samples(path: Path, inputs: Sequence[InputSpec]) -> Iterator[Sample]:
    if not path.is_dir():
        yield from _file_samples(path, inputs, is_stack=True)
        return
    files = sorted(
        (
            one
            for one in path.rglob('*')
            if one.suffix.lower() in SUFFIXES and not one.name.startswith('.') and one.is_file()
        ),
        key=lambda one: re.sub(r'\d+', lambda digits: digits[0].zfill(20), str(one)),
    )
    columns = {one.stem: one for one in files if one.suffix.lower() == '.npy'}
    if len(columns) == len(files) and all(one.name in columns for one in inputs):
        arrays = {name: _load(file)[''] for name, file in columns.items()}
        yield from _requests(path, arrays, inputs, is_stack=True)
        return
    for file in files:
        yield from _file_samples(file, inputs, is_stack=len(files) == 1)


def _file_samples(path: Path, inputs: Sequence[InputSpec], is_stack: bool) -> Iterator[Sample]:
    arrays = _load(path)
    missing = [one.name for one in inputs if one.name not in arrays]
    others = [name for name in arrays if name != LABELS]
    if not missing:
        yield from _requests(path, arrays, inputs, is_stack)
    elif len(inputs) == 1 and len(others) == 1:
        arrays[inputs[0].name] = arrays.pop(others[0])
        yield from _requests(path, arrays, inputs, is_stack)
    elif len(inputs) == 1 and all(re.fullmatch(r'arr_\d+', name) for name in arrays):
        for array in arrays.values():  # as numpy.savez(file, *samples) writes them
            yield from _requests(path, {inputs[0].name: array}, inputs, is_stack=False)
    else:
        found = ', '.join(name or 'one array without a name' for name in arrays)
        names = ', '.join(f'{one.name}=...' for one in inputs)
        raise ConfigurationError(
            f'{path} has {found}, but lacks {", ".join(missing)}; save the inputs by name: '
            f'numpy.savez(file, {names})'
        )


def _load(path: Path) -> dict[str, Array]:
    """The arrays by name; that of a .npy file has the empty name."""
    try:
        with path.open('rb') as file:
            loaded = np.load(file, allow_pickle=False)
            if isinstance(loaded, np.ndarray):
                return {'': loaded}
            with loaded:
                return {name: np.asarray(loaded[name]) for name in loaded.files}
    except OSError as error:
        reason = f'cannot be read: {error.strerror or error}'
    except Exception as error:  # numpy, zipfile and zlib raise many kinds for a damaged file
        reason = (
            'holds Python objects, which are not loaded because they can run code; save samples '
            'of different lengths as one file each, in a folder'
            if 'Object arrays' in str(error)
            else 'is not a complete NumPy file; write it with numpy.save or numpy.savez'
        )
    raise ConfigurationError(f'{path} {reason}')


def _requests(
    path: Path, arrays: Mapping[str, Array], inputs: Sequence[InputSpec], is_stack: bool
) -> Iterator[Sample]:
    columns = {
        one.name: _split(path, _typed(path, arrays[one.name], one), one, is_stack)
        for one in inputs
    }
    count = max(map(len, columns.values()))
    for one in inputs:
        if one.shape == () and len(columns[one.name]) == 1:  # a setting, such as a threshold
            columns[one.name] *= count
    if any(len(column) != count for column in columns.values()):
        counts = ', '.join(f'{len(column)} of {name}' for name, column in columns.items())
        raise ConfigurationError(f'{path} has {counts}; every input needs as many samples')
    for name, array in arrays.items():
        if name not in columns and count == 1:
            columns[name] = [array]
        elif name not in columns and count and array.ndim and len(array) % count == 0:
            columns[name] = np.split(array, count)
    for number in range(count):
        yield {name: column[number] for name, column in columns.items()}


def _split(path: Path, array: Array, spec: InputSpec, is_stack: bool) -> list[Array]:
    """The array for each request."""
    shape, rows = array.shape, (spec.shape[0] if spec.shape else None) or 1
    if 0 in shape:
        return []
    is_batches = bool(shape) and shape[0] % rows == 0 and spec.accepts((rows, *shape[1:]))
    if spec.accepts(shape) and not (is_stack and is_batches):
        return [array]
    if is_batches:
        return np.split(array, shape[0] // rows)
    if shape and spec.accepts(shape[1:]):
        return [np.asarray(one) for one in array]
    if spec.accepts((1, *shape)):
        return [array[np.newaxis]]
    is_channels_last = len(shape) >= 3 and spec.accepts((rows, shape[-1], *shape[-3:-1]))
    remedy = 'move the channels before height and width' if is_channels_last else 'reshape it'
    raise ConfigurationError(f'{path} has the shape {shape}, but the model takes {spec}; {remedy}')


def _typed(path: Path, array: Array, spec: InputSpec) -> Array:
    if array.dtype.kind not in 'biuf':
        raise ConfigurationError(
            f'{path} has values of type {array.dtype}, but the model takes {spec}; save the '
            'numbers that your preprocessing gives'
        )
    with np.errstate(all='ignore'):
        typed = array.astype(spec.dtype, order='C', copy=False)
    if not (np.isfinite(array).all() and np.isfinite(typed).all()):
        raise ConfigurationError(
            f'{path}: {spec.name} has values that are not finite as {spec.dtype}; remove those '
            'samples'
        )
    if spec.dtype.kind != 'f' and not np.array_equal(typed, array):
        raise ConfigurationError(
            f'{path}: {spec.name} has {array.dtype} values that {spec.dtype} cannot hold; save '
            f'them as {spec.dtype}'
        )
    return typed


def _described(inputs: Sequence[InputSpec]) -> str:
    return ', '.join(map(str, inputs))
