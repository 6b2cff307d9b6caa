# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Puts weights that a team has trained into an ONNX model."""

from __future__ import annotations

import zipfile
from collections.abc import Sequence
from pathlib import Path

import numpy as np
import onnx
from google.protobuf.message import DecodeError

from muster.core.types import ConfigurationError


def put_weights(weights: Path, model: Path, out: Path, names: Sequence[str] = ()) -> list[str]:
    """Write a copy of a model with the arrays of an .npz file; returns the tensors replaced.

    Without `names`, each array replaces the only floating-point tensor of its shape.
    """
    try:
        with np.load(weights) as file:
            arrays = list(file.values())
        graph = onnx.load(model)
    except (OSError, ValueError, TypeError, EOFError, zipfile.BadZipFile, DecodeError) as error:
        raise ConfigurationError(
            f'{weights} must be an .npz file and {model} an ONNX model: {error}'
        ) from error
    if names and len(names) != len(arrays):
        raise ConfigurationError(f'{weights} has {len(arrays)} arrays: give as many of --tensor')
    tensors = {one.name: one for one in graph.graph.initializer}
    present = {name: onnx.numpy_helper.to_array(one) for name, one in tensors.items()}
    replaced: list[str] = []
    for number, array in enumerate(arrays):
        fitting = [k for k, x in present.items() if x.shape == array.shape and x.dtype.kind == 'f']
        chosen = [k for k in fitting if k not in replaced and (not names or k == names[number])]
        if len(chosen) != 1:
            raise ConfigurationError(
                f'array {number} has the shape {array.shape}; the tensors of that shape in '
                f'{model} are: {", ".join(fitting) or "none"}; name one for each array with '
                '--tensor'
            )
        (name,) = chosen
        tensors[name].CopyFrom(
            onnx.numpy_helper.from_array(array.astype(present[name].dtype), name)
        )
        replaced.append(name)
    try:
        onnx.save(graph, out)
    except OSError as error:
        raise ConfigurationError(f'{out} cannot be written: {error.strerror}') from error
    return replaced
