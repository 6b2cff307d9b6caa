# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A version carries a model's external weights, wherever the model keeps them."""

import hashlib
import shutil
import sys

import numpy as np
import onnx
import onnx.parser
import pytest
from onnx import helper, numpy_helper
from tiny_models import write_ladder

from muster.core.model_versions import LADDER_FILE
from muster.core.types import ConfigurationError
from muster.models.rollout.package import make_package
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.network import open_network

X = np.ones(2, np.float32)
TEXT = """
<ir_version: 8, opset_import: ["" : 17, "own" : 1]>
net (float[2] x) => (float[2] y) {
    yes = Constant<value = bool {1}>()
    constant = Constant<value = float[2] {0, 0}>()
    branch = If(yes) <
        then_branch = first () => (float[2] a) { a = Mul(x, nested) },
        else_branch = second () => (float[2] b) { b = Neg(x) }
    >
    called = own.scale(x)
    y = Sum(top, constant, branch, called, sparse)
}
<domain: "own", opset_import: ["" : 17]>
scale (x) => (y) {
    factor = Constant<value = float[2] {0, 0}>()
    y = Mul(x, factor)
}
"""


def write_model(folder, location='weights.data', factor=1.0):
    """Its output for `X` is 11111 times the factor, one digit from each place for a tensor."""
    (folder / location).parent.mkdir(parents=True, exist_ok=True)
    stored = bytearray()

    def external(name, value):
        tensor = numpy_helper.from_array(np.full(2, factor * value, np.float32), name)
        onnx.external_data_helper.set_external_data(tensor, location, len(stored), 8)
        stored.extend(tensor.raw_data)
        tensor.ClearField('raw_data')
        return tensor

    model = onnx.parser.parse_model(TEXT)
    graph, indices = model.graph, numpy_helper.from_array(np.arange(2))
    graph.initializer.append(external('top', 1))
    graph.node[1].attribute[0].t.CopyFrom(external('', 10))
    graph.node[2].attribute[0].g.initializer.append(external('nested', 100))
    model.functions[0].node[0].attribute[0].t.CopyFrom(external('', 1000))
    graph.sparse_initializer.append(
        helper.make_sparse_tensor(external('sparse', 10000), indices, [2])
    )
    (folder / location).write_bytes(stored)
    (folder / 'net.onnx').write_bytes(model.SerializeToString())
    return folder / 'net.onnx'


def delivered(ladder_file, tmp_path):
    """What each rung computes from the version's files alone."""
    package, robot = make_package(ladder_file, tmp_path), tmp_path / 'robot'
    robot.mkdir()
    for file in package.version.files:
        (robot / file.name).write_bytes(package.read(file.sha256, 0, file.size))
    shutil.rmtree(ladder_file.parent)
    ladder, models = read_ladder(robot / LADDER_FILE)
    rungs = zip(models, ladder.rungs, strict=True)
    return [open_network(path, rung.sha256)[0]([X])[0][0] for path, rung in rungs]


@pytest.mark.parametrize('location', ['w.data', 'sub/größe 1.bin', 'w' * 200, LADDER_FILE])
def test_weights_travel_from_subgraphs_functions_constants_and_sparse_tensors(tmp_path, location):
    model = write_model(tmp_path / 'new', location)
    rung = {'name': 'a', 'model': 'net.onnx'}
    rung['sha256'] = hashlib.sha256(model.read_bytes()).hexdigest()
    assert delivered(write_ladder(model.parent, 'sum', rung), tmp_path) == [11111]


def test_rungs_may_give_their_files_the_same_names(tmp_path):
    for name, factor in (('a', 1.0), ('b', 2.0)):
        write_model(tmp_path / 'new' / name, factor=factor)
    rungs = [{'name': name, 'model': f'{name}/net.onnx'} for name in 'ab']
    assert delivered(write_ladder(tmp_path / 'new', 'sum', *rungs), tmp_path) == [11111, 22222]


def test_the_version_changes_with_the_weights_and_only_then(tmp_path):
    ids = []
    for factor in (1.0, 1.0, 2.0):
        write_model(tmp_path, factor=factor)
        ids.append(make_package(write_ladder(tmp_path, 'sum', 'net.onnx'), tmp_path).version.id)
    assert ids[0] == ids[1] != ids[2]


@pytest.mark.parametrize('fault', ['missing', 'short', 'outside', 'absolute'])
def test_weights_that_are_not_whole_within_the_models_folder_are_refused(tmp_path, fault):
    location = {'outside': '../private', 'absolute': str(tmp_path / 'private')}.get(fault, 'w')
    (tmp_path / 'new').mkdir()
    folder = write_model(tmp_path / 'new', location).parent
    if fault == 'missing':
        (folder / 'w').unlink()
    if fault == 'short':
        (folder / 'w').write_bytes((folder / 'w').read_bytes()[:-4])
    with pytest.raises(ConfigurationError, match=r'external weights of .*net\.onnx'):
        make_package(write_ladder(folder, 'sum', 'net.onnx'), tmp_path)


def test_a_missing_onnx_package_is_named(tmp_path, monkeypatch):
    write_model(tmp_path)
    monkeypatch.delitem(sys.modules, 'muster.models.serving.onnx_weights', raising=False)
    monkeypatch.setitem(sys.modules, 'onnx', None)
    with pytest.raises(ConfigurationError, match='pip install onnx'):
        make_package(write_ladder(tmp_path, 'sum', 'net.onnx'), tmp_path)
