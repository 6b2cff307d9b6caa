# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Built rungs keep a detector's scores, and recurrent models are measured over a sequence."""

import json

import numpy as np
import onnx
import pytest
from click.testing import CliRunner
from onnx import numpy_helper
from tiny_models import write_onnx

from muster.cli.main import cli
from muster.models.building.quantise import Quantiser
from muster.models.serving.network import open_network
from muster.models.serving.respondent import Respondent

DETECTOR = """detector (float[1, 3, 16, 16] images) => (float[1, 6, 16, 16] output0) {
    a = Conv<pads=[1, 1, 1, 1]>(images, first)
    features = Relu(a)
    b = Conv(features, to_boxes)
    c = Sigmoid(b)
    boxes = Mul(c, pixels)
    d = Conv(features, to_scores)
    e = Sigmoid(d)
    scores = Mul(e, sight)
    output0 = Concat<axis=1>(boxes, scores)
}"""
GAIT = """gait (float[1, 8] obs, float[1, 16] h) => (float[1, 4] actions, float[1, 16] h_next) {
    a = MatMul(obs, inner)
    b = MatMul(h, loop)
    c = Add(a, b)
    h_next = Tanh(c)
    actions = MatMul(h_next, outer)
}"""
IMAGES = np.random.default_rng(1).random((20, 3, 16, 16), 'f4')


def weights(*shape):
    return (np.random.default_rng(shape).normal(size=shape) / np.prod(shape[1:]) ** 0.5).astype(
        'f4'
    )


def write_detector(path, sight=1.0):
    write_onnx(
        path,
        DETECTOR,
        first=weights(32, 3, 3, 3),
        to_boxes=4 * weights(4, 32, 1, 1),
        to_scores=4 * weights(2, 32, 1, 1),
        pixels=np.float32([640]),
        sight=np.float32([sight]),
    )
    return path


def build(folder, model, *options):
    words = ['model', 'ladder', model, '--out', folder / 'out', '--deadline', '5', '--json']
    result = CliRunner().invoke(cli, [str(one) for one in (*words, *options)])
    assert result.exit_code == 0, result.output
    return {one['name']: one for one in json.loads(result.stdout)['candidates']}


@pytest.mark.parametrize('is_symmetric', [False, True])
def test_static_quantisation_keeps_the_scores_beside_the_boxes(tmp_path, is_symmetric):
    full, small = write_detector(tmp_path / 'full.onnx'), tmp_path / 'int8.onnx'
    samples = [{'images': one[None]} for one in IMAGES]
    Quantiser(full, tmp_path / 'scratch.onnx').static(small, samples, is_symmetric)
    before, after = (open_network(one)[0]([IMAGES[:1]])[0][:, 4:] for one in (full, small))
    assert before.max() > 0.5
    assert 0.0 < np.abs(after - before).max() < 0.1
    stored = onnx.load(small).graph.initializer
    zeros = [numpy_helper.to_array(one) for one in stored if one.name.endswith('zero_point')]
    assert zeros
    assert all(one.dtype == np.int8 and not one.any() for one in zeros) == is_symmetric


@pytest.mark.slow
def test_a_blind_model_is_dropped_with_an_example(tmp_path):
    np.save(tmp_path / 'images.npy', IMAGES)
    full, blind = write_detector(tmp_path / 'a.onnx'), write_detector(tmp_path / 'blind.onnx', 0)
    options = '--samples', tmp_path / 'images.npy', '--smaller', blind, '--symmetric'
    found = build(tmp_path, full, *options)
    assert found['blind']['quality'] < 0.1
    assert 'output0' in found['blind']['dropped']
    assert found['int8_static']['quality'] > 0.9
    assert not found['int8_static']['dropped']


@pytest.mark.slow
def test_a_recurrent_model_becomes_a_ladder_that_carries_its_state(tmp_path):
    layers = {'inner': weights(8, 16), 'loop': 0.5 * weights(16, 16), 'outer': weights(16, 4)}
    write_onnx(tmp_path / 'gait.onnx', GAIT, **layers)
    write_onnx(tmp_path / 'forgets.onnx', GAIT, **layers | {'loop': 0 * layers['loop']})
    np.save(tmp_path / 'walk.npy', 0.3 * np.random.default_rng(0).normal(size=(100, 8)))
    options = '--samples', tmp_path / 'walk.npy', '--smaller', tmp_path / 'forgets.onnx'
    found = build(tmp_path, tmp_path / 'gait.onnx', *options, '--state', 'h=h_next')
    assert found['forgets']['quality'] < 0.75 < 0.9 < found['int8_static']['quality']
    with Respondent(tmp_path / 'out/gait.yaml') as gait:
        first, second = (gait.ask(np.ones(8)).outputs['actions'].copy() for _ in range(2))
    assert not np.allclose(first, second)
