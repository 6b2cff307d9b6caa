# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Converts between numpy arrays and the messages `NamedTensor` and `Tensor`."""

from __future__ import annotations

import math
from array import array
from collections.abc import Iterable
from typing import Any, TypeVar

import numpy as np
from muster_msgs.msg import NamedTensor, Tensor
from numpy.typing import ArrayLike

from muster.models.selection.signature import InputError
from muster.models.selection.verdict import Values

DTYPES = (
    *('bool', 'int8', 'int16', 'int32', 'int64', 'uint8', 'uint16', 'uint32', 'uint64'),
    *('float16', 'float32', 'float64'),
)

Message = TypeVar('Message')


def to_named(name: str, values: ArrayLike) -> NamedTensor:
    """An array with its exact type. An empty name stands for the input at its position."""
    given = np.asarray(values)
    data = array('B', given.astype(given.dtype.newbyteorder('<'), copy=False).tobytes())
    return NamedTensor(name=name, dtype=given.dtype.name, shape=list(given.shape), data=data)


def from_named(tensor: NamedTensor) -> Values:
    """The array of a message. Raises InputError if type, shape and data do not go together."""
    name, shape = tensor.name or 'a tensor', tuple(tensor.shape)
    if tensor.dtype not in DTYPES:
        raise InputError(
            f'{name} has the dtype {tensor.dtype!r}, but must have one of {", ".join(DTYPES)}'
        )
    dtype = np.dtype(tensor.dtype).newbyteorder('<')
    needed = dtype.itemsize * math.prod(shape)
    if len(tensor.data) != needed:
        raise InputError(
            f'{name} has {len(tensor.data)} bytes, but {tensor.dtype} of the shape {shape} takes '
            f'{needed}'
        )
    try:
        return np.frombuffer(tensor.data, dtype).reshape(shape)
    except ValueError as error:
        raise InputError(f'{name} cannot have the shape {shape}: {error}') from error


def arguments(tensors: Iterable[NamedTensor]) -> tuple[list[Values], dict[str, Values]]:
    """The arrays without a name, and those with one. Raises InputError like `from_named`."""
    positional: list[Values] = []
    named: dict[str, Values] = {}
    for tensor in tensors:
        if tensor.name in named:
            raise InputError(f'{tensor.name} is given twice')
        if tensor.name:
            named[tensor.name] = from_named(tensor)
        else:
            positional.append(from_named(tensor))
    return positional, named


def as_array(tensor: Tensor) -> Values:
    """Raises ValueError when there are not as many values as the shape says."""
    values = np.asarray(tensor.values, np.float32)
    return values.reshape(list(tensor.shape) or (1, len(values)))


def as_tensor(values: Values) -> Tensor:
    """In one piece: given anything but an `array`, the message takes number after number."""
    numbers = array('f', values.astype(np.float32, copy=False).tobytes())
    return Tensor(shape=list(values.shape), values=numbers)


def with_types(source: Any, target: Message, tensors: str) -> Message:
    """Fill a request or response of `InferTensors` from one of `Infer`, whose field `tensors` is
    the only one that differs. Raises ValueError like `as_array`."""
    typed = [to_named('', as_array(one)) for one in getattr(source, tensors)]
    return _filled(source, target, {tensors: typed})


def as_float32(source: Any, target: Message, tensors: str) -> Message:
    """The reverse of `with_types`. Names are lost, and values are rounded."""
    untyped = [as_tensor(from_named(one)) for one in getattr(source, tensors)]
    return _filled(source, target, {tensors: untyped})


def _filled(source: Any, target: Message, changed: dict[str, object]) -> Message:
    for field in source.get_fields_and_field_types():
        setattr(target, field, changed.get(field, getattr(source, field)))
    return target
