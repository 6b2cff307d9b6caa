# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster record`: what a team says, into MCAP files."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.terminal.output import json_option
from muster.runtime.files.path_option import UserPath


@click.command()
@click.argument('folder', type=UserPath(file_okay=False, path_type=Path), required=False)
@click.option(
    '--also',
    multiple=True,
    metavar='PATTERN',
    help="Further topics: a regular expression for whole names, e.g. '/.*/odom'. May be repeated.",
)
@click.option(
    '--file-mb',
    type=click.FloatRange(min=0, min_open=True),
    default=256,
    show_default=True,
    help='Start a new file when the current one reaches this size.',
)
@click.option(
    '--file-minutes',
    type=click.FloatRange(min=0, min_open=True),
    default=10,
    show_default=True,
    help='Start a new file when the current one reaches this age.',
)
@click.option(
    '--keep',
    type=click.IntRange(min=1),
    metavar='FILES',
    help='Keep only this many of the newest files. By default all are kept.',
)
@click.option(
    '--team',
    'team_file',
    default='',
    metavar='TEAM',
    help='Team file, or the name of one in config/teams. It supplies the map if the team was '
    'not started on this computer.',
)
@click.option(
    '--mend',
    is_flag=True,
    help='Repair the files that a killed recorder left incomplete, and record nothing.',
)
@json_option
def record(
    folder: Path | None,
    also: tuple[str, ...],
    file_mb: float,
    file_minutes: float,
    keep: int | None,
    team_file: str,
    mend: bool,
    as_json: bool,
) -> None:
    """Record a running team's topics, until Ctrl-C.

    The recording is written to FOLDER as MCAP files, which `muster replay`, `muster report`,
    Foxglove and `ros2 bag` can read. The default is a new folder in recordings/. If FOLDER already
    holds a recording, the new files are added to it.

    If the recorder is killed, at most the last second is lost.

    \b
    Examples:
      muster record
      muster record /var/lib/muster --keep 100
      muster record --also '/.*/odom'
    """
    from muster.cli.runs.recorder import Order, mend_files, record_team
    from muster.client.exits import FailedError
    from muster.dashboard.recording.folder import Limits

    if mend:
        if folder is None:
            raise click.UsageError('--mend needs the FOLDER')
        mend_files(folder, as_json=as_json)
        return
    order = Order(
        folder,
        also,
        Limits(round(file_mb * 2**20), file_minutes * 60, keep or 0),
        team_file,
    )
    if not record_team(order, as_json=as_json):
        raise FailedError('no topic of a team was heard: is it running, and in this domain?')
