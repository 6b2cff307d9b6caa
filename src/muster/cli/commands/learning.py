# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster learning`: show and steer what the team learns from its work."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.extensions.learning.rules.status import Learning

SHOWN_ERRORS = 10


@click.group()
def learning() -> None:
    """Show, freeze or reset the durations and energy that the team has learned."""


@learning.command()
@url_option
@json_option
def status(as_json: bool) -> None:
    """Compare the team file's values with the learned ones, and show their errors."""
    import msgspec

    with connect() as team:
        learned = team.models().learning
    if as_json:
        print_json({'learning': msgspec.to_builtins(learned)})
    elif learned is None:
        echo('the team does not learn: a robot has `learning: false`')
    else:
        _show(learned)


def _show(learned: Learning) -> None:
    from rich.table import Table
    from rich.text import Text

    echo(f'version {learned.version}{", frozen" if learned.is_frozen else ""}')
    values = Table('robot', 'quantity', 'stated', 'learned', box=None)
    for one in learned.values:
        amounts = (f'{amount:.4g} {one.unit}' for amount in (one.stated, one.learned))
        values.add_row(*map(Text, (one.robot or 'all', one.quantity, *amounts)))
    errors = Table('version', 'error of stated durations', 'error of learned durations', box=None)
    for sample in learned.errors[-SHOWN_ERRORS:]:
        errors.add_row(str(sample.version), f'{sample.stated:.1%}', f'{sample.learned:.1%}')
    print_rich(values, *([errors] if learned.errors else []))


_FILE = UserPath(exists=True, dir_okay=False, path_type=Path)


@learning.command()
@click.argument('weights', type=_FILE)
@click.argument('model', type=_FILE)
@click.option(
    '--out',
    required=True,
    type=UserPath(dir_okay=False, path_type=Path),
    help='The new ONNX file.',
)
@click.option('--tensor', multiple=True, help='The tensor that each array replaces, in order.')
@json_option
def export(weights: Path, model: Path, out: Path, tensor: tuple[str, ...], as_json: bool) -> None:
    """Put WEIGHTS that the team has trained into a copy of an ONNX MODEL.

    WEIGHTS is DATA/ROBOT/learning/NAME.npz of any robot. Without --tensor, arrays are matched to
    tensors by their shapes.
    """
    try:
        from muster.models.building.trained_weights import put_weights
    except ModuleNotFoundError as error:
        raise click.ClickException(f'{error.name} is missing: pip install onnx') from error
    replaced = put_weights(weights, model, out, tensor)
    if as_json:
        print_json({'out': str(out), 'tensors': replaced})
    else:
        echo(f'{out} has new {", ".join(replaced)}')
