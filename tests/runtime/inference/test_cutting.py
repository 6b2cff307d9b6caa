# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real ONNX models in parts: what they answer together is what the whole answers."""

from __future__ import annotations

from itertools import combinations, pairwise
from pathlib import Path

import numpy as np
import onnx
import pytest
from onnx import helper, numpy_helper

from muster.core.types import ConfigurationError
from muster.models.selection.splitting.plans import Host, Plan, plans
from muster.models.selection.splitting.recipe import beside, read_recipe
from muster.models.selection.verdict import Values
from muster.models.serving.cutting import Cuttable
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.network import open_network
from muster.models.serving.split_files import write_parts

SIZES = (6, 40, 30, 5)
FLOAT = onnx.TensorProto.FLOAT


def write_model(path: Path) -> Path:
    """Three dense layers. What goes into the second is added to what comes out of it, so there it
    cannot be cut; the third keeps its weights transposed."""
    random = np.random.default_rng(0)
    weights = []

    def constant(name: str, *shape: int) -> str:
        values = random.normal(size=shape).astype(np.float32)
        weights.append(numpy_helper.from_array(values, name))
        return name

    first, second, third, last = SIZES
    nodes = [
        helper.make_node(
            'Gemm', ['x', constant('w1', first, second), constant('b1', second)], ['a']
        ),
        helper.make_node('Tanh', ['a'], ['b']),
        helper.make_node('MatMul', ['b', constant('w2', second, second)], ['c']),
        helper.make_node('Add', ['b', 'c'], ['d']),
        helper.make_node('MatMul', ['d', constant('w3', second, third)], ['e']),
        helper.make_node(
            'Gemm', ['e', constant('w4', last, third), constant('b4', last)], ['y'], transB=1
        ),
    ]
    ends = [
        helper.make_tensor_value_info(name, FLOAT, ['n', size])
        for name, size in (('x', first), ('y', last))
    ]
    graph = helper.make_graph(nodes, 'net', ends[:1], ends[1:], weights)
    opset = helper.make_opsetid('', 17)
    onnx.save(helper.make_model(graph, opset_imports=[opset], ir_version=8), path)
    return path


def answer(folder: Path, recipe: str, question: Values) -> Values:
    """Ask the parts, each as its ladder file names it."""
    values = question
    for turn in read_recipe(recipe):
        models = [read_ladder(folder / f'{name}.yaml')[1][0] for name in turn]
        (values,) = beside([open_network(model)[0]((values,)) for model in models])
    return values


@pytest.fixture
def model(tmp_path: Path) -> Path:
    return write_model(tmp_path / 'net.onnx')


def test_it_is_cut_only_where_nothing_passes_by(model: Path) -> None:
    cuttable = Cuttable(model)
    assert cuttable.joints == ('x', 'a', 'b', 'd', 'e', 'y')
    assert [part.has_columns for part in cuttable.measured()] == [True, False, False, True, True]
    assert cuttable.question_bytes == 4 * SIZES[0]


@pytest.mark.parametrize(
    'plan',
    [
        *(Plan('pipeline', 1.0, ('a', 'b'), (cut, 5)) for cut in range(1, 5)),
        Plan('pipeline', 1.0, ('a', 'b', 'c'), (2, 3, 5)),
        *(
            Plan('columns', 1.0, ('a', 'b', 'c'), ends)
            for ends in pairwise(range(6))
            if ends[0] in (0, 3, 4)
        ),
    ],
    ids=lambda plan: f'{plan.kind}_{plan.ends}',
)
def test_the_parts_answer_what_the_whole_does(model: Path, plan: Plan) -> None:
    recipe = write_parts(Cuttable(model), plan, 'net', model.parent)
    question = np.random.default_rng(1).normal(size=(7, SIZES[0])).astype(np.float32)
    (whole,) = open_network(model)[0]((question,))
    np.testing.assert_allclose(answer(model.parent, recipe, question), whole, rtol=1e-5, atol=1e-5)


