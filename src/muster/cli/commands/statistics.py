# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster statistics`: what a model was trained on, so that strange questions can be told."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.terminal.output import echo, json_option, print_json
from muster.runtime.files.path_option import UserPath

FILE = UserPath(exists=True, dir_okay=False, path_type=Path)


@click.command()
@click.argument('questions', metavar='INPUTS', type=FILE)
@click.option(
    '--write',
    required=True,
    type=UserPath(dir_okay=False, path_type=Path),
    help='The .npz file to write. Name it as `trained_on` in the ladder file.',
)
@json_option
def statistics(questions: Path, write: Path, as_json: bool) -> None:
    """Summarise a model's training inputs, to detect out-of-distribution inputs.

    INPUTS is an .npy file with one training input per row, in the form that the model takes. If
    the model has several inputs, put them side by side in the row. A ladder that has these
    statistics stops using the model when its inputs differ too much from the training data.
    """
    import numpy as np

    from muster.core.types import ConfigurationError
    from muster.models.selection.training import Training
    from muster.models.serving.training_file import write_training

    try:
        rows = np.load(questions, allow_pickle=False)
        if not isinstance(rows, np.ndarray) or rows.dtype.kind not in 'fiu':
            raise ValueError('it has no array of numbers')
    except (OSError, ValueError, EOFError) as error:
        raise ConfigurationError(
            f'{questions} cannot be read: {error}; write it with numpy.save'
        ) from error
    training = Training.of(rows)
    write_training(write, training)
    if as_json:
        print_json({'file': write, 'questions': len(rows), 'values': training.mean.size})
    else:
        echo(f'{write}: {len(rows)} inputs of {training.mean.size} values')
