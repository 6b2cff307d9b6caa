# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Models as people have them: they take other numbers than 32-bit floats, or pictures of any size,
and programs answer with one array."""

from __future__ import annotations

from copy import deepcopy
from pathlib import Path

import numpy as np
import pytest

from muster.core.types import ConfigurationError
from muster.models.serving.messages import Load
from muster.models.serving.model import Model
from muster.models.serving.network import open_network

onnx = pytest.importorskip('onnx')


def write_cast(path: Path, kind: int) -> Path:
    """An ONNX model that turns what it takes into 32-bit floats."""
    take = onnx.helper.make_tensor_value_info('some', kind, ['rows', 2])
    give = onnx.helper.make_tensor_value_info('floats', onnx.TensorProto.FLOAT, ['rows', 2])
    node = onnx.helper.make_node('Cast', ['some'], ['floats'], to=onnx.TensorProto.FLOAT)
    graph = onnx.helper.make_graph([node], 'cast', [take], [give])
    opsets = [onnx.helper.make_opsetid('', 13)]
    onnx.save(onnx.helper.make_model(graph, opset_imports=opsets, ir_version=8), path)
    return path


@pytest.mark.parametrize('kind', ['INT64', 'UINT8', 'DOUBLE', 'FLOAT16', 'FLOAT'])
def test_questions_become_the_numbers_that_a_model_takes(tmp_path: Path, kind: str) -> None:
    network, inputs = open_network(
        write_cast(tmp_path / 'cast.onnx', getattr(onnx.TensorProto, kind))
    )
    assert inputs == ((0, 2),)
    (answer,) = network((np.array([[1.0, 2.0]], np.float32),))
    assert answer.tolist() == [[1.0, 2.0]]


def test_what_holds_a_network_can_be_copied(tmp_path: Path) -> None:
    """The simulator saves its robots so."""
    network, _ = open_network(write_cast(tmp_path / 'cast.onnx', onnx.TensorProto.FLOAT))
    assert deepcopy(network)((np.ones((1, 2), np.float32),))[0].tolist() == [[1.0, 1.0]]


def test_a_model_that_takes_words_is_refused(tmp_path: Path) -> None:
    path = write_cast(tmp_path / 'words.onnx', onnx.TensorProto.STRING)
    with pytest.raises(ConfigurationError, match=r'words.onnx takes tensor\(string\)'):
        open_network(path)


def test_a_program_may_answer_with_one_array(tmp_path: Path) -> None:
    path = tmp_path / 'same.py'
    path.write_text('INPUTS = [[1, 2]]\ndef answer(question): return question[0]', 'utf-8')
    network, inputs = open_network(path)
    (answer,) = network((np.ones((1, 2), np.float32),))
    assert (inputs, answer.shape) == (((1, 2),), (1, 2))


def test_a_model_that_takes_any_size_may_need_more_than_a_pixel(tmp_path: Path) -> None:
    path = tmp_path / 'halving.py'
    path.write_text(
        'INPUTS = ((1, 3, 0, 0),)\n'
        'def answer(question):\n'
        '    assert min(question[0].shape[2:]) >= 32\n'
        '    return question[0][:, :, ::32, ::32]\n',
        'utf-8',
    )
    assert Model(Load(path)).loaded().inputs == ((1, 3, 0, 0),)
