# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The names, types and shapes of a model's tensors, and the checks of an input against them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray

NUMBERS = 'biuf'
"""Kinds of numpy arrays that models take and give."""
BAD_INPUT = 'inputs: '
"""Begins the reason for a request that no model can take."""


def input_flaw_in(reason: str) -> str:
    """Return what is wrong with an input, by the `reason` of an answer; empty if nothing is. The
    services have no other field for it."""
    return reason.removeprefix(BAD_INPUT) if reason.startswith(BAD_INPUT) else ''


class InputError(ValueError):
    """The models cannot take this input. The caller is at fault, and no model is demoted."""


@dataclass(frozen=True)
class TensorSpec:
    """One input or output of a model."""

    name: str
    dtype: str
    """As numpy names it."""
    shape: tuple[int, ...]
    """0 stands for a dynamic axis."""
    axes: tuple[str, ...] = ()
    """Names of the axes, empty where the model gives none. Axes of one name have one size."""


@dataclass(frozen=True)
class Signature:
    """The inputs and outputs of a model, in its order."""

    inputs: tuple[TensorSpec, ...] = ()
    outputs: tuple[TensorSpec, ...] = ()


def incompatibility(old: Signature, new: Signature) -> str:
    """Why callers of one model could not use another in its place; empty if they could."""
    for kind, before, after in (
        ('input', old.inputs, new.inputs),
        ('output', old.outputs, new.outputs),
    ):
        if len(before) != len(after):
            return f'it has {len(after)} {kind}s instead of {len(before)}'
        for one, other in zip(before, after, strict=True):
            # A new input may take more sizes, and a new output may have fewer.
            wide, narrow = (other, one) if kind == 'input' else (one, other)
            fits = len(one.shape) == len(other.shape) and all(
                size in (0, own) or (kind == 'output' and not own)
                for size, own in zip(wide.shape, narrow.shape, strict=True)
            )
            if not fits or (one.name, one.dtype) != (other.name, other.dtype):
                return f'its {kind} is {_described(other)}, but callers use {_described(one)}'
    return ''


def _described(spec: TensorSpec) -> str:
    return f'{spec.name} {spec.dtype}[{", ".join(str(size or "any") for size in spec.shape)}]'


def in_order(
    specs: Sequence[TensorSpec], positional: Sequence[ArrayLike], named: Mapping[str, ArrayLike]
) -> list[ArrayLike]:
    """Inputs in the model's order. Those without a name fill the places that are not named.

    Raises
    ------
    InputError
        a name is unknown, or an input is missing or surplus.
    """
    names = [spec.name for spec in specs]
    expected = f'the models take {", ".join(names)}'
    for name in named:
        if name not in names:
            raise InputError(f'there is no input {name!r}; {expected}')
    free = [name for name in names if name not in named]
    if len(positional) < len(free):
        missing = free[len(positional) :]
        verb = 'is' if len(missing) == 1 else 'are'
        raise InputError(f'{", ".join(missing)} {verb} missing; {expected}')
    if len(positional) > len(free):
        raise InputError(f'{len(positional) + len(named)} tensors were given, but {expected}')
    given = {**named, **dict(zip(free, positional, strict=True))}
    return [given[name] for name in names]


def converted(values: ArrayLike, spec: TensorSpec) -> NDArray[Any]:
    """An input in the type that the model takes. Floats may be rounded to a narrower float;
    integers stay exact.

    Raises
    ------
    InputError
        it is no array of numbers, or the type cannot hold its values.
    """
    try:
        given = np.asarray(values, order='C')
    except (TypeError, ValueError) as error:
        raise InputError(f'{spec.name} is no array of numbers: {error}') from error
    if given.dtype == np.dtype(spec.dtype):
        return given
    if given.dtype.kind not in NUMBERS:
        raise InputError(f'{spec.name} has the type {given.dtype}, but must be {spec.dtype}')
    with np.errstate(invalid='ignore', over='ignore'):
        result = given.astype(spec.dtype)
        if result.dtype.kind == 'f':
            is_kept = np.isfinite(result) == np.isfinite(given)
            if given.dtype.kind in 'iu' and result.itemsize >= 4:
                is_kept &= result.astype(given.dtype) == given
        else:
            is_kept = (result == given) & (result.astype(given.dtype) == given)
    if not is_kept.all():
        raise InputError(
            f'{spec.name} has the {given.dtype} value {given[~is_kept].flat[0]}, which its type '
            f'{spec.dtype} cannot hold'
        )
    if given.dtype.kind == 'f' and result.dtype.kind in 'iu' and given.size:
        digits = np.finfo(given.dtype).nmant + 1
        if (largest := float(np.abs(given).max())) >= 2**digits:
            raise InputError(
                f'{spec.name} has the {given.dtype} value {largest:.0f}, which may have been '
                f'rounded; send it as {spec.dtype}'
            )
    return result


def check_axes(values: Sequence[NDArray[Any]], specs: Sequence[TensorSpec]) -> None:
    """Raise InputError if axes of one name have different sizes."""
    seen: dict[str, tuple[str, int]] = {}
    for one, spec in zip(values, specs, strict=True):
        for axis, size in zip(spec.axes, one.shape, strict=False):
            other, other_size = seen.setdefault(axis, (spec.name, size))
            if axis and size != other_size:
                raise InputError(
                    f'the axis {axis} has the size {other_size} in {other} and {size} in '
                    f'{spec.name}, but must have one size'
                )
