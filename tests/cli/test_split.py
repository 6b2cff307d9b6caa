# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster split` says what pays, and writes what was asked for."""

from __future__ import annotations

import json
from pathlib import Path

import numpy as np
import onnx
from click.testing import CliRunner
from onnx import helper, numpy_helper

from muster.cli.main import cli

SIZE = 8


def write_model(folder: Path) -> Path:
    """Two layers of 256 bytes each."""
    weights = np.ones((SIZE, SIZE), np.float32)
    ends = [
        helper.make_tensor_value_info(name, onnx.TensorProto.FLOAT, ['n', SIZE]) for name in 'xz'
    ]
    nodes = [helper.make_node('MatMul', [x, f'w{x}'], [y]) for x, y in ('xy', 'yz')]
    stored = [numpy_helper.from_array(weights, name) for name in ('wx', 'wy')]
    graph = helper.make_graph(nodes, 'net', ends[:1], ends[1:], stored)
    opset = helper.make_opsetid('', 17)
    onnx.save(helper.make_model(graph, opset_imports=[opset], ir_version=8), folder / 'net.onnx')
    return folder / 'net.onnx'


def test_a_small_model_is_best_left_whole(tmp_path: Path) -> None:
    model = write_model(tmp_path)
    result = CliRunner().invoke(cli, ['split', str(model), '--json'])
    assert result.exit_code == 0, result.output
    assert json.loads(result.output)['plans'][0]['kind'] == 'whole'
    assert list(tmp_path.iterdir()) == [model]


def test_parts_are_written_with_ladder_files(tmp_path: Path) -> None:
    arguments = ['split', str(write_model(tmp_path)), '--room-mb', '0.0003', '--write', 'pipeline']
    result = CliRunner().invoke(cli, arguments)
    assert result.output.splitlines()[-1] == 'The parts are written. Request them as: net_1|net_2'
    assert 'do not split it' not in result.output
    names = {path.name for path in tmp_path.iterdir()}
    assert names == {'net.onnx', 'net_1.onnx', 'net_1.yaml', 'net_2.onnx', 'net_2.yaml'}


def test_what_cannot_be_done_is_said(tmp_path: Path) -> None:
    model = str(write_model(tmp_path))
    result = CliRunner().invoke(cli, ['split', model, '--room-mb', '0.0001'])
    assert (result.exit_code, result.output) == (
        2,
        'muster: 2 robots with room for 0.0001 MB each have none for net.onnx; try more robots\n',
    )
    Path(model).write_bytes(b'no model')
    result = CliRunner().invoke(cli, ['split', model])
    assert result.exit_code == 2
    assert 'is no ONNX model' in result.output
