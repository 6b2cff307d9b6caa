# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A model looks after its own weights."""

from __future__ import annotations

from pathlib import Path

import numpy as np
import onnx.parser
import pytest

from muster.models.serving.messages import Load
from muster.models.serving.model import RELOADED, SCALES, Model
from muster.models.serving.network import open_network


def test_a_changed_weight_is_noticed_though_only_rare_questions_show_it(tmp_path: Path) -> None:
    """Its neuron is silent for all questions below 100."""
    path, one = tmp_path / 'threshold.npz', np.ones((1, 1), np.float32)
    np.savez(path, weight_0=one, bias_0=-100 * one[0], weight_1=one, bias_1=one[0])
    model = Model(Load(path))
    assert model.is_intact()
    model._network._layers[0][0][:] = 2.0
    assert model.answer((one,)).values[0] == 0.0
    assert not model.is_intact()


def write(path: Path, weights: str, layers: str) -> Path:
    """An ONNX model from `x` to `y`, a number each."""
    head = '<ir_version: 8, opset_import: ["" : 17]> model (float[1, 1] x) => (float[1, 1] y)'
    onnx.save(onnx.parser.parse_model(f'{head} <{weights}> {{ {layers} }}'), path)
    return path


def test_a_weight_of_onnx_runtime_is_noticed_that_only_negative_numbers_show(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr('muster.models.serving.model.RECHECK_S', 0.0)
    layers = 'z = Mul(x, w) y = Relu(z)'
    model = Model(Load(write(tmp_path / 'sound.onnx', 'float w = {-1}', layers)))
    model._network, _ = open_network(write(tmp_path / 'wrong.onnx', 'float w = {-9}', layers))
    question = (np.full((1, 1), -1.0, np.float32),)
    assert model.answer(question).values[0] == 9.0
    for _ in SCALES:
        model.look_after()
    assert model.answer(question).trouble == RELOADED
    assert model.answer(question).values[0] == 1.0


@pytest.mark.parametrize(
    'layers', ['i = Cast<to = 7>(x) y = Gather(w, i)', 'z = RandomNormalLike(x) y = Mul(z, w)']
)
def test_a_model_that_refuses_some_probes_or_throws_dice_is_not_doubted(
    layers: str, tmp_path: Path
) -> None:
    assert Model(Load(write(tmp_path / 'model.onnx', 'float[1] w = {2}', layers))).is_intact()


def test_a_bound_model_computes_in_place_until_it_is_loaded_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr('muster.models.serving.model.RECHECK_S', 0.0)
    model = Model(Load(write(tmp_path / 'sound.onnx', 'float w = {2}', 'y = Mul(x, w)')))
    model._network, _ = open_network(
        write(tmp_path / 'bad.onnx', 'float w = {9}', 'y = Mul(x, w)')
    )
    x, y = np.ones((2, 1, 1), np.float32)
    model.bind([x], [y])
    x[:] = 3.0
    assert (model.answer_in_place(), y.item()) == (True, 27.0)
    model.look_after()
    assert not model.answer_in_place()
    assert model.answer([x]).trouble == RELOADED
