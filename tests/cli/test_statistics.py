# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster statistics` sums up what a model was trained on."""

from __future__ import annotations

from pathlib import Path

import numpy as np
from click.testing import CliRunner

from muster.cli.main import cli
from muster.models.serving.training_file import read_training


def test_statistics_are_written_for_a_ladder_file(tmp_path: Path) -> None:
    questions = np.random.default_rng(0).normal(size=(500, 3))
    np.save(tmp_path / 'seen.npy', questions)
    target = tmp_path / 'known.npz'
    arguments = ['statistics', str(tmp_path / 'seen.npy'), '--write', str(target)]
    result = CliRunner().invoke(cli, arguments)
    assert result.output == f'{target}: 500 inputs of 3 values\n'
    training = read_training(target)
    assert training.strangest((questions,)) is None
    assert training.strangest((np.array([[0.0, 9.0, 0.0]]),)) == 1


def test_what_is_no_array_is_refused(tmp_path: Path) -> None:
    file = tmp_path / 'seen.npy'
    arguments = ['statistics', str(file), '--write', str(tmp_path / 'known.npz')]
    for content in (b'', b'no array'):
        file.write_bytes(content)
        result = CliRunner().invoke(cli, arguments)
        assert result.exit_code != 0
        assert 'write it with numpy.save' in result.output
    assert not (tmp_path / 'known.npz').exists()
