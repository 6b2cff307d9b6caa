# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Small generated models that behave like users' own, and ladder files for them."""

from __future__ import annotations

from pathlib import Path

import numpy as np
import onnx
import onnx.parser
import yaml

PATIENCE_S = 60.0

VOCABULARY, POSITIONS = 10, 16
SLEEPER = """
import time
INPUTS = ((1, 0),)
def answer(question):
    time.sleep({seconds})
    return question[0][:, :1] + {mark}
"""
"""A program that takes `seconds`, an expression of `question`."""


def write_onnx(path: Path, graph: str, **weights: np.ndarray) -> Path:
    """A model from ONNX's text format."""
    model = onnx.parser.parse_model(f'<ir_version: 8, opset_import: ["" : 17]> {graph}')
    for name, values in weights.items():
        model.graph.initializer.append(onnx.numpy_helper.from_array(values, name))
    onnx.save(model, path)
    return path


def write_encoder(path: Path, inputs: tuple[str, str] = ('ids', 'mask')) -> Path:
    """Like a text encoder, it declares neither its vocabulary nor its longest input. `hidden` is
    `(10 * id + position) * mask`."""
    declared = ', '.join(f'int64[batch, length] {name}' for name in inputs)
    return write_onnx(
        path,
        f"""encoder ({declared}) => (float[batch, length] hidden) {{
            words = Gather(table, ids)
            length = Shape<start = 1>(ids)
            places = Slice(positions, zero, length)
            sum = Add(words, places)
            weights = Cast<to = 1>(mask)
            hidden = Mul(sum, weights)
        }}""",
        table=10 * np.arange(VOCABULARY, dtype=np.float32),
        positions=np.arange(POSITIONS, dtype=np.float32),
        zero=np.zeros(1, np.int64),
    )


def write_echo(path: Path) -> Path:
    """A model that returns its int64 input."""
    graph = 'echo (int64[rows, 1] number) => (int64[rows, 1] same) { same = Identity(number) }'
    return write_onnx(path, graph)


def write_ladder(folder: Path, name: str, *rungs: str | dict, **fields: object) -> Path:
    """A rung that is given as a file is named after it."""
    entries = [
        {'name': Path(one).stem, 'model': one} if isinstance(one, str) else one for one in rungs
    ]
    ladder = {'ladder': name, 'period_s': 5.0, 'deadline_s': 5.0, 'rungs': entries, **fields}
    path = folder / f'{name}.yaml'
    path.write_text(yaml.safe_dump(ladder), encoding='utf-8')
    return path
