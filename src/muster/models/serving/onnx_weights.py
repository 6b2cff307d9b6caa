# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads ONNX models, and puts their external weights inside. One hash then covers a whole model,
and one file carries it. Needs the package `onnx`, so import it only where models are prepared."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import onnx
from onnx.external_data_helper import load_external_data_for_tensor, uses_external_data

from muster.core.types import ConfigurationError


def read_graph(path: Path) -> onnx.ModelProto:
    """A model without its external weights. Raises ConfigurationError if the file is none."""
    try:
        model = onnx.load(path, format='protobuf', load_external_data=False)
    except Exception as error:  # protobuf's and onnx's errors have no common base
        reason = str(error)
    else:
        if model.graph.output:
            return model
        reason = 'it has no outputs'
    raise ConfigurationError(
        f'{path} is not an ONNX model ({reason}); export it to ONNX, or download it again'
    )


def embed_weights(model: onnx.ModelProto, path: Path) -> bool:
    """Load the external weights of the model that was read from `path`; False if it has none.

    Raises
    ------
    ConfigurationError
        they are missing, cut short, or not regular files within the model's folder.
    """
    external = [one for one in _tensors(model) if uses_external_data(one)]
    for tensor in external:
        try:
            load_external_data_for_tensor(tensor, str(path.parent))
            # Older versions of onnx neither do this nor notice a file that is cut short.
            tensor.data_location = onnx.TensorProto.DEFAULT
            del tensor.external_data[:]
            onnx.numpy_helper.to_array(tensor)
        except Exception as error:  # onnx's errors have no common base
            raise ConfigurationError(
                f'the external weights of {path} cannot be read: {error}; copy them beside the '
                'model, whole and as regular files'
            ) from error
    return bool(external)


def serialised(model: onnx.ModelProto, path: Path) -> bytes:
    """The same model always gives the same bytes. Raises ConfigurationError if it is too large."""
    try:
        data: bytes = model.SerializeToString(deterministic=True)
        if len(data) < 2**31:
            return data
    except Exception:  # whether it raises, and what, depends on the protobuf backend
        pass
    raise ConfigurationError(
        f'{path} has more than the 2 GB that fit in one ONNX file; use a smaller model'
    )


def _tensors(message: Any) -> Iterator[onnx.TensorProto]:
    """All, wherever they are nested: in attributes, subgraphs, functions and sparse tensors. The
    search of `onnx` itself leaves some of those out."""
    if isinstance(message, onnx.TensorProto):
        yield message
        return
    for field, value in message.ListFields():
        if field.message_type is not None:
            for one in [value] if hasattr(value, 'ListFields') else value:
                yield from _tensors(one)
