# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model rollout`, and the commands that show and steer a roll-out."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click
import msgspec

from muster.cli.arguments.quantities import Duration
from muster.cli.client.connection import connect, url_option, uses_ros
from muster.cli.client.order import order_options
from muster.cli.models.options import max_samples_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.core.model_versions import Gates
from muster.runtime.files.path_option import UserPath
from muster.runtime.preparation import prepare_at_first_use

if TYPE_CHECKING:
    from muster.core.services.rollout.types.orders import LadderStatus

_COUNT, _AMOUNT = click.IntRange(min=0, max=10**9), click.FloatRange(min=0)
_FILE = UserPath(exists=True, dir_okay=False, path_type=Path)
GATE_OPTIONS = {
    'min_calls': (_COUNT, 'Requests that the new version must serve in a stage.'),
    'max_slowdown': (
        _AMOUNT,
        "Gate: largest ratio of the new version's median latency to the old one's.",
    ),
    'max_missed': (_AMOUNT, "Gate: share of missed deadlines beyond the old version's."),
    'max_bad_outputs': (_COUNT, "Gate: rejected outputs beyond the old version's."),
    'max_disagreement': (_AMOUNT, "Gate: relative difference from the old version's outputs."),
    'max_failed_tasks': (_COUNT, 'Gate: failed tasks of a robot in a stage.'),
    'max_falls': (_COUNT, 'Gate: falls of a robot in a stage.'),
}


def _gate_options(command: Callable[..., Any]) -> Callable[..., Any]:
    for name, (kind, text) in reversed(GATE_OPTIONS.items()):
        flag, default = f'--{name.replace("_", "-")}', getattr(Gates(), name)
        command = click.option(flag, type=kind, default=default, show_default=True, help=text)(
            command
        )
    return command


@click.command()
@click.argument('ladder')
@click.option(
    '--stage-time',
    'stage_s',
    type=Duration(min=0),
    default=Gates().stage_s,
    show_default=True,
    metavar='DURATION',
    help='Minimum duration of the shadow stage, the canary stage and each wave.',
)
@_gate_options
@click.option(
    '--canary', default='', metavar='ROBOT', help='The robot that uses the new version first.'
)
@click.option(
    '--mbit-s',
    type=_AMOUNT,
    default=20.0,
    show_default=True,
    help='Bandwidth limit for each robot, in Mbit/s.',
)
@click.option(
    '--trained',
    default='',
    metavar='NAME',
    help="Put the team's newest version of a model of `trains` into the ladder's model.",
)
@click.option(
    '--rung',
    'rungs',
    multiple=True,
    help='With --trained: a rung that gets the weights; needed if rungs have different models.',
)
@click.option(
    '--tensor',
    'tensors',
    multiple=True,
    help='With --trained: the tensor that each array replaces, in order.',
)
@click.option(
    '--samples',
    type=UserPath(exists=True, path_type=Path),
    metavar='FOLDER',
    help='With --labels: photographs on which the recall of each rung is measured first.',
)
@click.option('--labels', type=_FILE, help="What those photographs show, in COCO's JSON format.")
@max_samples_option
@click.option(
    '--against',
    type=_FILE,
    metavar='LADDER',
    help='With --labels: the ladder that the robots run. It is measured too, and a fall in recall '
    'is refused before anything is sent.',
)
@click.option(
    '--wait', is_flag=True, help='Wait until the roll-out ends, and fail if it is rolled back.'
)
@order_options
def rollout(ladder: str, canary: str, mbit_s: float, wait: bool, **options: Any) -> None:
    """Roll out a new version of a ladder to the team, in stages.

    LADDER is the new ladder file. The command serves its files until the robots have them, and the
    team then continues by itself. If the command is interrupted before that, run it again.
    """
    if not uses_ros():
        raise click.UsageError(
            "robots fetch the files over ROS: run this on the team's network, without --url"
        )
    prepare_at_first_use()
    from muster.cli.models.seeding import roll_out

    names = 'request_id', 'timeout', 'as_json', 'trained', 'rungs', 'tensors'
    how = {name: options.pop(name) for name in names}
    if (how['rungs'] or how['tensors']) and not how['trained']:
        raise click.UsageError('--rung and --tensor need --trained')
    labelled = {x: options.pop(x) for x in ('samples', 'labels', 'most_samples', 'against')}
    gates = Gates(**options)
    if labelled['samples'] and labelled['labels']:
        from muster.cli.models.labelled import measured

        how['measure'] = partial(measured, gates=gates, **labelled)
    elif labelled['samples'] or labelled['labels'] or labelled['against']:
        raise click.UsageError('measuring recall needs both --samples and --labels')
    roll_out(ladder, gates, canary, mbit_s, wait, **how)


@click.command()
@url_option
@json_option
def status(as_json: bool) -> None:
    """Show the roll-outs, and each robot's version, rung, latency and energy."""
    from rich.table import Table
    from rich.text import Text

    from muster.cli.terminal.listing import progress_line

    with connect() as team:
        models = team.models()
    if as_json:
        print_json(msgspec.to_builtins(models))
        return
    for one in models.rollouts:
        echo(progress_line(one))
    table = Table('robot', 'ladder', 'version', 'rung', 'latency', 'energy', 'roll-out', box=None)
    for robot, ladders in models.robots.items():
        for own in ladders:
            table.add_row(*map(Text, (robot, *_cells(own))))
    if models.robots:
        print_rich(table)
    else:
        echo('no robot runs a ladder; name one under `ladders` in the team file')


def _cells(own: LadderStatus) -> tuple[str, ...]:
    detail = own.reason or (f'{own.fetched:.0%}' if own.fetched < 1 else '')
    return (
        own.ladder,
        own.version or 'own file',
        own.rung,
        f'{1e3 * own.latency_s:.3g} ms' if own.latency_s else '',
        f'{1e3 * own.energy_j:.3g} mJ' if own.energy_j else '',
        f'{own.phase.value} {detail}'.strip() if own.phase else '',
    )
