# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster record`: what a team says, into MCAP files."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.terminal.output import json_option


@click.command()
@click.argument('folder', type=click.Path(file_okay=False, path_type=Path), required=False)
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
    help='A file of this size is followed by the next.',
)
@click.option(
    '--file-minutes',
    type=click.FloatRange(min=0, min_open=True),
    default=10,
    show_default=True,
    help='And one of this age.',
)
@click.option(
    '--keep',
    type=click.IntRange(min=1),
    metavar='FILES',
    help='Remove the oldest files beyond so many. All are kept if not given.',
)
@click.option(
    '--team',
    'team_file',
    default='',
    metavar='TEAM',
    help='Team file, or the name of one in config/teams, for the map of a team that was not '
    'started here.',
)
@click.option(
    '--mend', is_flag=True, help='Only complete the files that a killed recorder has left.'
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
    """Record what a running team says, until Ctrl-C.

    FOLDER gets MCAP files, which `muster replay`, `muster report`, Foxglove and `ros2 bag` read; a
    new one in recordings/ if not given. One that holds a recording gets more of it.

    What was recorded more than a second ago is safe if this program is killed.

    \b
    Examples:
      muster record
      muster record /var/lib/muster --keep 100
      muster record --also '/.*/odom' --also /team/markers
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
