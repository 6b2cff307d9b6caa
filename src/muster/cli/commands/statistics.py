# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster statistics`: what a model was trained on, so that strange questions can be told."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.terminal.output import echo, json_option, print_json

FILE = click.Path(exists=True, dir_okay=False, path_type=Path)


@click.command()
@click.argument('questions', type=FILE)
@click.option(
    '--write',
    required=True,
    type=click.Path(dir_okay=False, path_type=Path),
    help='The file for `trained_on` in a ladder file; .npz.',
)
@json_option
def statistics(questions: Path, write: Path, as_json: bool) -> None:
    """Sum up the QUESTIONS that a model was trained on.

    QUESTIONS is an .npy file with one row for each, as the model takes them; several inputs side
    by side. With the statistics, its answers to questions unlike these are not used.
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
        echo(f'{write}: {len(rows)} questions of {training.mean.size} values')
