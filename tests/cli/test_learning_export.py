# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Trained weights go into an ONNX model, and into the rungs of a ladder."""

import numpy as np
import onnx
import pytest
import yaml
from click.testing import CliRunner

from muster.cli.commands.learning import learning
from muster.core.types import ConfigurationError
from muster.models.building.trained_weights import rungs_to_train, trained_ladder
from muster.models.serving.ladder_file import read_ladder


def test_weights_replace_the_named_tensor_and_are_never_guessed(tmp_path):
    tensors = [onnx.numpy_helper.from_array(np.zeros(2, np.float32), name) for name in 'ab']
    paths = weights, model, out = [tmp_path / name for name in ('w.npz', 'm.onnx', 'new.onnx')]
    onnx.save(onnx.helper.make_model(onnx.helper.make_graph([], 'g', [], [], tensors)), model)
    np.savez(weights, np.array([1.0, 2.0]))
    words = ['export', *map(str, paths[:2]), '--out', str(out)]
    assert isinstance(CliRunner().invoke(learning, words).exception, ConfigurationError)
    assert not out.exists()
    assert CliRunner().invoke(learning, [*words, '--tensor', 'b']).exit_code == 0
    found = [onnx.numpy_helper.to_array(one).tolist() for one in onnx.load(out).graph.initializer]
    assert found == [[0, 0], [1, 2]]
    np.savez(weights, np.array([1.0, 2.0]), np.array([3.0, 4.0]))
    assert CliRunner().invoke(learning, words).exit_code == 0, 'all tensors, in their order'
    found = [onnx.numpy_helper.to_array(one).tolist() for one in onnx.load(out).graph.initializer]
    assert found == [[1, 2], [3, 4]]
    weights.write_text('no archive')
    assert isinstance(CliRunner().invoke(learning, words).exception, ConfigurationError)


def write_ladder(folder, **models):
    """Each model has one tensor of two zeros."""
    tensor = onnx.numpy_helper.from_array(np.zeros(2, np.float32), 'w')
    model = onnx.helper.make_model(onnx.helper.make_graph([], 'g', [], [], [tensor]))
    for name in models.values():
        (folder / name).parent.mkdir(exist_ok=True)
        onnx.save(model, folder / name)
    rungs = [{'name': rung, 'model': name} for rung, name in models.items()]
    ladder = {'ladder': 'grip', 'period_s': 1.0, 'deadline_s': 1.0, 'rungs': rungs}
    (folder / 'grip.yaml').write_text(yaml.safe_dump(ladder))
    return folder / 'grip.yaml'


@pytest.mark.parametrize(
    ('second', 'named', 'expected'),
    [
        ('m.onnx', [], [1, 1]),
        ('m.onnx', ['full'], [1, 0]),
        ('small/m.onnx', ['low'], [0, 1]),
        ('small/m.onnx', ['low', 'full'], [1, 1]),
    ],
)
def test_the_chosen_rungs_get_the_weights(tmp_path, second, named, expected):
    ladder, weights = write_ladder(tmp_path, full='m.onnx', low=second), tmp_path / 'w.npz'
    np.savez(weights, np.ones(2))
    copy, _ = trained_ladder(weights, ladder, tmp_path, rungs_to_train(ladder, named))
    for file, values in ((copy, expected), (ladder, [0, 0])):
        tensors = (onnx.load(one).graph.initializer[0] for one in read_ladder(file)[1])
        assert [onnx.numpy_helper.to_array(one)[0] for one in tensors] == values


@pytest.mark.parametrize('named', [[], ['ful']])
def test_a_ladder_is_not_updated_in_part_unasked(tmp_path, named):
    ladder = write_ladder(tmp_path, full='m.onnx', low='int8.onnx')
    with pytest.raises(ConfigurationError, match='--rung'):
        rungs_to_train(ladder, named)
