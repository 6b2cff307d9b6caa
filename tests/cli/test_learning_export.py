# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster learning export` puts trained weights into an ONNX model."""

import numpy as np
import onnx
from click.testing import CliRunner

from muster.cli.commands.learning import learning
from muster.core.types import ConfigurationError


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
