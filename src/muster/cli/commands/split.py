# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster split`: does it pay to have several robots answer with one model?"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

import click

from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from rich.table import Table

    from muster.models.selection.splitting.plans import Plan
    from muster.models.selection.verdict import Values

WORDS = {
    'whole': 'do not split it',
    'questions': 'each robot serves some requests',
    'pipeline': 'each robot has some layers',
    'columns': 'each robot has some columns of a layer',
}


@click.command()
@click.argument('model', type=UserPath(exists=True, dir_okay=False, path_type=Path))
@click.option(
    '--robots',
    default=2,
    type=click.IntRange(2, 5),
    show_default=True,
    help='Number of robots that could share the work.',
)
@click.option(
    '--questions',
    default=1,
    type=click.IntRange(1, 1000),
    show_default=True,
    help='Number of requests that arrive together.',
)
@click.option(
    '--way-ms',
    default=2.0,
    type=click.FloatRange(0),
    show_default=True,
    help='One-way delay between two robots, in ms: half of the time that ping reports.',
)
@click.option(
    '--mbit-s',
    default=100.0,
    type=click.FloatRange(0, min_open=True),
    show_default=True,
    help='Bandwidth between two robots, in Mbit/s, as iperf3 reports it.',
)
@click.option(
    '--room-mb',
    type=click.FloatRange(0, min_open=True),
    help='Memory for weights on each robot, in MB. Unlimited by default.',
)
@click.option(
    '--write',
    type=click.Choice(['pipeline', 'columns']),
    help='Write the best split of this kind beside the model, with a ladder file for each part.',
)
@click.option(
    '--samples',
    type=UserPath(exists=True, path_type=Path),
    metavar='DATA',
    help='Time the first of these inputs (.npy, .npz or a folder). Default: dynamic axes of 64.',
)
@json_option
def split(
    model: Path,
    robots: int,
    questions: int,
    way_ms: float,
    mbit_s: float,
    room_mb: float | None,
    write: str | None,
    as_json: bool,
    samples: Path | None = None,
) -> None:
    """Predict whether splitting an ONNX MODEL over several robots makes it faster.

    Each layer is timed on this computer, and the robots are assumed to be equally fast. The
    command needs the Python package onnx.
    """
    from muster.core.types import ConfigurationError
    from muster.models.selection.splitting.plans import Host, plans
    from muster.models.serving.cutting import Cuttable
    from muster.models.serving.split_files import write_parts

    room_bytes = 1e6 * room_mb if room_mb is not None else float('inf')
    others = (
        Host(f'r{n}', 1.0, way_ms / 1e3, mbit_s * 1e6 / 8, room_bytes)
        for n in range(2, robots + 1)
    )
    cuttable = Cuttable(model, _example(model, samples) if samples else None)
    found = plans(
        cuttable.measured(),
        cuttable.question_bytes,
        [Host('r1', room_bytes=room_bytes), *others],
        questions,
    )
    if not found:
        raise ConfigurationError(
            f'{robots} robots with room for {room_mb:g} MB each have none for {model.name}; try '
            'more robots'
        )
    best = {plan.kind: plan for plan in reversed(found)}
    shown = sorted(best.values(), key=lambda plan: plan.takes_s)
    recipe = ''
    if write is not None:
        if write not in best:
            raise ConfigurationError(f'{model.name} cannot be split in this way: {WORDS[write]}')
        recipe = write_parts(cuttable, best[write], model.stem, model.parent)
    if as_json:
        print_json({'plans': shown, 'recipe': recipe})
        return
    print_rich(_table(shown))
    if recipe:
        echo(f'The parts are written. Request them as: {recipe}')


def _example(model: Path, samples: Path) -> list[Values]:
    from muster.models.building.onnx_files import read_inputs
    from muster.models.building.samples import read_samples

    inputs = read_inputs(model)
    (sample,) = read_samples(samples, inputs, most=1)
    return [sample[one.name] for one in inputs]


def _table(shown: list[Plan]) -> Table:
    from rich.table import Table

    table = Table('strategy', 'robots', 'latency', 'speed-up')
    whole_s = next((plan.takes_s for plan in shown if plan.kind == 'whole'), None)
    for plan in shown:
        table.add_row(
            WORDS[plan.kind],
            ' '.join(plan.robots),
            f'{1e3 * plan.takes_s:.3g} ms',
            f'{whole_s / plan.takes_s:.2f}' if whole_s else 'does not fit on one',
        )
    return table
