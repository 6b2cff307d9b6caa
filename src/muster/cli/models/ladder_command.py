# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model ladder`: builds a ladder from one ONNX model and sample inputs."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from muster.cli.arguments.quantities import Duration
from muster.cli.models.options import max_samples_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.runtime.files.path_option import UserPath

MODEL_FILE = UserPath(exists=True, dir_okay=False, path_type=Path)


def _pairs(ctx: click.Context, param: click.Parameter, given: tuple[str, ...]) -> dict[str, str]:
    pairs = {name: value for name, _, value in (one.partition('=') for one in given)}
    if not (all(pairs) and all(pairs.values())):
        raise click.BadParameter(f'write it as {param.metavar}')
    return pairs


@click.command()
@click.argument('model', type=UserPath(exists=True, path_type=Path))
@click.option(
    '--samples',
    type=UserPath(exists=True, path_type=Path),
    metavar='DATA',
    help='Real inputs: a folder of photographs, a .npy file, a .npz file by input name, or a '
    'folder of those.',
)
@click.option(
    '--labels',
    type=MODEL_FILE,
    help="What the photographs show, in COCO's JSON format. Default: what the full rung finds.",
)
@click.option(
    '--size',
    metavar='WIDTHxHEIGHT',
    help="Resolution of the full rung. Default: the export's, or 640x480 if it takes any.",
)
@click.option(
    '--decoder',
    help="classes, detr, rt_detr, yolo, none, or FILE.py:FUNCTION. Default: the export's.",
)
@click.option(
    '--class-names',
    type=MODEL_FILE,
    help="A text file with the name of one class in each line. Default: the export's.",
)
@click.option(
    '--preprocess',
    multiple=True,
    metavar='KEY=VALUE',
    callback=_pairs,
    help="Set a key of the ladder's preprocess, such as channels=bgr. May be repeated.",
)
@click.option('--camera', metavar='TOPIC', help='Have the inference node feed it from this topic.')
@click.option(
    '--neighbours',
    multiple=True,
    metavar='LABEL',
    help='A class that the robot keeps away from, and on which rungs are judged. May be repeated.',
)
@click.option(
    '--min-recall',
    type=click.FloatRange(0.0, 1.0),
    help='A rung that finds a smaller share of the objects counts as blind, and is dropped.',
)
@click.option(
    '--min-score',
    type=click.FloatRange(0.0, 1.0),
    help='Drop detections with a lower score. Default: 0.7 for detr, 0.25 for yolo, 0.1 for '
    'classes, else 0.5.',
)
@click.option(
    '--smaller',
    multiple=True,
    type=MODEL_FILE,
    help='Your own smaller model with the same inputs. May be repeated.',
)
@click.option(
    '--prune', 'prunes', is_flag=True, help='Train a rung with fewer neurons in each layer.'
)
@click.option('--distil', 'distils', is_flag=True, help='Train a small, new network as a rung.')
@click.option(
    '--robot',
    metavar='MODEL',
    help='A robot model that walks by this policy: train and judge the rungs in the simulator. '
    'Then --samples is optional.',
)
@click.option(
    '--rounds',
    default=20,
    show_default=True,
    type=click.IntRange(1, 1000),
    help='Rounds of training for each of --prune and --distil.',
)
@click.option(
    '--metric',
    default='agreement',
    show_default=True,
    help='Quality: agreement, cosine, top1, accuracy, or your own FILE.py:FUNCTION.',
)
@click.option(
    '--compare',
    multiple=True,
    metavar='OUTPUT=MEASURE',
    callback=_pairs,
    help='How agreement measures an output: channels, actions, detections, classes, pooled, '
    'ignore, or your own FILE.py:FUNCTION. May be repeated.',
)
@click.option(
    '--state',
    multiple=True,
    metavar='INPUT=OUTPUT',
    callback=_pairs,
    help='A state input of a recurrent model, and the output that feeds it. May be repeated.',
)
@click.option(
    '--symmetric', 'is_symmetric', is_flag=True, help='Make the static int8 rung for TensorRT.'
)
@click.option(
    '--min-quality',
    'least_quality',
    type=float,
    help="Drop rungs below this. Default for built-in metrics: half the full model's quality.",
)
@click.option(
    '--deadline',
    'deadline_s',
    type=Duration(min=0.0, min_open=True),
    help="Time allowed per request. Default: three times the full model's slowest sample, or "
    'twice its median photograph.',
)
@click.option(
    '--period',
    'period_s',
    type=Duration(min=0.0, min_open=True),
    help='Time between requests. Default: the deadline.',
)
@max_samples_option
@click.option('--name', help="Name of the ladder. Default: that of the model's file or folder.")
@click.option(
    '--out',
    'folder',
    type=UserPath(file_okay=False, path_type=Path),
    help='Folder to write. Default: NAME_ladder.',
)
@click.option('--force', 'may_overwrite', is_flag=True, help='Replace files in that folder.')
@json_option
def ladder(as_json: bool, **options: Any) -> None:
    """Build a ladder from MODEL: an ONNX file, or an exported Hugging Face folder.

    Tries int8, pruned and distilled rungs, and with photographs lower resolutions and frame rates.
    Measures latency, memory and quality on this computer, drops rungs that gain nothing, and
    writes a folder with the models, the ladder file, a table and a plot.
    """
    from rich.table import Table
    from rich.text import Text

    from muster.models.building.builder import BuildOptions, build_ladder
    from muster.models.building.report import table

    if as_json:
        print_json(build_ladder(BuildOptions(**options)))
        return
    built = build_ladder(BuildOptions(**options), lambda step: echo(f'{step} ...', err=True))
    headings, *rows = table(built.candidates, built.metric)
    shown = Table()
    for heading in headings:
        shown.add_column(Text(heading), overflow='fold')
    for row in rows:
        shown.add_row(*map(Text, row))
    print_rich(shown)
    echo(f'Wrote {built.ladder} (deadline {built.deadline_s:g} s), {built.table} and {built.plot}')