def test_what_was_measured_makes_plans(model: Path) -> None:
    """One so small is best answered by the robot itself."""
    cuttable = Cuttable(model)
    hosts = [Host('r1'), Host('r2', way_s=0.002)]
    found = plans(cuttable.measured(), cuttable.question_bytes, hosts)
    assert found[0].kind == 'whole'


def write_encoder(path: Path) -> Path:
    """Embeds token ids, masks the result of each of two layers, and has two outputs."""
    random = np.random.default_rng(0)
    shapes = {'table': (50, 8), 'w1': (8, 8), 'w2': (8, 8), 'w3': (8, 2)}
    stored = [
        numpy_helper.from_array(random.normal(size=shape).astype(np.float32), name)
        for name, shape in shapes.items()
    ]
    stored.append(numpy_helper.from_array(np.array([2]), 'axes'))
    nodes = [
        helper.make_node('Cast', ['mask'], ['real'], to=FLOAT),
        helper.make_node('Unsqueeze', ['real', 'axes'], ['wide']),
        helper.make_node('Gather', ['table', 'ids'], ['a']),
        helper.make_node('MatMul', ['a', 'w1'], ['b']),
        helper.make_node('Mul', ['b', 'wide'], ['c']),
        helper.make_node('MatMul', ['c', 'w2'], ['d']),
        helper.make_node('Add', ['d', 'wide'], ['hidden']),
        helper.make_node('MatMul', ['hidden', 'w3'], ['scores']),
    ]
    inputs = [
        helper.make_tensor_value_info(name, onnx.TensorProto.INT64, ['n', 'length'])
        for name in ('ids', 'mask')
    ]
    outputs = [
        helper.make_tensor_value_info(name, FLOAT, ['n', 'length', size])
        for name, size in (('scores', 2), ('hidden', 8))
    ]
    graph = helper.make_graph(nodes, 'encoder', inputs, outputs, stored)
    opset = helper.make_opsetid('', 17)
    onnx.save(helper.make_model(graph, opset_imports=[opset], ir_version=8), path)
    return path


def test_inputs_that_later_parts_need_are_passed_through(tmp_path: Path) -> None:
    model = write_encoder(tmp_path / 'encoder.onnx')
    inputs = (np.array([[3, 49, 7], [1, 2, 0]]), np.array([[1, 1, 1], [1, 1, 0]]))
    cuttable = Cuttable(model, inputs)
    assert cuttable.cuts[1:-1] == (*((name, 'mask') for name in 'abcd'), ('hidden',))
    assert cuttable.measured()[0].sent_bytes == 6 * 8 * 4 + 6 * 8
    whole = open_network(model)[0](inputs)
    for ends in combinations(range(1, 6), 2):
        recipe = write_parts(cuttable, Plan('pipeline', 1.0, (), (*ends, 6)), 'part', tmp_path)
        values = inputs
        for (name,) in read_recipe(recipe):
            values = open_network(tmp_path / f'{name}.onnx')[0](values)
        for own, expected in zip(values, whole, strict=True):
            np.testing.assert_allclose(own, expected, rtol=1e-5, atol=1e-5)


def test_an_example_that_the_model_cannot_take_is_refused(tmp_path: Path) -> None:
    with pytest.raises(ConfigurationError, match='fails on inputs of the shapes'):
        Cuttable(write_encoder(tmp_path / 'encoder.onnx'), [np.array([[50]]), np.array([[1]])])


def test_models_that_cannot_be_cut_are_refused_with_the_reason(model: Path) -> None:
    model.write_bytes(b'no model')
    with pytest.raises(ConfigurationError, match='is no ONNX model'):
        Cuttable(model)
    with pytest.raises(ConfigurationError, match='has 8-bit layers'):
        Cuttable(Path('sim/muster_sim/models/g1_walk_int8.onnx'))
