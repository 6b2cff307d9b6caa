# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster result`: show what a task has found, and save its files."""

from __future__ import annotations

from pathlib import Path

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json
from muster.runtime.files.path_option import UserPath


@click.command()
@click.argument('task_id', metavar='TASK')
@click.option(
    '--save',
    'folder',
    type=UserPath(file_okay=False, path_type=Path),
    help="Write the result's files into this folder, each as TASK.NAME.",
)
@url_option
@json_option
def result(task_id: str, folder: Path | None, as_json: bool) -> None:
    """Show the result of a TASK that has ended: its values, and its files with their sizes."""
    import json

    from muster.sites.writing import write_files

    with connect() as team:
        found = team.result(task_id)
        for file in found.files if folder is not None else ():
            path = Path(folder or '', f'{task_id}.{Path(file.name).name}')
            write_files({path: team.result_file(task_id, file.name)})
    if as_json:
        print_json({'values': found.values, 'files': found.files})
        return
    for name, value in found.values.items():
        echo(f'{name}: {json.dumps(value, ensure_ascii=False)}')
    for file in found.files:
        echo(f'{file.name}  {file.size:,} bytes  sha256 {file.sha256}')
    if not (found.values or found.files):
        echo(f'{task_id} has no result')
