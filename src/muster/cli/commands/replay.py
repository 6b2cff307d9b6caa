# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster replay`: a recorded team, as if it were there."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.arguments.options import dashboard_option
from muster.cli.arguments.quantities import Duration
from muster.cli.terminal.output import json_option
from muster.runtime.files.path_option import UserPath


@click.command()
@click.argument('recording', type=UserPath(exists=True, path_type=Path))
@click.option(
    '--speed',
    type=click.FloatRange(min=0.1, max=100),
    default=1.0,
    show_default=True,
    help='Recorded seconds per second.',
)
@click.option(
    '--from',
    'skipped_s',
    type=Duration(min=0),
    default=0.0,
    metavar='SECONDS',
    help='Start this long after the beginning of the recording.',
)
@dashboard_option
@json_option
def replay(
    recording: Path, speed: float, skipped_s: float, dashboard: bool, as_json: bool
) -> None:
    """Replay a recording that `muster record` made.

    RECORDING is its folder, or one of the MCAP files in it. The topics are published under their
    original names in an unused ROS domain, where `muster watch`, `muster dashboard` and `muster
    tasks` find them. Commands to robots are not replayed.

    \b
    Examples:
      muster replay recordings/2026-03-01_14-05-09 --dashboard
      muster replay recordings/2026-03-01_14-05-09 --speed 10 --from 600
    """
    from muster.cli.runs.projection import Projection, project

    project(Projection(recording, speed, skipped_s, dashboard, as_json))
