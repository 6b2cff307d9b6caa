# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Puts weights that a team has trained into an ONNX model, and into a ladder."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import onnx
import yaml
from google.protobuf.message import DecodeError

from muster.core.types import ConfigurationError
from muster.models.serving.ladder_file import locate, read_ladder
from muster.runtime.files.weights_file import read_weights


def rungs_to_train(ladder_file: Path, named: Sequence[str] = ()) -> list[str]:
    """The rungs that get the weights: those named, or all if the ladder has one model file.

    Quantised and pruned rungs cannot take them, so a ladder is never updated in part unasked.
    """
    ladder, models = read_ladder(ladder_file)
    rungs = [one.name for one in ladder.rungs if not one.is_remote]
    models = models[-len(rungs) :]
    if unknown := [one for one in named if one not in rungs]:
        raise ConfigurationError(
            f'--rung: {ladder_file.name} has no rung {unknown[0]!r}, only {", ".join(rungs)}'
        )
    if not named and not all(map(models[0].samefile, models)):
        raise ConfigurationError(
            f'--trained: the rungs of {ladder_file.name} ({", ".join(rungs)}) have different '
            'models. Name each rung that is to get the weights with --rung; the others keep '
            'theirs. To renew quantised rungs too, build a new ladder with `muster learning '
            'export` and `muster model ladder`, and roll that out'
        )
    return [one for one in rungs if one in named or not named]


def trained_ladder(
    weights: Path,
    ladder_file: Path,
    scratch: Path,
    rungs: Sequence[str],
    names: Sequence[str] = (),
) -> tuple[Path, dict[str, list[str]]]:
    """A copy of a ladder file in which these rungs have the weights, and for each of its rungs
    the tensors replaced."""
    ladder, models = read_ladder(ladder_file)
    content = ladder.model_dump(mode='json', exclude_unset=True)
    made: dict[Path, tuple[Path, list[str]]] = {}
    replaced: dict[str, list[str]] = {}
    for rung, entry, path in zip(ladder.rungs, content['rungs'], models, strict=True):
        model, replaced[rung.name] = path, []
        if rung.name in rungs:
            if path not in made:
                out = scratch / 'trained' / str(len(made)) / path.name
                out.parent.mkdir(parents=True)
                made[path] = out, put_weights(weights, path, out, names)
            model, replaced[rung.name] = made[path]
            entry.pop('sha256', None)
        entry['model'] = rung.model if rung.is_remote else str(model.absolute())
        if rung.trained_on:
            statistics = locate(ladder_file, rung, 'trained_on', rung.trained_on)
            entry['trained_on'] = str(statistics.absolute())
    copy = scratch / 'trained' / ladder_file.name
    copy.write_text(yaml.safe_dump(content), encoding='utf-8')
    return copy, replaced


def put_weights(weights: Path, model: Path, out: Path, names: Sequence[str] = ()) -> list[str]:
    """Write a copy of a model with the arrays of an .npz file; returns the tensors replaced.

    Without `names`, the arrays replace the floating-point tensors in their order if all shapes
    agree; otherwise each replaces the only one of its shape.
    """
    try:
        arrays = read_weights(weights)
    except ConfigurationError as error:
        raise ConfigurationError(f'{weights}: {error}') from error
    try:
        graph = onnx.load(model, format='protobuf')
    except (OSError, ValueError, DecodeError, onnx.checker.ValidationError) as error:
        raise ConfigurationError(f'{model} is not an ONNX model: {error}') from error
    if names and len(names) != len(arrays):
        raise ConfigurationError(f'{weights} has {len(arrays)} arrays: give as many of --tensor')
    tensors = {one.name: one for one in graph.graph.initializer}
    present = {name: onnx.numpy_helper.to_array(one) for name, one in tensors.items()}
    floats = {name: one.shape for name, one in present.items() if one.dtype.kind == 'f'}
    if not names and list(floats.values()) == [one.shape for one in arrays]:
        names = list(floats)
    replaced: list[str] = []
    for number, array in enumerate(arrays):
        fitting = [name for name, shape in floats.items() if shape == array.shape]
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
        onnx.save(graph, out, format='protobuf')
    except OSError as error:
        raise ConfigurationError(f'{out} cannot be written: {error.strerror}') from error
    return replaced
